/** Sets the writes of one period against what the destinations hold. The audit's claims read only this. Pure. */
import { maxOf } from '../facts/calls.ts';
import { placeKey } from '../recording/reading.ts';
import type { Audit } from './audit.ts';
import { arrivedIn, isBalance, type AuditedRequest, type Destination } from './destinations.ts';
import { driftOf, imbalancesOf, type Drift, type Imbalance } from './imbalances.ts';
import { stuckJobsIn, type StuckJobs } from './job-tables.ts';
import { recoveredMs, type Ledger, type Period } from './ledger.ts';
import { isIncomplete, outcomesOf, type TalliedWrite } from './outcome.ts';
import { totalOf, type Total } from './total.ts';

/** A destination that has changed within this time may still be working through a backlog. */
export const BACKLOG_MS = 10_000;

/** An older reading says nothing about a moment. */
const READING_AGE_MS = 1_500;

export class Tally {
  readonly request: AuditedRequest;
  readonly marked: Destination[];
  readonly writes: TalliedWrite[];
  readonly totals: Total[];
  readonly imbalances: Imbalance[];
  readonly drifts: Drift[];
  /** The numbers that preparing steps moved meanwhile. They are not judged. */
  readonly disturbed: Destination[];
  /** The destinations that a restart emptied, with the number of earlier writes that each lost. */
  readonly wiped: { destination: Destination; count: number }[];
  /** The destinations that were not read after the period's last write. */
  readonly unread: Destination[];
  readonly stuck: StuckJobs[];
  readonly #ledger: Ledger;
  readonly period: Period;

