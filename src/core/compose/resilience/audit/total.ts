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

type Range = Record<'least' | 'most', number>;

/** A counter's movement, in writes. `deficit` and `surplus` are what lies outside of the possible range. */
export type Total = {
  destination: Destination;
  /** Set if further rows are no repeated writes: a job library adds its own, and unfinished ones record attempts. */
  allowsSurplus: boolean;
  /** Set in place of a deficit of rows, if as many writes ended closer together than any in the learning. */
  mayBeCoalesced: boolean;
  /** Set if it may also count attempts, as a sequence with gaps does. */
  mayRunAhead: boolean;
  /** How many of the period's writes it holds, and how many it should by their responses and marks. */
  held: Range;
  expected: Range;
} & Record<'stored' | 'acknowledged' | 'failed' | 'deficit' | 'surplus' | 'unfinished', number>;

/** When a write got its last copy; Infinity if it lacks one. Null if its request has no marked destination. */
function arrivalMs(ledger: Ledger, { destinations }: AuditedRequest, { serial }: Write): number | null {
  const marked = destinations.filter(({ counter }) => counter === null);
  const timesMs = marked.map((destination) => arrivedIn(ledger, destination, serial));
  return marked.length === 0 ? null : maxOf(timesMs);
}

/** How often a write has moved each counter, if it is as complete there as in the places that hold its mark. */
function expectedOf(audit: Audit, request: AuditedRequest, period: Period): (write: Write) => Range {
  const { ledger } = audit;
  const countedMs = ledger.readingBefore(period.endMs);
  const marked = request.destinations.filter(({ counter, awaitsNext }) => counter === null && !awaitsNext);
  const isIntact = marked.length > 0 && marked.every((destination) => audit.wipedIn(destination, period) === 0);
  return (write) => {
    const due = Number(request.isAcknowledged(write));
    if (!isIntact || marked.some(({ key }) => (ledger.holdings.get(key)?.readMs ?? 0) < write.atMs))
      return { least: due, most: 1 };
    const copies = marked.map(({ key, amount }) => {
      const { count = 0, keptMs = Infinity } = ledger.holdings.get(key)?.peaks.get(write.serial) ?? {};
      // A failed write that was removed in time has been compensated.
      return due === 1 || keptMs >= countedMs ? count / amount : 0;
    });
    const isWhole = (arrivalMs(ledger, request, write) ?? Infinity) <= period.endMs && Math.min(...copies) >= 1;
    return { least: Number(isWhole), most: Math.max(due, Math.ceil(maxOf(copies))) };
  };
}

function expectedIn(audit: Audit, period: Period, writes: readonly (Write & { share: number })[]): Range {
  const byOwn = new Map(audit.requestsIn(period).map((request) => [request.own, expectedOf(audit, request, period)]));
  const total = { least: 0, most: 0 };
  for (const write of writes) {
    const { least = 0, most = 0 } = byOwn.get(write.own)?.(write) ?? {};
    total.least += Math.min(least * write.share, most * write.share);
    total.most += Math.max(least * write.share, most * write.share);
  }
  return total;
}

/** How many of these writes may have left no trace in the counter, because they met another one. */
function overlapsIn({ counter, isContended, testedGapMs = 0 }: Destination, writes: readonly Write[]): number {
  if (counter?.field === null) return gapsBetween(writes).filter((gapMs) => gapMs < testedGapMs).length;
  return isContended ? overlapping(writes) : 0;
}

export const overlapping = (writes: readonly Write[]): number =>
  writes.filter(({ startMs }, index) => startMs < (writes[index - 1]?.atMs ?? -Infinity)).length;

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
  const awaited = weigh(previous.writes).filter(
    ({ isDue, status, startMs, atMs, arrivedMs }) =>
      arrivedMs === null && (isDue || (status === null && atMs - startMs >= HANGING_MS)),
  );
  const owed = sum(latecomers) + (previous.trial === null ? 0 : Math.max(0, sum(awaited) - storedIn(previous)));

  // The upper limit holds at every moment, so writes that fail later cannot hide a double that an earlier reading shows.
  const limitAt = (atMs: number): number =>
    sum(writes.filter(({ isDue, share, startMs }) => startMs <= atMs && (isDue || share > 0)));
  const startOffset = previous.gauges.get(key)?.offset ?? 0;
  const samples = audit.movesBothWays(key) ? [] : period.samples.filter((sample) => sample.key === key);
  const excess = samples.map(({ offset, atMs }) => (offset - startOffset) / amount - limitAt(atMs));
  const deficit = Math.max(0, Math.round(sum(punctual) + sum(failed.filter(({ share }) => share < 0)) - stored));
  // Only beside marks, which show that the writes themselves are stored.
  const marked = writes.filter(({ arrivedMs }) => arrivedMs !== null && arrivedMs <= period.endMs);
  const mayBeCoalesced =
    destination.counter?.field === null &&
    deficit > 0 &&
    deficit <=
      overlapsIn(
        destination,
        marked.filter(({ isDue }) => isDue),
      );
  const surplus = Math.max(0, Math.round(maxOf(excess, stored - limitAt(Infinity)) - owed));
  const table = audit.jobTables.find(({ place }) => placeKey(place) === key);
  const unfinished = table === undefined ? 0 : Math.round(changesIn(table, period, ledger).unfinished / amount);
  const hasJobs = finishesJobs(destination.place, ledger);
  return {
    destination,
    allowsSurplus: hasJobs || surplus <= unfinished,
    mayRunAhead: hasJobs || (destination.counter?.field !== null && amount === 1),
    held: {
      least: stored - owed,
      most: stored + overlapsIn(destination, destination.counter?.field === null ? marked : writes),
    },
    expected: expectedIn(audit, period, writes),
    unfinished,
    stored: Math.round(stored),
    acknowledged: Math.round(sum(writes) - sum(failed)),
    failed: failed.length,
    mayBeCoalesced,
    deficit: mayBeCoalesced ? 0 : deficit,
    surplus,
  };
}
