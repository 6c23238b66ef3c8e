/** Indexes the responses to the user's requests, and the pace at which they are sent. Pure. */
import type { EventOf, RecordedEvent } from './events.ts';

export type Read = EventOf<'read'>;
export type Write = EventOf<'write'>;
export type RateLimit = NonNullable<EventOf<'paced'>['limit']>;

/** After the wait for a rate limit, traffic needs this many rounds, and this long, to look normal again. */
const [RESUMING_ROUNDS, RESUMING_MS] = [2, 3_000];

export const isSuccess = ({ status, isFailed }: Read | Write): boolean => status !== null && status < 400 && !isFailed;

export class Responses {
  /** In the order of their ends. */
  readonly reads: Read[] = [];
  /** The least time between two requests; 0 unless the user or a rate limit has set it. */
  gapMs = 0;
  /** The least time between two copies of a write; 0 unless an earlier release has paced them. */
  writeIntervalMs = 0;
  /** The last rejection by a rate limit. */
  limit: RateLimit | null = null;
  /** The indexes of the user's requests that write. */
  writers: number[] = [];
  /** Whether one of them needs preparing steps. */
  hasSteps = false;
  readonly #byTrace = new Map<number | undefined, Read | Write>();
  readonly #requests = new Set<number>();

  add(event: RecordedEvent): void {
    if (event.type === 'paced') [this.gapMs, this.limit] = [event.gapMs, event.limit ?? this.limit];
    if (event.type === 'paced') this.writeIntervalMs = event.writeIntervalMs ?? this.writeIntervalMs;
    if (event.type === 'writers') [this.writers, this.hasSteps] = [event.requests, event.hasSteps === true];
    if (event.type !== 'read' && event.type !== 'write') return;
    this.#requests.add(event.own);
    if (event.trace !== undefined) this.#byTrace.set(event.trace, event);
    if (event.type === 'read') this.reads.push(event);
  }

  /** The least time between two copies of one request. */
  get roundMs(): number {
    return Math.max(this.gapMs * this.#requests.size, this.writeIntervalMs);
  }

  /** Until when a rate limit makes the traffic unfit as evidence. */
  get throttledUntilMs(): number {
    if (this.limit === null) return -Infinity;
    return this.limit.isUsedUp ? Infinity : this.limit.untilMs + Math.max(RESUMING_MS, RESUMING_ROUNDS * this.roundMs);
  }

  byTrace(trace: number | undefined): Read | Write | undefined {
    return this.#byTrace.get(trace);
  }

  /** The successful reads of one request that began in this period. */
  readsOf(own: number, startMs: number, endMs = Infinity): Read[] {
    return this.reads.filter(
      (one) => one.own === own && one.startMs >= startMs && one.startMs < endMs && isSuccess(one),
    );
  }
}
