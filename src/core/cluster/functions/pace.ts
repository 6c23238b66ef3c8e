/** Measures a run's speed, to size its chunks and to estimate the time left. */

/** The work in a chunk. Passing one through the queue takes a few milliseconds, and a kill repeats it. */
const CHUNK_TARGET_MS = 500;
const CHUNK_INPUTS_MAX = 5_000;
/** The first inputs may be unusually quick, so a chunk is at most this many times as large as one that has run. */
const GROWTH_MAX = 8;
const RATE_SPAN_MS = 30_000;

export class Pace {
  #inputsPerChunk = 1;
  /** The run's start and its recent progress, oldest first. */
  readonly #marks: { atMs: number; finished: number }[];

  constructor(startMs: number) {
    this.#marks = [{ atMs: startMs, finished: 0 }];
  }

  /** Takes a chunk of `sent` inputs, of which a worker ran `finished` in `tookMs`. */
  record({ sent, finished, tookMs }: { sent: number; finished: number; tookMs: number }, nowMs: number): void {
    const limit = finished < sent ? finished : Math.max(this.#inputsPerChunk, finished * GROWTH_MAX);
    const fitting = Math.floor((CHUNK_TARGET_MS * finished) / Math.max(tookMs, 0.01));
    this.#inputsPerChunk = Math.max(1, Math.min(fitting, limit, CHUNK_INPUTS_MAX));
    this.#marks.push({ atMs: nowMs, finished: (this.#marks.at(-1)?.finished ?? 0) + finished });
    // Slow inputs finish in bursts, one for each worker, so a rate needs many of them.
    while (this.#marks.length > 200 && (this.#marks[1]?.atMs ?? nowMs) < nowMs - RATE_SPAN_MS) this.#marks.shift();
  }

  /** Leaves work for every worker until the end. */
  chunkSize(unsent: number, workers: number): number {
    return Math.max(1, Math.min(this.#inputsPerChunk, Math.ceil(unsent / (2 * Math.max(1, workers)))));
  }

  leftMs(unfinished: number): number | null {
    const [first, last] = [this.#marks[0], this.#marks.at(-1)];
    if (first === undefined || last === undefined || last === first) return null;
    return (unfinished * (last.atMs - first.atMs)) / (last.finished - first.finished);
  }
}
