/** Sends one of the user's requests repeatedly, and keeps the recent responses. */
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { formatTraceparent } from '#algorithms/trace-context.ts';
import { messageOf } from '#protocol/errors.ts';
import { TRACEPARENT_HEADER } from '#protocol/traces.ts';
import { hasCredentials, splitAddress, type RequestSpec } from '#core/shared/input/request-spec.ts';
import { operationOf } from '#core/compose/workload/graphql-operation.ts';
import { isWrite, withMark } from '#core/compose/workload/marked-request.ts';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import { HOST } from '#core/compose/resilience/edge.ts';
import { isLoginLocation } from '#core/compose/resilience/facts/preflight.ts';
import type { OwnRequest } from '#core/compose/resilience/recording/events.ts';
import type { Pacer } from '#core/compose/resilience/recording/pacer.ts';
import type { Pace } from '#core/compose/resilience/recording/traffic-events.ts';
import type { OwnTarget } from '#core/compose/resilience/recording/recorder.ts';
import {
  isThrottled,
  ResponseClassifier,
  type HttpResponse,
  type ResponseFlags,
} from '#core/compose/resilience/recording/response-classifier.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { median } from '#core/shared/statistics.ts';
import type { ProjectRequest } from './project-request.ts';
import { retryAfterMs } from './retry-after.ts';
import { maskedPath } from '#core/compose/workload/addressed-request.ts';

/** Maximum number of repetitions of one request in flight. The limit keeps a hang from turning into an overload. */
const MAX_IN_FLIGHT = 20;
/**
 * Request timeout. It is longer than any timeout that a run measures, so that it does not cut those measurements short.
 */
const TIMEOUT_MS = 60_000;
/** An event stream never ends, so it is closed this long after its status line. */
const STREAM_MS = 1_000;
const DRAIN_MS = 10_000;
const RESPONSES_KEPT = 200;
/**
 * The delay between requests is their normal latency times this factor, so that even a service with a single worker can
 * keep up.
 */
const PAUSE_FACTOR = 1.25;
/** The normal latency is the median of this many recent responses. */
const LATENCY_SAMPLES = 5;

const randomHex = (bytes: number): string => randomBytes(bytes).toString('hex');

/** Receives what the taps cannot report. */
export type Observer = {
  /** Whether the service must get no request now, as if it were down. */
  isHeld?(service: string): boolean;
  /** Each repetition that no tap can read, when it begins and when it ends. */
  onUncaptured(request: ObservedRequest): void;
  onPace(pace: Pace): void;
  onRead(request: RepeatedRequest, response: HttpResponse, details: Details): void;
  /** Gives a write its mark, and returns the function that reports its end. */
  onWrite(request: RepeatedRequest): {
    mark: string;
    end(status: number | null, location: string | null, details: Details): void;
  };
};

/** What all requests of a run share. `expected`: texts of the responses of successful writes. */
export type Sending = { observer: Partial<Observer>; pacer: Pacer; expected: readonly string[] };

type Details = ResponseFlags & { startMs: number; traceId: string };

/** One copy of a request, ready to be sent. `mark` is empty for a read. */
export type Copy = { readonly mark: string; readonly spec: RequestSpec };

/** One sending of a copy. `response` is null unless a whole one arrived. */
export type Exchange = Details & { endMs: number; response: HttpResponse | null };

