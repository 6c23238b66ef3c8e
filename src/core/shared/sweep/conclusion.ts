/** Says in one sentence where the scaling of a sweep ends, or what else was the limit. */
import { digits, wholePercent } from '../format.ts';
import { areCountsExact } from '../load/generator-effects.ts';
import type { LoadRun } from '../load/load-run.ts';
import { formatThreshold } from '../load/plan-text.ts';
import { serversOf } from '../load/served-by.ts';
import type { Message } from '../texts.ts';
import type { Scaling, ScalingStep } from './scaling.ts';
import { ratioOf } from './step-result.ts';
import type { SweepKey } from './sweep-texts.ts';

export type Conclusion = Message<SweepKey>;

/** Above this, the cores of the machine, or the generator's thread, have no time left. */
const BUSY_RATIO = 0.85;
/** More replicas count as a gain if they give this fraction of the throughput that they ideally would. */
const EFFICIENCY_MIN = 0.25;
const FAILED_RATIO_MAX = 0.05;
/** An open loop's target keeps up if it serves this fraction of the offered rate. */
const KEEPS_UP_RATIO = 0.97;

const runOf = (step: ScalingStep): LoadRun => step.runs[0] as LoadRun;
const rateOf = ({ throughput }: ScalingStep): string => digits(throughput.value ?? 0);

export function conclusionOf({ sweep, steps }: Scaling): Conclusion | null {
  if (sweep === null) return null;
  const [first, second] = steps;
  if (first === undefined || second === undefined) return { text: 'too-few-steps' };
  if (sweep.kind === 'rate') return highestRate(steps);
  const failing = steps.find(({ requests: { succeeded, failed } }) => failed > FAILED_RATIO_MAX * (succeeded + failed));
  const conclusion = sweep.kind === 'policy' ? bestPolicy(steps) : endOfScaling(steps, sweep.name, first);
  // An open loop overloads its smaller steps, which is what more replicas cure.
  if (failing === undefined || (runOf(failing).plan.loop.kind === 'open' && steps.at(-1)?.requests.failed === 0))
    return conclusion;
  const { succeeded, failed } = failing.requests;
  return { text: 'failing', values: { step: failing.name, percent: wholePercent(failed / (succeeded + failed)) } };
}

/** Null if neither this machine nor the generator limited the step. */
function ownLimit(step: ScalingStep): Conclusion | null {
  const { machine, cpuS, plan, summary } = runOf(step);
  const values = { step: step.name, rate: rateOf(step) };
  if (machine !== undefined && machine.busyRatio >= BUSY_RATIO)
    return {
      text: 'machine-limit',
      values: { ...values, cores: machine.cores, percent: wholePercent(machine.busyRatio) },
    };
  const isSaturated = 1_000 * (cpuS ?? 0) >= BUSY_RATIO * (plan.warmupMs + plan.durationMs);
  // The in-flight limit is reached because the target does not keep up.
  const problems = (summary?.invalid ?? []).filter(({ rule }) => rule !== 'not-sent' && rule !== 'redirected');
  return isSaturated || !areCountsExact(plan, problems) ? { text: 'generator-limit', values } : null;
}

