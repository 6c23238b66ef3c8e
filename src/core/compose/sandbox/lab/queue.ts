/** The one queue of a run. Its tasks share a copy, so they take turns, and a run that is stopped has done the first of them. */
import type { WriteFault } from '../../resilience/recording/experiment-events.ts';
import type { Clock } from '../host.ts';

/** Breadth first: each route is learned, sent twice and cut once on each connection before any variant of a route is. */
const ROUNDS = ['routes', 'variants', 'late-jobs', 'cuts', 'pairs', 'kills', 'outages'] as const;
export type Round = (typeof ROUNDS)[number];

/** A task without a `fault` learns its write. */
export type Task = { round: Round; write: number; fault?: WriteFault };

export type Order = {
  roundOf(task: Task): Round;
  /** Within a round, the write with the lowest rank goes first. */
  rankOf(write: number): number;
  /** What an earlier run has done gets a higher tier, and waits for everything in a lower one. */
  tierOf(task: Task): number;
};

/** Among long waits, the one with the lowest rank goes first. */
export type LongWait = { rank: number; ms: number };

/** `wait` is set while it needs a long wait. `grant` gives it the turn. */
type Entry = { task: Task; position: number; wait?: LongWait | undefined; grant?(turn: Promise<void>): void };

/** A write may take this long, or this many times as long as the median one, before the others go first. */
const [SHARE_MS_MIN, SHARE_FACTOR] = [60_000, 5];
/** The first long wait begins early if it would then end this long before the run is stopped. That leaves time to confirm it. */
const [SPARE_MS_MIN, SPARE_MS_MAX] = [5_000, 30_000];

type Schedule = Order & { stopsAtMs: number };

export class ExperimentQueue {
  /** The writes that have exceeded their share of the time. */
  readonly slow = new Set<number>();
  readonly #clock: Clock;
  readonly #order: Schedule;
  readonly #onTurn: (task: Task) => Promise<void>;
  readonly #waiting = new Set<Entry>();
  readonly #spentMs = new Map<number, number>();
  #running: { entry: Entry; sinceMs: number } | null = null;
  #isChoosing = false;
  #count = 0;

  /** `onTurn` runs whenever a task begins, or continues after another. */
  constructor(clock: Clock, order: Schedule, onTurn: (task: Task) => Promise<void>) {
    [this.#clock, this.#order, this.#onTurn] = [clock, order, onTurn];
  }

  /** `work` must not wait for another task. Rejects once the run is stopped. */
  async run<Result>(task: Task, work: () => Promise<Result>): Promise<Result> {
    const entry = { task, position: (this.#count += 1) };
    try {
      await this.#awaitTurn(entry);
      return await work();
    } finally {
      if (this.#running?.entry === entry) this.#release();
    }
  }

  /** Whether the running task would be interrupted by `yield`. */
  isOvertaken(wait?: LongWait): boolean {
    const entry = this.#running && { ...this.#running.entry, wait };
    return entry !== null && this.#nextOf([entry, ...this.#waiting]) !== entry;
  }

  /** Lets earlier tasks run first. With a `wait`, those are all that need no long wait, and then those with a lower rank. */
  async yield(wait?: LongWait): Promise<void> {
    const entry = this.#running?.entry;
    if (entry === undefined) return;
    this.#charge();
    const isOvertaken = this.isOvertaken(wait);
    entry.wait = wait;
    if (!isOvertaken) return;
    this.#release();
    await this.#awaitTurn(entry);
  }

  async #awaitTurn(entry: Entry): Promise<void> {
    await new Promise<void>((grant) => {
      this.#waiting.add(Object.assign(entry, { grant }));
      this.#choose();
    });
    await this.#onTurn(entry.task);
  }

  #release(): void {
    this.#charge();
    this.#running = null;
    this.#choose();
  }

  /** The pause lets whatever follows the last task join the queue. */
  #choose(): void {
    if (this.#running !== null || this.#isChoosing) return;
    this.#isChoosing = true;
    const pause = this.#clock.sleep(0);
    const grantNext = (): void => {
      const entry = this.#nextOf([...this.#waiting]);
      this.#isChoosing = false;
      if (entry === undefined) return;
      this.#waiting.delete(entry);
      this.#running = { entry, sinceMs: this.#clock.now() };
      entry.grant?.(pause);
    };
    pause.then(grantNext, grantNext);
  }

  #charge(): void {
    if (this.#running === null) return;
    const [{ entry, sinceMs }, nowMs] = [this.#running, this.#clock.now()];
    this.#running.sinceMs = nowMs;
    if (entry.wait !== undefined) return;
    const spentMs = (this.#spentMs.get(entry.task.write) ?? 0) + nowMs - sinceMs;
    const all = [...this.#spentMs.set(entry.task.write, spentMs).values()].toSorted((a, b) => a - b);
    const medianMs = all.length > 1 ? (all[Math.floor((all.length - 1) / 2)] ?? 0) : 0;
    if (spentMs > Math.max(SHARE_MS_MIN, SHARE_FACTOR * medianMs)) this.slow.add(entry.task.write);
    else this.slow.delete(entry.task.write);
  }

  #keysOf({ task, position, wait }: Entry): number[] {
    const { write, fault } = task;
    const isSlow = fault !== undefined && this.slow.has(write);
    const isLong = wait !== undefined;
    const tiers = [this.#order.tierOf(task), Number(isLong), Number(isSlow && !isLong)];
    return [...tiers, wait?.rank ?? 0, ROUNDS.indexOf(this.#order.roundOf(task)), this.#order.rankOf(write), position];
  }

  #nextOf(entries: readonly Entry[]): Entry | undefined {
    const suspect = this.#firstOf(entries.filter(({ wait }) => wait));
    const spareMs = this.#order.stopsAtMs - this.#clock.now() - (suspect?.wait?.ms ?? 0);
    return (spareMs > SPARE_MS_MIN && spareMs < SPARE_MS_MAX && suspect) || this.#firstOf(entries);
  }

  #firstOf(entries: readonly Entry[]): Entry | undefined {
    let first: { entry: Entry; keys: number[] } | undefined;
    for (const entry of entries) {
      const keys = this.#keysOf(entry);
      const index = keys.findIndex((key, at) => key !== first?.keys[at]);
      if ((keys[index] ?? Infinity) < (first?.keys[index] ?? Infinity)) first = { entry, keys };
    }
    return first?.entry;
  }
}
