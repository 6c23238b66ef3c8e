/**
 * A cluster on three hosts under load; two are partitioned in turn and reconnected. No acknowledged task or record may
 * be lost, unreachable nodes must be replaced elsewhere, and nothing may run twice after the partition heals.
 */
import { checkRegisterHistory } from '#algorithms/register-history.ts';
import { createRandom } from '#algorithms/seeded-random.ts';
import type { Client } from '#contract/contract.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { startDockerHosts, type TestHost } from '#main/shared/engine/docker/docker-hosts.testing.ts';
import { until, withPanel } from '../own-panel.ts';
import { Checker, Producer, type QueueApi } from './queue-clients.ts';
import { RecordClients } from './record-clients.ts';

const WORKERS = 3;
const DATANODES = 3;
const TASKS_PER_SECOND = 20;
const RECORD_CLIENTS = 4;
const KEYS = 40;
const STEPS_MAX = 5_000_000;

type Options = { cuts: number; seed: number; say(line: string): void };

/** Rejects on the first invariant violation. */
export async function soakHosts({ cuts, seed, say }: Options) {
  const machines = await startDockerHosts(2);
  try {
    return await withPanel((client) => cutAllOff(client, machines.hosts, { cuts, seed, say }));
  } finally {
    await machines.end();
  }
}

async function cutAllOff(client: Client, hosts: readonly TestHost[], { cuts, seed, say }: Options) {
  const addMs: number[] = [];
  for (const { name, docker } of hosts) addMs.push(await timed(() => client.call('hosts.add', { name, docker })));
  say(`hosts added within ${addMs.join(' and ')} ms`);
  await client.call('cluster.start', { engine: 'docker', workers: WORKERS, datanodes: DATANODES });
  const { nodes, endpoints } = await until(client, isWhole);
  if (endpoints === null) throw new Error('the cluster has no endpoints');
  const places = nodes.filter(({ role }) => role === 'datanode').map(({ host }) => host);
  if (new Set(places).size !== DATANODES) throw new Error(`datanodes are on ${places.join(', ')}`);
  await pin(client, hosts[0] as TestHost);
  const load = startLoad(endpoints, seed);
  const longest = { noticedMs: 0, replacedMs: 0, wholeMs: 0 };
  for (let cut = 0; cut < cuts; cut++) {
    const took = await cutOff(client, hosts[cut % hosts.length] as TestHost);
    for (const what of ['noticedMs', 'replacedMs', 'wholeMs'] as const)
      longest[what] = Math.max(longest[what], took[what]);
    say(`cut ${cut + 1}: ${JSON.stringify(took)}`);
  }
  const done = await load.end();
  await client.call('cluster.stop', { keepAs: null });
  for (const { name } of hosts) await client.call('hosts.remove', { name, isForced: false });
  return { cuts, addMs, ...longest, ...done };
}

/** Pins workers to a host, regardless of its load. */
async function pin(client: Client, { name: host }: TestHost): Promise<void> {
  const { nodes } = await client.call('nodes.spawn', { role: 'worker', count: 2, host });
  const isOurs = ({ node }: { node: string }) => nodes.includes(node);
  const snapshot = await until(client, (now) => readyWorkers(now).filter(isOurs).length === nodes.length);
  const places = snapshot.nodes.filter(isOurs).map((node) => node.host);
  if (places.some((place) => place !== host)) throw new Error(`pinned to ${host}, they are on ${places.join(', ')}`);
  await client.call('nodes.remove', { nodes });
  await until(client, isWhole);
}

/** Times detection and replacement after a partition, and recovery after it heals. */
async function cutOff(client: Client, host: TestHost) {
  const isThere = ({ nodes }: ClusterSnapshot) =>
    nodes.some((node) => node.role === 'worker' && node.host === host.name);
  await host.plug(false);
  const sinceMs = performance.now();
  await until(client, ({ lostHosts }) => lostHosts?.[host.name] !== undefined);
  const noticedMs = Math.round(performance.now() - sinceMs);
  await until(client, (snapshot) => readyWorkers(snapshot).length === WORKERS);
  const replacedMs = Math.round(performance.now() - sinceMs);
  await host.plug(true);
  const wholeMs = await timed(() => until(client, (snapshot) => isWhole(snapshot) && !isThere(snapshot)));
  return { host: host.name, noticedMs, replacedMs, wholeMs };
}

const readyWorkers = ({ nodes }: ClusterSnapshot) =>
  nodes.filter(({ role, state }) => role === 'worker' && state === 'ready');

/** Every desired node runs exactly once, and every shard is fully replicated. */
function isWhole(snapshot: ClusterSnapshot): boolean {
  const { phase, nodes, views, lostHosts = {} } = snapshot;
  const isComplete = nodes.length === 2 + WORKERS + DATANODES && nodes.every(({ state }) => state === 'ready');
  const hasCopies = views.length > 0 && views.every(({ members }) => members.length === DATANODES);
  return phase === 'running' && isComplete && hasCopies && Object.keys(lostHosts).length === 0;
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const sinceMs = performance.now();
  await work();
  return Math.round(performance.now() - sinceMs);
}

function startLoad({ master, headnode }: { master: string; headnode: string }, seed: number) {
  const api: QueueApi = {
    async request(route, body, headers = {}) {
      const init = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
      const response = await fetch(`${master}${route}`, { ...init, headers });
      return { status: response.status, json: (await response.json()) as Record<string, unknown> };
    },
  };
  const producer = new Producer(api, TASKS_PER_SECOND);
  const checker = new Checker(api);
  producer.start();
  const random = createRandom(`hosts ${seed}`);
  const keys = Array.from({ length: KEYS }, (_, at) => `hosts/${at}`);
  const records = new RecordClients({ url: headnode, keys, random: () => random.next() });
  let isOver = false;
  const working = records.work(RECORD_CLIENTS, () => isOver);
  return {
    async end() {
      isOver = true;
      await working;
      await producer.finish();
      await checker.check(producer.take());
      await checker.finish();
      await records.readAll();
      const [worst] = checkRegisterHistory(records.history, STEPS_MAX);
      if (worst?.result !== 'linearizable') throw new Error(`records: ${worst?.key} is ${worst?.result}`);
      return { tasks: checker.tasks, records: records.history.length, unknown: records.counts.unknown };
    },
  };
}
