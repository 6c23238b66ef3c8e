/**
 * Detects CPU contention, where more workers no longer add throughput, and caps the worker count.
 *
 * The symptom is that tasks of one class take longer when more of them run at once. Heavier tasks and other programs on
 * the machine cause the same symptom, so it only starts an experiment:
 *
 *   none ──symptom──► baseline ──measured──► trial ──slower with more workers──► capped
 *                                              ▲─────────────cap expired───────────┘
 *
 * The experiment ends, and the pool is free to grow, as soon as tasks are not slower in the larger pool, are not faster
 * again under the cap, or are of another class.
 */
import { standardError } from './load-window.ts';
import type { ServiceAt } from './service-by-load.ts';

/**
 * `sinceMs` is the start of the phase; each phase uses only its own measurements. `workers` is the size of the pool
 * before the trial. `capMs` is the duration of the current or previous cap, or 0 if there was none.
 */
export type Contention = { sinceMs: number } & (
  | { phase: 'none' }
  | { phase: 'baseline'; workers: number; taskClass: string }
  | { phase: 'trial'; workers: number; baseline: ServiceAt; capMs: number }
  | { phase: 'capped'; workers: number; slowed: ServiceAt; capMs: number }
);
type Phase<Name> = Extract<Contention, { phase: Name }>;

const COUNT_MIN = 20;
/** After a change of the pool, short tasks finish first. A mean is unbiased once each worker has finished this many. */
const TASKS_PER_WORKER_MIN = 5;
/** Standard errors by which a service time must differ from its limit. The symptom is sought in many pairs of bins. */
const SIGMAS = { symptom: 3, experiment: 2 };
/**
 * How much the service time must grow, relative to the growth in concurrency, to count as contention. For example, with
 * 50 % more concurrent tasks, the service time must be at least 25 % longer.
 */
const LOST_GAIN_RATIO = 0.5;
/** Service times are compared only between concurrencies that differ by at least this factor. */
const CONTRAST_MIN = 1.3;
/** The symptom counts only if at least this fraction of the workers' task slots was in use. */
const BUSY_RATIO_MIN = 0.7;
/** The baseline is measured until its standard error is this fraction of its mean, or for BASELINE_MS_MAX. */
const BASELINE_ERROR_RATIO = 0.07;
const BASELINE_MS_MAX = 4_000;
/** A trial allows this factor more workers, and again after each step that leaves it undecided. */
const TRIAL_GROWTH = 1.5;
const TRIAL_STEP_MS = 8_000;
const TRIAL_MS_MAX = 60_000;
/** A cap doubles in duration each time that a trial confirms it. */
const CAP_MS_MIN = 30_000;
const CAP_MS_MAX = 1_920_000;

export const NO_CONTENTION: Contention = { phase: 'none', sinceMs: 0 };

type ContentionInputs = {
  nowMs: number;
  /** Desired number of workers, and the number of tasks that they can run at once. */
  desired: number;
  concurrency: number;
  /** The measurements since the current phase began. */
  serviceAt: readonly ServiceAt[];
};

/** Returns the next state. It is `before` itself unless a new phase begins. */
export function contentionAfter(before: Contention, inputs: ContentionInputs): Contention {
  const next = nextPhase(before, inputs);
  return next === 'refuted' ? { phase: 'none', sinceMs: inputs.nowMs } : next;
}

/** Returns the maximum worker count that contention allows, or Infinity. */
export function boundOf(contention: Contention, nowMs: number): number {
  if (contention.phase === 'none') return Number.POSITIVE_INFINITY;
  if (contention.phase !== 'trial') return contention.workers;
  const steps = 1 + Math.floor((nowMs - contention.sinceMs) / Math.max(TRIAL_STEP_MS, contention.capMs));
  return Math.ceil(contention.workers * TRIAL_GROWTH ** steps);
}

