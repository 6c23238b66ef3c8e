/** The effects of the audit: marks the writes, and counts them in the stores and through the `--read` requests. */
import type { Client } from '#contract/contract.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import {
  markOf,
  SERIAL_DIGITS,
  type Place,
  type Reading,
  type ReadingScope,
} from '#core/compose/resilience/recording/reading.ts';
import { CountRecorder } from '#core/compose/resilience/recording/count-recorder.ts';
import type { EventOf } from '#core/compose/resilience/recording/events.ts';
import { ApplicationRead, type SentWrite } from './audit-reads.ts';
import { openAuditStores, type AuditStores } from './audit-stores.ts';
import type { ProjectRequest } from './project-request.ts';

const NOTHING: Reading = { stores: [], marks: [], numbers: [], unread: [] };
const EXHAUSTED: Reading = {
  ...NOTHING,
  unread: [{ store: 'any store', name: null, cause: 'the run has used up its marks' }],
};

export class AuditCounter {
  readonly prefix: string;
  /** Removes what the preparing steps of writes have stored. */
  withoutSteps = (reading: Reading): Reading => reading;
  #lastSerial = 0;
  readonly #writes: SentWrite[] = [];
  readonly #client: Client;
  readonly #closed: AbortSignal;
  readonly #reads: ApplicationRead[];
  readonly #stores: AuditStores;
  readonly #recorder = new CountRecorder();

  constructor(
    client: Client,
    reads: readonly ProjectRequest[],
    closed: AbortSignal,
    login: ResilienceStart['storeLogin'],
    prefix: string,
  ) {
    this.prefix = prefix;
    [this.#client, this.#closed, this.#stores] = [client, closed, openAuditStores(client, this.prefix, closed, login)];
    this.#reads = reads.map((request) => new ApplicationRead(request, this.prefix));
  }

  /** Numbers a copy of the user's request with this index. `end` returns the event that records it. */
  beginWrite(own: number): { mark: string; end(status: number | null, location: string | null): EventOf<'write'> } {
    const [serial, startMs] = [(this.#lastSerial += 1), Date.now()];
    return {
      mark: markOf(this.prefix, serial),
      end: (status, location) => {
        const write = { type: 'write', atMs: Date.now(), serial, own, startMs, status, location } as const;
        this.#writes.push(write);
        return write;
      },
    };
  }

  /**
   * Writes that ended before `sinceMs` have been counted before. With 0, as at the end of every run, nothing is taken for
   * granted. Never rejects for a problem of a store.
   */
  async count(scope: ReadingScope, sinceMs: number): Promise<EventOf<'counted'>> {
    const startMs = Date.now();
    // A longer serial number would be read as another write's.
    if (this.#lastSerial >= 10 ** SERIAL_DIGITS) return this.#recorder.record(EXHAUSTED, false, startMs, startMs);
    const [stored, read] = await Promise.all([
      this.#readStores(scope, sinceMs > 0),
      // While writes are being sent, a read would join the traffic that is being judged.
      sinceMs === Infinity || this.#reads.length === 0 ? [] : this.#readApplication(sinceMs),
    ]);
    const reading = {
      ...stored,
      marks: [stored, ...read].flatMap(({ marks }) => marks),
      unread: [stored, ...read].flatMap(({ unread }) => unread),
    };
    return this.#recorder.record(this.withoutSteps(reading), scope === 'all', startMs, Date.now());
  }

  async #readApplication(sinceMs: number): Promise<Pick<Reading, 'marks' | 'unread'>[]> {
    const { nodes } = await this.#client.call('cluster.picture', undefined);
    return Promise.all(this.#reads.map((one) => one.read(this.#writes, sinceMs, nodes, this.#closed)));
  }

  async #readStores(scope: ReadingScope, isInterim: boolean): Promise<Reading> {
    if (scope === 'all') return this.#stores.read(scope);
    const marks = scope.marks.filter(({ kind }: Place) => kind !== 'request');
    return marks.length + scope.numbers.length === 0 ? NOTHING : this.#stores.read({ ...scope, marks, isInterim });
  }
}
