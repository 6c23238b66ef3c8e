/** Learns the numbers that each write moves by the same amount, from the bursts that follow the observation. Pure. */
import { maxOf } from '../facts/calls.ts';
import { numberKey, placeKey, type Place } from '../recording/reading.ts';
import { countsStates } from './job-tables.ts';
import type { Gauge, Ledger, Period, Write } from './ledger.ts';

/** `isContended`: simultaneous writes moved it less than single ones. */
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
const EPSILON = 1e-6;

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
  periods.slice(1).filter((period) => period.writes[0]?.own === own);

/** The amount by which each write of these bursts moved the number; null if that varies. */
function amountIn(ledger: Ledger, key: string, bursts: readonly Period[]): number | null {
  const [amount = 0, ...others] = bursts.map((period) => (ledger.movement(key, period) ?? NaN) / period.writes.length);
  return [amount, ...others].every((other) => Math.abs(other - amount) < EPSILON) ? amount : null;
}

/** The numbers that each write of this request moves by one amount, and that no other request moves unevenly. */
export function countersOf(ledger: Ledger, own: number, isAcknowledged: (write: Write) => boolean): Counter[] {
  const inTurn = (request: number): Period[] => burstsOf(ledger, request).filter((burst) => !isSimultaneous(burst));
  const [bursts, atOnce] = [inTurn(own), burstsOf(ledger, own).filter(isSimultaneous)];
  if (!bursts.every(({ writes }) => writes.every(isAcknowledged))) return [];
  const all = (ledger.setup?.requests ?? []).map((request) => inTurn(request.own));
  const [testedGapMs = 0] = gapsBetween(atOnce.flatMap(({ writes }) => writes.filter(isAcknowledged)));
  const steady = counterCandidates(ledger).flatMap(({ place, field }): Counter[] => {
    const key = numberKey({ ...place, field });
    const amount = amountIn(ledger, key, bursts) ?? 0;
    if (Math.abs(amount) < EPSILON || all.some((some) => amountIn(ledger, key, some) === null)) return [];
    const movedIn = (burst: Period): number => (ledger.movement(key, burst) ?? NaN) / amount;
    // It has moved by itself.
    if (atOnce.some((burst) => movedIn(burst) > burst.writes.length + EPSILON)) return [];
    const isContended = atOnce.some((burst) => movedIn(burst) < burst.writes.filter(isAcknowledged).length - EPSILON);
    const lagsMs = bursts.map(({ writes, gauges }) =>
      ledger.delayOf(writes.at(-1) as Write, gauges.get(key)?.changedMs ?? 0),
    );
    return [{ key, place, field, amount, lagMs: maxOf(lagsMs), isContended, testedGapMs }];
  });
  // The sum of a column only repeats the count of the rows that are added.
  return steady.filter(({ field, place }) => field === null || !steady.some(({ key }) => key === placeKey(place)));
}

/** The numbers that have moved, apart from those of places in which the marks say more. */
export const counterCandidates = (ledger: Ledger): Gauge[] =>
  [...ledger.gauges.values()].filter(
    ({ place, field }) => !ledger.holdings.has(placeKey(place)) && !countsStates(field),
  );
