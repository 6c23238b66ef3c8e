/** Chooses the calls of a write that are cut, or get an error. Pure. */
import type { Action, Experiment } from '../../recording/experiment-events.ts';
import { placeOf, placeUsedBy, tableOf } from '../model/places.ts';
import type { NormalOutcome, UsualCall } from '../noise/normal-outcome.ts';
import { isWrite, pointKey } from '../model/calls.ts';
import { occurrencesOf } from '../model/plans.ts';
import { at, isAwaited, isTried, matters, unitsOf, type Unit } from '../noise/steps.ts';

/**
 * Inside a transaction, a lost response rolls back just as a lost request does. Where keys are written that are not
 * compared, only the failure counts, and that is the same for all calls in a row.
 */
export function cutsOf(normal: NormalOutcome): Action[] {
  const isAside = (unit: Unit): boolean =>
    normal.mayExpire(unit.calls[0] ?? unit.last) &&
    !matters(normal, unit) &&
    !normal.effect.some(({ store }) => store === unit.last.to && normal.setting.keyStores.includes(store));
  // The response to a worker's last wait would come in the next experiment, and take that one's job with it.
  const staysOpen = (call: UsualCall): boolean =>
    call.isBlocking === true && normal.calls.findLast((usual) => usual.from === call.from && isWrite(usual)) === call;
  return unitsOf(normal).flatMap((unit, index, { [index - 1]: previous }) => {
    const { calls, last } = unit;
    if (isAside(unit)) return previous && isAside(previous) ? [] : at(normal, 'cut-before', last);
    return [
      ...calls.filter(isTried).map((call) => at(normal, 'cut-before', call)),
      ...(isTried(last) && !last.isOneWay && !staysOpen(last) ? [at(normal, 'cut-after', last)] : []),
    ];
  });
}

/** The SQL statements that change rows inside the request's transactions. Outside of one, an error does what a cut does. */
export function errorsOf(normal: NormalOutcome): Action[] {
  const places = new Set([...normal.effect.map(placeOf), ...normal.transient]);
  const changesRows = (call: UsualCall): boolean => places.has(placeUsedBy(call)) || normal.touched.has(tableOf(call));
  return unitsOf(normal)
    .filter(({ last }) => /^(?:COMMIT|END)/.test(last.command ?? '') && isAwaited(normal, last))
    .filter((unit) => matters(normal, unit))
    .flatMap(({ calls }) => calls.filter((call) => isTried(call) && changesRows(call)))
    .map((call) => at(normal, 'error', call));
}

/** A single retry hides what a request does when the call keeps failing. Null unless the experiment has made it again. */
export function repeatedCutOf(normal: NormalOutcome, experiment: Experiment): Action | null {
  const { action, responses } = experiment;
  if (action?.type !== 'cut-before' || !responses[0]?.isAcknowledged) return null;
  const unit = unitsOf(normal).find(({ last }) => pointKey(last) === pointKey(action.point));
  const isRetried =
    unit &&
    isAwaited(normal, unit.last) &&
    matters(normal, unit) &&
    occurrencesOf(experiment) > occurrencesOf(experiment, normal.calls);
  return isRetried ? { ...action, type: 'cut-always' } : null;
}
