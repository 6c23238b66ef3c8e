/** Sends one of the user's requests repeatedly, and keeps the recent responses. */
import { randomBytes } from 'node:crypto';
import { formatTraceparent } from '#algorithms/trace-context.ts';
import { subject } from '#containers/tap/decoders/names.ts';
import { messageOf } from '#protocol/errors.ts';
import { TRACEPARENT_HEADER } from '#protocol/traces.ts';
import { hasCredentials, splitAddress, type RequestSpec } from '#core/input/request-spec.ts';
import { hostPortOf, isLocalAddress, publishedHostOf, type RequestTarget } from '#core/input/request-targets.ts';
import type { ObservedRequest } from '#core/compose/requests.ts';
import { OUTSIDE } from '#core/compose/traffic.ts';
import { HOST } from '#core/resilience/edge.ts';
import { isLoginLocation } from '#core/resilience/facts/preflight.ts';
import type { OwnRequest } from '#core/resilience/recording/events.ts';
import { serviceOf, type OwnTarget } from '#core/resilience/recording/recorder.ts';
import type { NodeSnapshot } from '#core/state/cluster-snapshot.ts';
import { median } from '#core/statistics.ts';
import { sendRequest } from '../requests/http-client.ts';

/** Maximum number of repetitions of one request in flight. The limit keeps a hang from turning into an overload. */
const MAX_IN_FLIGHT = 20;
/**
 * Request timeout. It is longer than any timeout that a run measures, so that it does not cut those measurements short.
 */
const TIMEOUT_MS = 60_000;
/** An event stream never ends, so it is closed this long after its status line. */
const STREAM_MS = 1_000;
const RESPONSES_KEPT = 200;
/**
 * The delay between requests is their normal latency times this factor, so that even a service with a single worker can
 * keep up.
 */
const PAUSE_FACTOR = 1.25;
/** The normal latency is the median of this many recent responses. */
const LATENCY_SAMPLES = 5;

const randomHex = (bytes: number): string => randomBytes(bytes).toString('hex');

export class RepeatedRequest {
  readonly #spec: RequestSpec;
  readonly #target: RequestTarget;
  readonly #report: (request: ObservedRequest) => void;
  /** All repetitions share its trace id prefix, so that they can be found in the captured traffic. */
  readonly target: OwnTarget;
  /** While set, it is sent in quick succession. */
  isHurried = false;
  inFlight = 0;
  #responses: (OwnRequest['responses'][number] & { atMs: number; latencyMs: number })[] = [];
  #error: string | null = null;
  #fixedPauseMs: number | null = null;

