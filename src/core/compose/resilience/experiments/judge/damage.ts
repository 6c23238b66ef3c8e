/** Names what is wrong with a weak outcome. It changes no verdict. Pure. */
import type { Change } from '../../recording/experiment-events.ts';
import { columnOf, isOtherState, isSurplus, scopeOf, subjectOf, type Difference } from '../model/differences.ts';
import { placeOf, tableOf } from '../model/places.ts';
import { goesOnWithoutRead } from '../cases/failed-reads.ts';
import { keyedCallsIn } from './lasting-calls.ts';
import { isLockIn, isMarked } from './leftovers.ts';
import { unservedIn } from '../noise/normal-outcome.ts';
import { meetsJob } from '../noise/steps.ts';
import { comparesReads, isRace, occurrencesOf } from '../model/plans.ts';
import { gapsIn } from '../noise/sequences.ts';
import { transientIn } from '../noise/undone-steps.ts';
import type { Cause } from '../model/write-row.ts';
import type { Case, Verdict } from './verdict.ts';

export type Damage = Pick<Cause, 'kind' | 'trigger'> & {
  /** Those that the finding is about. */
  differences: Difference[];
  /** Set if a failed request has only added rows to these tables, to which reads add rows too. */
  logs?: string[];
};

const isLacking = (difference: Difference): boolean =>
  difference.type === 'missing' ||
  isOtherState(difference) ||
  (difference.column !== undefined && difference.seen?.isEmpty === true);

/** A caller that times out during the hold, and sends its call again, needs no second request to store it twice. */
function retriesHeldCall({ normals, experiment }: Case, differences: readonly Difference[]): boolean {
  const repeats = normals.flatMap((normal) => normal.repeats);
  const perRequest = Math.max(...repeats.map(({ calls }) => occurrencesOf(experiment, calls)));
  return (
    experiment.responses.every(({ isAcknowledged }) => isAcknowledged) &&
    occurrencesOf(experiment) > experiment.sent.length * perRequest &&
    differences.some(isSurplus) &&
    differences.every(({ type }) => type !== 'missing')
  );
}

/** What the write has done more often than it should. A retry may also take a second free row. */
function surplusIn({ normals: [normal], experiment, seen }: Case, differences: readonly Difference[]): Difference[] {
  const unserved = unservedIn(normal, experiment);
  const transient = transientIn(normal.calls, seen);
  const halfway = transient.filter(({ table }) => unserved.some((call) => tableOf(call) === table)).map(placeOf);
  const usual = new Set([
    ...scopeOf([...normal.effect, ...transient]),
    ...normal.counted.map(({ to, command }) => `${to}: ${command}`),
  ]);
  const onUsualSubjects = differences.filter((difference) => usual.has(subjectOf(difference)));
  const isCounter = (difference: Difference): boolean =>
    difference.op === 'insert' &&
    unserved.length === 0 &&
    normal.counters.has(columnOf(difference, difference.column ?? ''));
  const isOnlyMore = onUsualSubjects.every(({ type }) => type === 'extra');
  return onUsualSubjects.filter(
    (difference) =>
      (isOnlyMore || isSurplus(difference) || isCounter(difference)) && !halfway.includes(placeOf(difference)),
  );
}

/** An empty result shows as a deletion, a second row where one was looked up, or another value. */
function fallbackIn({ normals: [normal], experiment }: Case, differences: readonly Difference[]): Difference[] {
  const { action } = experiment;
  if (!action || action.isInRepeat || !goesOnWithoutRead(normal, experiment)) return [];
  // A job that gives up leaves its record unfinished, which is no fallback.
  if (meetsJob(normal, experiment) && differences.some(isLacking)) return [];
  return differences.filter((difference) =>
    difference.type === 'extra'
      ? difference.op === 'delete' || difference.table === tableOf(action.point)
      : difference.type === 'value' && !(experiment.sent.length > 1 && isSurplus(difference)),
  );
}

