/** Recognizes the tables that record what has happened. What several writes lose there is one finding. Pure. */
import type { Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import type { NormalOutcome, Setting } from './normal-outcome.ts';

/** A table to which this many writes append is a log, a feed or a history. */
const SHARED_BY_MIN = 3;

export const isShared = ({ writes, logs = [] }: Setting, place: string): boolean =>
  logs.includes(place) || writes.filter(({ appended }) => appended.includes(place)).length >= SHARED_BY_MIN;

/** Whether a count is missing that many writes raise by one in a key store, such as a statistic. */
export function lacksSharedCount({ setting, effect }: NormalOutcome, difference: Difference): boolean {
  const rows = effect.filter((row) => placeOf(row) === placeOf(difference));
  return (
    difference.type === 'missing' &&
    setting.keyStores.includes(difference.store) &&
    isShared(setting, placeOf(difference)) &&
    rows.length > 0 &&
    rows.every(({ cells }) => cells['value']?.isNext)
  );
}
