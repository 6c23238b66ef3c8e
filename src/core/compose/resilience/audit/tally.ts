/** Sets the writes of one period against what the destinations hold. The audit's claims read only this. Pure. */
import { maxOf } from '../facts/calls.ts';
import type { Audit } from './audit.ts';
import type { AuditedRequest, Destination } from './destinations.ts';
import { stuckJobsIn, type StuckJobs } from './job-tables.ts';
import type { Ledger, Period, Write } from './ledger.ts';
import { totalOf, type Total } from './total.ts';

/** A write that has not arrived this long after the recovery is missing. Until then it is late. */
export const ARRIVAL_MS = 60_000;
/** A destination that has changed within this time may still be working through a backlog. */
export const BACKLOG_MS = 10_000;

/** An older reading says nothing about a moment. */
const READING_AGE_MS = 1_500;

export type TalliedWrite = Write & {
  isAcknowledged: boolean;
  /** Its copies in each of the `marked` destinations. */
  stored: number[];
  /** The destinations that lack it, and those that have it too often. */
  missing: Destination[];
  surplus: Destination[];
};

export class Tally {
  readonly request: AuditedRequest;
  readonly marked: Destination[];
  readonly writes: TalliedWrite[];
  readonly totals: Total[];
  /** The destinations that a restart emptied, with the number of earlier writes that each lost. */
  readonly wiped: { destination: Destination; count: number }[];
  /** The destinations that were not read after the period's last write. */
  readonly unread: Destination[];
  readonly stuck: StuckJobs[];
  readonly #ledger: Ledger;
  readonly #period: Period;

  constructor(audit: Audit, request: AuditedRequest, period: Period) {
    const { ledger } = audit;
    [this.request, this.#ledger, this.#period] = [request, ledger, period];
    const own = period.writes.filter((write) => write.own === request.own);
    const wasRead = ({ key, counter }: Destination): boolean =>
      counter === null
        ? own.every(({ atMs }) => atMs <= (ledger.holdings.get(key)?.readMs ?? 0))
        : ledger.movement(key, period) !== null;
    const read = request.destinations.filter(wasRead);
    this.unread = request.destinations.filter((destination) => !read.includes(destination));
    this.wiped = read.flatMap((destination) => {
      const count = audit.wipedIn(destination, period);
      return count === 0 ? [] : { destination, count };
    });
    const intact = read.filter((destination) => !this.wiped.some((one) => one.destination === destination));
    this.marked = intact.filter(({ counter }) => counter === null);
    this.writes = own.map((write) => this.#tallied(write));
    this.stuck = audit.jobTables.flatMap((table) => stuckJobsIn(table, period, ledger) ?? []);
    this.totals = intact.flatMap((destination) => (destination.counter ? totalOf(audit, destination, period) : []));
  }

  /** Such as `POST /orders`. */
  get name(): string {
    return this.#ledger.nameOf(this.request.own);
  }

  get acknowledged(): TalliedWrite[] {
    return this.writes.filter(({ isAcknowledged }) => isAcknowledged);
  }

  /** How many acknowledged writes every counter lacks. */
  get absentFromAllTotals(): number {
    return this.totals.length === 0 ? 0 : Math.min(...this.totals.map(({ deficit }) => deficit));
  }

  /** Whether nothing more is expected to arrive. */
  get isComplete(): boolean {
    const isWhole = (write: TalliedWrite): boolean =>
      write.missing.length === 0 || (!write.isAcknowledged && isNowhere(write));
    return (
      this.unread.length === 0 &&
      this.writes.every(isWhole) &&
      this.totals.every(({ deficit }) => deficit === 0) &&
      this.unevenTotals.length === 0
    );
  }

  /** The row counts, if they differ from each other. Other numbers are left out: a sequence may have gaps. */
  get unevenTotals(): Total[] {
    const rows = this.totals.filter(({ destination }) => destination.counter?.field === null && !destination.isQueue);
    const comparable = rows.filter(({ acknowledged }) => acknowledged === rows[0]?.acknowledged);
    return comparable.some(({ stored }) => stored !== rows[0]?.stored) ? comparable : [];
  }

  /** Whether what the destination lacks has had its time since the recovery, and is not just behind a backlog. */
  isOverdue({ key, counter }: Destination): boolean {
    const jobs = this.stuck.find(({ destination }) => destination.key === key);
    if (jobs) return jobs.readMs - recoveredMs(this.#period) >= ARRIVAL_MS && jobs.stillMs >= BACKLOG_MS;
    const state = counter === null ? this.#ledger.holdings.get(key) : this.#period.gauges.get(key);
    if (state === undefined || state.readMs - recoveredMs(this.#period) < ARRIVAL_MS) return false;
    const lastSerial = this.#period.writes.at(-1)?.serial ?? Infinity;
    const isOvertaken = 'peaks' in state && [...state.peaks.keys()].some((serial) => serial > lastSerial);
    return isOvertaken || state.readMs - state.changedMs >= BACKLOG_MS;
  }

  /** Whether a reading just before this time lacked writes that would normally have arrived by then. */
  hadBacklogAt(atMs: number): boolean {
    const ledger = this.#ledger;
    const readMs = ledger.readingBefore(atMs);
    return (
      atMs - readMs < READING_AGE_MS &&
      this.request.destinations.some(({ key, counter, amount, lagMs, place }) => {
        const due = this.acknowledged.filter((write) => write.atMs + lagMs < readMs);
        // The application is not read while it is under a fault.
        if (place.kind === 'request') return false;
        if (counter === null)
          return due.some(({ serial }) => (ledger.holdings.get(key)?.peaks.get(serial)?.atMs ?? Infinity) > atMs);
        const start = ledger.periods[this.#period.index - 1]?.gauges.get(key)?.offset ?? 0;
        const { offset = start } = this.#period.samples.findLast((one) => one.key === key && one.atMs <= atMs) ?? {};
        return (offset - start) / amount < due.length;
      })
    );
  }

  /** The queues, outboxes and lists of failed jobs that hold the write. A place that keeps every write is none of these. */
  waitingIn({ serial }: Write): string[] {
    const { destinations, rejected } = this.request;
    const keepsAll = (key: string): boolean =>
      destinations.some((one) => one.key === key && !one.isQueue) ||
      rejected.some((one) => one.key === key && one.reason !== 'uneven');
    return [...this.#ledger.holdings].flatMap(([key, { counts }]) => (counts.has(serial) && !keepsAll(key) ? key : []));
  }

  #tallied(write: Write): TalliedWrite {
    const stored = this.marked.map(({ key }) => {
      const holdings = this.#ledger.holdings.get(key);
      // A write that a later restart removed had arrived. That loss belongs to the restart.
      return holdings?.counts.get(write.serial) ?? holdings?.peaks.get(write.serial)?.count ?? 0;
    });
    return {
      ...write,
      isAcknowledged: this.request.isAcknowledged(write),
      stored,
      missing: this.marked.filter(({ amount }, index) => (stored[index] ?? 0) < amount),
      surplus: this.marked.filter(({ amount, isQueue }, index) => (stored[index] ?? 0) > amount && !isQueue),
    };
  }
}

/** The writes of a period go on until the project has recovered. */
export const recoveredMs = ({ writes }: Period): number => maxOf(writes.map(({ atMs }) => atMs));

export const isNowhere = ({ stored }: TalliedWrite): boolean => stored.every((count) => count === 0);

export const talliesOf = (audit: Audit, period: Period): Tally[] =>
  audit.requests.flatMap((request) => (request.destinations.length === 0 ? [] : new Tally(audit, request, period)));
