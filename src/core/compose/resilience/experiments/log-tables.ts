/** Recognizes the tables that record what has happened. Their rows neither are a part of a write, nor excuse one that is missing. Pure. */
import type { Change } from '../recording/experiment-events.ts';
import { STATUS } from '../recording/response-shape.ts';
import type { Difference } from './differences.ts';
import { placeOf, placeUsedBy } from './encode.ts';
import { recordsFailure } from './failure-records.ts';
import { isWrite, type NormalOutcome, type Setting } from './normal-outcome.ts';
import { isInsert } from './points.ts';

/** A table to which this many writes append is a log, a feed or a history. */
const SHARED_BY_MIN = 3;

export const isShared = ({ writes, logs = [] }: Setting, place: string): boolean =>
  logs.includes(place) || writes.filter(({ appended }) => appended.includes(place)).length >= SHARED_BY_MIN;

/** Whether a count is missing that many writes raise by one in a key store, such as a statistic. */
export function lacksSharedCount({ setting, effect }: NormalOutcome, one: Difference): boolean {
  const rows = effect.filter((row) => placeOf(row) === placeOf(one));
  return (
    one.type === 'missing' &&
    setting.keyStores.includes(one.store) &&
    isShared(setting, placeOf(one)) &&
    rows.length > 0 &&
    rows.every(({ cells }) => cells['value']?.isNext)
  );
}

/** The tables in which a new row has the response's status, where it usually has that of a success. They log the requests. */
export const requestLogsIn = (changes: readonly Change[], usual: readonly Change[]): string[] =>
  changes
    .filter((row) =>
      Object.entries(row.cells).some(
        ([name, { isStatus, to }]) =>
          isStatus &&
          usual.some(
            ({ cells: { [name]: cell }, ...one }) => placeOf(one) === placeOf(row) && cell?.isStatus && cell.to !== to,
          ),
      ),
    )
    .map(placeOf);

/** The shared tables in which a failed request has noted its failure. One whose rows get updated holds states, and is no log. */
export const auditLogsIn = ({ setting, effect, calls }: NormalOutcome, changes: readonly Change[]): string[] =>
  changes
    .filter((row) => recordsFailure(row, effect))
    .map(placeOf)
    .filter((place) => isShared(setting, place))
    .filter((place) => calls.every((call) => !isWrite(call) || placeUsedBy(call) !== place || isInsert(call)));

/** Whether it is a further row in a log that has the status of each delivery. An amount, or a worker's own call, may have that status too. */
export function isLoggedDelivery({ effect, calls }: NormalOutcome, one: Difference): boolean {
  if (one.op !== 'insert' || one.type !== 'extra') return false;
  const { own = [], others = [] } = Object.groupBy(effect, (row) => (placeOf(row) === placeOf(one) ? 'own' : 'others'));
  const servers = new Set(calls.flatMap(({ isJob, from }) => (isJob ? [] : from)));
  return (
    others.length > 0 &&
    own.some(({ cells }) => Object.entries(cells).some(([name, { isStatus }]) => isStatus && STATUS.test(name))) &&
    calls.every((call) => !isInsert(call) || placeUsedBy(call) !== placeOf(one) || servers.has(call.from))
  );
}
