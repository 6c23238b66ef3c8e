/**
 * Publishes the requests that the taps (packet-capture sidecars) observe. The taps log requests only while there is a
 * subscriber.
 */
import type { TapReport } from '#protocol/tap.ts';
import { requestsIn, type AddressResolver } from '#core/compose/project/requests.ts';
import type { RequestReport } from '#core/compose/requests/request-buffer.ts';
import type { Tap } from '../tap/tap.ts';

export type RequestListener = (requestReport: RequestReport) => void;

/** `isOn`: resolves when all taps have switched request logging on. */
export type RequestSubscription = { isOn: Promise<unknown>; stop(): void };

export class RequestFeed {
  readonly #listeners = new Set<RequestListener>();
  readonly #taps = new Set<Tap>();
  #pendingSwitch: Promise<unknown> = Promise.resolve();

  subscribe(listener: RequestListener): RequestSubscription {
    // Wrap the listener, so that the same function can subscribe twice.
    const wrapper: RequestListener = (requestReport) => listener(requestReport);
    this.#listeners.add(wrapper);
    if (this.#listeners.size === 1) this.#setLogging(this.#taps, true);
    const stop = () => {
      if (this.#listeners.delete(wrapper) && this.#listeners.size === 0) this.#setLogging(this.#taps, false);
    };
    return { isOn: this.#pendingSwitch, stop };
  }

  add(tap: Tap): void {
    this.#taps.add(tap);
    if (this.#listeners.size > 0) this.#setLogging([tap], true);
  }

  delete(tap: Tap): void {
    this.#taps.delete(tap);
  }

  publish(node: string, report: TapReport, book: AddressResolver): void {
    if (report.requests === undefined || this.#listeners.size === 0) return;
    const { atMs, requestsLeftOut = 0, sampledOneIn, missed } = report;
    // A tap that samples packets or misses some has skipped an unknown number of requests. Add 1 to `leftOut`, so that
    // the report counts as incomplete.
    const leftOut = requestsLeftOut + (sampledOneIn > 1 || missed > 0 ? 1 : 0);
    const requestReport: RequestReport = { requests: requestsIn(node, report, book), node, atMs, leftOut };
    for (const listener of this.#listeners) listener(requestReport);
  }

  #setLogging(taps: Iterable<Tap>, isOn: boolean): void {
    // Failures are ignored: a tap that has exited has nothing to report.
    this.#pendingSwitch = Promise.allSettled([this.#pendingSwitch, ...[...taps].map((tap) => tap.logRequests(isOn))]);
  }
}
