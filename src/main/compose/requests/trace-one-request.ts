/** Sends one request to the open project and returns its call tree. */
import { randomBytes } from 'node:crypto';
import tls from 'node:tls';
import { setTimeout as delay } from 'node:timers/promises';
import { formatTraceparent } from '#algorithms/trace-context.ts';
import { OrreryError } from '#protocol/errors.ts';
import { TRACEPARENT_HEADER } from '#protocol/traces.ts';
import type { TraceRequestInput, TracedRequest } from '#contract/inputs.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import { withInjectedDelays } from '#core/compose/requests/injected-delays.ts';
import { RequestBuffer, WARM_UP_MS, type RequestReport } from '#core/compose/requests/request-buffer.ts';
import { traceOf } from '#core/compose/requests/request-trace.ts';
import type { RequestTree } from '#core/compose/requests/request-tree.ts';
import { resolveUrl } from '../../shared/scenario/open-system.ts';
import { slowestFirst, tappedIn, type TracingContext } from './trace-sampler.ts';
import { sendRequest } from '../../shared/system/http-client.ts';

/** Maximum wait for the taps (packet-capture sidecars) to start, in a project that was just opened. */
const TAP_START_TIMEOUT_MS = 60_000;
const POLL_MS = 100;
/** Maximum wait for the complete response. After that, the trace shows the request as far as it got. */
const RESPONSE_TIMEOUT_MS = 30_000;
/**
 * Maximum wait for the taps to report the request. After that, the tree is built from the reports that have arrived.
 */
const REPORT_TIMEOUT_MS = 5_000;
/** Time for the close of a connection to pass through proxies to the server. */
const CLOSE_MS = 1_000;
const HANDSHAKE_TIMEOUT_MS = 2_000;
const BAD_REQUEST = 400;

export async function traceOneRequest(
  { taps, getSnapshot, keep }: TracingContext,
  input: TraceRequestInput,
  signal: AbortSignal,
): Promise<TracedRequest> {
  await waitForTaps(getSnapshot, signal);
  const url = resolveUrl(getSnapshot(), input.address);
  const collector = new ReportCollector();
  const subscription = taps.watchRequests((report) => collector.add(report));
  const disconnect = new AbortController();
  const traceId = randomBytes(16).toString('hex');
  try {
    await subscription.isOn;
    await delay(WARM_UP_MS, undefined, { signal });
    const traceparent = formatTraceparent({ traceId, parentId: randomBytes(8).toString('hex'), sampled: true });
    const response = await sendRequest(url, input, {
      defaultHeaders: { [TRACEPARENT_HEADER]: traceparent },
      deadline: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
      signal: AbortSignal.any([signal, disconnect.signal]),
    });
    // A TLS server responds to plain HTTP with 400 or by closing the connection. In both cases, check whether the user
    // should have written https://.
    if ((response.status === null || response.status === BAD_REQUEST) && (await needsTls(url))) {
      const address = input.address.replace(/^http:\/\//, '');
      throw new OrreryError('bad-usage', { reason: `${address} speaks TLS; write https://${address}` });
    }
    const find = async (): Promise<RequestTree | undefined> => {
      const nodes = getSnapshot().nodes.map(({ node }) => node);
      await collector.waitForReports(nodes.filter(tappedIn(getSnapshot())), signal);
      return findRequest(collector.buffer, getSnapshot(), { traceId, url });
    };
    let found = await find();
    if (found === undefined && response.outcome === 'unfinished') {
      // A tap does not report a response while its data keeps flowing, as in an event stream, so end it.
      disconnect.abort();
      await delay(CLOSE_MS, undefined, { signal });
      found = await find();
    }
    if (found === undefined) throw new OrreryError('request-not-seen', { url });
    const request = withInjectedDelays(found, getSnapshot());
    // Mark the call as failed if the client got no complete response. Packet capture may have missed the failure,
    // because it saw only a successful status line or only encrypted data.
    if (response.outcome === 'truncated' || response.outcome === 'no-response')
      request.call = { ...request.call, hasFailed: true, isWaiting: false };
    const trace = traceOf(request, 'asked');
    keep(trace);
    return { status: response.outcome === 'complete' ? response.status : null, response, trace: trace.trace, request };
  } finally {
    subscription.stop();
    // Disconnect only now, because the taps must observe a hanging request while it is still open.
    disconnect.abort();
  }
}

/**
 * Collects the requests that the taps report. `waitForReports` waits until every tap has reported up to the current
 * time.
 */
class ReportCollector {
  readonly buffer = new RequestBuffer();
  #onReport: () => void = () => undefined;

  add(report: RequestReport): void {
    this.buffer.add(report);
    this.#onReport();
  }

  async waitForReports(nodes: readonly string[], signal: AbortSignal): Promise<void> {
    const nowMs = Date.now();
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#onReport = () => nodes.every((node) => this.buffer.hasReported(node, nowMs)) && resolve();
    await Promise.race([promise, delay(REPORT_TIMEOUT_MS, undefined, { signal, ref: false })]);
  }
}

/** Waits until each node's tap has started or failed (`measuring` is set), or the node has ended (`tombstone`). */
async function waitForTaps(snapshot: () => ClusterSnapshot, signal: AbortSignal): Promise<void> {
  const deadlineMs = performance.now() + TAP_START_TIMEOUT_MS;
  const areSettled = (): boolean =>
    snapshot().nodes.every(({ measuring, tombstone }) => measuring !== undefined || tombstone !== null);
  while (!areSettled() && performance.now() < deadlineMs) await delay(POLL_MS, undefined, { signal });
}

/** Whether the server behind an `http:` URL accepts a TLS handshake. */
function needsTls(url: string): Promise<boolean> {
  const { protocol, hostname, port } = new URL(url);
  if (protocol !== 'http:') return Promise.resolve(false);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const host = hostname.replace(/^\[|\]$/g, '');
  const socket = tls.connect({ host, port: Number(port || 80), rejectUnauthorized: false }, () => resolve(true));
  socket.once('error', () => resolve(false)).once('close', () => resolve(false));
  socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () => resolve(false));
  return promise.finally(() => socket.destroy());
}

/** Finds the sent request among the observed requests that entered the project from outside. */
function findRequest(
  buffer: RequestBuffer,
  snapshot: ClusterSnapshot,
  { traceId, url }: { traceId: string; url: string },
): RequestTree | undefined {
  const roots = buffer.trees(tappedIn(snapshot)).filter(({ call }) => call.from === OUTSIDE);
  const traced = roots.find(({ call }) => call.trace === traceId);
  if (traced !== undefined) return traced;
  // TLS hides the trace id, so pick the slowest TLS request to the target. Faster ones may be handshake round trips,
  // which look like requests.
  const port = Number(new URL(url).port);
  const callee = snapshot.nodes.find(({ service }) => service?.ports.some(({ host }) => host === port))?.node;
  return roots.toSorted(slowestFirst).find(({ call }) => call.to === callee && call.protocol === 'tls');
}
