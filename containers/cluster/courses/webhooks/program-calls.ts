/**
 * Calls webhook workers over HTTP. A worker that registers as `localhost` runs on the host, outside the master's
 * container. If it listens on all addresses, the master calls it directly through the host gateway. If it listens only
 * on loopback (the default of most frameworks) or a firewall blocks the call, the panel makes the call for the master.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { smallRequest } from '../../kit/http/small-http.ts';
import type { HostCall, WebhookResponse } from '../../../shared/protocol/external.ts';
import { portOnHost, reachableUrl } from './webhook-url.ts';

/** If a direct call has no response after this time, the same call is also tried through the panel. */
const HEAD_START_MS = 500;
/**
 * Extra timeout for a call through the panel. The panel enforces the call's timeout itself, so the extra time runs out
 * only if the panel has disconnected.
 */
const PANEL_GRACE_MS = 1_000;
const NO_PANEL = 'the panel does not answer';

export type ProgramCall = { method: 'GET' | 'POST'; url: string; path: string; json?: unknown; timeoutMs: number };
type Transport = (call: ProgramCall) => Promise<WebhookResponse>;

export type ProgramCallOptions = {
  /** Hostname at which the container reaches its host machine; null if the master does not run in a container. */
  hostGateway: string | null;
  isAllowed(address: string): boolean;
  /** Makes the call through the panel; returns false if none is connected. */
  callHost(call: HostCall): boolean;
};

export class ProgramCalls {
  readonly #options: ProgramCallOptions;
  /** For each port on the host, the transport that last worked: direct, or through the panel. */
  readonly #transports = new Map<number, Transport>();
  readonly #pending = new Map<number, (response: WebhookResponse) => void>();
  #lastId = 0;

  constructor(options: ProgramCallOptions) {
    this.#options = options;
  }

  /** Calls a webhook worker, directly or through the panel. Never rejects: a failure resolves with `reached: false`. */
  async call(call: ProgramCall): Promise<WebhookResponse> {
    const port = this.#options.hostGateway === null ? null : portOnHost(call.url);
    if (port === null) return this.#direct(call);
    const cached = this.#transports.get(port);
    if (cached !== undefined) {
      const response = await cached(call);
      if (!response.reached) this.#transports.delete(port);
      return response;
    }
    if (call.method === 'GET') return this.#selectTransport(port, call);
    // Find the working transport with a health check first. Trying both transports with the POST itself could deliver a
    // task twice.
    const health = await this.#selectTransport(port, { ...call, method: 'GET', path: '/health', json: undefined });
    return health.reached ? this.call(call) : health;
  }

  /** Delivers the response to a call made through the panel. */
  settle(id: number, response: WebhookResponse): void {
    this.#pending.get(id)?.(response);
  }

  /** Makes the call directly, and also through the panel if that fails or is slow. Remembers a transport that works. */
  async #selectTransport(port: number, call: ProgramCall): Promise<WebhookResponse> {
    const tryTransport = async (transport: Transport): Promise<WebhookResponse> => {
      const response = await transport(call);
      if (!response.reached) throw new Error(response.reason);
      this.#transports.set(port, transport);
      return response;
    };
    const direct = tryTransport(this.#direct);
    const directResponse = await Promise.race([direct, delay(HEAD_START_MS, null)]).catch(() => null);
    if (directResponse !== null) return directResponse;
    return Promise.any([direct, tryTransport(this.#byPanel)]).catch(({ errors }: AggregateError) => {
      const reasons = (errors as Error[]).map(({ message }) => message);
      return { reached: false, reason: reasons.findLast((reason) => reason !== NO_PANEL) ?? NO_PANEL };
    });
  }

  readonly #direct: Transport = ({ method, url, path, json, timeoutMs }) => {
    const { hostGateway, isAllowed } = this.#options;
    const options = { timeoutMs, isAllowed, ...(json !== undefined && { json }) };
    return smallRequest(method, `${reachableUrl(url, hostGateway)}${path}`, options);
  };

  readonly #byPanel: Transport = async ({ url, path, ...call }) => {
    const { port, pathname } = new URL(url);
    const id = ++this.#lastId;
    const { promise, resolve } = Promise.withResolvers<WebhookResponse>();
    this.#pending.set(id, resolve);
    const hostCall = { ...call, id, port: Number(port || 80), path: `${pathname.replace(/\/$/, '')}${path}` };
    const timeoutController = new AbortController();
    const noResponse: WebhookResponse = { reached: false, reason: NO_PANEL };
    if (!this.#options.callHost(hostCall)) resolve(noResponse);
    const timeout = delay(call.timeoutMs + PANEL_GRACE_MS, noResponse, { signal: timeoutController.signal });
    try {
      return await Promise.race([promise, timeout]);
    } finally {
      timeoutController.abort();
      timeout.catch(() => {});
      this.#pending.delete(id);
    }
  };
}
