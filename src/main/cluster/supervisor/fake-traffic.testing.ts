/** Requests that a fake monitor reports: spread evenly over its members, with traces to draw. */
import { bucketOf } from '#algorithms/histogram.ts';
import { SAMPLE_INTERVAL_MS, TRACES_PER_SAMPLE } from '#protocol/stream.ts';
import type { EdgeCount, LatencySeries, MonitorSample, Trace } from '#protocol/stream.ts';
import type { Monitor } from '#core/shared/state/node-names.ts';

const SERVICE_MS = [0.8, 1.2, 1.6, 2.4, 9];

export class FakeTraffic {
  readonly #edges = new Map<string, EdgeCount>();
  readonly #perSecond: number;
  #requests = 0;

  /** Half of all requests go through each monitor. */
  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  /** The traffic fields of one sample from `monitor`. Edge counts are cumulative. */
  sample(monitor: Monitor, members: readonly string[]): Pick<MonitorSample, 'edges' | 'latencies' | 'traces'> {
    const count = Math.round((this.#perSecond / 2) * (SAMPLE_INTERVAL_MS / 1_000));
    const series: LatencySeries = monitor === 'master' ? 'task-sync' : 'record-get';
    const buckets = new Map<number, number>();
    const traces: Trace[] = [];
    for (let at = 0; at < count && members.length > 0; at++) {
      const id = ++this.#requests;
      const member = members[id % members.length] as string;
      const durationMs = SERVICE_MS[id % SERVICE_MS.length] as number;
      this.#count('client', monitor);
      this.#count(monitor, member);
      const bucket = bucketOf(durationMs * 1_000);
      buckets.set(bucket, (buckets.get(bucket) ?? 0) + 1);
      if (traces.length < TRACES_PER_SAMPLE) traces.push(traceOf(`trace-${id}`, series, monitor, member, durationMs));
    }
    const edges = [...this.#edges.values()].filter(({ from, to }) => from === monitor || to === monitor);
    return { edges, latencies: count === 0 ? [] : [{ series, buckets: [...buckets] }], traces };
  }

  #count(from: string, to: string): void {
    const key = `${from} ${to}`;
    const edge = this.#edges.get(key) ?? { from, to, sent: 0, ok: 0, failed: 0, inFlight: 0 };
    this.#edges.set(key, { ...edge, sent: edge.sent + 1, ok: edge.ok + 1 });
  }
}

function traceOf(id: string, series: LatencySeries, monitor: Monitor, member: string, durationMs: number): Trace {
  const endMs = Date.now();
  const atMs = endMs - durationMs;
  const hops = [
    { from: 'client', to: monitor, startMs: atMs, endMs },
    { from: monitor, to: member, startMs: atMs + durationMs * 0.1, endMs: endMs - durationMs * 0.1 },
  ];
  return { id, series, atMs, durationMs, outcome: 'ok', hops };
}
