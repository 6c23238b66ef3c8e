/**
 * Learns where each write request is stored, from the writes before the first fault. A *destination* is a place that
 * keeps most acknowledged writes, or a number that each moves by the same amount. Pure.
 */
import { classOf } from '../facts/normal.ts';
import { placeKey, type Place } from '../recording/reading.ts';
import { countersOf, disturbedNumbers } from './counters.ts';
import { FinalStates } from './final-states.ts';
import type { Holdings } from './holdings.ts';
import type { Ledger, Write } from './ledger.ts';
import { withOneReplica } from './one-replica.ts';
import { awaitsNext, groupsAmong, isQueue, isTransient } from './places.ts';

export type Destination = {
  /** Such as `db: orders`, or `db: stock.units`. */
  key: string;
  place: Place;
  /** Set for a number, which holds no marks and so can be audited only in total. */
  counter: { field: string | null } | null;
  /** The copies of each write, or the amount by which it moves the number: 0 for a balance. */
  amount: number;
  /** How long after its response a write was found here. */
  lagMs: number;
  /** A queue may hold a job twice, because its consumers expect that. */
  isQueue: boolean;
  /** The places that `place` stands for, if the writes are divided among several. */
  shards?: Place[];
  /** Set for a place with marks. */
  states?: FinalStates;
  /** Set if a write gets its normal outcome here only with the next one. */
  awaitsNext?: boolean;
  /** Set for a number that simultaneous writes moved less than single ones: a suspected lost update. */
  isContended?: boolean;
  /** For a counter: how close together the simultaneous writes ended. A busy machine spreads them out. */
  testedGapMs?: number;
  /** The services whose replicas each store the write here. `amount` is then that of one replica. */
  multipliedBy?: string[];
};

export type AuditedRequest = {
  own: number;
  isMarked: boolean;
  isAcknowledged(write: Write): boolean;
  /** Empty if the request cannot be audited. */
  destinations: Destination[];
  /** The places to which it adds rows without a mark, whether or not those are coalesced. */
  unmarked: { place: Place; amount: number }[];
  /** The places that it reaches, and that are no destinations. */
  rejected: {
    key: string;
    reason: 'ignored' | 'temporary' | 'uneven' | 'coalesced' | 'bookkeeping' | 'omitted' | 'steps';
  }[];
};

/** A sum that each write leaves as it is, while it changes its values, as a transfer between two accounts does. */
export const isBalance = ({ amount }: Pick<Destination, 'amount'>): boolean => amount === 0;

/** Matches `orders`, `db: orders`, `db` or `db: order*`, in any case. */
export function destinationFilter(patterns: readonly string[]): (key: string, place: Place) => boolean {
  const normalize = (text: string): string =>
    text
      .trim()
      .replace(/\s*:\s*/g, ':')
      .toLowerCase();
  const expressions = patterns.map(
    (pattern) => new RegExp(`^${normalize(pattern).split('*').map(escapeRegExp).join('.*')}$`),
  );
  return (key, place) =>
    [key, placeKey(place), key.slice(place.store.length + 2), place.name, place.store].some((name) =>
      expressions.some((expression) => expression.test(normalize(name))),
    );
}

const escapeRegExp = (text: string): string => text.replaceAll(/[^\w]/g, String.raw`\$&`);

export const isSuccess = ({ status, isFailed, isThrottled }: Write): boolean =>
  status !== null && status < 400 && !isFailed && !isThrottled;

const mostFrequent = <Value>(values: readonly Value[]): Value | undefined =>
  [...Map.groupBy(values, (value) => value)].toSorted(([, a], [, b]) => b.length - a.length)[0]?.[0];

/** The response that most copies of a request got, if it is a success or a redirect. */
function acknowledgementOf(writes: readonly Write[]): (write: Write) => boolean {
  const responseOf = ({ status, location }: Write): string => `${classOf(status ?? 500)} ${location ?? ''}`;
  const usual = mostFrequent(writes.filter(isSuccess).map(responseOf));
  return (write) => isSuccess(write) && responseOf(write) === usual;
}

