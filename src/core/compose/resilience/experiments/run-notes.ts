/** What the experiments have shown beside their verdicts, for the report's notes. Pure. */
import { edgeText } from '../edge.ts';
import { requestsOf } from './conditions.ts';
import { differencesOf, isOtherState } from './differences.ts';
import { placeOf, placeUsedBy } from './encode.ts';
import type { Experiments } from './experiments.ts';
import { skipsOptionalStep } from './failed-statements.ts';
import { isShared } from './log-tables.ts';
import { isWrite } from './normal-outcome.ts';
import { RESPONSE_TIMEOUT_MS } from './patience.ts';
import { isRace } from './points.ts';
import { amountsMovedAgain } from './second-transitions.ts';
import { distinct, isServerError, serverErrorsIn } from './write-results.ts';

/** The requests that failed cleanly in a race, with a server error that they did not get in turn. */
export const failingInRaces = (experiments: Experiments): string[] =>
  distinct(
    experiments.all
      .filter((one) => isRace(one) && serverErrorsIn(one).length > 0 && experiments.judge(one).kind === null)
      .filter((one) => experiments.referencesOf(one).every((reference) => serverErrorsIn(reference).length === 0))
      .flatMap((one) =>
        requestsOf(experiments, { ...one, sent: one.sent.filter((_, index) => isServerError(one.responses[index])) }),
      ),
  );

/** The requests that got no response at all after a cut, although their service kept running. */
export const strandedByCuts = (experiments: Experiments): string[] =>
  distinct(
    experiments.all
      .filter((one) => experiments.faultOf(one) === 'cut' && !one.hasCrashed && one.responses[0]?.status === null)
      .filter(({ startMs, endMs, waitedMs }) => endMs - waitedMs - startMs >= RESPONSE_TIMEOUT_MS)
      .flatMap((one) => requestsOf(experiments, one)),
  );

/** The requests that succeed without a statement that has failed, each with that statement. */
export const optionalStepsOf = (experiments: Experiments): string[] =>
  distinct(
    experiments.all
      .filter((one) => skipsOptionalStep(experiments.normalOf(one.write), one))
      .map((one) => `${requestsOf(experiments, one).join()} (${one.action?.point.command})`),
  );

/** The requests that take a lost response for a refusal, each with that call. Their state may also mean that the result is unknown. */
export const callsInDoubtOf = (experiments: Experiments): string[] =>
  distinct(
    experiments.all.flatMap((one) => {
      const call = one.action && one.isInForce ? experiments.judge(one).inDoubt : undefined;
      return call ? `${requestsOf(experiments, one).join()} (${call.to}: ${call.command})` : [];
    }),
  );

/**
 * The requests that set a record's state, and whose repeat moves an amount elsewhere again, each with that column. A second
 * cancellation must not refund again, but a second run of a report may cost another credit.
 */
export const unguardedTransitionsOf = (experiments: Experiments): string[] =>
  experiments.setting.writes.flatMap(({ request, hasIdentity }, write) => {
    const [normal, [inTurn]] = [experiments.normalOf(write), experiments.like({ write, sent: [write, write] })];
    if (!inTurn || hasIdentity || experiments.isDeletion(write)) return [];
    const isFinding = experiments.all.some(
      (one) => experiments.parentOf(one.write) === write && experiments.isLate(one.write),
    );
    const moved = isFinding ? [] : amountsMovedAgain(normal, inTurn).map(({ column }) => column);
    return moved.length > 0 ? `${request} (${distinct(moved).join(', ')})` : [];
  });

/** The requests that draw a number from a counter which no rollback reaches, each with the column that holds it. */
export const gappedNumbersOf = (experiments: Experiments): string[] =>
  experiments.setting.writes.flatMap(({ request }, write) => {
    const [column] = experiments.normalOf(write).sequence?.columns ?? [];
    return column === undefined ? [] : `${request} (${column})`;
  });

/** The webhooks that undo a later one if they arrive after it. Only their sender knows whether that can happen. */
export const orderedDeliveriesOf = (experiments: Experiments): string[] =>
  distinct(
    experiments.all.flatMap((reversed) => {
      const [later = 0, earlier = later] = reversed.sent;
      const areDeliveries = earlier < later && reversed.sent.every((one) => experiments.hasIdentity(one));
      if (reversed.action || !areDeliveries || !reversed.responses.every(({ isAcknowledged }) => isAcknowledged))
        return [];
      const normal = experiments.normalOf(later);
      const isUndone = differencesOf(normal.effect, normal.compared(reversed.changes)).some(
        (one) => one.op === 'update' && isOtherState(one),
      );
      return isUndone ? requestsOf(experiments, { ...reversed, sent: [earlier] }) : [];
    }),
  );

/** The tables to which a tested request writes, and whose rows differ between its plain repeats. A queue's rows are expected to. */
export const uncomparedTablesOf = (experiments: Experiments): string[] =>
  experiments.setting.writes.flatMap((_, write) => {
    const { calls, unsteady, jobTables } = experiments.normalOf(write);
    const written = calls.filter((call) => isWrite(call) && !call.isJob).map(placeUsedBy);
    return experiments.untested.has(write) ? [] : written.filter((one) => unsteady.has(one) && !jobTables.has(one));
  });

/** The edits that only add a row to a shared log, as one does whose record already has its values. */
export const idleEditsOf = (experiments: Experiments): string[] =>
  experiments.setting.writes.flatMap(({ request }, write) => {
    const { effect, counted } = experiments.normalOf(write);
    const onlyLogs = effect.every((row) => row.op === 'insert' && isShared(experiments.setting, placeOf(row)));
    return /^(?:PUT|PATCH) /.test(request) && effect.length > 0 && counted.length === 0 && onlyLogs ? request : [];
  });

/** The databases that have failed none of the statements that they were to fail. */
export function infallibleStoresOf(experiments: Experiments): string[] {
  const errors = experiments.all.filter(({ action }) => action?.type === 'error');
  const byStore = Map.groupBy(errors, ({ action }) => action?.point.to ?? '');
  return [...byStore].flatMap(([store, own]) => (own.some(({ isInForce }) => isInForce) ? [] : store));
}

/** The connections to stores on which the writes' calls have no name. */
export const encryptedEdgesOf = (experiments: Experiments): string[] =>
  distinct(
    experiments.setting.writes
      .flatMap((_, write) => experiments.normalOf(write).calls)
      .filter(
        ({ to, role, command }) => experiments.setting.stores.includes(to) && role === 'write' && command === null,
      )
      .map(edgeText),
  );
