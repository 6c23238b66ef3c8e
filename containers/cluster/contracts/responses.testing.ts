/** Runs the recorded calls on a cluster of processes, and compares the responses of two releases. */
import { CALLS, type Call, type Release } from './calls.testing.ts';
import { ProcessCluster, SECRET } from '../headnode/store-processes.testing.ts';

export type Answer = { call: string; status: number; type: string | null; content: unknown };

/** Returns the responses to a release's calls, in order. */
export async function playCalls(release: Release): Promise<Answer[]> {
  const cluster = new ProcessCluster({ ORRERY_REPLICAS: '1', ORRERY_MIN_IN_SYNC: '1', ORRERY_WEATHER_SOURCE: 'auto' });
  try {
    await cluster.start('headnode');
    await cluster.start('datanode-1');
    await cluster.start('master', { ORRERY_PORT_SALAD: '0', ORRERY_PORT_SHARED: '0' });
    await cluster.start('worker-1', { ORRERY_MASTER: `127.0.0.1:${cluster.portOf('master', 'frames')}` });
    await cluster.replicated(1);
    const responses: Answer[] = [];
    for (const call of CALLS[release]) responses.push(await ask(cluster, call));
    return responses;
  } finally {
    await cluster.stop();
  }
}

async function ask(cluster: ProcessCluster, [call, body, headers = {}]: Call): Promise<Answer> {
  const [server = '', method = '', path = ''] = call.split(' ');
  const port = ['salad', 'shared'].includes(server) ? cluster.portOf('master', server) : cluster.portOf(server, 'http');
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    method,
    headers: path.startsWith('/control') ? { Authorization: `Bearer ${SECRET}`, ...headers } : headers,
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  const type = response.headers.get('content-type');
  const text = await response.text();
  const content: unknown = type === 'application/json' ? JSON.parse(text) : text;
  return {
    call,
    status: response.status,
    type,
    content: path === '/openapi.json' ? routesOf(content) : masked(content),
  };
}

/** Reduces an OpenAPI document to its list of routes. The other calls cover their requests and responses. */
function routesOf(description: unknown): Record<string, true> {
  const { paths } = description as { paths: Record<string, object> };
  return Object.fromEntries(
    Object.entries(paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => [`${method} ${path}`, true]),
    ),
  );
}

/** Fields with human-readable text, or with values that differ between runs. They are replaced by their type name. */
const UNSTEADY =
  /^(error|todo|reason|details|store|node|incarnation|replicas|digest|checksum|epoch|shard|temperature.*|record|wind.*|humidity.*|weather_code|is_day|age_s|description|passed|rate\d+|.*(Ms|_ms|_at|At|_time))$/;
const UNSTEADY_TEXT = /^[0-9a-f]{8}-[0-9a-f-]{27}$|^\d{4}-\d\d-\d\dT/;

function masked(value: unknown, name = ''): unknown {
  if (value === null) return null;
  if (UNSTEADY.test(name) || (typeof value === 'string' && UNSTEADY_TEXT.test(value))) return `<${typeof value}>`;
  if (Array.isArray(value)) return value.map((item) => masked(item));
  if (typeof value !== 'object') return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, masked(inner, key)]));
}

/** Lists the parts of `then` that are missing or different in `now`. Additional fields are allowed. */
export function differences(then: unknown, now: unknown, at = ''): string[] {
  if (typeof then !== 'object' || then === null || typeof now !== 'object' || now === null) {
    return Object.is(then, now) ? [] : [`${at}: ${JSON.stringify(then)} is ${JSON.stringify(now)}`];
  }
  const found = Object.entries(then).flatMap(([key, value]) =>
    differences(value, (now as Record<string, unknown>)[key], `${at}.${key}`),
  );
  if (Array.isArray(then) && Array.isArray(now) && now.length > then.length) found.push(`${at}: ${now.length} items`);
  return found;
}
