/** Learns the numbers that each write moves by the same amount, from the bursts that follow the observation. Pure. */
import { columnOfChecksum, fieldOfChecksum, isAuxiliary } from '#protocol/number-fields.ts';
import { maxOf } from '../facts/calls.ts';
import { numberKey, placeKey, type Place } from '../recording/reading.ts';
import { countsStates } from './job-tables.ts';
import type { Gauge, Ledger, Period, Write } from './ledger.ts';
import { MIN_WRITES } from './places.ts';

/** `amount` is 0 for a balance. `isContended`: simultaneous writes moved it differently than single ones. */
export type Counter = {
  key: string;
  place: Place;
  field: string | null;
  amount: number;
  lagMs: number;
  isContended: boolean;
  testedGapMs: number;
};

/** Sums of decimal columns are inexact. */
export const EPSILON = 1e-6;
/** Marks stand for the new rows of a place if at least this fraction has one. Some are added during the reading. */
const MARKED_RATIO = 0.75;

const isSimultaneous = ({ writes }: Period): boolean =>
  writes.some(({ startMs }, index) => startMs < (writes[index - 1]?.atMs ?? -Infinity));

/** The times between successive responses, the shortest first. */
export function gapsBetween(writes: readonly Write[]): number[] {
  const endsMs = writes.map(({ atMs }) => atMs).toSorted((a, b) => a - b);
  return endsMs
    .slice(1)
    .map((endMs, index) => endMs - (endsMs[index] ?? 0))
    .toSorted((a, b) => a - b);
}

const burstsOf = ({ periods }: Ledger, own: number): Period[] =>
  periods.slice(1).filter(({ writes, alone }) => writes[0]?.own === own && alone === undefined);

const hasMoved = (ledger: Ledger, key: string, burst: Period): boolean =>
  Math.abs(ledger.movement(key, burst) ?? 0) >= EPSILON;

/** The amount by which each write of these bursts moved the number; null if that varies. */
function amountIn(ledger: Ledger, key: string, bursts: readonly Period[]): number | null {
  const [amount = 0, ...others] = bursts.map((period) => (ledger.movement(key, period) ?? NaN) / period.writes.length);
  return [amount, ...others].every((other) => Math.abs(other - amount) < EPSILON) ? amount : null;
}

/**
 * The numbers that each write of this request moves by one amount, and that no other request moves unevenly. That
 * includes *balances*: sums that no request moves, although this one changes their values.
 */
export function countersOf(ledger: Ledger, own: number, isAcknowledged: (write: Write) => boolean): Counter[] {
  const inTurn = (request: number): Period[] => burstsOf(ledger, request).filter((burst) => !isSimultaneous(burst));
  const [bursts, atOnce] = [inTurn(own), burstsOf(ledger, own).filter(isSimultaneous)];
  if (!bursts.every(({ writes }) => writes.every(isAcknowledged))) return [];
  const all = (ledger.setup?.requests ?? []).map((request) => inTurn(request.own));
  const [testedGapMs = 0] = gapsBetween(atOnce.flatMap(({ writes }) => writes.filter(isAcknowledged)));
  const steady = counterCandidates(ledger).flatMap(({ place, field }): Counter[] => {
    if (isAuxiliary(field)) return [];
    const key = numberKey({ ...place, field });
    const amount = amountIn(ledger, key, bursts) ?? 0;
    const amounts = all.map((some) => amountIn(ledger, key, some));
    if (amounts.includes(null)) return [];
    const lagMs = maxOf(
      bursts.map(({ writes, gauges }) => ledger.delayOf(writes.at(-1) as Write, gauges.get(key)?.changedMs ?? 0)),
    );
    if (Math.abs(amount) < EPSILON) {
      const checksum = numberKey({ ...place, field: fieldOfChecksum(field ?? '') });
      const isBalance =
        bursts.length > 0 &&
        bursts.every((burst) => hasMoved(ledger, checksum, burst)) &&
        amounts.every((other) => Math.abs(other ?? 0) < EPSILON);
      const isContended = atOnce.some((burst) => hasMoved(ledger, key, burst));
      return isBalance ? [{ key, place, field, amount: 0, lagMs, isContended, testedGapMs }] : [];
    }
    const movedIn = (burst: Period): number => (ledger.movement(key, burst) ?? NaN) / amount;
    // It has moved by itself.
    if (atOnce.some((burst) => movedIn(burst) > burst.writes.length + EPSILON)) return [];
    const isContended = atOnce.some((burst) => movedIn(burst) < burst.writes.filter(isAcknowledged).length - EPSILON);
    return [{ key, place, field, amount, lagMs, isContended, testedGapMs }];
  });
  // The sum of a column only repeats the count of the rows that are added.
  return steady.filter(({ field, place }) => field === null || !steady.some(({ key }) => key === placeKey(place)));
}

/** The numbers that preparing steps kept moving among the request's own writes. */
export const disturbedNumbers = (ledger: Ledger, own: number): string[] =>
  [...ledger.gauges.keys()].filter((key) => burstsOf(ledger, own).some((burst) => ledger.isDisturbed(key, burst)));

/** Whether the writes add rows to the place, and their marks say more about those than any number. */
function hasMarkedRows({ holdings, gauges }: Ledger, place: Place): boolean {
  const marks = [...(holdings.get(placeKey(place))?.counts.values() ?? [])].reduce((sum, count) => sum + count, 0);
  const rows = gauges.get(placeKey(place))?.offset ?? 0;
  return rows >= MIN_WRITES && marks >= MARKED_RATIO * rows;
}

/** The numbers that have moved, and the sums whose values have. */
export function counterCandidates(ledger: Ledger): Gauge[] {
  const moved = [...ledger.gauges.values()].filter(
    ({ place, field }) => !countsStates(field) && !hasMarkedRows(ledger, place),
  );
  return moved.flatMap((gauge) => {
    const field = columnOfChecksum(gauge.field);
    if (field === null) return isAuxiliary(gauge.field) ? [] : gauge;
    return ledger.gauges.has(numberKey({ ...gauge.place, field })) ? gauge : [gauge, { ...gauge, field }];
  });
}
