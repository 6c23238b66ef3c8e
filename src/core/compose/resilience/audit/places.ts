/** Tells the places that hold a request's marks apart, by what they did with its writes before the first fault. Pure. */
import { placeKey } from '../recording/reading.ts';
import type { Holdings } from './holdings.ts';
import type { Write } from './ledger.ts';

/** What happens to fewer writes than this is no pattern. */
export const MIN_WRITES = 3;
/** "Most" of the writes. It is below a half, so that a defect in every second write counts in every run. */
export const MOST = 0.4;
/** No shard holds more than this fraction of the writes. Beside one that does, the other place collects its failures. */
const SHARD_MAX = 0.75;

const heldBy = ({ counts }: Holdings, writes: readonly Write[]): Write[] =>
  writes.filter(({ serial }) => counts.has(serial));

/** Whether its entries expire, leave, or make way for later ones. */
export function isTransient(holdings: Holdings, writes: readonly Write[]): boolean {
  const { expires, counts, peaks, place } = holdings;
  const held = heldBy(holdings, writes);
  const left = writes.filter(({ serial }) => peaks.has(serial) && !counts.has(serial));
  const hasRoomForFew = (some: readonly Write[]): boolean =>
    writes.length - held.length >= MIN_WRITES && heldBy(holdings, some).length >= held.length - 1;
  const keepsLatest =
    hasRoomForFew(writes.slice(-held.length)) && heldBy(holdings, writes.slice(0, MIN_WRITES)).length === 0;
  const isFullPage = place.kind === 'request' && hasRoomForFew(writes.slice(0, held.length));
  return expires || left.length >= MIN_WRITES || keepsLatest || isFullPage;
}

/** The lasting places that get most writes. Each group is one place, or the shards that divide the writes among them. */
export function groupsAmong(lasting: readonly Holdings[], writes: readonly Write[]): Holdings[][] {
  const sizeOf = (group: readonly Holdings[]): number => group.flatMap((one) => heldBy(one, writes)).length;
  const isShard = (one: Holdings): boolean => sizeOf([one]) <= SHARD_MAX * writes.length;
  const areSiblings = (a: Holdings, b: Holdings): boolean =>
    isShard(a) && isShard(b) && a.place.kind === b.place.kind && heldBy(a, heldBy(b, writes)).length === 0;
  const groups: Holdings[][] = [];
  // In the order of their names, so that each run joins the same shards of two sharded tables.
  const orderOf = ({ place }: Holdings): string => `${place.name} ${placeKey(place)}`;
  for (const holdings of lasting.toSorted((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1))) {
    const group = groups.find((members) => members.every((member) => areSiblings(member, holdings)));
    if (group === undefined) groups.push([holdings]);
    else group.push(holdings);
  }
  return (
    groups
      .filter((group) => sizeOf(group) >= Math.max(MIN_WRITES, MOST * writes.length))
      // Where a shard got a single write, others may have got none, and later writes to those would seem lost.
      .filter((group) => group.length <= 2 || group.every((shard) => sizeOf([shard]) > 1))
      .toSorted(([a], [b]) => lasting.indexOf(a as Holdings) - lasting.indexOf(b as Holdings))
  );
}

/** Whether its entries are finished by a consumer, while their marks arrive in one of the `others`. */
export function isQueue(holdings: Holdings, others: readonly Holdings[], writes: readonly Write[]): boolean {
  const precedes = (other: Holdings): boolean =>
    writes.some(({ serial, atMs }) => {
      const [here = Infinity, there = 0] = [holdings, other].map(({ peaks }) => peaks.get(serial)?.atMs);
      return atMs <= here && here < there;
    });
  return others.some(
    (other) => !other.isQueue && (holdings.isQueue || (holdings.transitions.length > 0 && precedes(other))),
  );
}

/** The copies of a write and their states, for comparison. */
export const outcomeIn = ({ counts, states }: Holdings, { serial }: Write): string =>
  JSON.stringify([counts.get(serial) ?? 0, states.get(serial)?.rows]);

/** Whether no write began after this one had ended. */
export const isLatest = (write: Write, last: Write | undefined): boolean => write.atMs >= (last?.startMs ?? 0);

/** Whether the latest write alone differs, as where a row also quotes the last message, or a history keeps old values. */
export function awaitsNext(holdings: Holdings, writes: readonly Write[]): boolean {
  const [, odd = [], ...others] = Map.groupBy(writes, (write) => outcomeIn(holdings, write)).values();
  return others.length === 0 && odd.length === 1 && odd.every((write) => isLatest(write, writes.at(-1)));
}
