/**
 * Weather lookups with request coalescing, a cache and a circuit breaker. Each reading is stored before it is returned.
 * If the weather source is unavailable, the error includes the last known reading. The breaker applies to Open-Meteo,
 * not to the demo source. It opens after consecutive failures, and allows one trial request after a cooldown.
 */
import type { Clock } from '../../kit/ports.ts';
import { messageOf } from '../../../shared/protocol/errors.ts';
import type { WeatherFrom, WeatherPayload, WeatherReading } from '../../../shared/protocol/weather.ts';
import type { QuotaSpan, WeatherFailure, WeatherSource } from '../../../shared/protocol/weather-limits.ts';

/** How long a value is served from the cache. Open-Meteo's current values change every 15 minutes. */
const CACHE_TTL_MS: Record<WeatherSource, number> = { 'open-meteo': 600_000, demo: 10_000 };
const ENTRIES_MAX = 1_000;
/** Consecutive failures that open the circuit breaker. */
const FAILURES_MAX = 3;
const COOLDOWN_MS = 30_000;
/** Maximum time that a response waits for its reading to be written to the record store. */
const STORE_MS = 3_000;

/** A weather request. Concurrent requests with the same `key` are coalesced into one lookup. */
export type WeatherRequest = { key: string; payload: WeatherPayload };

/** Where a reading is stored. `storeMs` is the duration of the write, or null if an earlier process wrote it. */
type Stored = { record: string; replicas: readonly string[]; storeMs: number | null };
/** A cached reading, with the worker that fetched it, the fetch time and the duration of the lookup. */
export type WeatherEntry = {
  reading: WeatherReading;
  fetchedAtMs: number;
  worker: string | null;
  lookupMs: number;
  /** The record that holds the reading; null until the write succeeds. */
  stored: Stored | null;
  /** Why the reading could not be stored, if the write failed or timed out. */
  notStored: string | null;
};

type Unavailability = {
  /** `source`: the source failed. `workers`: no worker could call it. */
  who: 'source' | 'workers';
  reason: string;
  quota: QuotaSpan | null;
  retryAtMs: number | null;
};
type AgedEntry = { entry: WeatherEntry; ageMs: number };
export type WeatherOutcome =
  | ({ kind: 'value'; from: WeatherFrom } & AgedEntry)
  | { kind: 'unknown-city'; name: string }
  | ({ kind: 'unavailable'; last: AgedEntry | null } & Unavailability);

export type LookupResult =
  | { ok: true; reading: WeatherReading; worker: string | null; tookMs: number }
  | { ok: false; failure: WeatherFailure | 'no-worker'; reason: string };

export type WeatherContext = {
  clock: Pick<Clock, 'nowMs' | 'after'>;
  lookUp(request: WeatherRequest): Promise<LookupResult>;
  /** Writes the reading to the record store. Rejects if the write fails. */
  store(reading: WeatherReading): Promise<Stored>;
  /** Loads the last value stored before this process started; null if there is none. */
  recall(request: WeatherRequest): Promise<WeatherEntry | null>;
};

export class WeatherLookups {
  readonly #context: WeatherContext;
  readonly #entriesMax: number;
  /** The cache: the latest reading for each request key, in order of fetch time. */
  readonly entries = new Map<string, WeatherEntry>();
  readonly #inFlight = new Map<string, Promise<WeatherOutcome>>();
  #failuresInRow = 0;
  /** End of the open circuit breaker's cooldown; null while the breaker is closed. */
  restsUntilMs: number | null = null;
  /** True while the breaker is half-open, during its single trial request. */
  #isHalfOpen = false;
  /** The rate limit that the source last reported as exhausted, and when it resets; null if there is none. */
  quota: { span: QuotaSpan; untilMs: number; reason: string } | null = null;

  constructor(context: WeatherContext, entriesMax = ENTRIES_MAX) {
    this.#context = context;
    this.#entriesMax = entriesMax;
  }

  async get(request: WeatherRequest): Promise<WeatherOutcome> {
    const running = this.#inFlight.get(request.key);
    if (running !== undefined) {
      const outcome = await running;
      return outcome.kind === 'value' && outcome.from === 'source' ? { ...outcome, from: 'shared' } : outcome;
    }
    const pending = this.#resolve(request).finally(() => this.#inFlight.delete(request.key));
    this.#inFlight.set(request.key, pending);
    return pending;
  }

