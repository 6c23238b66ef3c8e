/** Chooses the advice for a wrong outcome. Pure. */
import type { Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { isOtherState, isSurplus } from '../model/differences.ts';
import { placeOf, placeUsedBy, sharedRowsOf, tableOf } from '../model/places.ts';
import type { Experiments } from '../judge/experiments.ts';
import { goesOnWithoutRead } from '../cases/failed-reads.ts';
import { createdIn, isFinal, keyedCallsIn, servedAmong } from '../judge/lasting-calls.ts';
import { unservedIn, type NormalOutcome } from '../noise/normal-outcome.ts';
import { callKey, endsTransaction, isWrite } from '../model/calls.ts';
import { hasJobs, matters, unitsOf } from '../noise/steps.ts';
import { isFaulted, isRace } from '../model/plans.ts';
import type { Cause, WriteWeakness } from '../model/write-row.ts';
import { FILES } from '#protocol/file-client.ts';

type Sighting = Pick<WriteWeakness, keyof Cause | 'requests' | 'differences'>;

/** Whether two simultaneous writes change one existing row, whose lock could make them take turns. */
function canTakeTurns(experiments: Experiments, { write, sent }: Experiment): boolean {
  const [first = [], second = []] = sent.map((sentWrite) =>
    experiments
      .normalOf(sentWrite)
      .compared(experiments.like({ write, sent: [sentWrite] }).flatMap(({ changes }) => changes)),
  );
  return sent[0] === sent[1] || sharedRowsOf(first, second) > 0;
}

/** Whether the request writes to a table that the service polls. Its job is then stored, and not only in memory. */
function storesJob(experiments: Experiments, write: number, service?: string): boolean {
  const calls = experiments.normalOf(write).repeats.flatMap((repeat) => repeat.calls);
  const idle = experiments.all.flatMap((experiment) => (experiment.sent.length === 0 ? experiment.calls : []));
  const polls = new Set(
    [...experiments.setting.background, ...idle].filter(({ from }) => from === service).map(callKey),
  );
  const polled = new Set(calls.filter((call) => polls.has(callKey(call)) && !endsTransaction(call)).map(tableOf));
  return calls.some((call) => isWrite(call) && !call.isJob && !polls.has(callKey(call)) && polled.has(tableOf(call)));
}

/** Whether the write takes its steps back whenever a call has not been served, and so fails only at one whose response is lost. */
function missesOnlyDoubt(experiments: Experiments, { write, action }: Experiment): boolean {
  const unserved = experiments
    .from(write)
    .filter(({ action: cut }) => cut?.type === 'cut-before' && !cut.isRead && !cut.isUnavailable);
  const hasUndone = unserved.some(({ calls, responses }) => {
    const later = calls.slice(calls.findIndex(({ isUnserved }) => isUnserved) + 1);
    return !responses[0]?.isAcknowledged && later.some((call) => call.write !== undefined && !call.isJob);
  });
  return (
    action?.type === 'cut-after' &&
    hasUndone &&
    unserved.every((experiment) => experiments.judge(experiment).kind !== 'partial-write')
  );
}

/** Whether only new rows are too many, in tables that one of the writes clears when it deletes a row of another. */
function leavesOrphan(experiments: Experiments, { sent }: Experiment, differences: Sighting['differences']): boolean {
  const tables = new Set(differences.map(({ table }) => table));
  const cascades = ({ effect, calls }: NormalOutcome): boolean =>
    effect.some(({ op, table }) => op === 'delete' && !tables.has(table)) &&
    calls.some((call) => /^delete /i.test(call.command ?? '') && tables.has(tableOf(call))) &&
    effect.every(({ op, table }) => op !== 'insert' || !tables.has(table));
  return (
    differences.every(({ op, type }) => op === 'insert' && type === 'extra') &&
    sent.some((sentWrite) => cascades(experiments.normalOf(sentWrite)))
  );
}

/** Whether a row stays in another state, and the job has committed a change of its table before the fault. */
function leavesClaim(normal: NormalOutcome, experiment: Experiment, differences: Sighting['differences']): boolean {
  const stuck = differences.filter(isOtherState).map(placeOf);
  const faulted = normal.calls.findIndex((call) => isFaulted(experiment, call));
  return unitsOf(normal).some(
    ({ calls, last }) =>
      last.isJob && normal.calls.indexOf(last) < faulted && calls.some((call) => stuck.includes(placeUsedBy(call))),
  );
}

const repeatsOnlyKeyedCalls = (normal: NormalOutcome, cut: Experiment, differences: Sighting['differences']): boolean =>
  differences.every((difference) =>
    keyedCallsIn(normal, cut).some(({ to, command }) => placeOf(difference) === `${to}: ${command}`),
  );

/** The keys that expire, and that a failed request has deleted. A retry that fails too has shown that they were no cache. */
export const takenKeysIn = (normal: NormalOutcome, { action, responses, expiring = [] }: Experiment): string[] =>
  normal
    .classify({
      changes: [],
      varying: [],
      expiring: action?.isRetried && !responses[1]?.isAcknowledged ? expiring : [],
    })
    .expiring.flatMap((key) => (key.op === 'delete' ? placeOf(key) : []));

function raceRemedyOf(experiments: Experiments, experiment: Experiment, { requests, differences }: Sighting): string {
  const { write, sent, action } = experiment;
  const normal = experiments.normalOf(write);
  if (action?.type === 'overlap') return action.type;
  if (action?.isAtOnce || normal.setting.keyStores.includes(action?.point.to ?? '')) return 'atomic';
  if (requests.length > 1) return leavesOrphan(experiments, experiment, differences) ? 'orphan' : 'pair';
  if (action?.awaitsJobs && differences.every(({ type }) => type === 'missing')) return 'cursor';
  if (experiments.isSingleUse(write) && differences.length === 0) return 'update';
  // Neither saw the other's row, which no constraint prevents.
  if (differences.some(({ type }) => type === 'missing') && !canTakeTurns(experiments, experiment)) return 'apart';
  const deletes = normal.effect.some(({ op, store }) => op === 'delete' && !normal.isQueue(store));
  // No unique constraint keeps two requests from making one transition.
  const setsState = normal.effect.some(
    ({ op, cells }) => op === 'update' && Object.values(cells).some(({ isLabel }) => isLabel),
  );
  // A counter that has risen with the duplicate is right in itself.
  const isDuplicate =
    sent.every((sentWrite) => sentWrite === experiments.parentOf(write)) &&
    differences.some(({ op, type }) => op === 'insert' && type === 'extra') &&
    differences.every(
      (difference) => difference.op !== 'update' || (isSurplus(difference) && (difference.seen?.by ?? 0) > 0),
    );
  if (
    deletes ||
    setsState ||
    (!isDuplicate && differences.some(({ op }) => op === 'update')) ||
    normal.effect.every(({ op }) => op !== 'insert')
  )
    return canTakeTurns(experiments, experiment) ? 'update' : 'apart';
  // Two prepared clients, of which only one fits. No unique constraint limits a count.
  const isFull = experiments.referencesOf(experiment).some(({ responses }) => responses[1]?.isAcknowledged === false);
  return experiments.parentOf(write) !== write && isFull ? 'count' : 'duplicate';
}

/** Whether what was kept and what is missing lie in one store, and no other service is called between its statements. */
function fitsOneTransaction(normal: NormalOutcome, experiment: Experiment, { differences }: Sighting): boolean {
  const kept = normal.compared(experiment.changes).filter((row) => !normal.isInQueue(row));
  const requestWrites = normal.calls.filter((call) => isWrite(call) && !call.isJob);
  // What only its job changes follows from the request's rows.
  const [store, ...furtherStores] = new Set(
    differences.flatMap((difference) =>
      requestWrites.some(({ to }) => to === difference.store) ? difference.store : [],
    ),
  );
  if (store === undefined) return true;
  const during = requestWrites.slice(
    requestWrites.findIndex(({ to }) => to === store),
    requestWrites.findLastIndex(({ to }) => to === store),
  );
  const keepsOnlyOthers = kept.length > 0 && kept.every((row) => row.store !== store);
  return furtherStores.length === 0 && !keepsOnlyOthers && !during.some((call) => normal.counted.includes(call));
}

export function remedyOf(
  experiments: Experiments,
  experiment: Experiment,
  sighting: Sighting & { loser?: string },
): string {
  const remedy = sighting.loser ? 'transaction' : likelyRemedyOf(experiments, experiment, sighting);
  const fits =
    remedy !== 'transaction' || fitsOneTransaction(experiments.normalOf(experiment.write), experiment, sighting);
  return fits ? remedy : 'outbox';
}

function likelyRemedyOf(experiments: Experiments, experiment: Experiment, sighting: Sighting): string {
  const { kind, differences, isInJob, trigger } = sighting;
  const { write, action, sent } = experiment;
  const normal = experiments.normalOf(write);
  if (trigger) return trigger === 'delay' ? 'commit' : trigger;
  if (kind === 'race') return raceRemedyOf(experiments, experiment, sighting);
  const losesFile =
    differences.some(
      ({ store, op, type }) => store === FILES && op === 'insert' && type === 'missing' && kind === 'lost-work',
    ) ||
    (kind === 'partial-write' &&
      normal.compared(experiment.changes).some(({ store, op }) => store === FILES && op !== 'insert'));
  if (losesFile) return 'files';
  if (takenKeysIn(normal, experiment).length > 0) return 'keys';
  if ((action?.type === 'restart' || action?.type === 'stop') && kind !== 'repeated-write') return action.type;
  if (action?.type === 'error' && experiment.responses[0]?.isAcknowledged)
    return kind === 'repeated-write' ? 'rerun' : 'rollback';
  if (kind === 'repeated-write' && isInJob) return 'step';
  if (goesOnWithoutRead(normal, experiment) && !(isInJob && differences.some(isOtherState))) return 'fallback';
  // The write has recognized its second delivery, and only the other service has not.
  if (kind === 'repeated-write' && action && repeatsOnlyKeyedCalls(normal, experiment, differences))
    return 'renewed-key';
  if (kind === 'repeated-write') return !action || (sent.length > 1 && !isRace(experiment)) ? 'delivery' : 'retry';
  const isInMemoryOf = (service?: string): boolean =>
    normal.calls.some(({ from, isJob }) => !isJob && from === service) && !storesJob(experiments, write, service);
  if (isInJob)
    return isInMemoryOf(action?.point.from)
      ? 'afterwards'
      : leavesClaim(normal, experiment, differences)
        ? 'claim'
        : 'job';
  const unserved = unservedIn(normal, experiment);
  if (unserved.every((call) => call.isJob) && isInMemoryOf(unserved[0]?.from)) return 'afterwards';
  // The failed delivery was remembered, so the next one was ignored.
  if (kind === 'false-success') return experiment.responses[0]?.isAcknowledged ? 'error' : 'delivery';
  const hasSent = servedAmong(normal.counted, experiment).some((call) => isFinal(normal, call));
  const hasCreated = kind === 'partial-write' && createdIn(normal, experiment);
  if (kind === 'partial-write' && normal.compared(experiment.changes).every((row) => normal.isInQueue(row)))
    if (hasSent || hasCreated) return hasCreated ? 'pending' : 'final';
  if (hasCreated && differences.some(isOtherState)) return 'abandoned';
  if (kind === 'partial-write' && missesOnlyDoubt(experiments, experiment)) return 'doubt';
  const skipped = unserved.filter(({ isJob }) => !isJob);
  if (hasJobs(normal) && skipped.length > 0 && skipped.every(({ to }) => normal.isQueue(to))) return 'outbox';
  if (differences.some(isOtherState) && kind === 'partial-write') return 'amount';
  const isToDatabase = ({ to }: ExperimentCall): boolean =>
    normal.setting.stores.includes(to) && !normal.setting.keyStores.includes(to);
  const [first, second] = experiment.responses.map(({ isAcknowledged }) => isAcknowledged);
  if (!first && second && skipped.some(isToDatabase)) return 'delivery';
  // A file to which no row refers does no harm, so the request only has to fail.
  const upload = skipped.find(({ isHttp, command }) => isHttp && command?.startsWith('PUT '));
  const later = upload ? normal.calls.slice(normal.calls.indexOf(upload)) : [];
  if (first && later.some((call) => isWrite(call) && !call.isJob && isToDatabase(call))) return 'error';
  const writers = normal.calls.filter(
    (call) => isWrite(call) && !call.isJob && normal.effect.some(({ table }) => table === tableOf(call)),
  );
  // Two services share no transaction, even in one database.
  if (new Set(writers.map(({ from }) => from)).size > 1) return 'outbox';
  // What its job does in other services follows from the request's rows.
  const targets = unitsOf(normal).flatMap((unit) => (!unit.last.isJob && matters(normal, unit) ? unit.last.to : []));
  if (skipped.some(({ to }) => to === targets[0]) && writers.length > 0 && new Set(targets).size === 1)
    return 'transaction';
  const isElsewhere = new Set([...differences, ...normal.effect].map(({ store }) => store)).size > 1;
  const isCutDatabase = ({ store }: { store: string }): boolean =>
    store === action?.point.to && !normal.isUnreadable(store) && !normal.setting.keyStores.includes(store);
  return isElsewhere && !differences.every(isCutDatabase) ? 'outbox' : 'transaction';
}