/** The ledger's first period is the observation, and each later one is a burst of a single request. */
export function learnDestinations(ledger: Ledger, brokers: ReadonlySet<string>): AuditedRequest[] {
  const isIgnored = destinationFilter(ledger.setup?.ignored ?? []);
  return (ledger.setup?.requests ?? []).map(({ own, isMarked }) => {
    const writes = ledger.periods.flatMap((period) => period.writes).filter((write) => write.own === own);
    const isAcknowledged = acknowledgementOf(writes);
    const acknowledged = writes.filter(isAcknowledged);
    const reached = ledger.places.filter(({ counts }) => acknowledged.some(({ serial }) => counts.has(serial)));
    const lasting = reached.filter((holdings) => !isTransient(holdings, acknowledged));
    const isLeftOut = ({ place }: Holdings): boolean => isIgnored(placeKey(place), place);
    const groups = groupsAmong(lasting, acknowledged).filter(
      (group) => ![...group, ledger.join(group).holdings].some(isLeftOut),
    );
    const destinations = groups.map((group) => markedDestination(ledger, group, groups, acknowledged));
    const rejected: AuditedRequest['rejected'] = reached
      .filter((holdings) => !groups.flat().includes(holdings))
      .map((one) => ({
        key: placeKey(one.place),
        reason: isLeftOut(one) ? 'ignored' : one.expires ? 'temporary' : 'uneven',
      }));
    const marked = new Set(groups.flat().map(({ place }) => placeKey(place)));
    const counters = countersOf(ledger, own, isAcknowledged).filter(({ key }) => !marked.has(key));
    rejected.push(...disturbedNumbers(ledger, own).map((key) => ({ key, reason: 'steps' as const })));
    const unmarked = counters.filter(({ key, place, field }) => field === null && !isIgnored(key, place));
    for (const { field, ...counter } of counters) {
      const { key, place, isContended } = counter;
      if (isIgnored(key, place)) rejected.push({ key, reason: 'ignored' });
      // A job library counts its attempts and events there.
      else if (brokers.has(place.store)) rejected.push({ key, reason: 'bookkeeping' });
      else if (isContended && field === null) rejected.push({ key, reason: 'coalesced' });
      else destinations.push({ ...counter, counter: { field }, isQueue: false });
    }
    // A balance cannot show that a write is stored.
    const counted = destinations.every(isBalance)
      ? []
      : destinations.map((one) => ({ ...one, ...withOneReplica(ledger, one, acknowledged) }));
    return { own, isMarked, isAcknowledged, destinations: counted, unmarked, rejected };
  });
}

function markedDestination(
  ledger: Ledger,
  group: Holdings[],
  all: readonly Holdings[][],
  writes: readonly Write[],
): Destination {
  const { key, holdings } = ledger.join(group);
  const isIgnored = destinationFilter(ledger.setup?.ignored ?? []);
  const { place, counts, peaks, states } = holdings;
  // Only the latest writes were watched as they arrived. The first reading that could hold one shows no delay.
  const unwatched = new Set(ledger.periods.flatMap((period) => (period.alone ? period.writes : [])));
  const held = writes.filter(({ serial }) => counts.has(serial));
  const watched = held.filter((write) => !unwatched.has(write));
  const last = (watched.length > 0 ? watched : held).reduce((a, b) => (b.atMs > a.atMs ? b : a));
  const settledMs = Math.max(peaks.get(last.serial)?.atMs ?? 0, states.get(last.serial)?.atMs ?? 0);
  return {
    key,
    place,
    counter: null,
    amount: mostFrequent(writes.flatMap(({ serial }) => counts.get(serial) ?? []).toSorted((a, b) => a - b)) ?? 1,
    lagMs: ledger.delayOf(last, settledMs),
    isQueue: isQueue(holdings, all.filter((other) => other !== group).flat(), writes),
    ...(group.length > 1 && { shards: group.map((shard) => shard.place) }),
    states: new FinalStates(holdings, writes, ledger.arrivalMs, (field) => isIgnored(`${key}.${field}`, place)),
    awaitsNext: awaitsNext(holdings, writes),
  };
}

/** When a write was first read in the destination, in a final state; Infinity if it has not been. */
export const arrivedIn = ({ holdings }: Ledger, { key, states }: Destination, serial: number): number =>
  Math.max(holdings.get(key)?.peaks.get(serial)?.atMs ?? Infinity, states?.finishedMs(serial) ?? 0);