  async #resolve(request: WeatherRequest): Promise<WeatherOutcome> {
    const { key, payload } = request;
    const { clock, lookUp } = this.#context;
    const cached = this.entries.get(key);
    if (cached !== undefined && clock.nowMs() - cached.fetchedAtMs < CACHE_TTL_MS[payload.source]) {
      // Retry the write if it failed earlier, because every reading should be stored as a record.
      if (cached.stored === null) await this.#store(cached);
      return { kind: 'value', from: 'cache', ...this.#withAge(cached) };
    }
    const isOpenMeteo = payload.source !== 'demo';
    const unavailability = isOpenMeteo ? this.#blockedReason() : null;
    if (unavailability !== null) return this.#unavailable(request, unavailability);
    // If the breaker is open and still let this request through, its cooldown is over. This request then tests whether
    // the source has recovered.
    const isTrialRequest = isOpenMeteo && this.restsUntilMs !== null;
    if (isTrialRequest) this.#isHalfOpen = true;
    const result = await lookUp(request);
    if (isOpenMeteo) this.#isHalfOpen = false;
    if (!result.ok) return this.#handleFailure(request, result);
    if (isOpenMeteo) this.#closeBreaker();
    const { reading, worker, tookMs: lookupMs } = result;
    const entry = { reading, fetchedAtMs: clock.nowMs(), worker, lookupMs, stored: null, notStored: null };
    // Delete first, so that the key moves to the end of the eviction order.
    this.entries.delete(key);
    this.entries.set(key, entry);
    for (const oldest of this.entries.keys()) if (this.entries.size > this.#entriesMax) this.entries.delete(oldest);
    await this.#store(entry);
    return { kind: 'value', from: 'source', ...this.#withAge(entry) };
  }

  /** Resolves when the value is stored, or on timeout. A write that completes later still updates the entry. */
  async #store(entry: WeatherEntry): Promise<void> {
    const { clock, store } = this.#context;
    const timedOut = Promise.withResolvers<void>();
    const cancel = clock.after(STORE_MS, () => {
      entry.notStored = `not stored within ${STORE_MS} ms`;
      timedOut.resolve();
    });
    const writing = store(entry.reading).then(
      (record) => void Object.assign(entry, { stored: record, notStored: null }),
      (error: unknown) => void (entry.notStored = messageOf(error)),
    );
    await Promise.race([writing, timedOut.promise]);
    cancel();
  }

  /**
   * Returns a copy of the entry, and its age. It is copied because the cached entry may change before the response is
   * written.
   */
  #withAge(entry: WeatherEntry): AgedEntry {
    return { entry: { ...entry }, ageMs: Math.max(0, this.#context.clock.nowMs() - entry.fetchedAtMs) };
  }

  /**
   * Returns why Open-Meteo must not be called now: its quota is used up, or the circuit breaker is open. Returns null
   * if it may be called.
   */
  #blockedReason(): Unavailability | null {
    const nowMs = this.#context.clock.nowMs();
    const { quota, restsUntilMs } = this;
    if (quota !== null && nowMs < quota.untilMs) return quotaExhausted(quota);
    this.quota = null;
    if (restsUntilMs === null) return null;
    const mayStartTrial = nowMs >= restsUntilMs && !this.#isHalfOpen;
    if (mayStartTrial) return null;
    const reason = `the source failed ${this.#failuresInRow} times in a row and is left alone for a while`;
    return { who: 'source', reason, quota: null, retryAtMs: Math.max(restsUntilMs, nowMs + 1_000) };
  }

  /** Updates the quota and circuit-breaker state after a failure. */
  #handleFailure(
    request: WeatherRequest,
    { failure, reason }: Extract<LookupResult, { ok: false }>,
  ): WeatherOutcome | Promise<WeatherOutcome> {
    if (failure === 'no-worker')
      return this.#unavailable(request, { who: 'workers', reason, quota: null, retryAtMs: null });
    const nowMs = this.#context.clock.nowMs();
    const span = QUOTAS[failure];
    if (span !== undefined) {
      this.quota = { span, untilMs: quotaEndMs(span, nowMs), reason };
      return this.#unavailable(request, quotaExhausted(this.quota));
    }
    // These two failures concern only the requested place. The source itself responded, so they do not count against
    // the circuit breaker.
    if (failure === 'unknown-city' || failure === 'no-reading') {
      if (request.payload.source !== 'demo') this.#closeBreaker();
    } else {
      this.#failuresInRow += 1;
      if (this.#failuresInRow >= FAILURES_MAX) this.restsUntilMs = nowMs + COOLDOWN_MS;
    }
    if (failure === 'unknown-city') return { kind: 'unknown-city', name: reason };
    return this.#unavailable(request, { who: 'source', reason, quota: null, retryAtMs: this.restsUntilMs });
  }

  #closeBreaker(): void {
    this.#failuresInRow = 0;
    this.restsUntilMs = null;
  }

  async #unavailable(request: WeatherRequest, unavailability: Unavailability): Promise<WeatherOutcome> {
    const last = this.entries.get(request.key) ?? (await this.#context.recall(request));
    return { kind: 'unavailable', ...unavailability, last: last === null ? null : this.#withAge(last) };
  }
}

const QUOTAS: Partial<Record<WeatherFailure, QuotaSpan>> = {
  'quota-minute': 'minute',
  'quota-hour': 'hour',
  'quota-day': 'day',
};
const SPAN_MS: Record<QuotaSpan, number> = { minute: 60_000, hour: 3_600_000, day: 86_400_000 };

/** Returns when a quota resets: at the next UTC minute, hour or day, plus a second of margin. */
function quotaEndMs(span: QuotaSpan, nowMs: number): number {
  const spanMs = SPAN_MS[span];
  return (Math.floor(nowMs / spanMs) + 1) * spanMs + 1_000;
}

function quotaExhausted({
  span,
  untilMs,
  reason,
}: {
  span: QuotaSpan;
  untilMs: number;
  reason: string;
}): Unavailability {
  return { who: 'source', reason, quota: span, retryAtMs: untilMs };
}
