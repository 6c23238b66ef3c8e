/** Indexes the audit's events: the writes that were sent, and where the stores held them. Pure. */
import { fieldOfSteps } from '#protocol/number-fields.ts';
import { HOST } from '../edge.ts';
import { maxOf } from '../facts/calls.ts';
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import { numberKey, placeKey, type Place, type Unread } from '../recording/reading.ts';
import { changesOfShards, Holdings } from './holdings.ts';

export type Write = EventOf<'write'>;

/** By default, a write that has not arrived this long after the recovery is missing. Until then it is late. */
export const ARRIVAL_MS = 60_000;

export type Gauge = {
  place: Place;
  field: string | null;
  offset: number;
  hasFallen: boolean;
  changedMs: number;
  readMs: number;
};

/** The writes between two moments at which none was in flight, and each number as it was at the end. */
export type Period = {
  index: number;
  trial: number | null;
  endMs: number;
  writes: Write[];
  gauges: Map<string, Gauge>;
  /** Set if replicas were stopped for it: the services that had only one throughout. */
  alone?: string[];
  /** Each change of a number that a reading in the period saw. */
  samples: { key: string; offset: number; atMs: number }[];
};

/** The writes of a period go on until the project has recovered. */
export const recoveredMs = ({ writes }: Period): number => maxOf(writes.map(({ atMs }) => atMs));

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
  readonly #shards = new Map<Holdings, readonly Holdings[]>();
  #pending: Write[] = [];
  #samples: Period['samples'] = [];
  #labels: string[] = [];

  add(event: RecordedEvent): void {
    if (event.type === 'audit') this.setup = event;
    else if (event.type === 'workload')
      this.#labels = event.requests.map(({ request, operation }) => (operation ? `${request} #${operation}` : request));
    else if (event.type === 'counted') this.#count(event);
    else if (event.type === 'write') {
      this.writes.set(event.serial, event);
      this.#pending.push(event);
    } else if (event.type === 'settled') {
      this.periods.push({ ...this.openPeriod(event.trial, event.atMs), ...(event.alone && { alone: event.alone }) });
      [this.#pending, this.#samples] = [[], []];
    }
  }

  get arrivalMs(): number {
    return this.setup?.arrivalMs ?? ARRIVAL_MS;
  }

  /** The holdings of single places, without those that join shards. */
  get places(): Holdings[] {
    return [...this.holdings.values()].filter((holdings) => !this.#shards.has(holdings));
  }

  /** Counts shards as one place from now on, and returns it with its key in `holdings`. A single place stays as it is. */
  join(shards: readonly Holdings[]): { key: string; holdings: Holdings } {
    const places = shards.map(({ place }) => place);
    const [first] = places as [Place];
    const name = places.map((place) => (place.store === first.store ? place.name : placeKey(place))).join(' + ');
    const key = placeKey({ ...first, name });
    const holdings = this.holdings.get(key) ?? new Holdings({ ...first, name });
    if (!this.holdings.has(key)) {
      this.holdings.set(key, holdings);
      this.#shards.set(holdings, shards);
      this.#followShards(maxOf(shards.map(({ changedMs }) => changedMs)));
    }
    return { key, holdings };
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

  /** The gauge that tells when preparing steps may have moved this number; undefined if no step moves it. */
  stepsKeyOf(key: string): string | undefined {
    const gauge = this.gauges.get(key);
    const stepsKey = gauge && numberKey({ ...gauge.place, field: fieldOfSteps(gauge.field) });
    return this.gauges.has(stepsKey ?? '') ? stepsKey : undefined;
  }

  /** Whether preparing steps were sent among the period's writes, so that the number says nothing about those. */
  isDisturbed(key: string, period: Period): boolean {
    const stepsKey = this.stepsKeyOf(key) ?? '';
    const [start, end] = [this.periods[period.index - 1], period].map((one) => one?.gauges.get(stepsKey)?.offset ?? 0);
    return start !== end;
  }

  /** How far a number moved in a period; null unless it was read after the last write of this period and the one before. */
  movement(key: string, period: Period): number | null {
    if (this.isDisturbed(key, period)) return null;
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
      const hasFallen = before?.hasFallen === true || offset < (before?.offset ?? 0);
      this.gauges.set(key, { place, field, offset, hasFallen, changedMs, readMs: startMs });
    }
    for (const { store, name, kind, ...changes } of marks) {
      const holdings = this.holdings.get(placeKey({ store, name })) ?? new Holdings({ store, name, kind });
      this.holdings.set(placeKey({ store, name }), holdings);
      holdings.add(changes, { startMs, atMs }, this.periods.length);
    }
    this.#followShards(atMs);
  }

  #followShards(atMs: number): void {
    for (const [whole, shards] of this.#shards) {
      const startMs = Math.min(...shards.map(({ readMs }) => readMs));
      whole.add(changesOfShards(whole, shards), { startMs, atMs }, this.periods.length);
    }
  }
}
