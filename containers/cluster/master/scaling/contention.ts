/**
 * Detects CPU contention, where more workers no longer add throughput, and caps the worker count. The symptom is a
 * service time that rises with the number of concurrent tasks. Measurements are kept per concurrency level, so that
 * service times before and during a load spike can be compared. Heavier tasks cause the same symptom, so the cap is
 * retested later in a trial. A trial allows 50 % more workers, and is reverted if the symptom returns.
 */
import { meanOf, type Mean } from './load-window.ts';

/** Service-time statistics at an average concurrency of `concurrency` tasks. `atMs` is the time of the newest sample. */
export type ServiceAt = Mean & { concurrency: number; atMs: number };

export type Contention = {
  /**
   * The cap on the worker count, set when contention is detected; null if there is none. The cap holds for at least
   * `lastsMs`, until `untilMs`. After that, a trial may test whether it is still needed.
   */
  ceiling: { workers: number; untilMs: number; lastsMs: number } | null;
  /**
   * The running trial, or null. A trial allows more workers than the cap, to test whether they help now. `from` is the
   * cap at its start.
   */
  trial: { from: number; sinceMs: number } | null;
};

type Sums = { count: number; sum: number; squares: number; concurrency: number; atMs: number };

const BINS_PER_OCTAVE = 2;
/** When a bin reaches this many samples, their weight is halved. */
const DECAY_AFTER_COUNT = 4_000;
const RETENTION_MS = 120_000;
const COUNT_MIN = 20;
const SIGMAS = 3;
/**
 * How much the service time must grow, relative to the growth in concurrency, to count as contention. For example, with
 * 50 % more concurrent tasks, the service time must be at least 25 % longer.
 */
const LOST_GAIN_RATIO = 0.5;
/** Smallest factor by which the service time must rise to count as contention. */
const RISE_MIN = 1.15;
/** Service times are compared only if at least this fraction of the workers' task slots was in use. */
const BUSY_RATIO_MIN = 0.7;
/** Initial time until a cap is retested. */
const CAP_MS = 60_000;
const CAP_MS_MAX = 1_920_000;
const TRIAL_GROWTH_RATIO = 0.5;
const TRIAL_MS = 60_000;
/**
 * A trial (a test of whether more workers help) ignores measurements taken more than this long before it started. They
 * may come from a different mix of tasks.
 */
const BEFORE_TRIAL_MS = 10_000;

export const NO_CONTENTION: Contention = { ceiling: null, trial: null };

/** Service times, grouped by the number of concurrent tasks. There are two bins per doubling of that number. */
export class ServiceByLoad {
  readonly #bins = new Map<number, Sums>();

  /** Records a task's service time. `concurrency` is the number of tasks running when it ended, including itself. */
  add(concurrency: number, tookMs: number, nowMs: number): void {
    const bin = Math.round(BINS_PER_OCTAVE * Math.log2(Math.max(1, concurrency)));
    let sums = this.#bins.get(bin);
    if (sums === undefined || nowMs - sums.atMs > RETENTION_MS) {
      sums = { count: 0, sum: 0, squares: 0, concurrency: 0, atMs: 0 };
      this.#bins.set(bin, sums);
    }
    const decay = sums.count >= DECAY_AFTER_COUNT ? 0.5 : 1;
    sums.count = sums.count * decay + 1;
    sums.sum = sums.sum * decay + tookMs;
    sums.squares = sums.squares * decay + tookMs * tookMs;
    sums.concurrency = sums.concurrency * decay + concurrency;
    sums.atMs = nowMs;
  }

  /** Returns the bins with enough recent tasks, by increasing concurrency. */
  recentBins(nowMs: number): ServiceAt[] {
    return [...this.#bins.values()]
      .filter(({ count, sum, atMs }) => count >= COUNT_MIN && sum > 0 && nowMs - atMs <= RETENTION_MS)
      .map((sums) => ({ ...meanOf(sums), concurrency: sums.concurrency / sums.count, atMs: sums.atMs }))
      .sort((a, b) => a.concurrency - b.concurrency);
  }
}

type ContentionInputs = {
  nowMs: number;
  /** Desired number of workers, and the number of tasks that they can run at once. */
  desired: number;
  concurrency: number;
  serviceAt: readonly ServiceAt[];
  /** True if the scaling rule wants more workers. An expired cap on the worker count is retested only then. */
  needsMoreWorkers: boolean;
};

/**
 * Returns the next contention state. When contention appears, the worker count is capped. When the cap expires, a trial
 * allows more workers. If contention returns during the trial, the cap is restored for twice as long. Otherwise it is
 * lifted.
 */
export function contentionAfter(before: Contention, inputs: ContentionInputs): Contention {
  const { nowMs, desired, concurrency, serviceAt, needsMoreWorkers } = inputs;
  const { ceiling, trial } = before;
  const sinceMs = trial === null ? Number.NEGATIVE_INFINITY : trial.sinceMs - BEFORE_TRIAL_MS;
  const recent = serviceAt.filter(({ atMs }) => atMs >= sinceMs);
  const hasContention = risesWithLoad(recent, concurrency);
  if (trial !== null) {
    if (hasContention) return cappedAt(trial.from, (ceiling?.lastsMs ?? 0) * 2, nowMs);
    const hasTrialPassed = nowMs - trial.sinceMs >= TRIAL_MS;
    return hasTrialPassed ? NO_CONTENTION : before;
  }
  if (ceiling === null) return hasContention ? cappedAt(desired, CAP_MS, nowMs) : before;
  const isTrialDue = nowMs >= ceiling.untilMs && needsMoreWorkers;
  return isTrialDue ? { ceiling, trial: { from: ceiling.workers, sinceMs: nowMs } } : before;
}

/** Returns the maximum worker count that contention allows, or null if unlimited. */
export function boundOf({ ceiling, trial }: Contention): number | null {
  if (trial !== null) return Math.ceil(trial.from * (1 + TRIAL_GROWTH_RATIO));
  return ceiling?.workers ?? null;
}

function cappedAt(workers: number, lastsMs: number, nowMs: number): Contention {
  const boundedMs = Math.min(CAP_MS_MAX, lastsMs);
  return { ceiling: { workers, untilMs: nowMs + boundedMs, lastsMs: boundedMs }, trial: null };
}

/**
 * Whether the measurements show CPU contention. Compares the service time when nearly all `slots` are busy with the
 * service time at a lower concurrency. Contention means that the service time grew by at least half the percentage by
 * which the concurrency grew. To rule out noise, the service time must exceed that limit by more than three standard
 * errors.
 */
function risesWithLoad(bins: readonly ServiceAt[], slots: number): boolean {
  const busiest = bins.findLast(({ concurrency }) => concurrency >= slots * BUSY_RATIO_MIN);
  if (busiest === undefined) return false;
  return bins.some((lessBusy) => {
    if (lessBusy.concurrency >= busiest.concurrency) return false;
    const expectedGain = busiest.concurrency / lessBusy.concurrency - 1;
    const slowdownLimit = Math.max(RISE_MIN, 1 + expectedGain * LOST_GAIN_RATIO);
    const excessMs = busiest.meanMs - slowdownLimit * lessBusy.meanMs;
    const standardErrorMs = Math.hypot(standardError(busiest), slowdownLimit * standardError(lessBusy));
    return excessMs > SIGMAS * standardErrorMs;
  });
}

/** Standard error of the mean. `cv2` is the squared coefficient of variation. */
const standardError = ({ meanMs, cv2, count }: Mean): number => meanMs * Math.sqrt(cv2 / count);
