/**
 * Buffers the requests that a project's taps (packet capture sidecars) report, and tracks up to which time each tap has
 * reported. Taps report at their own pace, and late on a busy machine. Pure.
 */
import type { ObservedRequest } from '../project/requests.ts';
import { observedCalls } from './observed-calls.ts';
import { requestTrees, type RequestTree, type TapCoverage } from './request-tree.ts';

/**
 * Length of the warm-up after packet capture begins. The capture has missed the requests that were already in flight,
 * so their calls would be linked to the wrong parents. Those requests are assumed to end within the warm-up.
 */
export const WARM_UP_MS = 1_000;
/** A tap waits this long for further response data before it reports a request. */
const REPORT_DELAY_MS = 500;
/** A tap that is silent for this long is assumed to have stopped. */
const TAP_TIMEOUT_MS = 5_000;

export type RequestReport = {
  requests: readonly ObservedRequest[];
  /** The node whose tap sent the report. */
  node: string;
  atMs: number;
  /** Number of requests that the tap dropped because there were too many to report. */
  leftOut: number;
};

export type BufferedRequest = { request: ObservedRequest; reportedMs: number };

export class RequestBuffer {
  /**
   * The reported requests, in order of arrival. A request can appear several times: the caller and the callee each
   * report it, and repeat it while it is in flight.
   */
  #entries: BufferedRequest[] = [];
  /** The node and time of each tap report that had to omit requests. */
  #overflows: { node: string; atMs: number }[] = [];
  readonly #lastReportMs = new Map<string, number>();

  add({ requests, node, atMs, leftOut }: RequestReport): void {
    this.#lastReportMs.set(node, Math.max(atMs, this.#lastReportMs.get(node) ?? 0));
    for (const request of requests) this.#entries.push({ request, reportedMs: atMs });
    if (leftOut > 0) this.#overflows.push({ node, atMs });
  }

  get entries(): readonly BufferedRequest[] {
    return this.#entries;
  }

  get requests(): ObservedRequest[] {
    return this.#entries.map(({ request }) => request);
  }

  /** The time of the newest report. */
  get nowMs(): number {
    return Math.max(0, ...this.#lastReportMs.values());
  }

  /** The watermark: every live tap has reported all requests that ended before this time. */
  get watermarkMs(): number {
    const times = [...this.#lastReportMs.values()];
    const liveSinceMs = Math.max(...times) - TAP_TIMEOUT_MS;
    return Math.min(...times.filter((atMs) => atMs >= liveSinceMs)) - REPORT_DELAY_MS;
  }

  /** Whether the tap of `node` has reported all requests that ended by `untilMs`. */
  hasReported(node: string, untilMs: number): boolean {
    return (this.#lastReportMs.get(node) ?? 0) >= untilMs + REPORT_DELAY_MS;
  }

  /** Links the buffered requests, or a subset of them, into trees. */
  trees(isTapped: TapCoverage['isTapped'], requests: readonly ObservedRequest[] = this.requests): RequestTree[] {
    return requestTrees(observedCalls(requests, this.nowMs), { isTapped, leftOut: this.#overflows });
  }

  retain(predicate: (entry: BufferedRequest, index: number) => boolean): void {
    this.#entries = this.#entries.filter(predicate);
  }

  forgetTapOverflowsBefore(cutoffMs: number): void {
    this.#overflows = this.#overflows.filter(({ atMs }) => atMs >= cutoffMs);
  }
}
