/** The state of the audit: what it has learned, and what later readings have shown about the destinations. Pure. */
import { maxOf } from '../facts/calls.ts';
import type { RecordedEvent } from '../recording/events.ts';
import { learnDestinations, type AuditedRequest, type Destination } from './destinations.ts';
import type { Loss } from './holdings.ts';
import { jobPlacesOf, jobTablesAmong, type JobTable } from './job-tables.ts';
import { Ledger, type Period } from './ledger.ts';
import { MIN_WRITES } from './places.ts';

export class Audit {
  readonly ledger = new Ledger();
  jobTables: JobTable[] = [];
  /** The Redis services that hand out jobs. */
  brokers: ReadonlySet<string> = new Set();
  /** All writes before the first fault, as one period. Null until it has learned. */
  reference: Period | null = null;
  #learned: AuditedRequest[] = [];
  readonly #services = new Set<string>();
  readonly #exits: { service: string; period: number }[] = [];

  add(event: RecordedEvent): void {
    const { ledger } = this;
    ledger.add(event);
    if (event.type === 'learned') {
      const last = ledger.periods.at(-1);
      this.reference = last ? { ...last, writes: ledger.periods.flatMap(({ writes }) => writes) } : null;
      this.#learned = learnDestinations(ledger, this.brokers);
      this.jobTables = jobTablesAmong(jobPlacesOf(this.#learned, ledger), ledger);
    } else if (event.type === 'counted') for (const { states } of this.#all) states?.update();
    else if (event.type === 'settled' && event.trial !== null) this.#rejectOmitted();
    else if (event.type === 'service') this.#services.add(event.service.service);
    else if (event.type === 'exited') this.#exits.push({ service: event.service, period: ledger.periods.length });
  }

  /** The indexes of the user's requests that write. */
  get writers(): number[] {
    return this.ledger.setup?.requests.map(({ own }) => own) ?? [];
  }

  /** The write requests, with the destinations that further writes are counted in. */
  get requests(): AuditedRequest[] {
    return this.requestsIn({ index: Infinity });
  }

  get destinations(): Destination[] {
    return this.requests.flatMap(({ destinations }) => destinations);
  }

  /** A place whose entries turn out to expire is no destination from then on. What it showed before stands. */
  requestsIn({ index }: Pick<Period, 'index'>): AuditedRequest[] {
    return this.#learned.map((request) => {
      const expired = request.destinations.filter(
        (destination) => (this.expiryOf(destination)?.period ?? NaN) <= index,
      );
      return {
        ...request,
        destinations: request.destinations.filter((destination) => !expired.includes(destination)),
        rejected: [...request.rejected, ...expired.map(({ key }) => ({ key, reason: 'temporary' as const }))],
      };
    });
  }

  /** Leaves out a number that one call moves for several writes. Only the traffic can show that. */
  rejectAsCoalesced(key: string): void {
    this.#reject(key, 'coalesced');
  }

  /** In a recording of an earlier release, the counts omit the places that it took for no destinations. */
  #rejectOmitted(): void {
    const { holdings, gauges, periods, unread } = this.ledger;
    const isOmitted = ({ key, counter }: Destination): boolean =>
      ((counter ? gauges : holdings).get(key)?.readMs ?? 0) <= (this.reference?.endMs ?? 0);
    if (unread.length > 0 || periods.at(-1)?.writes.length === 0 || this.#all.every(isOmitted)) return;
    for (const { key, place } of this.#all.filter(isOmitted))
      if (place.kind !== 'request') this.#reject(key, 'omitted');
  }

  #reject(key: string, reason: 'coalesced' | 'omitted'): void {
    for (const request of this.#learned.filter(({ destinations }) => destinations.some((one) => one.key === key))) {
      request.destinations = request.destinations.filter((one) => one.key !== key);
      request.rejected.push({ key, reason });
    }
  }

  periodOf(trial: number): Period | undefined {
    return this.ledger.periods.find((period) => period.trial === trial);
  }

  /** How many earlier writes a restart in this period removed from the destination. */
  wipedIn(destination: Destination, { index }: Period): number {
    return this.#lossesOf(destination)
      .filter((loss) => loss.period === index && this.#isWipe(destination, loss))
      .reduce((sum, { count }) => sum + count, 0);
  }

  /** The reading which showed that the application removes the oldest writes, as from a list of the latest entries. */
  expiryOf(destination: Destination): Loss | undefined {
    let removed = 0;
    return this.#lossesOf(destination).find(
      (loss) => !this.#isWipe(destination, loss) && (removed += loss.oldest) >= MIN_WRITES,
    );
  }

  /** Whether the application itself has removed a write from the destination. */
  hasRemovals(destination: Destination): boolean {
    return this.#lossesOf(destination).some((loss) => !this.#isWipe(destination, loss));
  }

  /** Whether one request raises the number and another lowers it, as an order and its cancellation do. */
  movesBothWays(key: string): boolean {
    const all = this.#all.filter((one) => one.key === key);
    return all.some(({ amount }) => amount > 0) && all.some(({ amount }) => amount < 0);
  }

  get #all(): Destination[] {
    return this.#learned.flatMap(({ destinations }) => destinations);
  }

  #isWipe({ place, shards = [place] }: Destination, { isNewest, period }: Loss): boolean {
    // Any service may hold the data of a `--read`, or of a replicated store.
    const mayHold = (service: string): boolean =>
      shards.some(({ store, kind }) => store === service || kind === 'request' || !this.#services.has(store));
    return (
      (isNewest || shards.length > 1) && this.#exits.some((exit) => exit.period === period && mayHold(exit.service))
    );
  }

  #lossesOf({ key, counter, amount }: Destination): Loss[] {
    const { ledger } = this;
    if (counter === null) return ledger.holdings.get(key)?.losses ?? [];
    if (amount === 0 || this.movesBothWays(key)) return [];
    return ledger.periods.flatMap((period) => {
      const end = period.gauges.get(key)?.offset ?? 0;
      const fall = -(ledger.movement(key, period) ?? NaN) / amount;
      // A buffer that is emptied now and then may be back where it began.
      const falls = period.samples.flatMap((sample) => (sample.key === key ? (sample.offset - end) / amount : []));
      const count = fall >= 0 ? Math.round(maxOf(falls, fall)) : 0;
      return count > 0 ? { period: period.index, count, oldest: Infinity, isNewest: true, keptMs: Infinity } : [];
    });
  }
}
