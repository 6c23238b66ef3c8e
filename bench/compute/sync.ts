/** Compares synchronous tasks on Orrery's master with two workers, and on HAProxy in front of two HTTP workers. */
import { describe, interleaved, median } from '../measure.ts';
import type { Figures, Options } from '../measure.ts';
import { startCluster } from './cluster.ts';
import { HAPROXY_SETTINGS, startHaproxy } from './haproxy.ts';
import type { Stage } from './processes.ts';
import { runWrk } from './wrk.ts';

const WORKERS = 2;
const CONNECTIONS = 64;
/** Concurrent tasks per Orrery worker; the HTTP workers have no limit. */
const CONCURRENCY = 64;

type Side = { name: string; port: number; processes: string[]; p99Ms: number[]; cpuUs: number[] };

const load = (port: number, seconds: number, isVerified: boolean) =>
  runWrk('compute/wrk.lua', { port, connections: CONNECTIONS, seconds }, { BENCH_VERIFY: isVerified ? '1' : '' });

export async function measureSync(stage: Stage, { quick, say }: Options): Promise<Figures> {
  const { http } = await startCluster(stage, WORKERS, CONCURRENCY);
  const frontend = await startHaproxy(stage, WORKERS);
  const sideOf = (name: string, port: number, ...processes: string[]) => ({
    name,
    port,
    processes,
    p99Ms: [],
    cpuUs: [],
  });
  const ours: Side = sideOf('ours', http, 'master', 'worker-');
  const theirs: Side = sideOf('HAProxy', frontend, 'haproxy', 'http worker');
  say(`sync: wrk, ${CONNECTIONS} connections; ${WORKERS} workers on both sides`);
  say(`  ours: ${CONCURRENCY} tasks at once a worker; HAProxy: ${HAPROXY_SETTINGS}`);
  // Also the warm-up. These rounds validate every response.
  for (const { port } of [ours, theirs]) await load(port, quick ? 1 : 3, true);

  const round = async (side: Side): Promise<number> => {
    const beforeS = await stage.cpuSeconds(...side.processes);
    const { requests, perSecond, p99Ms } = await load(side.port, quick ? 1 : 5, false);
    side.cpuUs.push((((await stage.cpuSeconds(...side.processes)) - beforeS) * 1e6) / requests);
    side.p99Ms.push(p99Ms);
    stage.check();
    return perSecond;
  };
  const { a, b } = await interleaved(
    quick ? 5 : 9,
    () => round(ours),
    () => round(theirs),
  );
  for (const [{ name, p99Ms, cpuUs }, rates] of [
    [ours, a],
    [theirs, b],
  ] as const)
    say(`  ${name} ${describe(rates, 0)} requests/s, p99 ${describe(p99Ms, 2)} ms, ${describe(cpuUs)} µs of CPU each`);
  return {
    sync_vs_haproxy: median(a) / median(b),
    sync_p99_vs_haproxy: median(ours.p99Ms) / median(theirs.p99Ms),
    sync_per_s: median(a),
    sync_p99_ms: median(ours.p99Ms),
  };
}
