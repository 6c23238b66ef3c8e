/** Decides when the next of the user's requests may be sent: at the user's rate, and within the project's rate limit. Pure. */
import { median } from '../../../shared/statistics.ts';
import type { Pace } from './traffic-events.ts';

/** A quota that is not renewed within this time is used up. */
const MAX_WAIT_MS = 130_000;
/** With fewer requests than one in this time, a fault would meet too few. */
export const MAX_GAP_MS = 10_000;
/** Without a `Retry-After`, the wait doubles within these limits. */
const [MIN_BACKOFF_MS, MAX_BACKOFF_MS] = [1_000, 15_000];
/** Leaves part of the limit to the project's other clients, and to the error of the estimate. */
const HEADROOM = 1.25;
/** Bounds of one slowdown. The estimate is too low after a burst allowance, and too high if others had used the quota. */
const [MIN_FACTOR, MAX_FACTOR] = [1.25, 5];
const GAP_SAMPLES = 20;

/** Two counts of the same quota differ by less than this, because some requests get no response. */
const QUOTA_MARGIN = 10;

/** From a request's first rejection until it is accepted again. `gapMs` and `accepted` describe the time before. */
type Episode = { request: string; startMs: number; rejectedMs: number; gapMs: number; accepted: number };

export class Pacer {
  #gapMs: number;
  #nextMs = -Infinity;
  #sentMs: number[] = [];
  #accepted = { count: 0, sinceMs: Infinity };
  #episode: Episode | null = null;
  /** The gap before the last episode. */
  #earlierGapMs = 0;
  #isResumed = false;
  /** By request, the copies that were accepted since a quota may last have been renewed. */
  #spent = new Map<string, number>();
  /** The same, before the rejections that only a restart ended. If a quota caused those, it allows at least as many. */
  #allowance = new Map<string, number>();

  constructor(gapMs = 0) {
    this.#gapMs = gapMs;
  }

  /** Infinity once the quota is used up. */
  waitMs(nowMs: number): number {
    return Math.max(0, this.#nextMs - nowMs);
  }

  /** False while too little was accepted for a quota to be used up. A rejection is then a failure like any other. */
  mayBeLimited(request: string): boolean {
    const left = (one: string): number => (this.#allowance.get(one) ?? 0) - (this.#spent.get(one) ?? 0);
    return left(request) < QUOTA_MARGIN || [...this.#spent.keys()].some((one) => left(one) < 0);
  }

  /** A service has restarted, which renews a quota that it keeps in memory. */
  noteRestart(): void {
    if (this.#episode === null) this.#spent = new Map();
  }

  /** Sends again after a restart that may have ended the rejections. If it has not, `reject` gives up at once. */
  resume(nowMs: number): Pace {
    [this.#gapMs, this.#nextMs, this.#isResumed] = [this.#earlierGapMs, nowMs, true];
    return { gapMs: this.#gapMs, limit: { request: this.#episode?.request ?? '', untilMs: nowMs } };
  }

  /** Counts requests that are sent now. The next one waits for all of them. */
  take(nowMs: number): void {
    this.#nextMs = Math.max(this.#nextMs, nowMs) + this.#gapMs;
    this.#sentMs = [...this.#sentMs.slice(-GAP_SAMPLES), nowMs];
  }

  /** The request that was sent at `sentMs` got a response from beyond the rate limit. */
  accept(request: string, sentMs: number): void {
    if (this.#episode?.request === request && sentMs > this.#episode.rejectedMs) {
      [this.#episode, this.#accepted] = [null, { count: 0, sinceMs: sentMs }];
      [this.#allowance, this.#spent, this.#isResumed] = [this.#isResumed ? this.#spent : new Map(), new Map(), false];
    }
    this.#spent.set(request, (this.#spent.get(request) ?? 0) + 1);
    this.#accepted = { count: this.#accepted.count + 1, sinceMs: Math.min(this.#accepted.sinceMs, sentMs) };
  }

  /** Returns the new pace; null if the request was already in flight at the last rejection. */
  reject(request: string, sentMs: number, nowMs: number, askedMs: number | null): Pace | null {
    if (sentMs <= (this.#episode?.rejectedMs ?? -Infinity)) return null;
    if (this.#episode === null) this.#earlierGapMs = this.#gapMs;
    const gapsMs = this.#sentMs.slice(1).map((atMs, index) => atMs - (this.#sentMs[index] ?? atMs));
    const before = { gapMs: this.#gapMs || (median(gapsMs) ?? 0), accepted: this.#accepted.count };
    const episode = (this.#episode = { request, startMs: nowMs, ...before, ...this.#episode, rejectedMs: nowMs });
    const untilMs = nowMs + Math.max(MIN_BACKOFF_MS, askedMs ?? Math.min(MAX_BACKOFF_MS, nowMs - episode.startMs));
    if (episode.accepted > 0) {
      const allowedMs = (HEADROOM * (untilMs - this.#accepted.sinceMs)) / episode.accepted;
      this.#gapMs = Math.ceil(Math.min(MAX_FACTOR * episode.gapMs, Math.max(MIN_FACTOR * episode.gapMs, allowedMs)));
    }
    const isUsedUp = untilMs - episode.startMs > MAX_WAIT_MS || episode.gapMs >= MAX_GAP_MS;
    this.#gapMs = Math.min(this.#gapMs, MAX_GAP_MS);
    this.#nextMs = isUsedUp ? Infinity : untilMs;
    return { gapMs: this.#gapMs, limit: { request, untilMs, ...(isUsedUp && { isUsedUp }) } };
  }
}
