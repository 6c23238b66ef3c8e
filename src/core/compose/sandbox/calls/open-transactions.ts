/**
 * Follows the transactions that have written something. A poller's COMMIT looks the same whether or not it found a job,
 * so only its transaction shows that an outcome has to wait for it.
 */
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import { endsTransaction, opensTransaction } from '../../resilience/experiments/model/calls.ts';

/** A transaction that makes no call for this long is waiting for something else, or its caller is gone. */
const IDLE_MS = 1_000;

export class OpenTransactions {
  /** By connection. `activeMs` is null while a call is held. */
  readonly #open = new Map<number, { hasWritten: boolean; activeMs: number | null }>();

  /** Returns whether the call belongs to a transaction with a write that is not background. */
  add(call: ExperimentCall, isBackground: boolean): boolean {
    const isNew = call.role === 'begin' || !this.#open.has(call.connection);
    if (isNew && opensTransaction(call)) this.#open.set(call.connection, { hasWritten: false, activeMs: null });
    const transaction = this.#open.get(call.connection);
    if (transaction === undefined) return false;
    transaction.hasWritten ||= call.role === 'write' && !isBackground;
    transaction.activeMs = null;
    if (endsTransaction(call)) this.#open.delete(call.connection);
    return transaction.hasWritten;
  }

  release({ connection }: ExperimentCall, hasFailed: boolean, nowMs: number): void {
    if (hasFailed) this.#open.delete(connection);
    Object.assign(this.#open.get(connection) ?? {}, { activeMs: nowMs });
  }

  /** Whether one of them is about to make its next call. */
  isBusy(nowMs: number): boolean {
    return [...this.#open.values()].some(({ hasWritten, activeMs }) => hasWritten && nowMs - (activeMs ?? 0) < IDLE_MS);
  }
}