/** Keeps prepared copies of a write that needs something fresh, such as a cart. */
export type Supply = {
  /** Whether the regular traffic may use another copy. */
  readonly isDue: boolean;
  /** Runs the earlier steps with this mark, and returns the last step, complete; null if a step failed. */
  prepare(mark: string, nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<RequestSpec | null>;
  take(nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<Copy | null>;
  report(copy: Copy, exchange: Exchange): void;
};

export class RepeatedRequest {
  readonly #request: ProjectRequest;
  readonly #observer: Partial<Observer>;
  readonly #pacer: Pacer;
  /** All repetitions share its trace id prefix, so that they can be found in the captured traffic. */
  readonly target: OwnTarget;
  readonly isWrite: boolean;
  /** While set, it is sent in quick succession. */
  isHurried = false;
  /** While set, it is not repeated. A write begins so. */
  isPaused: boolean;
  supply: Supply | null = null;
  readonly classifier: ResponseClassifier;
  readonly #writes = new WeakMap<Copy, ReturnType<Observer['onWrite']> | undefined>();
  readonly #inFlight = new Map<AbortController, Promise<unknown>>();
  #responses: (OwnRequest['responses'][number] & { atMs: number; latencyMs: number })[] = [];
  /** When the recent bodies arrived that reported a failure. */
  #failedMs: number[] = [];
  #renewed: RequestSpec | null = null;
  #error: string | null = null;
  #fixedPauseMs: number | null = null;

  constructor(request: ProjectRequest, { observer, pacer, expected }: Sending) {
    [this.#request, this.#observer, this.isWrite] = [request, observer, isWrite(request.spec)];
    [this.#pacer, this.classifier] = [pacer, new ResponseClassifier(this.isWrite, expected)];
    this.isPaused = this.isWrite;
    const { service, spec, target } = request;
    const isCaptured = service !== HOST && splitAddress(spec.address).scheme !== 'https';
    this.target = { service, port: target.port, tracePrefix: randomHex(4), isCaptured };
  }

  get spec(): RequestSpec {
    return this.#renewed ?? this.#request.spec;
  }

  /** Sends this from now on. It must be the same request, with other credentials. */
  renew(spec: RequestSpec): void {
    this.#renewed = spec;
  }

  get label(): string {
    return this.#request.label;
  }

  get inFlight(): number {
    return this.#inFlight.size;
  }

  /**
   * How long to wait before sending another request. The delay is proportional to the recent latency until `freezeRate`
   * freezes it.
   */
  get pauseMs(): number {
    const latencyMs = median(this.#responses.slice(-LATENCY_SAMPLES).map((one) => one.latencyMs)) ?? 0;
    return this.#fixedPauseMs ?? PAUSE_FACTOR * latencyMs;
  }

  /** Freezes the current request rate, so that faults do not change the load. */
  freezeRate(): void {
    this.#fixedPauseMs = this.pauseMs;
    this.classifier.freeze();
  }

  evidenceSince(startMs: number): OwnRequest {
    const recent = this.#responses.filter(({ atMs }) => atMs >= startMs);
    const { address, headers } = this.spec;
    const hasHost = Object.keys(headers).some((name) => name.toLowerCase() === 'host');
    return {
      request: this.label,
      operation: operationOf(this.spec),
      hasCredentials: hasCredentials(this.spec),
      isRedacted: hasCredentials(this.spec) || hasHost || splitAddress(address).query !== '',
      // Fall back to the last response, because a very slow request may have had no response since `startMs`.
      responses: (recent.length > 0 ? recent : this.#responses.slice(-1)).map(
        ({ status, location, isLoginRedirect }) => ({ status, location, isLoginRedirect }),
      ),
      ...(2 * this.#failedMs.filter((atMs) => atMs >= startMs).length > recent.length && { isFailed: true }),
      error: this.#error,
    };
  }

  /** Sends the request once, when the pace allows it, unless too many are already in flight. Never rejects. */
  async send(nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<void> {
    if (!this.#request.isReachable(nodes)) return void (this.#error = `${this.#request.target.service} is down`);
    if (this.inFlight >= MAX_IN_FLIGHT || this.#observer.isHeld?.(this.target.service)) return;
    await this.#track(async (disconnect) => {
      const either = AbortSignal.any([signal, disconnect.signal]);
      const copy = (await this.takeTurn(either)) ? await this.prepare(nodes, either) : null;
      if (copy !== null) await this.#exchange(copy, nodes, signal, disconnect);
    });
  }

  /** Waits until the pace allows a request. False if it never will. */
  async takeTurn(signal: AbortSignal): Promise<boolean> {
    for (let waitMs; (waitMs = this.#pacer.waitMs(Date.now())) > 0;) {
      if (waitMs === Infinity || signal.aborted) return false;
      await delay(waitMs, undefined, { signal }).catch(() => undefined);
    }
    this.#pacer.take(Date.now());
    return true;
  }

  /** Adapts the pace to a response to this request, or to one of its steps. */
  adaptPace(response: HttpResponse, sentMs: number): void {
    if (!this.#isRejection(response)) return this.#pacer.accept(this.label, sentMs);
    if (!this.#pacer.mayBeLimited(this.label)) return;
    const pace = this.#pacer.reject(this.label, sentMs, Date.now(), retryAfterMs(response.headers, Date.now()));
    if (pace !== null) this.#observer.onPace?.(pace);
  }

  /**
   * Some limiters respond with 503 and `Retry-After`, but so does a service that is starting or has lost a dependency.
   * It means throttling only between the request's first success and the end of the observation, when no fault is in force.
   */
  #isRejection(response: HttpResponse): boolean {
    const mayShed = this.#fixedPauseMs === null && this.#responses.some(({ status }) => status < 400);
    return isThrottled(response) || (mayShed && response.status === 503 && 'retry-after' in response.headers);
  }

  #classify(response: HttpResponse, mark: string): ResponseFlags {
    if (!this.#isRejection(response)) return this.classifier.classify(response, mark);
    return this.#pacer.mayBeLimited(this.label) ? { isThrottled: true } : {};
  }

  /** A copy with a new mark: the oldest in stock, or one that is prepared now. Null if one of its steps failed. */
  async prepare(nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<Copy | null> {
    return this.supply ? this.supply.take(nodes, signal) : this.newCopy(nodes, signal);
  }

  /** Resolves when no repetition is in flight. Those that still hang after `DRAIN_MS` are closed. */
  async drain(): Promise<void> {
    const pending = [...this.#inFlight];
    const timer = setTimeout(() => pending.forEach(([disconnect]) => disconnect.abort()), DRAIN_MS);
    await Promise.all(pending.map(([, exchange]) => exchange));
    clearTimeout(timer);
  }

  async newCopy(nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<Copy | null> {
    const write = this.isWrite ? this.#observer.onWrite?.(this) : undefined;
    if (write === undefined) return { mark: '', spec: this.spec };
    const { mark } = write;
    const spec = this.supply
      ? await this.supply.prepare(mark, nodes, signal).catch(() => null)
      : withMark(this.spec, mark);
    const copy = spec && { mark, spec };
    if (copy !== null) this.#writes.set(copy, write);
    return copy;
  }

  #track<Result>(work: (disconnect: AbortController) => Promise<Result>): Promise<Result> {
    const disconnect = new AbortController();
    const done = work(disconnect).finally(() => this.#inFlight.delete(disconnect));
    this.#inFlight.set(disconnect, done);
    return done;
  }

  async #exchange(
    copy: Copy,
    nodes: readonly NodeSnapshot[],
    signal: AbortSignal,
    disconnect: AbortController,
  ): Promise<Exchange> {
    const [sentMs, startMs] = [performance.now(), Date.now()];
    let timer = setTimeout(() => disconnect.abort(), TIMEOUT_MS);
    const traceId = this.target.tracePrefix + randomHex(12);
    const end = this.#begin(traceId);
    let [isRefused, isStream] = [false, false];
    let [location, response]: [string | null, HttpResponse | null] = [null, null];
    try {
      response = await this.#request.fetch(copy.spec, nodes, {
        // The trace id header comes first, because only the start of a long request is captured.
        defaultHeaders: {
          [TRACEPARENT_HEADER]: formatTraceparent({ traceId, parentId: randomHex(8), sampled: false }),
        },
        signal: AbortSignal.any([signal, disconnect.signal]),
        onError: (error: NodeJS.ErrnoException) => {
          this.#error = describeError(error);
          isRefused = error.code === 'ECONNREFUSED';
        },
        onStatus: (status, headers = {}) => {
          if (status !== null) location = this.#record(status, headers.location, performance.now() - sentMs);
          if (!headers['content-type']?.startsWith('text/event-stream')) return;
          isStream = true;
          clearTimeout(timer);
          timer = setTimeout(() => disconnect.abort(), STREAM_MS);
        },
      });
      if (response !== null) end(response.status >= 500 ? 'error' : 'answered', response.status);
      else end(isRefused ? 'refused' : 'reset');
    } catch (error) {
      end(isStream ? 'answered' : 'gave-up');
      this.#error = disconnect.signal.aborted ? `timeout after ${TIMEOUT_MS / 1_000} s` : describeError(error);
    }
    if (response !== null && this.classifier.needsPage(response))
      response = await this.#request.withPage(copy.spec, response, nodes, signal);
    clearTimeout(timer);
    const flags = response && this.#classify(response, copy.mark);
    if (flags?.isFailed) this.#failedMs = [...this.#failedMs.slice(1 - RESPONSES_KEPT), Date.now()];
    const details = { startMs, traceId, ...flags };
    if (!isRefused) this.#writes.get(copy)?.end(response?.status ?? null, location, details);
    if (response !== null && !this.isWrite) this.#observer.onRead?.(this, response, details);
    if (response !== null) this.adaptPace(response, startMs);
    const exchange = { ...details, endMs: Date.now(), response };
    this.supply?.report(copy, exchange);
    return exchange;
  }

  /** Reports a repetition as a tap would, and returns the function that reports its end. */
  #begin(trace: string): (outcome: ObservedRequest['outcome'], status?: number) => void {
    if (this.target.isCaptured) return () => undefined;
    const askedUs = Date.now() * 1_000;
    const request: ObservedRequest = {
      from: OUTSIDE,
      to: this.target.service,
      port: this.target.port,
      seenBy: 'callee',
      protocol: 'http',
      command: `${this.spec.method} ${maskedPath(splitAddress(this.spec.address).path)}`,
      outcome: 'waiting',
      callerPort: Number.parseInt(trace.slice(-4), 16),
      askedUs,
      sentUs: askedUs,
      answeredUs: null,
      endedUs: null,
      trace,
      isW3cTrace: true,
    };
    this.#observer.onUncaptured?.(request);
    // The end is rounded up, so that the request encloses the calls that it caused.
    return (outcome, status) =>
      this.#observer.onUncaptured?.({
        ...request,
        outcome,
        endedUs: (Date.now() + 1) * 1_000,
        ...(status && { status }),
      });
  }

  /** Returns the masked path that a redirect leads to. */
  #record(status: number, locationHeader: string | undefined, latencyMs: number): string | null {
    const target = status >= 300 && status < 400 ? locationHeader : undefined;
    const location = target === undefined ? null : maskedPath(URL.parse(target, 'http://host')?.pathname ?? '');
    const response = { atMs: Date.now(), latencyMs, status, location, isLoginRedirect: isLoginLocation(target ?? '') };
    this.#responses = [...this.#responses.slice(1 - RESPONSES_KEPT), response];
    return location;
  }
}

function describeError(error: unknown): string {
  const text = messageOf(error);
  if (/wrong version number|packet length too long/.test(text)) return 'the port does not use TLS; write http://';
  return /socket hang up|ECONNRESET/.test(text)
    ? 'the connection was closed; if the port uses TLS, write https://'
    : text || 'the connection failed';
}