  /** `report` receives each repetition that no tap can read, when it begins and when it ends. */
  constructor(
    spec: RequestSpec,
    target: RequestTarget,
    nodes: readonly NodeSnapshot[],
    report: (request: ObservedRequest) => void,
  ) {
    [this.#spec, this.#target, this.#report] = [spec, target, report];
    const node = nodes.find((one) =>
      target.service === null ? one.service?.hostNetwork : one.node === target.service,
    );
    const service = node === undefined ? HOST : serviceOf(node);
    const isCaptured = service !== HOST && splitAddress(spec.address).scheme !== 'https';
    this.target = { service, port: target.port, tracePrefix: randomHex(4), isCaptured };
  }

  /** Names the request without secrets: the path is masked like any observed path, and query values are left out. */
  get label(): string {
    const { path, query } = splitAddress(this.#spec.address);
    const parameter = /^\?([a-z_]{1,12})=[^=]/i.exec(query)?.[1];
    const shownQuery = query.length <= 1 ? '' : parameter === undefined ? '?…' : `?${parameter}=…`;
    const { service, port } = this.#target;
    return `${this.#spec.method} ${service ?? 'localhost'}:${port}${maskedPath(path)}${shownQuery}`;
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
  }

  evidenceSince(startMs: number): OwnRequest {
    const recent = this.#responses.filter(({ atMs }) => atMs >= startMs);
    const { address, headers } = this.#spec;
    const hasHost = Object.keys(headers).some((name) => name.toLowerCase() === 'host');
    return {
      request: this.label,
      hasCredentials: hasCredentials(this.#spec),
      isRedacted: hasCredentials(this.#spec) || hasHost || splitAddress(address).query !== '',
      // Fall back to the last response, because a very slow request may have had no response since `startMs`.
      responses: (recent.length > 0 ? recent : this.#responses.slice(-1)).map(
        ({ status, location, isLoginRedirect }) => ({ status, location, isLoginRedirect }),
      ),
      error: this.#error,
    };
  }

  /** Sends the request once, unless too many are already in flight. Never rejects. */
  async send(nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<void> {
    const hostPort = hostPortOf(this.#target, nodes);
    if (hostPort === null) this.#error = `${this.#target.service} is down`;
    if (hostPort === null || this.inFlight >= MAX_IN_FLIGHT) return;
    const sentMs = performance.now();
    const disconnect = new AbortController();
    let timer = setTimeout(() => disconnect.abort(), TIMEOUT_MS);
    const traceId = this.target.tracePrefix + randomHex(12);
    const end = this.#begin(traceId);
    let [isRefused, isStream] = [false, false];
    this.inFlight += 1;
    try {
      const { url, hostHeader } = destinationOf(this.#spec, this.#target, hostPort, nodes);
      const { outcome, status } = await sendRequest(url, this.#spec, {
        // Put the trace id header first, because only the start of a long request is captured.
        defaultHeaders: {
          [TRACEPARENT_HEADER]: formatTraceparent({ traceId, parentId: randomHex(8), sampled: false }),
          ...(hostHeader !== null && { host: hostHeader }),
          accept: '*/*',
          'user-agent': 'node',
        },
        signal: AbortSignal.any([signal, disconnect.signal]),
        onError: (error: NodeJS.ErrnoException) => {
          this.#error = describeError(error);
          isRefused = error.code === 'ECONNREFUSED';
        },
        onStatus: (status, headers = {}) => {
          if (status !== null) this.#record(status, headers.location, performance.now() - sentMs);
          if (!headers['content-type']?.startsWith('text/event-stream')) return;
          isStream = true;
          clearTimeout(timer);
          timer = setTimeout(() => disconnect.abort(), STREAM_MS);
        },
      });
      if (outcome === 'complete' && status !== null) end(status >= 500 ? 'error' : 'answered', status);
      else end(isRefused ? 'refused' : 'reset');
    } catch (error) {
      end(isStream ? 'answered' : 'gave-up');
      this.#error = disconnect.signal.aborted ? `timeout after ${TIMEOUT_MS / 1_000} s` : describeError(error);
    } finally {
      clearTimeout(timer);
      this.inFlight -= 1;
    }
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
      command: `${this.#spec.method} ${maskedPath(splitAddress(this.#spec.address).path)}`,
      outcome: 'waiting',
      callerPort: Number.parseInt(trace.slice(-4), 16),
      askedUs,
      sentUs: askedUs,
      answeredUs: null,
      endedUs: null,
      trace,
      isW3cTrace: true,
    };
    this.#report(request);
    // The end is rounded up, so that the request encloses the calls that it caused.
    return (outcome, status) =>
      this.#report({ ...request, outcome, endedUs: (Date.now() + 1) * 1_000, ...(status && { status }) });
  }

  #record(status: number, locationHeader: string | undefined, latencyMs: number): void {
    const target = status >= 300 && status < 400 ? locationHeader : undefined;
    const location = target === undefined ? null : maskedPath(URL.parse(target, 'http://host')?.pathname ?? '');
    const response = { atMs: Date.now(), latencyMs, status, location, isLoginRedirect: isLoginLocation(target ?? '') };
    this.#responses = [...this.#responses.slice(1 - RESPONSES_KEPT), response];
  }
}

const maskedPath = (path: string): string => subject(path.replace(/;.*/, ''), '/') || '/';

/**
 * Returns the URL to connect to. `hostHeader` keeps the host name from the user's URL, because proxies use that name
 * for routing and sites use it for redirects.
 */
function destinationOf(
  { address }: RequestSpec,
  target: RequestTarget,
  hostPort: number,
  nodes: readonly NodeSnapshot[],
) {
  const { scheme, userinfo, host, port, path, query } = splitAddress(address);
  // For a program on this machine, use `localhost`, which tries both IPv4 and IPv6. For a container, use 127.0.0.1,
  // unless its port is published on another address.
  const connectTo =
    publishedHostOf(target, nodes) ??
    (host.startsWith('127.') && isLocalAddress(host) ? host : target.service === null ? 'localhost' : '127.0.0.1');
  const keepsName = isLocalAddress(host) && host !== '' && host !== '::1';
  return {
    url: `${scheme ?? 'http'}://${userinfo}${connectTo}:${hostPort}${path}${query}`,
    hostHeader: keepsName ? [host, port ?? []].flat().join(':') : null,
  };
}

function describeError(error: unknown): string {
  const text = messageOf(error);
  if (/wrong version number|packet length too long/.test(text)) return 'the port does not use TLS; write http://';
  return /socket hang up|ECONNRESET/.test(text)
    ? 'the connection was closed; if the port uses TLS, write https://'
    : text || 'the connection failed';
}
