/**
 * Judges a counter over one period. It must grow by at least the acknowledged writes, and by at most all writes. Several
 * requests may share it. Pure.
 */
import { maxOf } from '../facts/calls.ts';
import { placeKey } from '../recording/reading.ts';
import type { Audit } from './audit.ts';
import { arrivedIn, type AuditedRequest, type Destination } from './destinations.ts';
import { gapsBetween } from './counters.ts';
import { changesIn, finishesJobs } from './job-tables.ts';
import type { Ledger, Period, Write } from './ledger.ts';

/** A write that got no response for this long may still be in progress. One that was reset sooner is over. */
const HANGING_MS = 5_000;

/** A counter's movement, in writes. `deficit` and `surplus` are what lies outside of the possible range. */
export type Total = {
  destination: Destination;
  /** Set if further rows are no repeated writes: a job library adds its own, and unfinished ones record attempts. */
  allowsSurplus: boolean;
  /** Set in place of a deficit of rows, if as many writes ended closer together than any in the learning. */
  mayBeCoalesced: boolean;
} & Record<'stored' | 'acknowledged' | 'failed' | 'deficit' | 'surplus', number>;

/** When a write got its last copy; Infinity if it lacks one. Null if its request has no marked destination. */
function arrivalMs(ledger: Ledger, { destinations }: AuditedRequest, { serial }: Write): number | null {
  const marked = destinations.filter(({ counter }) => counter === null);
  const timesMs = marked.map((destination) => arrivedIn(ledger, destination, serial));
  return marked.length === 0 ? null : maxOf(timesMs);
}

export function totalOf(audit: Audit, destination: Destination, period: Period): Total {
  const { key, amount } = destination;
  const [{ ledger }, requests] = [audit, audit.requestsIn(period)];
  const weigh = (writes: readonly Write[]) =>
    writes.flatMap((write) => {
      const request = requests.find(({ own }) => own === write.own);
      const share = (request?.destinations.find((other) => other.key === key)?.amount ?? 0) / amount;
      if (request === undefined || share === 0) return [];
      return { ...write, share, isDue: request.isAcknowledged(write), arrivedMs: arrivalMs(ledger, request, write) };
    });
  const sum = (some: readonly { share: number }[]): number => some.reduce((total, { share }) => total + share, 0);
  const storedIn = (one: Period): number => (ledger.movement(key, one) ?? 0) / amount;
  const [writes, previous, stored] = [
    weigh(period.writes),
    ledger.periods[period.index - 1] ?? period,
    storedIn(period),
  ];
  const failed = writes.filter(({ isDue }) => !isDue);

  // Marks say which writes were late, and judge those themselves. Without marks, a period may settle the debt of the last.
  const punctual = writes.filter(({ isDue, arrivedMs }) => isDue && (arrivedMs ?? 0) <= period.endMs);
  const latecomers = weigh(
    ledger.periods.slice(0, period.index).flatMap((one) => (one.trial === null ? [] : one.writes)),
  ).filter(({ arrivedMs }) => arrivedMs !== null && arrivedMs > previous.endMs && arrivedMs < Infinity);
  const expected = weigh(previous.writes).filter(
    ({ isDue, status, startMs, atMs, arrivedMs }) =>
      arrivedMs === null && (isDue || (status === null && atMs - startMs >= HANGING_MS)),
  );
  const owed = sum(latecomers) + (previous.trial === null ? 0 : Math.max(0, sum(expected) - storedIn(previous)));

  // The upper limit holds at every moment, so writes that fail later cannot hide a double that an earlier reading shows.
  const limitAt = (atMs: number): number =>
    sum(writes.filter(({ isDue, share, startMs }) => startMs <= atMs && (isDue || share > 0)));
  const startOffset = previous.gauges.get(key)?.offset ?? 0;
  const samples = audit.movesBothWays(key) ? [] : period.samples.filter((sample) => sample.key === key);
  const excess = samples.map(({ offset, atMs }) => (offset - startOffset) / amount - limitAt(atMs));
  const deficit = Math.max(0, Math.round(sum(punctual) + sum(failed.filter(({ share }) => share < 0)) - stored));
  // Only beside marks, which show that the writes themselves are stored.
  const untested = gapsBetween(punctual.filter(({ arrivedMs }) => arrivedMs !== null)).filter(
    (gapMs) => gapMs < (destination.testedGapMs ?? 0),
  );
  const mayBeCoalesced = destination.counter?.field === null && deficit > 0 && deficit <= untested.length;
  const surplus = Math.max(0, Math.round(maxOf(excess, stored - limitAt(Infinity)) - owed));
  const table = audit.jobTables.find(({ place }) => placeKey(place) === key);
  const unfinished = table === undefined ? 0 : changesIn(table, period, ledger).unfinished;
  return {
    destination,
    allowsSurplus: finishesJobs(destination.place, ledger) || surplus <= Math.round(unfinished / amount),
    stored: Math.round(stored),
    acknowledged: Math.round(sum(writes) - sum(failed)),
    failed: failed.length,
    mayBeCoalesced,
    deficit: mayBeCoalesced ? 0 : deficit,
    surplus,
  };
}