function nextPhase(before: Contention, inputs: ContentionInputs): Contention | 'refuted' {
  const { nowMs, desired, serviceAt } = inputs;
  if (before.phase === 'none') {
    const taskClass = classWithSymptom(inputs);
    return taskClass === undefined ? before : { phase: 'baseline', sinceMs: nowMs, workers: desired, taskClass };
  }
  const testedClass = classUnderTest(before);
  const bins = serviceAt.filter(({ taskClass }) => taskClass === testedClass);
  if (bins.length === 0 && serviceAt.some(({ count }) => count >= COUNT_MIN)) return 'refuted';
  const measured = bins.filter(({ count }) => count >= COUNT_MIN);
  if (before.phase === 'baseline') return afterBaseline(before, fullest(measured), nowMs);
  const settled = measured.filter(({ count, concurrency }) => count >= TASKS_PER_WORKER_MIN * concurrency);
  return before.phase === 'trial' ? afterTrial(before, settled, nowMs) : afterCap(before, fullest(settled), nowMs);
}

const fullest = (bins: readonly ServiceAt[]): ServiceAt | undefined => bins.toSorted((a, b) => b.count - a.count)[0];

function classUnderTest(contention: Phase<'baseline' | 'trial' | 'capped'>): string {
  if (contention.phase === 'baseline') return contention.taskClass;
  return (contention.phase === 'trial' ? contention.baseline : contention.slowed).taskClass;
}

/** Returns a class whose tasks take longer in the busy pool than at some lower concurrency. */
function classWithSymptom({ serviceAt, concurrency }: ContentionInputs): string | undefined {
  const bins = serviceAt.filter(({ count }) => count >= COUNT_MIN);
  return bins.find(
    (busy) =>
      busy.concurrency >= concurrency * BUSY_RATIO_MIN &&
      bins.some((calm) => calm.taskClass === busy.taskClass && compare(calm, busy, SIGMAS.symptom) === 'slower'),
  )?.taskClass;
}

function afterBaseline(before: Phase<'baseline'>, usual: ServiceAt | undefined, nowMs: number): Contention | 'refuted' {
  const isOverdue = nowMs - before.sinceMs >= BASELINE_MS_MAX;
  // Tasks too rare to measure must not hold the pool back.
  if (usual === undefined) return isOverdue ? 'refuted' : before;
  if (!isOverdue && standardError(usual) > BASELINE_ERROR_RATIO * usual.meanMs) return before;
  return { phase: 'trial', sinceMs: nowMs, workers: before.workers, baseline: usual, capMs: 0 };
}

function afterTrial(before: Phase<'trial'>, bins: readonly ServiceAt[], nowMs: number): Contention | 'refuted' {
  const { sinceMs, workers, baseline } = before;
  const isOverdue = nowMs - sinceMs >= TRIAL_MS_MAX;
  const [busiest] = bins.toSorted((a, b) => b.concurrency - a.concurrency);
  if (busiest === undefined) return isOverdue ? 'refuted' : before;
  // At its end, a trial is decided by the means alone. A wrong cap is refuted by its own measurements.
  const result = compare(baseline, busiest, isOverdue ? 0 : SIGMAS.experiment);
  if (result !== 'slower') return isOverdue || result === 'not-slower' ? 'refuted' : before;
  const capMs = Math.min(CAP_MS_MAX, Math.max(CAP_MS_MIN, 2 * before.capMs));
  return { phase: 'capped', sinceMs: nowMs, workers, slowed: busiest, capMs };
}

function afterCap(before: Phase<'capped'>, usual: ServiceAt | undefined, nowMs: number): Contention | 'refuted' {
  const { sinceMs, workers, slowed, capMs } = before;
  const hasExpired = nowMs - sinceMs >= capMs;
  if (usual === undefined) return hasExpired ? 'refuted' : before;
  if (compare(usual, slowed, SIGMAS.experiment) === 'not-slower') return 'refuted';
  return hasExpired ? { phase: 'trial', sinceMs: nowMs, workers, baseline: usual, capMs } : before;
}

/** Whether tasks at the higher concurrency, `busy`, are so much slower that they lose half of its gain in throughput. */
function compare(calm: ServiceAt, busy: ServiceAt, sigmas: number): 'slower' | 'not-slower' | 'undecided' {
  const contrast = busy.concurrency / calm.concurrency;
  if (contrast < CONTRAST_MIN) return 'undecided';
  const slowdownLimit = 1 + (contrast - 1) * LOST_GAIN_RATIO;
  const excessMs = busy.meanMs - slowdownLimit * calm.meanMs;
  const marginMs = sigmas * Math.hypot(standardError(busy), slowdownLimit * standardError(calm));
  if (Math.abs(excessMs) <= marginMs) return 'undecided';
  return excessMs > 0 ? 'slower' : 'not-slower';
}
