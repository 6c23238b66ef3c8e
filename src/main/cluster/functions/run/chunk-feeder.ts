/**
 * Feeds a run's inputs to the master's queue in chunks, and stores their results. It only keeps a few chunks queued for
 * each worker; the master decides where they run, and moves them when a worker dies.
 */
import { CHUNK_LENGTH, type Chunk, type ChunkResult, type InputOutcome } from '#protocol/functions.ts';
import type { RunState } from '#contract/function-schema.ts';
import { Pace } from '#core/cluster/functions/pace.ts';
import { pause } from '../../../shared/engine/concurrency.ts';
import type { OutputFolder } from './output-folder.ts';
import type { PendingInput, ResultStore, StoredOutcome } from '../../../shared/store/result-store.ts';
import type { FinishedChunk, RunBatch } from './run-batch.ts';

/** Enough for the autoscaler to see a backlog. */
const CHUNKS_PER_WORKER = 3;
/** Results that arrive within this time are stored in one commit. */
const COMMIT_EVERY_MS = 250;

export type FeederOptions = {
  batch: RunBatch;
  store: ResultStore;
  outputs: OutputFolder | null;
  kind: string;
  /** The identity of the code, which is stored with each result. */
  code: string;
  settings: Omit<Chunk, 'positions' | 'inputs'>;
  /** The size of the pool. Throws if it has no worker and cannot get one. */
  workers(): number;
  /** Its counts are changed in place. `onProgress` gets the position up to which every input has its result. */
  state: RunState;
  onProgress(complete: number, sent: number): void;
};

type Arrival = FinishedChunk & { inputs: PendingInput[] };

export class ChunkFeeder {
  readonly #options: FeederOptions;
  readonly #pace = new Pace(performance.now());
  /** Chunks whose results are not stored yet. */
  readonly #open = new Set<PendingInput[]>();
  #arrivals: Arrival[] = [];
  /** Inputs that have to be sent again, in order. */
  #returned: PendingInput[] = [];
  /** Positions that have to go in a chunk of their own. */
  readonly #suspects = new Set<number>();
  /** The last position that was read from the store. */
  #cursor = 0;
  #running = 0;
  readonly #usedWorkers = new Set<string>();
  readonly #failure = new AbortController();
  #wake = new AbortController();

  constructor(options: FeederOptions) {
    this.#options = options;
  }

  /** Resolves when every input has its result. What has arrived before `signal` aborts is stored too. */
  async run(signal: AbortSignal): Promise<void> {
    const { state, store, onProgress } = this.#options;
    for (let isFirst = true; ; isFirst = false) {
      const hasProgress = (await this.#storeArrivals()) || isFirst;
      const unfinished = state.total - state.done - state.failed - state.kept;
      const firsts = [...this.#open, this.#returned].flatMap((inputs) => inputs[0]?.position ?? []);
      state.leftMs = this.#pace.leftMs(unfinished);
      if (hasProgress)
        onProgress(unfinished === 0 ? store.total : Math.min(this.#cursor + 1, ...firsts) - 1, this.#cursor);
      if (unfinished === 0) return;
      signal.throwIfAborted();
      this.#failure.signal.throwIfAborted();
      this.#fill();
      this.#wake = new AbortController();
      if (this.#running > 0) await pause(COMMIT_EVERY_MS, this.#wake.signal);
    }
  }

  #fill(): void {
    const { batch, state, kind, settings } = this.#options;
    const workers = Math.max(1, this.#options.workers());
    while (this.#running < workers * CHUNKS_PER_WORKER && this.#arrivals.length < workers * CHUNKS_PER_WORKER) {
      const sent = [...this.#open].reduce((sum, { length }) => sum + length, 0);
      const inputs = this.#nextChunk(
        this.#pace.chunkSize(state.total - state.done - state.failed - state.kept - sent, workers),
      );
      if (inputs.length === 0) return;
      const chunk: Chunk = {
        ...settings,
        positions: inputs.map(({ position }) => position),
        inputs: inputs.map(({ json }) => json),
      };
      this.#open.add(inputs);
      this.#running++;
      batch
        .execute(kind, JSON.stringify(chunk))
        .then((finished) => this.#arrive({ ...finished, inputs }, workers))
        .catch((error: unknown) => this.#failure.abort(error));
    }
  }

  #arrive(arrival: Arrival, workers: number): void {
    this.#running--;
    this.#arrivals.push(arrival);
    // Early, if the workers would otherwise run out of chunks.
    if (this.#running < 2 * workers) this.#wake.abort();
  }

  #nextChunk(size: number): PendingInput[] {
    if (this.#returned.length === 0) {
      const inputs = this.#options.store.pending(this.#cursor, size, CHUNK_LENGTH);
      this.#cursor = inputs.at(-1)?.position ?? this.#options.store.total;
      return inputs;
    }
    const inputs: PendingInput[] = [];
    let length = 0;
    for (const input of this.#returned) {
      const isSuspect = this.#suspects.has(input.position);
      if (isSuspect && inputs.length > 0) break;
      length += input.json.length;
      if (inputs.push(input) >= size || length >= CHUNK_LENGTH || isSuspect) break;
    }
    this.#returned.splice(0, inputs.length);
    return inputs;
  }

  /** Returns whether there were any. */
  async #storeArrivals(): Promise<boolean> {
    const { batch, store, outputs, code, state } = this.#options;
    const arrivals = this.#arrivals;
    if (arrivals.length === 0) return false;
    this.#arrivals = [];
    const outcomes = arrivals.flatMap((arrival) => {
      const received = this.#outcomesOf(arrival);
      this.#returned = [...this.#returned, ...arrival.inputs.slice(received.length)];
      return arrival.inputs.slice(0, received.length).map(({ position }, at) => {
        const [isOk = false, value = '', staged = []] = received[at] ?? [];
        return { position, isOk, value, staged, files: null as StoredOutcome['files'] };
      });
    });
    this.#returned.sort((a, b) => a.position - b.position);
    await outputs?.publish(outcomes);
    store.put(code, outcomes);
    batch.release(arrivals.map(({ id }) => id));
    for (const { inputs } of arrivals) this.#open.delete(inputs);
    for (const { isOk } of outcomes) state[isOk ? 'done' : 'failed']++;
    return true;
  }

  /** The outcomes of the first inputs of a chunk. */
  #outcomesOf({ task, inputs, lostAt }: Arrival): InputOutcome[] {
    const { state } = this.#options;
    if (task.status === 'failed') {
      // Its workers kept dying. Only a chunk of one input shows that this input is the cause.
      if (inputs.length === 1) return [[false, JSON.stringify(task.error)]];
      for (const { position } of inputs) this.#suspects.add(position);
      return [];
    }
    const { outcomes, tookMs, hasDiscardedFiles } = JSON.parse(String(task.result)) as ChunkResult;
    this.#pace.record({ sent: inputs.length, finished: outcomes.length, tookMs }, performance.now());
    for (const worker of new Set(lostAt)) state.moved[worker] = (state.moved[worker] ?? 0) + inputs.length;
    state.workers = this.#usedWorkers.add(task.assigned_to ?? '').size;
    state.hasDiscardedFiles ||= hasDiscardedFiles;
    return outcomes;
  }
}
