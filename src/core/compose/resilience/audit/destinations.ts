/**
 * Learns where each write request is stored, from the writes before the first fault. A *destination* is a place in which
 * every acknowledged write lands the same number of times, or a number that each moves by the same amount. Pure.
 */
import { IN_PROGRESS, isQueueName, WAITING } from '#protocol/job-states.ts';
import { maxOf } from '../facts/calls.ts';
import { classOf } from '../facts/normal.ts';
import type { Gauge, Holdings, Ledger, Period, Write } from './ledger.ts';
import { numberKey, placeKey, type Place } from '../recording/reading.ts';

export type Destination = {
  /** Such as `db: orders`, or `db: stock.units`. */
  key: string;
  place: Place;
  /** Set for a number, which holds no marks and so can be audited only in total. */
  counter: { field: string | null } | null;
  /** The copies of each write, or the amount by which it moves the number. */
  amount: number;
  /** How long after its response a write was found here. */
  lagMs: number;
  /** A queue may hold a job twice, because its consumers expect that. */
  isQueue: boolean;
};

export type AuditedRequest = {
  own: number;
  isMarked: boolean;
  isAcknowledged(write: Write): boolean;
  /** Empty if the request cannot be audited. */
  destinations: Destination[];
  /** The places that it reaches, and that are no destinations. */
  rejected: { key: string; reason: 'ignored' | 'temporary' | 'uneven' }[];
};

const MIN_WRITES = 3;
/** Sums of decimal columns are inexact. */
const EPSILON = 1e-6;

const BEST_EFFORT = /(?:^|[^a-z])(?:caches?|sessions?|logs?|metrics|stats|transients?)(?:[^a-z]|$)/i;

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

/** The response that most copies of a request got, if it is a success or a redirect. */
function acknowledgementOf(writes: readonly Write[]): (write: Write) => boolean {
  const responseOf = ({ status, location }: Write): string => `${classOf(status ?? 500)} ${location ?? ''}`;
  const groups = Map.groupBy(
    writes.filter(({ status }) => status !== null && status < 400),
    responseOf,
  );
  const [usual] = [...groups].toSorted(([, a], [, b]) => b.length - a.length)[0] ?? [];
  return (write) => responseOf(write) === usual;
}

/** `periods` are those before the first fault. The first is the observation, and each later one has a single request. */
export function learnDestinations(ledger: Ledger, periods: readonly Period[]): AuditedRequest[] {
  const isIgnored = destinationFilter(ledger.setup?.ignored ?? []);
  return (ledger.setup?.requests ?? []).map(({ own, isMarked }) => {
    const writes = periods.flatMap((period) => period.writes).filter((write) => write.own === own);
    const isAcknowledged = acknowledgementOf(writes);
    const acknowledged = writes.filter(isAcknowledged);
    const reached = [...ledger.holdings.values()].filter(({ counts }) =>
      writes.some(({ serial }) => counts.has(serial)),
    );
    const marked = reached.flatMap((holdings) => markedDestination(ledger, holdings, acknowledged) ?? []);
    const isBurstClean = burstsOf(periods, own).every((period) => period.writes.every(isAcknowledged));
    const counters = isBurstClean ? countersOf(ledger, periods, own) : [];
    const found = [...marked, ...counters];
    const destinations = promisesAmong(found.filter(({ key, place }) => !isIgnored(key, place)));
    const reasonFor = (key: string, place: Place): AuditedRequest['rejected'][number]['reason'] => {
      if (isIgnored(key, place)) return 'ignored';
      return found.some((one) => one.key === key) || ledger.holdings.get(key)?.expires ? 'temporary' : 'uneven';
    };
    const rejected = [...reached.map(({ place }) => ({ key: placeKey(place), place })), ...counters]
      .filter(({ key }) => !destinations.some((one) => one.key === key))
      .map(({ key, place }) => ({ key, reason: reasonFor(key, place) }));
    return { own, isMarked, isAcknowledged, destinations, rejected };
  });
}

