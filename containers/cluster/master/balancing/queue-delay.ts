/**
 * CoDel (controlled delay) load shedding, after folly (Codel.cpp; Maurer, Fail at Scale, 2015). The queue is overloaded
 * when even the shortest wait in an interval exceeds the target delay. During overload, requests that have waited more
 * than twice the target are rejected at dequeue. Their clients have probably given up, whereas newer requests can still
 * be served in time.
 */

/** Target queueing delay, as a fraction of the autoscaler's latency threshold (docs/algorithms.md, section 2). */
const TARGET_RATIO = 0.2;

export class QueueDelay {
  overloaded = false;
  #intervalEndsMs = Number.NEGATIVE_INFINITY;
  #shortestMs = 0;

  /**
   * Records how long the request at the head of the queue has waited. Returns true if the request should be shed.
   * `thresholdMs` is both the latency threshold and the interval length.
   */
  noteWait(waitedMs: number, nowMs: number, thresholdMs: number): boolean {
    const targetMs = thresholdMs * TARGET_RATIO;
    if (nowMs >= this.#intervalEndsMs) {
      // A new interval begins. The queue is overloaded if even the shortest wait in the previous interval exceeded the
      // target. Ignore the previous interval as stale if it ended at least one interval length ago.
      this.overloaded = this.#shortestMs > targetMs && nowMs < this.#intervalEndsMs + thresholdMs;
      this.#intervalEndsMs = nowMs + thresholdMs;
      this.#shortestMs = waitedMs;
      return false;
    }
    if (waitedMs < this.#shortestMs) this.#shortestMs = waitedMs;
    return this.overloaded && waitedMs > 2 * targetMs;
  }

  noteEmpty(): void {
    this.overloaded = false;
    this.#shortestMs = 0;
  }
}
