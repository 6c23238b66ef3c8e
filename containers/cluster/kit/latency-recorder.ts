import { bucketOf } from '../../shared/algorithms/histogram.ts';
import type { LatencyBatch, LatencySeries, NodeLatencyBatch } from '../../shared/protocol/stream.ts';

/** A histogram: the number of requests by bucket. */
type Counts = Map<number, number>;
/** Histograms by series, then by task kind. The kind is empty for requests that have none. */
type BySeries = Map<LatencySeries, Map<string, Counts>>;

/** Collects request durations in histograms until the next telemetry sample takes them. */
export class LatencyRecorder {
  #endToEnd: BySeries = new Map();
  #byNode = new Map<string, BySeries>();

  /** Records the end-to-end duration of a request. For a task, `kind` is its kind. */
  record(series: LatencySeries, durationMs: number, kind = ''): void {
    count(this.#endToEnd, series, kind, durationMs);
  }

  /** Records the time that a request spent at a worker or datanode. */
  recordAt(node: string, series: LatencySeries, durationMs: number, kind = ''): void {
    let counts = this.#byNode.get(node);
    if (counts === undefined) this.#byNode.set(node, (counts = new Map()));
    count(counts, series, kind, durationMs);
  }

  /** Returns and resets the latencies since the last call; series without values are left out. */
  take(): { latencies: LatencyBatch[]; nodeLatencies: NodeLatencyBatch[] } {
    const latencies = batchesOf(this.#endToEnd);
    const nodeLatencies = [...this.#byNode].flatMap(([node, counts]) =>
      batchesOf(counts).map((batch) => ({ node, ...batch })),
    );
    this.#endToEnd = new Map();
    this.#byNode = new Map();
    return { latencies, nodeLatencies };
  }
}

function count(counts: BySeries, series: LatencySeries, kind: string, durationMs: number): void {
  let kinds = counts.get(series);
  if (kinds === undefined) counts.set(series, (kinds = new Map()));
  let buckets = kinds.get(kind);
  if (buckets === undefined) kinds.set(kind, (buckets = new Map()));
  const bucket = bucketOf(durationMs * 1_000);
  buckets.set(bucket, (buckets.get(bucket) ?? 0) + 1);
}

function batchesOf(counts: BySeries): LatencyBatch[] {
  return [...counts].flatMap(([series, kinds]) =>
    [...kinds].map(([kind, buckets]) => ({
      series,
      ...(kind === '' ? {} : { kind }),
      buckets: [...buckets].sort((a, b) => a[0] - b[0]),
    })),
  );
}
