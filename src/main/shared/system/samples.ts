/**
 * Fans out the metrics samples of the master and the headnode to subscribers, through a bounded buffer that drops the
 * oldest sample.
 */
import type { SamplePush, SampleOptions } from '#contract/contract.ts';
import { Latest } from '../latest.ts';
import { HeartbeatHistory } from './heartbeat-history.ts';

/** Number of buffered samples: ten seconds' worth from two monitors. A reader that lags further misses the oldest. */
const BUFFER_MAX = 80;

const UNBATCHED_FROM_NOW: SampleOptions = { afterMs: null, restMs: 0 };

/**
 * Whether to deliver the pending samples now. They are delivered once they span at least `batchMs`. They are also
 * delivered as soon as one contains a trace, because the window shows traces immediately.
 */
function isDue(pending: readonly SamplePush[], batchMs: number): boolean {
  const [first] = pending;
  const last = pending.at(-1);
  if (first === undefined || last === undefined) return false;
  return last.receivedAtMs - first.receivedAtMs >= batchMs || pending.some(({ sample }) => sample.traces.length > 0);
}

export class SampleHub {
  readonly heartbeats = new HeartbeatHistory();
  readonly #listeners: ((sample: SamplePush) => void)[];
  /** Total number of samples pushed. Each stream compares it with its own position to find its pending samples. */
  readonly #count = new Latest(0);
  #buffer: SamplePush[] = [];

  /** `persist` receives every sample in full, including the fields that `push` omits from streams. */
  constructor(persist: (sample: SamplePush) => void = () => undefined) {
    this.#listeners = [persist];
  }

  /** Calls `listener` with every future sample in full, including the fields that `push` omits from streams. */
  onSample(listener: (sample: SamplePush) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Publishes a sample. Streams receive it without the per-node latencies, stored traces and steps of external
   * programs, because the window queries that data on demand.
   */
  push(incoming: SamplePush): void {
    for (const listener of this.#listeners) listener(incoming);
    this.heartbeats.note(incoming);
    const { nodeLatencies: _nodes, kept: _kept, externalSteps: _steps, ...streamedFields } = incoming.sample;
    this.#buffer = [...this.#buffer.slice(1 - BUFFER_MAX), { ...incoming, sample: streamedFields }];
    this.#count.set(this.#count.value + 1);
  }

  /**
   * Streams the samples received after `afterMs`, or only future ones if it is null. `restMs` is the batching interval:
   * samples that arrive within it are delivered together.
   */
  async *follow(
    signal: AbortSignal,
    { afterMs, restMs: batchMs }: SampleOptions = UNBATCHED_FROM_NOW,
  ): AsyncGenerator<SamplePush[]> {
    const isNew = ({ receivedAtMs }: SamplePush) => afterMs !== null && receivedAtMs > afterMs;
    // This stream's position: how many of all pushed samples it has delivered or skipped.
    let position = this.#count.value - this.#buffer.filter(isNew).length;
    for await (const pushedCount of this.#count.follow(signal)) {
      const pendingCount = pushedCount - position;
      const pending = pendingCount > 0 ? this.#buffer.slice(-pendingCount) : [];
      if (!isDue(pending, batchMs)) continue;
      position = pushedCount;
      yield pending;
    }
  }
}
