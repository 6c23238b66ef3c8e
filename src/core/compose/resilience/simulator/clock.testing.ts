/** A virtual clock, with tasks that wait on it. */

export class Future<Value> {
  #result: { value: Value } | null = null;
  #listeners: ((value: Value) => void)[] = [];

  /** Only the first value counts, which makes a race between a response and a timeout. */
  resolve(value: Value): void {
    if (this.#result !== null) return;
    this.#result = { value };
    for (const listener of this.#listeners.splice(0)) listener(value);
  }

  on(listener: (value: Value) => void): void {
    if (this.#result === null) this.#listeners.push(listener);
    else listener(this.#result.value);
  }
}

export type Task<Result = void> = Generator<Future<unknown>, Result, unknown>;

export function* resultOf<Value>(future: Future<Value>): Task<Value> {
  return (yield future as Future<unknown>) as Value;
}

export class Clock {
  nowMs = 1_000_000;
  /** The next one is last. */
  #timers: { atMs: number; run(): void }[] = [];

  after(ms: number, run: () => void): void {
    if (ms === Infinity) return;
    const atMs = this.nowMs + ms;
    let [low, high] = [0, this.#timers.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#timers[middle]?.atMs ?? 0) > atMs) low = middle + 1;
      else high = middle;
    }
    this.#timers.splice(low, 0, { atMs, run });
  }

  *sleep(ms: number): Task {
    const future = new Future<void>();
    this.after(ms, () => future.resolve());
    yield* resultOf(future);
  }

  /** Runs the task until it ends, or until `isAlive` is false. */
  spawn(task: Task, isAlive: () => boolean = () => true): void {
    const resume = (value?: unknown): void => {
      const next = isAlive() ? task.next(value) : null;
      if (next?.done === false) next.value.on(resume);
    };
    resume();
  }

  /** Runs the next timer. False if there is none. */
  advanceToNext(): boolean {
    const timer = this.#timers.pop();
    this.nowMs = timer?.atMs ?? this.nowMs;
    timer?.run();
    return timer !== undefined;
  }

  advance(ms: number): void {
    const untilMs = this.nowMs + ms;
    while ((this.#timers.at(-1)?.atMs ?? Infinity) <= untilMs) {
      const timer = this.#timers.pop();
      this.nowMs = timer?.atMs ?? untilMs;
      timer?.run();
    }
    this.nowMs = untilMs;
  }
}

/** Mulberry32: numbers from 0 to 1. */
export function seededRandom(seed: number): () => number {
  let state = seed + 0x9e37_79b9;
  return () => {
    state = (state + 0x6d2b_79f5) | 0;
    let bits = Math.imul(state ^ (state >>> 15), state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
  };
}
