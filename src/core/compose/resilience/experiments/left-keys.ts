/** Finds a lock or a counter that an interrupted write has left without an expiry. Pure. */
import type { Change, Experiment } from '../recording/experiment-events.ts';
import { differencesOf } from './differences.ts';
import { placeOf } from './encode.ts';
import { unservedIn, type Judgement } from './judge.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { createsKey, setsExpiry } from './points.ts';

/** A hash, a list or a set has a further column, and may be a job that waits for its retry. */
const isString = ({ cells }: Change): boolean => Object.keys(cells).length === 3;

/** The new keys without an expiry that the request may have created, of a kind that the write normally does not leave. */
export function leftKeysIn(normal: NormalOutcome, { changes }: Experiment): Change[] {
  const usual = new Set(normal.effect.map(placeOf));
  const stores = normal.calls.flatMap((call) => (createsKey(call) && !call.isJob ? call.to : []));
  return normal
    .compared(changes)
    .filter((change) => change.op === 'insert' && stores.includes(change.store))
    .filter((change) => isString(change) && !usual.has(placeOf(change)));
}

/**
 * Judges a write that was sent again after its fault. A key that stays is wrong if it keeps that request out, or if neither
 * request has set its usual expiry. Otherwise it may be a note for a later repair. `inTurn` sent both without a fault.
 */
export function judgeLeftKeys(
  normal: NormalOutcome,
  inTurn: Experiment | undefined,
  experiment: Experiment,
): Judgement {
  const left = leftKeysIn(normal, experiment);
  const hasStored = normal.compared(experiment.changes).length > left.length;
  const isDue = !hasStored || inTurn?.responses[1]?.isAcknowledged === true;
  const isLockedOut = isDue && experiment.responses[1]?.isAcknowledged === false;
  const lacksExpiry = unservedIn(normal, experiment).some(
    (call) => setsExpiry(call) && call.to === experiment.action?.point.to,
  );
  return left.length > 0 && (isLockedOut || lacksExpiry)
    ? { kind: 'lost-work', trigger: 'left-key', differences: differencesOf([], left), remarks: [] }
    : { kind: null, differences: [], remarks: differencesOf([], left) };
}