  constructor(audit: Audit, request: AuditedRequest, period: Period) {
    const { ledger } = audit;
    [this.request, this.#ledger, this.period] = [request, ledger, period];
    const own = period.writes.filter((write) => write.own === request.own);
    const wasRead = ({ key, counter }: Destination): boolean =>
      counter === null
        ? own.every(({ atMs }) => atMs <= (ledger.holdings.get(key)?.readMs ?? 0))
        : ledger.movement(key, period) !== null;
    this.disturbed = request.destinations.filter(({ key, counter }) => counter && ledger.isDisturbed(key, period));
    const read = request.destinations.filter(wasRead);
    this.unread = request.destinations.filter((one) => !read.includes(one) && !this.disturbed.includes(one));
    const wiped = read.map((destination) => ({ destination, count: audit.wipedIn(destination, period) }));
    // What a queue loses shows further on, unless it was finished.
    this.wiped = wiped.filter(({ destination, count }) => count > 0 && !destination.isQueue);
    const intact = wiped.flatMap(({ destination, count }) => (count === 0 ? destination : []));
    this.marked = intact.filter(({ counter }) => counter === null);
    this.writes = outcomesOf(audit, request, period, this.marked);
    this.stuck = audit.jobTables.flatMap((table) => stuckJobsIn(table, period, audit.requests, ledger) ?? []);
    this.totals = intact.flatMap((one) => (one.counter && !isBalance(one) ? totalOf(audit, one, period) : []));
    this.imbalances = imbalancesOf(this.totals, this.marked);
    this.drifts = intact.filter(isBalance).flatMap((balance) => driftOf(ledger, balance, period) ?? []);
  }

  /** Such as `POST /orders`. */
  get name(): string {
    return this.#ledger.nameOf(this.request.own);
  }

  /** How long after the recovery a write may still arrive. */
  get arrivalMs(): number {
    return this.#ledger.arrivalMs;
  }

  get acknowledged(): TalliedWrite[] {
    return this.writes.filter(({ isAcknowledged }) => isAcknowledged);
  }

  /** How many acknowledged writes every counter lacks. */
  get absentFromAllTotals(): number {
    return this.totals.length === 0 ? 0 : Math.min(...this.totals.map(({ deficit }) => deficit));
  }

  /** When a reading last showed more of one of its writes. */
  get changedMs(): number {
    const places = this.request.destinations.flatMap(({ key }) => this.#ledger.holdings.get(key) ?? []);
    return maxOf(
      places.flatMap(({ peaks, states }) =>
        this.writes.map(({ serial }) => Math.max(peaks.get(serial)?.atMs ?? 0, states.get(serial)?.atMs ?? 0)),
      ),
    );
  }

  /** Whether nothing more is expected to arrive. */
  get isComplete(): boolean {
    return this.unread.length === 0 && !this.writes.some(isIncomplete) && !this.lacksTotals;
  }

  /** Whether a number is behind. Unlike a mark, it cannot be judged once the next period has begun. */
  get lacksTotals(): boolean {
    return (
      this.totals.some(({ deficit }) => deficit > 0) ||
      this.imbalances.some(({ mayRunAhead }) => !mayRunAhead) ||
      this.drifts.length > 0
    );
  }

  /** Whether what the destination lacks has had its time since the recovery, and is not just behind a backlog. */
  isOverdue(lacking: Destination): boolean {
    const { key, counter } = lacking;
    const jobs = this.stuck.find(({ destination }) => destination.key === key);
    if (jobs) return jobs.readMs - recoveredMs(this.period) >= this.arrivalMs && jobs.stillMs >= BACKLOG_MS;
    const state = counter === null ? this.#ledger.holdings.get(key) : this.period.gauges.get(key);
    if (state === undefined || state.readMs - recoveredMs(this.period) < this.arrivalMs) return false;
    const lastSerial = this.period.writes.at(-1)?.serial ?? Infinity;
    const isOvertaken =
      'peaks' in state &&
      [...state.peaks.keys()].some(
        (serial) => serial > lastSerial && arrivedIn(this.#ledger, lacking, serial) < Infinity,
      );
    // New rows that stay unfinished are no progress.
    const progressMs =
      'peaks' in state
        ? maxOf(
            [...state.peaks.keys()].map((serial) => arrivedIn(this.#ledger, lacking, serial)).filter(Number.isFinite),
          )
        : state.changedMs;
    return isOvertaken || state.readMs - progressMs >= BACKLOG_MS;
  }

  /** Whether the write had all its copies in the destination when the period ended. */
  hadArrived({ serial }: TalliedWrite, destination: Destination): boolean {
    return arrivedIn(this.#ledger, destination, serial) <= this.period.endMs;
  }

  /** Whether a reading just before this time lacked writes that would normally have arrived by then. */
  hadBacklogAt(atMs: number): boolean {
    const ledger = this.#ledger;
    const readMs = ledger.readingBefore(atMs);
    return (
      atMs - readMs < READING_AGE_MS &&
      this.request.destinations.some((destination) => {
        const { key, counter, amount, lagMs, place } = destination;
        const due = this.acknowledged.filter((write) => write.atMs + lagMs < readMs);
        // The application is not read while it is under a fault.
        if (place.kind === 'request' || isBalance(destination) || this.disturbed.includes(destination)) return false;
        if (counter === null) return due.some(({ serial }) => arrivedIn(ledger, destination, serial) > atMs);
        const start = ledger.periods[this.period.index - 1]?.gauges.get(key)?.offset ?? 0;
        const { offset = start } = this.period.samples.findLast((one) => one.key === key && one.atMs <= atMs) ?? {};
        return (offset - start) / amount < due.length;
      })
    );
  }

  /** The places that hold the write unfinished, or only for a while: queues, outboxes and lists of failed jobs. */
  waitingIn({ serial, stuck }: TalliedWrite): string[] {
    const { destinations, rejected } = this.request;
    const settled = new Set([
      ...destinations.flatMap(({ place, shards = [place] }) => shards.map(placeKey)),
      ...rejected.flatMap(({ key, reason }) =>
        reason === 'ignored' || this.#ledger.holdings.get(key)?.expires ? key : [],
      ),
    ]);
    const others = this.#ledger.places.filter(
      ({ place, counts }) => counts.has(serial) && !settled.has(placeKey(place)),
    );
    return [...stuck.map(({ destination }) => destination.key), ...others.map(({ place }) => placeKey(place))];
  }
}

export const talliesOf = (audit: Audit, period: Period): Tally[] =>
  audit
    .requestsIn(period)
    .flatMap((request) => (request.destinations.length === 0 ? [] : new Tally(audit, request, period)));
