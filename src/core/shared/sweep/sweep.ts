/** A sweep repeats a load test for each value of one parameter. */
import { z } from 'zod';
import { BALANCER_POLICIES } from '#protocol/balancing.ts';
import { parseNumber, parseRate, throwUsageError } from '../input/parse-values.ts';
import { PLAN_LIMITS, type LoadPlan, type Threshold } from '../load/load-plan.ts';

export const STEPS_MAX = 30;
const REPLICAS_MAX = 100;
/** A range of rates without a step size gets this many steps. */
const RATE_STEPS = 6;

/** A step's times, unless the user gives others. The warm-up lets a balancer find a new replica. */
export const STEP_DEFAULTS = { durationMs: 15_000, warmupMs: 5_000 };

/** What a sweep of the rate checks, unless the user gives thresholds. */
const RATE_THRESHOLDS: Threshold[] = [
  { metric: 'latency', quantile: 0.95, limitMs: 500 },
  { metric: 'errors', limitShare: 0 },
];

const steps = <Value extends z.ZodType>(value: Value) => z.array(value).min(2).max(STEPS_MAX);

export const sweepSchema = z.discriminatedUnion('kind', [
  /** `name` is a service of the project, or `workers`. */
  z.strictObject({
    kind: z.literal('replicas'),
    name: z.string().min(1).max(100),
    values: steps(z.number().int().min(1).max(REPLICAS_MAX)),
  }),
  z.strictObject({
    kind: z.literal('rate'),
    name: z.literal('rate'),
    values: steps(z.number().gt(0).max(PLAN_LIMITS.rateMax)),
  }),
  z.strictObject({ kind: z.literal('policy'), name: z.literal('policy'), values: steps(z.enum(BALANCER_POLICIES)) }),
]);
export type Sweep = z.infer<typeof sweepSchema>;

/** Stored with each run of a sweep. `index` is its position in the sweep's values. */
export type SweepStep = { id: string; sweep: Sweep; index: number };

/** `runs` are those that have started, in order. `failure` says what ended the sweep early, or could not be restored. */
export type SweepState = {
  id: string;
  sweep: Sweep;
  phase: 'preparing' | 'measuring' | 'restoring' | 'over';
  index: number;
  runs: string[];
  failure: string | null;
};

export const stepName = ({ sweep, index }: Omit<SweepStep, 'id'>): string => `${sweep.name}=${sweep.values[index]}`;

/** Parses `server=2..6`, `workers=1,2,4`, `rate=100..500:100`, `policy=random,p2c` or `policy`. Throws `bad-usage`. */
export function parseSweep(text: string): Sweep {
  const [, name = '', list = ''] = /^\s*([^=\s]+)\s*(?:=(.*))?$/.exec(text) ?? [];
  const parts = list
    .split(/[,;]/)
    .map((part) => part.trim())
    .filter(Boolean);
  const kind = name.toLowerCase();
  if (name === '' || (parts.length === 0 && kind !== 'policy'))
    return throwUsageError(`${text} is not a sweep; write it like server=2..6 or rate=100,200,400`);
  const checked = sweepSchema.safeParse(
    kind === 'policy' && parts.every((part) => !/^\d/.test(part))
      ? {
          kind,
          name: kind,
          values: parts.length === 0 ? BALANCER_POLICIES : [...new Set(parts.map((part) => part.toLowerCase()))],
        }
      : {
          kind: kind === 'rate' ? kind : 'replicas',
          name: kind === 'rate' ? kind : name,
          values: numbersIn(parts, kind === 'rate'),
        },
  );
  if (checked.success) return checked.data;
  if (checked.error.issues.some(({ path }) => path.length === 1))
    return throwUsageError(`a sweep has 2 to ${STEPS_MAX} steps`);
  if (kind === 'policy') return throwUsageError(`a policy is one of ${BALANCER_POLICIES.join(', ')}`);
  return throwUsageError(
    kind === 'rate'
      ? `a rate is above 0 and at most ${PLAN_LIMITS.rateMax}`
      : `replicas are whole numbers from 1 to ${REPLICAS_MAX}`,
  );
}

/** In ascending order, so that a step never inherits the backlog of a heavier one. */
function numbersIn(parts: readonly string[], isRate: boolean): number[] {
  const parse = (text: string): number =>
    isRate ? parseRate(text) : parseNumber(text, 'a number; write a range like 2..6');
  const values = parts.flatMap((part) => {
    const [, from, to, size] = /^(.+?)\s*(?:\.{2,3}|[-–…])\s*([^:]+)(?::(.+))?$/.exec(part) ?? [];
    if (from === undefined || to === undefined) return parse(part);
    const [low, high] = [Math.min(parse(from), parse(to)), Math.max(parse(from), parse(to))];
    const step = size === undefined ? (isRate ? (high - low) / (RATE_STEPS - 1) : 1) : parse(size);
    const count = step > 0 ? Math.min(STEPS_MAX + 1, Math.floor((high - low) / step + 1e-9) + 1) : 1;
    return Array.from({ length: count }, (_, at) => Number((low + at * step).toFixed(2)));
  });
  return [...new Set(values)].sort((a, b) => a - b);
}

/**
 * The plan of a step. Its requests continue the numbers of the `sent` earlier ones, because a repeated key would find a
 * warm cache, or a row that exists.
 */
export function planOfStep(plan: LoadPlan, { sweep, index }: Omit<SweepStep, 'id'>, sent: number): LoadPlan {
  const step = { ...plan, seed: `${plan.seed.slice(0, 90)}-${index + 1}`, firstNumber: sent + 1 };
  if (sweep.kind !== 'rate' || plan.loop.kind !== 'open') return step;
  const loop = { ...plan.loop, rate: sweep.values[index] ?? plan.loop.rate };
  return { ...step, loop, thresholds: plan.thresholds.length > 0 ? plan.thresholds : RATE_THRESHOLDS };
}

/** Throws `bad-usage` if the steps of this plan could not be compared. */
export function checkSweptPlan({ loop, target }: LoadPlan, { kind }: Sweep): void {
  if (loop.kind === 'open' && loop.shape.kind !== 'poisson' && loop.shape.kind !== 'constant')
    throwUsageError(`a sweep needs a steady load, not the shape ${loop.shape.kind}`);
  if (kind === 'rate' && loop.kind === 'closed') throwUsageError('a test with users has no rate to sweep');
  if (kind === 'policy' && (target.kind === 'record' || target.kind === 'durable'))
    throwUsageError(`the balancer has no effect on the target ${target.kind}`);
}
