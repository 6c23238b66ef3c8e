/** Indexes the audit's events: the writes that were sent, and where the stores held them. Pure. */
import { HOST } from '../edge.ts';
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import { numberKey, placeKey, type Place, type Unread } from '../recording/reading.ts';

export type Write = EventOf<'write'>;

/** The marks in one place. */
export type Holdings = {
  place: Place;
  expires: boolean;
  /** By serial number, at the last reading. */
  counts: Map<number, number>;
  /** By serial number: the most copies that it ever had, and when it got them. */
  peaks: Map<number, { count: number; atMs: number }>;
  /** The readings at which marks had disappeared. `isNewest`: the latest of all was among them, and the place shrank. */
  losses: { period: number; count: number; isNewest: boolean }[];
  changedMs: number;
  /** When its last reading began. */
  readMs: number;
};

export type Gauge = { place: Place; field: string | null; offset: number; changedMs: number; readMs: number };

/** The writes between two moments at which none was in flight, and each number as it was at the end. */
export type Period = {
  index: number;
  trial: number | null;
  endMs: number;
  writes: Write[];
  gauges: Map<string, Gauge>;
  /** Each change of a number that a reading in the period saw. */
  samples: { key: string; offset: number; atMs: number }[];
};

export class Ledger {
  setup: EventOf<'audit'> | null = null;
  readonly writes = new Map<number, Write>();
  readonly holdings = new Map<string, Holdings>();
  readonly gauges = new Map<string, Gauge>();
  readonly periods: Period[] = [];
  /** The stores that some reading covered. */
  readonly stores = new Set<string>();
  /** What the last search could not read, and what the last reading could not. */
  unsearched: Unread[] = [];
  unread: Unread[] = [];
  /** When the last search began. */
  searchedMs = -Infinity;
  readonly #readings: { startMs: number; atMs: number }[] = [];
  #pending: Write[] = [];
  #samples: Period['samples'] = [];
  #labels: string[] = [];

  add(event: RecordedEvent): void {
    if (event.type === 'audit') this.setup = event;
    else if (event.type === 'workload') this.#labels = event.requests.map(({ request }) => request);
    else if (event.type === 'counted') this.#count(event);
    else if (event.type === 'write') {
      this.writes.set(event.serial, event);
      this.#pending.push(event);
    } else if (event.type === 'settled') {
      this.periods.push(this.openPeriod(event.trial, event.atMs));
      [this.#pending, this.#samples] = [[], []];
    }
  }

  /** The method and path of the user's request with this index. */
  nameOf(own: number): string {
    return (this.#labels[own] ?? '').replace(/ [^/]*/, ' ');
  }

  /** The service to which it goes. */
  serviceOf(own: number): string {
    return (/ ([^:]*)/.exec(this.#labels[own] ?? '')?.[1] ?? '').replace(/^localhost$/, HOST);
  }

  /** The period in progress, as it would be if it ended now. */
  openPeriod(trial: number | null, endMs: number): Period {
    const writes = this.#pending.toSorted((a, b) => a.serial - b.serial);
    return { index: this.periods.length, trial, endMs, writes, gauges: new Map(this.gauges), samples: this.#samples };
  }

  /** How far a number moved in a period; null unless it was read after the last write of this period and the one before. */
  movement(key: string, period: Period): number | null {
    const [start, end] = [this.periods[period.index - 1], period].map((one) => {
      const gauge = one?.gauges.get(key);
      return gauge && one?.writes.every(({ atMs }) => atMs <= gauge.readMs) ? gauge.offset : undefined;
    });
    return start === undefined || end === undefined ? null : end - start;
  }

  /** How long after its response a write was found, at `foundMs`; 0 if the first reading that could have it did. */
  delayOf(write: Write, foundMs: number): number {
    const first = this.#readings.find(({ startMs }) => startMs >= write.atMs);
    return foundMs <= (first?.atMs ?? Infinity) ? 0 : foundMs - write.atMs;
  }

  /** When the last reading began that had ended by this time. */
  readingBefore(atMs: number): number {
    return this.#readings.findLast((reading) => reading.atMs <= atMs)?.startMs ?? -Infinity;
  }

  #count({ atMs, startMs, isSearch, stores, marks, numbers, unread }: EventOf<'counted'>): void {
    for (const store of stores) this.stores.add(store);
    this.unread = unread;
    this.#readings.push({ startMs, atMs });
    if (isSearch) [this.unsearched, this.searchedMs] = [unread, startMs];
    for (const { field, offset, ...place } of numbers) {
      const key = numberKey({ ...place, field });
      const before = this.gauges.get(key);
      const changedMs = before?.offset === offset ? before.changedMs : atMs;
      if (changedMs === atMs) this.#samples.push({ key, offset, atMs });
      this.gauges.set(key, { place, field, offset, changedMs, readMs: startMs });
    }
    for (const { expires = false, changes, ...place } of marks) {
      const holdings = this.holdings.get(placeKey(place)) ?? emptyHoldings(place);
      this.holdings.set(placeKey(place), holdings);
      holdings.expires ||= expires;
      holdings.readMs = startMs;
      if (changes.length > 0) this.#change(holdings, changes, atMs);
    }
  }

  #change(holdings: Holdings, changes: readonly (readonly [number, number])[], atMs: number): void {
    const { counts, peaks } = holdings;
    const [size, newest] = [counts.size, [...counts.keys()].reduce((a, b) => Math.max(a, b), 0)];
    for (const [serial, count] of changes) {
      if (count === 0) counts.delete(serial);
      else counts.set(serial, count);
      if (count > (peaks.get(serial)?.count ?? 0)) peaks.set(serial, { count, atMs });
    }
    holdings.changedMs = atMs;
    const count = changes.filter(([, now]) => now === 0).length;
    const isNewest = !counts.has(newest) && counts.size < size;
    if (count > 0) holdings.losses.push({ period: this.periods.length, count, isNewest });
  }
}

const emptyHoldings = (place: Place): Holdings => ({
  place,
  expires: false,
  counts: new Map(),
  peaks: new Map(),
  losses: [],
  changedMs: -Infinity,
  readMs: -Infinity,
});