/** The control of the audit: the place holds every acknowledged write equally often, and no mark that was never sent. */
function markedDestination(ledger: Ledger, holdings: Holdings, acknowledged: readonly Write[]): Destination | null {
  const { place, counts, peaks, expires, losses } = holdings;
  const [amount = 0, ...others] = new Set(acknowledged.map(({ serial }) => counts.get(serial) ?? 0));
  const isSteady = amount > 0 && others.length === 0 && acknowledged.length >= MIN_WRITES;
  if (!isSteady || expires || losses.length > 0 || [...counts.keys()].some((serial) => !ledger.writes.has(serial)))
    return null;
  // Only the latest writes were watched as they arrived. The first reading that could hold one shows no delay.
  const last = acknowledged.reduce((a, b) => (b.atMs > a.atMs ? b : a));
  const lagMs = ledger.delayOf(last, peaks.get(last.serial)?.atMs ?? 0);
  return { key: placeKey(place), place, counter: null, amount, lagMs, isQueue: false };
}

const burstsOf = (periods: readonly Period[], own: number): Period[] =>
  periods.slice(1).filter((period) => period.writes[0]?.own === own);

/** The amount by which each write of these bursts moved the number; null if that varies. */
function amountIn(ledger: Ledger, key: string, bursts: readonly Period[]): number | null {
  const [amount = 0, ...others] = bursts.map((period) => (ledger.movement(key, period) ?? NaN) / period.writes.length);
  return [amount, ...others].every((other) => Math.abs(other - amount) < EPSILON) ? amount : null;
}

/** The numbers that each write of this request moves by one amount, and that no other request moves unevenly. */
export function countersOf(ledger: Ledger, periods: readonly Period[], own: number): Destination[] {
  const bursts = burstsOf(periods, own);
  const all = (ledger.setup?.requests ?? []).map((request) => burstsOf(periods, request.own));
  const steady = counterCandidates(ledger).flatMap((gauge): Destination[] => {
    const { place, field } = gauge;
    const key = numberKey({ ...place, field });
    const amount = amountIn(ledger, key, bursts) ?? 0;
    if (Math.abs(amount) < EPSILON || all.some((some) => amountIn(ledger, key, some) === null)) return [];
    const lagsMs = bursts.map(({ writes, gauges }) =>
      ledger.delayOf(writes.at(-1) as Write, gauges.get(key)?.changedMs ?? 0),
    );
    return [{ key, place, counter: { field }, amount, lagMs: maxOf(lagsMs), isQueue: false }];
  });
  // The sum of a column only repeats the count of the rows that are added.
  return steady.filter(
    ({ key, place }) => key === placeKey(place) || !steady.some((one) => one.key === placeKey(place)),
  );
}

/** The numbers that have moved, apart from those of places in which the marks say more. */
export const counterCandidates = (ledger: Ledger): Gauge[] =>
  [...ledger.gauges.values()].filter(
    ({ place, field }) => !ledger.holdings.has(placeKey(place)) && field !== IN_PROGRESS && field !== WAITING,
  );

/**
 * Not every copy is a promise. Beside a real destination, caches, sessions and logs are best effort, and so are the
 * numbers in Redis, in which libraries count their attempts.
 */
function promisesAmong(found: readonly Destination[]): Destination[] {
  const isBestEffort = ({ place, counter }: Destination): boolean =>
    place.kind !== 'request' && (BEST_EFFORT.test(place.name) || (counter !== null && place.kind === 'keys'));
  const isQueue = ({ place }: Destination): boolean => place.kind !== 'request' && isQueueName(place.name);
  const promised = found.filter((one) => !isBestEffort(one));
  if (promised.every(isQueue)) return promised.length > 0 ? promised : found.filter((one) => !isBookkeeping(one));
  return promised.map((one) => ({ ...one, isQueue: isQueue(one) }));
}

/** A job library's own counters, such as `bull:mail:id`, move with each attempt. */
const isBookkeeping = ({ place, counter }: Destination): boolean =>
  counter !== null && place.kind === 'keys' && /^(?:bull|rq|stat):/.test(place.name);
