/**
 * Counts the messages that a broker's workers have yet to acknowledge. An acknowledgement that came in the next experiment would be
 * taken for that one's, and a kill there would bring the earlier job back.
 */
import { isAcknowledgement } from '../../resilience/experiments/cases/kill-points.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { Clock } from '../host.ts';

/** An event loop may send one only when it next wakes up. Celery's sleeps for 10 s. */
const FLUSH_MS = 10_500;
const POLL_MS = 20;
/** A message without a consumer is never acknowledged, and several may be at once. */
const TIMEOUTS_MAX = 2;

type Counts = { sent: number; acknowledged: number };

export class Acknowledgements {
  /** By service. */
  readonly #counts = new Map<string, Counts>();
  readonly #brokers = new Set<Counts>();
  #timeouts = 0;
  #hasLagged = false;

  /** For each call as it arrives, so that a held acknowledgement is not awaited. Returns what to call if it is never served. */
  add(call: ExperimentCall): () => void {
    const counts = this.#counts.get(call.to) ?? { sent: 0, acknowledged: 0 };
    this.#counts.set(call.to, counts);
    if (isAcknowledgement(call)) {
      this.#brokers.add(counts);
      counts.acknowledged = Math.min(counts.sent, counts.acknowledged + 1);
      return () => void (counts.acknowledged -= 1);
    }
    const messages = Number(call.write !== undefined);
    counts.sent += messages;
    return () => void (counts.sent -= messages);
  }

  /** Waits for the messages so far, and not for those that are sent meanwhile. Resolves with whether it has waited. */
  async flush(clock: Clock): Promise<boolean> {
    const goals = [...this.#brokers].map((counts) => ({ counts, sent: counts.sent }));
    const due = () => goals.filter(({ counts, sent }) => counts.acknowledged < sent);
    if (due().length === 0 || (this.#timeouts >= TIMEOUTS_MAX && !this.#hasLagged)) return false;
    for (const deadlineMs = clock.now() + FLUSH_MS; due().length > 0 && clock.now() < deadlineMs;)
      await clock.sleep(POLL_MS);
    if (due().length > 0) this.#timeouts += 1;
    else this.#hasLagged = true;
    for (const { counts, sent } of due()) counts.acknowledged = sent;
    return true;
  }
}
