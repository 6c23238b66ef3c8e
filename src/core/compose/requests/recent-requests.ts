/**
 * Turns the continuous stream of tap reports into call trees, for the Latency page. Pure.
 *
 * A request's tree needs reports from several taps, and each tap reports late and at its own pace. So `add` only
 * buffers a report, and `take`, which is called about once a second, returns the trees that are ready.
 *
 * As in stream processing, the *watermark* is the time up to which all taps have reported. Each `take` returns:
 * - the requests that ended between the previous watermark and the current one. All their calls have been reported by
 *   then, and each is returned only once;
 * - the requests that are still in flight, with the calls reported so far. Later calls to `take` return them again.
 */
import { lifetimeOfRequest, type Lifetime } from '../project/requests.ts';
import type { Call } from './call.ts';
import { keepSampled, markIncomplete, sampleUnderOverload } from './overload-sampling.ts';
import { RequestBuffer, WARM_UP_MS, type RequestReport } from './request-buffer.ts';
import type { RequestTree, TapCoverage } from './request-tree.ts';

/**
 * A request in flight is dropped if it has not been reported for this long. A tap (packet capture sidecar) reports such
 * requests four times a second, so silence means that the tap is gone.
 */
const IN_FLIGHT_TTL_MS = 1_500;
/** How long finished calls are kept at most. A request that takes longer loses its earliest calls from its tree. */
const RETENTION_MS = 30_000;
/** Buffer limit: a few seconds of the busiest project that a laptop can run, at two entries per request. */
const MAX_ENTRIES = 100_000;

const lifetimeOfCall = ({ sentMs, returnedMs, isWaiting }: Call): Lifetime => ({
  startMs: sentMs,
  endMs: isWaiting ? null : returnedMs,
});

export class RecentRequests {
  readonly #buffer = new RequestBuffer();
  #previousWatermarkMs = -Infinity;
  /**
   * End of the warm-up, one second after the first report. Null until that report arrives. Requests that began earlier
   * are never returned, because the taps may have missed their parents.
   */
  #warmUpEndMs: number | null = null;
  /**
   * Entries up to this time were dropped because the buffer overflowed. A request that began earlier may be missing
   * calls.
   */
  #droppedUntilMs = -Infinity;

  add(report: RequestReport): void {
    const warmUpEndUs = (this.#warmUpEndMs ??= report.atMs + WARM_UP_MS) * 1_000;
    const requests = report.requests.filter(({ endedUs }) => endedUs === null || endedUs >= warmUpEndUs);
    this.#buffer.add({ ...report, requests });
    const excess = this.#buffer.entries.length - MAX_ENTRIES;
    // Drops the oldest entries only once the excess reaches 10%, to avoid copying the buffer for every report.
    if (excess > MAX_ENTRIES / 10) {
      this.#buffer.retain((_, index) => index >= excess);
      this.#droppedUntilMs = this.#buffer.entries[0]?.reportedMs ?? 0;
    }
  }

  /** Returns the call trees of the requests that are ready. Under overload, returns only some slow and failed ones. */
  take(isTapped: TapCoverage['isTapped']): RequestTree[] {
    const { watermarkMs } = this.#buffer;
    this.#evict(watermarkMs);
    const trees = this.#readyTrees(watermarkMs, isTapped);
    this.#previousWatermarkMs = watermarkMs;
    return trees.map((tree) => (tree.call.sentMs < this.#droppedUntilMs ? markIncomplete(tree) : tree));
  }

  #readyTrees(watermarkMs: number, isTapped: TapCoverage['isTapped']): RequestTree[] {
    // Under overload, the buffer holds too many requests to link. Then only a sample is linked: a few ready requests
    // and all that overlap them in time. `windows` are the periods that the sample covers.
    const { requests, windows } = sampleUnderOverload(this.#buffer.requests, (request) =>
      this.#isReady(lifetimeOfRequest(request), watermarkMs),
    );
    const trees = this.#buffer.trees(isTapped, requests);
    const ready = trees.filter(({ call }) => this.#isReady(lifetimeOfCall(call), watermarkMs));
    return keepSampled(ready, windows);
  }

  #isReady({ startMs, endMs }: Lifetime, watermarkMs: number): boolean {
    if (startMs < (this.#warmUpEndMs ?? 0)) return false;
    return endMs === null || (endMs > this.#previousWatermarkMs && endMs <= watermarkMs);
  }

  /** Removes the buffer entries that are no longer needed to build trees. */
  #evict(watermarkMs: number): void {
    const buffer = this.#buffer;
    const { nowMs } = buffer;
    buffer.retain(({ request, reportedMs }) => request.outcome !== 'waiting' || reportedMs > nowMs - IN_FLIGHT_TTL_MS);
    // Drop calls that ended before the oldest pending request began. They cannot belong to any future tree.
    const cutoffMs = Math.max(this.#oldestPendingStartMs(watermarkMs), nowMs - RETENTION_MS);
    buffer.retain(({ request }) => (lifetimeOfRequest(request).endMs ?? Infinity) >= cutoffMs);
    // Also drop the old records of tap overflows (times when a tap had too many requests to report).
    buffer.forgetTapOverflowsBefore(cutoffMs);
  }

  /**
   * Returns the start time of the oldest request whose final tree `take` has not returned yet. The result is capped at
   * the watermark, because later requests may not have been reported yet.
   */
  #oldestPendingStartMs(watermarkMs: number): number {
    return this.#buffer.entries.reduce((oldestMs, { request }) => {
      const { startMs, endMs } = lifetimeOfRequest(request);
      return endMs === null || endMs > this.#previousWatermarkMs ? Math.min(oldestMs, startMs) : oldestMs;
    }, watermarkMs);
  }
}
