/** Compares the outcome of each write of a period with the normal one: its copies, and the states of its rows. Pure. */
import type { Audit } from './audit.ts';
import type { AuditedRequest, Destination } from './destinations.ts';
import type { Unfinished } from './final-states.ts';
import { recoveredMs, type Period, type Write } from './ledger.ts';
import { isLatest } from './places.ts';

export type TalliedWrite = Write & {
  isAcknowledged: boolean;
  /** Its copies in each of the marked destinations. */
  stored: number[];
  /** The destinations that lack it, and those that have it too often in a final state. */
  missing: Destination[];
  surplus: Destination[];
  /** The destinations in which it stays in another state than normal. */
  stuck: (Unfinished & { destination: Destination })[];
  /** The destinations with further rows of it that are unfinished, such as the records of failed attempts. */
  abandoned: Destination[];
};

export const isNowhere = ({ stored }: TalliedWrite): boolean => stored.every((count) => count === 0);

/** Whether each destination holds these writes, although some not as often as normal. */
export const hasFewerCopies = (writes: readonly TalliedWrite[]): boolean =>
  writes.every(({ stored }) => stored.every((count) => count > 0));

/** A failed write whose row says so is an honest record, and no partial write. */
export const isPartial = (write: TalliedWrite): boolean =>
  !write.isAcknowledged &&
  write.missing.length > 0 &&
  !isNowhere(write) &&
  !write.stuck.some(({ isDecisive }) => isDecisive);

/** Whether more of the write may yet arrive, or finish. */
export const isIncomplete = (write: TalliedWrite): boolean =>
  write.isAcknowledged ? write.missing.length + write.stuck.length > 0 : isPartial(write);

export function outcomesOf(
  audit: Audit,
  request: AuditedRequest,
  period: Period,
  marked: readonly Destination[],
): TalliedWrite[] {
  const { ledger } = audit;
  const writes = period.writes.filter(({ own, isThrottled }) => own === request.own && !isThrottled);
  const [countedMs, dueMs] = [ledger.readingBefore(period.endMs), recoveredMs(period) + ledger.arrivalMs];
  const last = marked.some(({ awaitsNext }) => awaitsNext)
    ? [...ledger.writes.values()].findLast((write) => write.own === request.own && request.isAcknowledged(write))
    : undefined;
  const places = marked.map((destination) => ({
    destination,
    holdings: ledger.holdings.get(destination.key),
    streaks: destination.states?.streaksAmong(writes.filter(request.isAcknowledged)),
    // A late write may have come and gone between two readings.
    mayHaveExpired: (audit.expiryOf(destination)?.keptMs ?? Infinity) < dueMs,
  }));
  return writes.map((write) => {
    const { serial } = write;
    const isAcknowledged = request.isAcknowledged(write);
    const outcome: TalliedWrite = {
      ...write,
      isAcknowledged,
      stored: [],
      missing: [],
      surplus: [],
      stuck: [],
      abandoned: [],
    };
    const isCompensated =
      !isAcknowledged &&
      places.every(
        ({ holdings }) => !holdings?.counts.has(serial) && (holdings?.peaks.get(serial)?.keptMs ?? 0) < dueMs,
      );
    for (const { destination, holdings, streaks, mayHaveExpired } of places) {
      const { amount, awaitsNext, isQueue, states } = destination;
      const { count: peak = 0, keptMs = Infinity } = holdings?.peaks.get(serial) ?? {};
      // A write that was removed had arrived. Further copies count if they outlasted the period.
      const kept = keptMs >= countedMs && !awaitsNext ? peak : Math.min(peak, amount);
      const copies = isCompensated && kept <= amount ? 0 : Math.max(kept, holdings?.counts.get(serial) ?? 0);
      outcome.stored.push(copies);
      if (awaitsNext && isLatest(write, last)) continue;
      const state = streaks?.get(serial);
      const unfinished = state === undefined ? (states?.unfinished(serial) ?? []) : [{ state, isDecisive: true }];
      const finished = copies - unfinished.length;
      if (copies > amount && !isQueue) (finished > amount ? outcome.surplus : outcome.abandoned).push(destination);
      if (mayHaveExpired) continue;
      if (copies < amount) outcome.missing.push(destination);
      if (copies > 0 && finished < amount && unfinished[0]) outcome.stuck.push({ ...unfinished[0], destination });
    }
    return outcome;
  });
}

export const keysOf = (destinations: readonly Destination[]): string =>
  [...new Set(destinations.map(({ key }) => key))].join(', ');

export const stuckPlacesOf = (writes: readonly TalliedWrite[]): Destination[] => [
  ...new Set(writes.flatMap(({ stuck }) => stuck.map(({ destination }) => destination))),
];

export const statesOf = (writes: readonly TalliedWrite[]): string =>
  [...new Set(writes.flatMap(({ stuck }) => stuck.map(({ state }) => state)))].slice(0, 3).join(', ');
