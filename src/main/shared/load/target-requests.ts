/** Compiles a load plan's target into a connection address, serialised requests and success criteria. */
import { OrreryError } from '#protocol/errors.ts';
import type { LoadTarget, Work } from '#core/shared/load/load-plan.ts';
import type { Endpoints } from '../system/node-http.ts';
import { compileRequest, type HttpRequest } from './request-bytes.ts';
import { recordUrl, recordValue, type RecordTarget } from './run-records.ts';

/** A compiled load target. It holds only plain data, because it is cloned to the generator's thread. */
export type WireTarget = {
  host: string;
  port: number;
  tls: boolean;
  /** Accept any certificate. */
  insecure: boolean;
  isHead: boolean;
  /** Whether a request may be retried if its connection closed before any response (RFC 9110, section 9.2.2). */
  idempotent: boolean;
  /** Serialised requests, head and body; each is equally likely to be sent. */
  requests: Uint8Array[];
  /** Set if the request has placeholders. It is then compiled and sent instead of `requests`. */
  varying?: { request: HttpRequest; inputs: readonly string[] };
  /** Status codes that count as success. If the list is empty, 200 to 399 do. */
  good: number[];
  /**
   * True if requests submit synchronous tasks. A request then succeeds only if the response body reports the task as
   * done. The body also names the worker (`assigned_to`).
   */
  task: boolean;
};

/** How long the master waits for a task's result; longer than any load timeout. */
const WAIT = '120s';
const CALCULATION = JSON.stringify({ payload: '4 * (2 + 3)' });
const JSON_TYPE = { 'Content-Type': 'application/json' };

/**
 * Compiles a target. `run` is the run's id, which prefixes its record keys. Throws `no-cluster` if the target needs a
 * cluster and none runs, and `bad-request` for an invalid request.
 */
export function wireTarget(
  target: LoadTarget,
  endpoints: Endpoints | null,
  run: string,
  inputs: readonly string[] = [],
): WireTarget {
  switch (target.kind) {
    case 'sync':
    case 'durable': {
      const isSync = target.kind === 'sync';
      const url = `${master(endpoints)}/submit-task${isSync ? `?wait=${WAIT}` : ''}`;
      const request = { method: 'POST', url, headers: JSON_TYPE, body: taskBody(target.work) };
      return { ...wire([request]), good: [isSync ? 200 : 201], task: isSync };
    }
    case 'function': {
      const payload = target.payload.trim() || (inputs.length > 0 ? '{input}' : '{n}');
      const body = `{"kind":${JSON.stringify(target.name)},"payload":${payload}}`;
      const request = {
        method: 'POST',
        url: `${master(endpoints)}/submit-task?wait=${WAIT}`,
        headers: JSON_TYPE,
        body,
      };
      const compiled = wireTemplate(request, inputs);
      if (
        !isJson(
          Buffer.from(compiled.requests[0] ?? [])
            .toString()
            .split('\r\n\r\n')
            .slice(1)
            .join(''),
        )
      )
        throw new OrreryError('bad-request', {
          reason: 'the payload of a function is JSON: put a text in double quotes',
        });
      return { ...compiled, good: [200], task: true };
    }
    case 'record':
      return wire(recordRequests(target, master(endpoints), run));
    case 'http':
      return {
        ...wireTemplate(target, inputs),
        insecure: target.insecure === true,
        good: target.good ?? [],
        task: awaitsTask(target, endpoints),
      };
  }
}

/** The master responds with 200 to the call of a function that raises an exception, too. */
function awaitsTask({ url, body }: HttpRequest, endpoints: Endpoints | null): boolean {
  const { port, pathname, searchParams } = new URL(url);
  const isSubmission = port === URL.parse(endpoints?.master ?? '')?.port && pathname === '/submit-task';
  return isSubmission && searchParams.has('wait') && body?.includes('"kind"') === true;
}

function master(endpoints: Endpoints | null): string {
  if (endpoints === null) throw new OrreryError('no-cluster');
  return endpoints.master;
}

function taskBody(work: Work | null): string {
  return work === null ? CALCULATION : JSON.stringify({ kind: 'work', payload: { ...work, as: 'sleep' } });
}

function recordRequests(target: RecordTarget, base: string, run: string): HttpRequest[] {
  const { action, keys, valueBytes } = target;
  return Array.from({ length: keys }, (_, index) => {
    const url = recordUrl(base, run, index);
    if (action === 'get') return { method: 'GET', url, headers: {}, body: null };
    return { method: 'PUT', url, headers: { 'Content-Type': 'text/plain' }, body: recordValue(index, valueBytes) };
  });
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function wireTemplate(request: HttpRequest, inputs: readonly string[]): WireTarget {
  return {
    ...wire([request], inputs),
    ...(!compileRequest(request, inputs).isFixed && { varying: { request, inputs } }),
  };
}

function wire(requests: HttpRequest[], inputs: readonly string[] = []): WireTarget {
  const [first] = requests;
  if (first === undefined) throw new OrreryError('bad-request', { reason: 'there is nothing to send' });
  const { hostname, port, protocol } = new URL(first.url);
  const tls = protocol === 'https:';
  return {
    host: hostname.replace(/^\[(.*)\]$/, '$1'),
    port: port === '' ? (tls ? 443 : 80) : Number(port),
    tls,
    insecure: false,
    isHead: first.method === 'HEAD',
    idempotent: IDEMPOTENT.has(first.method),
    requests: requests.map((request) => compileRequest(request, inputs).bytes({ number: 1, random: 0 })),
    good: [],
    task: false,
  };
}

const IDEMPOTENT: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE', 'PUT', 'DELETE']);
