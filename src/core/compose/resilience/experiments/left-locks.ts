/** Finds a lock, a state or a counter that an interrupted write has left, and that nothing ends. Pure. */
import { formatRoundedMs, message } from '../message.ts';
import type { Change, Experiment } from '../recording/experiment-events.ts';
import { differencesOf, isOtherState } from './differences.ts';
import { placeOf, tableOf } from './encode.ts';
import { judgeSingle, type Judgement } from './judge.ts';
import { unservedIn, type NormalOutcome } from './normal-outcome.ts';
import { callsAfterFault, createsKey, meetsJob, occurrencesOf, setsExpiry } from './points.ts';
import { isOnlyStamped } from './stamps.ts';

const isKey = ({ setting }: NormalOutcome, { store }: Change): boolean => setting.keyStores.includes(store);
export const holdsTime = ({ cells }: Change): boolean => Object.values(cells).some(({ isTime }) => isTime);

/** The time in a key ends no lock unless something reads it. */
const mayBeRead = ({ store }: Change, { calls }: Experiment): boolean =>
  calls.some(
    ({ to, command }) => to === store && !/^(?:SET|H?SETNX|H?DEL|UNLINK|P?EXPIRE|PING|INFO)$/.test(command ?? ''),
  );

/** Whether a second request succeeds, and finds the first one's row in place of adding its own. `inTurn` sent it twice without a fault. */
const isDeduplicated = (normal: NormalOutcome, inTurn: Experiment | undefined): boolean =>
  inTurn?.responses[1]?.isAcknowledged === true &&
  normal.effect.some((row) => row.op === 'insert' && !isKey(normal, row)) &&
  judgeSingle(normal, inTurn).kind === null;

/**
 * `left` are the changes that the write normally takes back or moves on from. A new row in another state, such as an unpaid
 * order, counts as `stored`, unless the sender has no other way to complete it than to deliver the request again.
 */
function remainsOf(
  normal: NormalOutcome,
  inTurn: Experiment | undefined,
  { write, changes, calls }: Experiment,
): { left: Change[]; stored: Change[] } {
  const isRecognized = normal.setting.writes[write]?.hasIdentity ?? isDeduplicated(normal, inTurn);
  const isLeft = (change: Change): boolean => {
    const usual = normal.effect.filter((one) => one.op === change.op && placeOf(one) === placeOf(change));
    if (usual.length === 0)
      return (
        !isKey(normal, change) ||
        normal.calls.some((call) => call.to === change.store && !call.isJob && createsKey(call))
      );
    if (change.op === 'insert' && !isRecognized) return false;
    return differencesOf(usual, [change]).some((one) => one.type === 'extra' || isOtherState(one));
  };
  // A retry is awaited for so long that even an infrequent timer fires meanwhile.
  const isTimer = ({ table }: Change): boolean =>
    calls.some((call) => call.isJob && tableOf(call) === table) &&
    !normal.calls.some((call) => tableOf(call) === table);
  const own = normal.compared(changes).filter((change) => !isTimer(change));
  const { left = [], stored = [] } = Object.groupBy(own, (change) =>
    change.op !== 'delete' && isLeft(change) ? 'left' : 'stored',
  );
  return { left, stored: stored.filter((change) => !isOnlyStamped(change)) };
}

/** A write that cannot be repeated is rightly refused once it has been stored. `inTurn` sent it twice without a fault. */
const isDue = (stored: readonly Change[], inTurn: Experiment | undefined): boolean =>
  stored.length === 0 || inTurn?.responses[1]?.isAcknowledged === true;

/** Whether the request has left what may keep the next one out. A row that it wrote after the fault records its failure. */
export function mayLockOut(normal: NormalOutcome, inTurn: Experiment | undefined, experiment: Experiment): boolean {
  if (occurrencesOf(experiment) <= (experiment.action?.point.nth ?? 0) || meetsJob(normal, experiment)) return false;
  const later = callsAfterFault(experiment);
  const { left, stored } = remainsOf(normal, inTurn, experiment);
  return left
    .filter((change) => isDue(stored, inTurn) || isKey(normal, change))
    .some(({ table }) => !later.some((call) => !call.isUnserved && tableOf(call) === table));
}

/**
 * Judges a write that was sent again after its fault. What stays is wrong if it keeps that request out, or if it is a key whose
 * usual expiry neither request has set. Otherwise it may be a note for a later repair. A retry that is taken for a duplicate must
 * complete the write.
 */
export function judgeRetry(normal: NormalOutcome, inTurn: Experiment | undefined, experiment: Experiment): Judgement {
  const { responses, action, waitedMs } = experiment;
  const retried = responses[1]?.isAcknowledged && isDeduplicated(normal, inTurn) && judgeSingle(normal, experiment);
  if (retried && retried.kind === 'lost-work') return retried;
  const { left, stored } = remainsOf(normal, inTurn, experiment);
  const differences = differencesOf([], left);
  const isLockedOut = left.length > 0 && isDue(stored, inTurn) && responses[1]?.isAcknowledged === false;
  const hasKey = left.some((change) => isKey(normal, change));
  const lacksExpiry =
    hasKey && unservedIn(normal, experiment).some((call) => setsExpiry(call) && call.to === action?.point.to);
  // A time that the write sets in any case, such as `updated_at`, is not among the compared cells.
  const lease = left.find((change) => holdsTime(change) && (!isKey(normal, change) || mayBeRead(change, experiment)));
  if (lacksExpiry || (isLockedOut && !lease))
    return { kind: 'lost-work', trigger: hasKey ? 'left-key' : 'left-row', differences, remarks: [] };
  const doubt =
    isLockedOut &&
    lease &&
    message('resilience.write.lease', { places: placeOf(lease), time: formatRoundedMs(waitedMs) });
  return { kind: null, differences: [], remarks: differences, ...(doubt && { doubt }) };
}
