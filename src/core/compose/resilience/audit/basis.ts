/** What a check says about counts that show nothing wrong. Pure. */
import { message, type ResilienceMessage } from '../message.ts';
import { isBalance } from './destinations.ts';
import { isNowhere, keysOf, statesOf, stuckPlacesOf } from './outcome.ts';
import { listOf } from './summary.ts';
import type { Tally } from './tally.ts';

export const describeCounts = (tallies: readonly Tally[]): ResilienceMessage[] => [
  describeAcknowledged(tallies),
  ...describeNumbers(tallies),
  ...[describeFurtherRows(tallies), describeResults(tallies), ...describeFailed(tallies)].filter(
    ({ values }) => (values?.['count'] ?? values?.['stored']) !== 0,
  ),
];

/** That remark clears nothing, so it also suits a connection that is not audited. */
export const isHonestRecord = ({ text }: ResilienceMessage): boolean => text === 'resilience.audit.failed-recorded';

function describeAcknowledged(tallies: readonly Tally[]): ResilienceMessage {
  const count = tallies.flatMap(({ acknowledged }) => acknowledged).length;
  // A queue is named only if "exactly once" is true of it too.
  const marked = tallies.flatMap(({ marked: all, writes }) =>
    all.filter(({ amount }, index) => all.length === 1 || writes.every(({ stored }) => (stored[index] ?? 0) <= amount)),
  );
  const names = [
    ...marked.map(({ key, amount }) => (amount === 1 ? key : `${key} (×${amount})`)),
    ...tallies.flatMap(({ totals, imbalances }) =>
      totals.flatMap(({ destination }) =>
        imbalances.some(({ ahead }) => ahead.includes(destination)) ? [] : destination.key,
      ),
    ),
  ];
  const how = marked.every(({ amount }) => amount === 1) ? 'stored-once-in' : 'stored-as-normal';
  const isMarked = tallies.every((tally) => tally.marked.length > 0);
  return message(`resilience.audit.${isMarked ? how : 'totals-match'}`, { count, places: listOf([...new Set(names)]) });
}

function describeNumbers(tallies: readonly Tally[]): ResilienceMessage[] {
  const places = {
    balanced: tallies.flatMap(({ request, disturbed }) =>
      request.destinations.filter((one) => isBalance(one) && !disturbed.includes(one)),
    ),
    attempts: tallies.flatMap(({ imbalances }) => imbalances.flatMap(({ ahead }) => ahead)),
    disturbed: tallies.flatMap(({ disturbed }) => disturbed),
  };
  return Object.entries(places).flatMap(([name, some]) =>
    some.length === 0 ? [] : message(`resilience.audit.${name}`, { places: keysOf(some) }),
  );
}

function describeFurtherRows(tallies: readonly Tally[]): ResilienceMessage {
  const further = tallies
    .flatMap(({ writes, marked }) =>
      writes.map(({ stored }) => marked.filter(({ amount }, index) => (stored[index] ?? 0) > amount)),
    )
    .filter(({ length }) => length > 0);
  return message('resilience.audit.further-rows', { count: further.length, places: keysOf(further.flat()) });
}

function describeResults(tallies: readonly Tally[]): ResilienceMessage {
  const unusual = tallies
    .flatMap(({ acknowledged, marked }) =>
      acknowledged.map(({ serial }) => marked.flatMap(({ states }) => states?.unusualResults(serial) ?? [])),
    )
    .filter(({ length }) => length > 0);
  return message('resilience.audit.other-results', {
    count: unusual.length,
    states: listOf([...new Set(unusual.flat())]),
  });
}

function describeFailed(tallies: readonly Tally[]): ResilienceMessage[] {
  const failedOf = ({ writes }: Tally) => writes.filter(({ isAcknowledged }) => !isAcknowledged);
  const failed = tallies.flatMap(failedOf);
  const recorded = failed.filter(({ stuck }) => stuck.length > 0);
  const storedOf = (tally: Tally): number =>
    Math.min(
      failedOf(tally).filter((write) => tally.marked.length === 0 || (!isNowhere(write) && write.stuck.length === 0))
        .length,
      ...tally.totals.map(({ stored, acknowledged }) => Math.max(0, stored - acknowledged)),
    );
  const stored = tallies.reduce((sum, tally) => sum + storedOf(tally), 0);
  const kept = { places: keysOf(stuckPlacesOf(recorded)), states: statesOf(recorded) };
  return [
    message('resilience.audit.failed-stored', { stored, failed: failed.length }),
    message('resilience.audit.failed-recorded', { count: recorded.length, failed: failed.length, ...kept }),
  ];
}