function damageOfRetry(judged: Case, { differences, reviews }: Verdict): Damage | null {
  const { normals, experiment } = judged;
  const [normal] = normals;
  const isLock = (candidate: Difference): boolean =>
    candidate.op === 'update' ? candidate.type === 'extra' || isOtherState(candidate) : isLockIn(normal, candidate);
  const locks = [...differences, ...reviews.map(({ difference }) => difference)].filter(isLock);
  const isKey = locks.some(({ store }) => normal.setting.keyStores.includes(store));
  if (locks.length > 0 && (isKey || !experiment.responses[1]?.isAcknowledged))
    return { kind: 'lost-work', trigger: isKey ? 'left-key' : 'left-row', differences: locks };
  const keyed = keyedCallsIn(normal, experiment).map(({ to, command }) => `${to}: ${command}`);
  const renewed = differences.filter((candidate) => isSurplus(candidate) && keyed.includes(placeOf(candidate)));
  return renewed.length > 0 ? { kind: 'repeated-write', trigger: 'renewed-key', differences: renewed } : null;
}

function damageOfRequest(judged: Case, differences: Difference[]): Damage {
  const { normals, experiment } = judged;
  const [normal] = normals;
  const [fallback, surplus] = [fallbackIn(judged, differences), surplusIn(judged, differences)];
  if (fallback.length > 0) return { kind: 'false-success', trigger: 'fallback', differences: fallback };
  if (surplus.length > 0 && !experiment.action?.isRetried) return { kind: 'repeated-write', differences: surplus };
  const scope = scopeOf([...normal.effect, ...transientIn(normal.calls, judged.seen)]);
  for (const name of gapsIn(normal, experiment)) scope.delete(name);
  const isOwn = (row: Change): boolean => !normal.isInQueue(row) && [...scopeOf([row])].some((name) => scope.has(name));
  const kept = judged.seen.filter(isOwn);
  if (surplus.length > 0) {
    const isHalf = !experiment.responses[0]?.isAcknowledged && kept.some((row) => isMarked(row, normal.effect));
    const hasCall = surplus.some(({ op }) => op === 'call');
    return { kind: isHalf && !hasCall ? 'partial-write' : 'repeated-write', differences: surplus };
  }
  const hasFailed = experiment.responses.every(({ isAcknowledged }) => !isAcknowledged);
  // A toggle that is sent again undoes itself.
  const isUndone =
    experiment.action?.type === 'cut-after' &&
    unservedIn(normal, experiment).length === 0 &&
    occurrencesOf(experiment) > occurrencesOf(experiment, normal.calls) &&
    differences.every(({ op }) => op === 'update');
  if (isUndone && !hasFailed) return { kind: 'repeated-write', differences };
  const kind = hasFailed ? 'partial-write' : kept.length === 0 ? 'false-success' : 'lost-work';
  const isHalfway = (candidate: Difference): boolean =>
    candidate.type === 'extra' && kept.some((row) => row.table === candidate.table);
  if (!differences.some((candidate) => isLacking(candidate) || isHalfway(candidate)))
    return { kind, trigger: 'deviation', differences };
  const isLogged = kept.every((row) => row.op === 'insert' && normal.setting.logs?.includes(placeOf(row)));
  return {
    kind,
    differences,
    ...(hasFailed && isLogged && kept.length > 0 && { logs: [...new Set(kept.map(placeOf))] }),
  };
}

export function damageOf(judged: Case, verdict: Verdict, isDeletion: boolean): Damage {
  const { experiment, repeats } = judged;
  const [{ action }, { differences }] = [experiment, verdict];
  if (repeats === 'delivery' && !isDeletion) return { kind: 'repeated-write', differences };
  if (repeats) {
    const trigger = repeats === 'count' ? 'second-count' : isDeletion ? 'second-deletion' : 'second-transition';
    const moved = differences.filter((candidate) => candidate.op === 'update' && candidate.seen?.by !== undefined);
    return { kind: 'repeated-write', trigger, differences: moved.length > 0 ? moved : differences };
  }
  if (isRace(experiment))
    return { kind: retriesHeldCall(judged, differences) ? 'repeated-write' : 'race', differences };
  if (action?.expiresMs !== undefined) return { kind: 'lost-work', trigger: 'left-entry', differences };
  if (action?.hasReads) return { kind: 'partial-write', trigger: 'rolled-back', differences };
  if (comparesReads(experiment) || action?.type === 'lag' || action?.type === 'delay')
    return { kind: 'race', differences };
  if (experiment.isLeftOpen && judged.comparisons.some((allowed) => allowed.differences.length === 0))
    return { kind: 'pool-leak', trigger: 'left-open', differences: [] };
  return (action?.isRetried && damageOfRetry(judged, verdict)) || damageOfRequest(judged, differences);
}
