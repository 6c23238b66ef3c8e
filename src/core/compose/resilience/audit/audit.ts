/** The state of the audit: what it has learned, and which destinations still hold. Pure. */
import type { RecordedEvent } from '../recording/events.ts';
import { learnDestinations, type AuditedRequest, type Destination } from './destinations.ts';
import { drainedAmong, jobPlacesOf, type JobTable } from './job-tables.ts';
import { Ledger, type Period } from './ledger.ts';

export class Audit {
  readonly ledger = new Ledger();
  jobTables: JobTable[] = [];
  /** Null until it has learned, and in a run without write requests. */
  #learned: AuditedRequest[] | null = null;
  /** The periods in which a container exited. */
  readonly #restarts = new Set<number>();

  add(event: RecordedEvent): void {
    const { ledger } = this;
    ledger.add(event);
    if (event.type === 'learned') {
      this.#learned = learnDestinations(ledger, ledger.periods);
      this.jobTables = drainedAmong(jobPlacesOf(this.#learned), ledger);
    } else if (event.type === 'exited') this.#restarts.add(ledger.periods.length);
  }

  /** The indexes of the user's requests that write. */
  get writers(): number[] {
    return this.ledger.setup?.requests.map(({ own }) => own) ?? [];
  }

  /** The write requests, without the destinations that turned out to be no promise. */
  get requests(): AuditedRequest[] {
    return (this.#learned ?? []).map((request) => {
      const kept = request.destinations.filter((destination) => !this.#isPruned(destination));
      // A place that a restart empties is a cache, unless the write is nowhere else.
      const lasting = kept.filter((destination) => this.#lossesOf(destination).length === 0);
      const destinations = lasting.some(({ isQueue }) => !isQueue) ? lasting : kept;
      const dropped = request.destinations.filter((destination) => !destinations.includes(destination));
      const rejected = dropped.map(({ key }) => ({ key, reason: 'temporary' as const }));
      return { ...request, destinations, rejected: [...request.rejected, ...rejected] };
    });
  }

  get destinations(): Destination[] {
    return this.requests.flatMap(({ destinations }) => destinations);
  }

  periodOf(trial: number): Period | undefined {
    return this.ledger.periods.find((period) => period.trial === trial);
  }

  /** How many earlier writes a restart in this period removed from the destination. */
  wipedIn(destination: Destination, { index }: Period): number {
    return this.#lossesOf(destination).reduce((sum, { period, count }) => sum + (period === index ? count : 0), 0);
  }

  /** Whether one request raises the number and another lowers it, as an order and its cancellation do. */
  movesBothWays(key: string): boolean {
    const all = (this.#learned ?? []).flatMap(({ destinations }) => destinations.filter((one) => one.key === key));
    return all.some(({ amount }) => amount > 0) && all.some(({ amount }) => amount < 0);
  }

  /** Whether the application itself removes what it has stored, as from a queue or a list of the latest entries. */
  #isPruned(destination: Destination): boolean {
    return this.#lossesOf(destination).some(({ period, isNewest }) => !isNewest || !this.#restarts.has(period));
  }

  #lossesOf({ key, counter, amount }: Destination): { period: number; count: number; isNewest: boolean }[] {
    const { ledger } = this;
    if (counter === null) return ledger.holdings.get(key)?.losses ?? [];
    if (this.movesBothWays(key)) return [];
    return ledger.periods.flatMap((period) => {
      const count = -Math.round((ledger.movement(key, period) ?? 0) / amount);
      return count > 0 ? { period: period.index, count, isNewest: true } : [];
    });
  }
}
