/**
 * Retry budget, which keeps retries from amplifying an overload. Each request in the last ten seconds earns a fifth of
 * a retry, and three retries are always allowed (Finagle's budget with Envoy's floor).
 */
import { Ring } from './ring.ts';

/** Retries earned per request. */
const DEPOSIT = 0.2;
const FLOOR = 3;
const SPAN_MS = 10_000;

export class RetryBudget {
  readonly #requests = new Ring(1_000, SPAN_MS / 1_000);
  readonly #retries = new Ring(1_000, SPAN_MS / 1_000);

  /** Counts a request, which adds to the budget. */
  request(nowMs: number): void {
    this.#requests.add(nowMs, 0, 1);
  }

  /** Number of retries currently available; may be fractional. */
  balance(nowMs: number): number {
    return FLOOR + DEPOSIT * this.#requests.sum(nowMs, SPAN_MS) - this.#retries.sum(nowMs, SPAN_MS);
  }

  /** Takes one retry from the budget. Returns false if the budget is exhausted. */
  spend(nowMs: number): boolean {
    if (this.balance(nowMs) < 1) return false;
    this.#retries.add(nowMs, 0, 1);
    return true;
  }
}
