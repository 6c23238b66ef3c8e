/**
 * Compares the destinations of a request with each other. Whatever its response, a write is stored in all of them or in
 * none, so they must hold equally many. Pure.
 */
import { maxOf } from '../facts/calls.ts';
import { EPSILON } from './counters.ts';
import type { Destination } from './destinations.ts';
import type { Ledger, Period } from './ledger.ts';
import type { Total } from './total.ts';

/** `ahead` holds `count` more writes than `behind`. `mayRunAhead`: that is normal for it, unless a call was repeated. */
export type Imbalance = { ahead: Destination[]; behind: Destination[]; count: number; mayRunAhead: boolean };

/** A sum that the writes normally leave as it is, and that has changed by `amount`. */
export type Drift = { destination: Destination; amount: number };

/** The least and the most writes that some destinations can hold. */
type Holding = { places: Destination[]; least: number; most: number; mayRunAhead: boolean };

const holdingOf = ({ destination, held, mayRunAhead }: Total): Holding => ({
  places: [destination],
  ...held,
  mayRunAhead,
});

/** The largest first. What lies outside of the range that the responses allow is a deficit or a surplus instead. */
export function imbalancesOf(all: readonly Total[], marked: Destination[]): Imbalance[] {
  const totals = all.filter(({ deficit, surplus, mayBeCoalesced }) => deficit + surplus === 0 && !mayBeCoalesced);
  // Each unfinished row records an attempt, and so explains a difference of one.
  const explained = maxOf(all.map(({ unfinished }) => unfinished));
  const groups =
    marked.length > 0
      ? totals.map((total) => [holdingOf(total), { places: marked, ...total.expected, mayRunAhead: false }])
      : [...Map.groupBy(totals, ({ acknowledged, failed }) => `${acknowledged} ${failed}`).values()].map((group) =>
          group.map(holdingOf),
        );
  return groups
    .flatMap((group) =>
      group.flatMap(({ places: ahead, least, mayRunAhead }) =>
        group.map(({ places: behind, most }) => ({
          ahead,
          behind,
          count: Math.round(least - most - explained),
          mayRunAhead,
        })),
      ),
    )
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count);
}

/** Null if the sum is as before, or has returned to an earlier value because a late job has completed its transfer. */
export function driftOf(ledger: Ledger, destination: Destination, period: Period): Drift | null {
  const offsetIn = ({ gauges }: Period): number => gauges.get(destination.key)?.offset ?? NaN;
  const amount = ledger.movement(destination.key, period) ?? 0;
  const earlier = ledger.periods.slice(0, period.index).map(offsetIn);
  const hasReturned = earlier.some((offset) => Math.abs(offset - offsetIn(period)) < EPSILON);
  return hasReturned || Math.abs(amount) < EPSILON ? null : { destination, amount: Number(amount.toFixed(6)) };
}