function endOfScaling(steps: readonly ScalingStep[], name: string, first: ScalingStep): Conclusion {
  const gainOf = (step: ScalingStep, base: ScalingStep) => {
    const needed = 1 + EFFICIENCY_MIN * (Number(step.value) / Number(base.value) - 1);
    const { value, low, high } = ratioOf(step.throughput, base.throughput);
    return { isShown: (value ?? 0) >= needed && (low ?? 0) > 1, isExcluded: (high ?? Infinity) < needed };
  };
  const knee = steps.reduce((best, step) => (step !== best && gainOf(step, best).isShown ? step : best), first);
  const beyond = steps.slice(steps.indexOf(knee) + 1);
  const last = steps.at(-1) ?? first;
  const values = { step: knee.name, rate: rateOf(knee), first: first.name, factor: digits(knee.speedUp.value ?? 1) };
  if (beyond.length === 0) return ownLimit(last) ?? { text: 'keeps-scaling', values };
  const limited = [knee, ...beyond].map(ownLimit);
  const limit = limited.at(-1) && limited.find((found) => found !== null);
  if (limit) return limit;
  const { plan, summary } = runOf(last);
  const { loop } = plan;
  if (loop.kind === 'open' && (last.throughput.value ?? 0) >= KEEPS_UP_RATIO * (summary?.offeredPerSecond ?? Infinity))
    return { text: 'rate-limit', values: { ...values, offered: loop.rate } };
  if (loop.kind === 'closed' && loop.users <= Number(knee.value))
    return { text: 'users-limit', values: { ...values, users: loop.users } };
  const used = serversOf(runOf(last), name).filter(
    ({ service, requests }) => service === name && requests !== 0,
  ).length;
  if (runOf(last).served !== undefined && used < Number(last.value))
    return { text: 'unused-replicas', values: { ...values, used, last: last.name } };
  if (!beyond.some((step) => gainOf(step, knee).isExcluded)) return { text: 'too-noisy', values };
  return loop.kind === 'closed'
    ? { text: 'ends-with-users', values: { ...values, users: loop.users } }
    : { text: 'ends', values };
}

/** The highest rate that passed, below the first that failed. */
function highestRate(steps: readonly ScalingStep[]): Conclusion {
  const verdictOf = (step: ScalingStep) => runOf(step).summary?.verdict;
  const failedAt = steps.findIndex((step) => verdictOf(step) === 'fail' || verdictOf(step) === 'all-failed');
  const bestAt = steps
    .slice(0, failedAt === -1 ? undefined : failedAt)
    .findLastIndex((step) => verdictOf(step) === 'pass');
  const [best, next] = [steps[bestAt], steps[bestAt + 1]];
  const thresholds = runOf(steps[0] as ScalingStep)
    .plan.thresholds.map(formatThreshold)
    .join(', ');
  const values = { thresholds, best: best?.value ?? 'none', next: next?.value ?? '' };
  if (next === undefined) return { text: 'all-rates', values };
  const limit = ownLimit(next);
  if (limit?.text === 'machine-limit') return { text: 'rate-machine', values: { ...values, ...limit.values } };
  if (limit !== null || verdictOf(next) === 'invalid') return { text: 'rate-generator', values };
  return { text: failedAt === bestAt + 1 ? 'rate-fails' : 'rate-undecided', values };
}

/** A closed loop's policies differ in throughput. An open loop's all serve its rate, and differ in latency. */
function bestPolicy(steps: readonly ScalingStep[]): Conclusion {
  const isClosed = runOf(steps[0] as ScalingStep).plan.loop.kind === 'closed';
  const costOf = ({ throughput, p95Ms }: ScalingStep) =>
    isClosed
      ? { value: -(throughput.value ?? 0), low: -(throughput.high ?? Infinity), high: -(throughput.low ?? 0) }
      : {
          value: p95Ms.value ?? Infinity,
          low: p95Ms.value === null ? Infinity : (p95Ms.low ?? 0),
          high: p95Ms.high ?? Infinity,
        };
  const best = steps.reduce((least, step) => (costOf(step).value < costOf(least).value ? step : least));
  const tied = steps.filter((step) => step !== best && costOf(step).low <= costOf(best).high);
  const values = { step: best.name, rate: rateOf(best), p95: digits(best.p95Ms.value ?? 0) };
  if (tied.length === steps.length - 1) return ownLimit(best) ?? { text: 'policies-alike' };
  return {
    text: isClosed ? 'best-throughput' : 'best-latency',
    values: { ...values, tied: tied.map(({ value }) => value).join(', ') || 'none' },
  };
}
