/**
 * Requests to the Kubernetes API, with timeouts and coded errors. The client library supplies credentials, TLS and
 * proxies; Node and `ws` carry the requests, as they do for Docker.
 */
import http, { type IncomingMessage } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { text as readText } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { KubernetesChoice, KubernetesTarget } from '#contract/kubernetes-schema.ts';
import type { KubeContext } from '#core/cluster/kubernetes/local-cluster.ts';
import { EngineTime } from '../../shared/engine/engine-time.ts';
import { LineSplitter, parseJsonLine } from '#containers/shared/line-splitter.ts';
import { selectContext, type SelectedContext } from './kubeconfig.ts';

const REQUEST_LIMIT_MS = 30_000;
/** An idle connection is closed before a load balancer would drop it. */
const IDLE_MS = 10_000;
/** A login program may wait for the user to sign in with a browser. */
const LOGIN_LIMIT_MS = 60_000;
/** While logins or requests fail, a login program runs at most this often. */
const RELOAD_MS = 3_000;
/** The protocol of exec and port forwards: the first byte of a message names its channel. */
const CHANNEL_PROTOCOL = 'v4.channel.k8s.io';

type Method = 'GET' | 'POST' | 'PATCH' | 'DELETE';
type Query = Record<string, string | number | boolean | readonly string[]>;
type Call = { query?: Query; body?: object };

/** The HTTP status behind an error of this client; null if there was no response. */
export function statusOf(error: unknown): number | null {
  const status = error instanceof OrreryError ? error.details['status'] : null;
  return typeof status === 'number' ? status : null;
}

/** A `catch` handler that returns null for the given HTTP statuses. */
export const nullIfStatus =
  (...statuses: number[]) =>
  (error: unknown): null => {
    if (statuses.includes(statusOf(error) ?? 0)) return null;
    throw error;
  };

export class ApiClient {
  readonly target: KubernetesTarget;
  readonly time = new EngineTime();
  readonly #reselect: () => SelectedContext;
  readonly #closing = new AbortController();
  #selected: SelectedContext;
  /** Set after a failure. A new login or a restarted minikube rewrites the kubeconfig. */
  #isStale = false;
  #reloadedAtMs = -Infinity;
  /** Why there are no credentials, until the next reload. */
  #loginError: unknown = null;
  /** Shared by concurrent requests, so that a login program runs once. */
  #login: Promise<RequestOptions> | null = null;

  /** Throws like `selectContext`. */
  constructor(choice: KubernetesChoice, env = process.env) {
    this.#selected = selectContext(choice, env);
    this.target = this.#selected.target;
    // Stays in its context, even if the user switches the current one.
    this.#reselect = () => selectContext(this.target, env);
  }

  get context(): KubeContext {
    return this.#selected.context;
  }

  /** Aborts when the client is closed. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /** A `path` without a leading slash names a core resource of the namespace, such as `pods/web/log`. */
  async request<Result>(method: Method, path: string, call: Call = {}): Promise<Result> {
    const response = await this.#send(method, path, call, AbortSignal.timeout(REQUEST_LIMIT_MS + LOGIN_LIMIT_MS));
    const body = await readText(response).catch((error: unknown) => Promise.reject(this.#unreachable(error)));
    const json = parseJsonLine(body);
    if (json === null) throw this.#unreachable('the response is not JSON');
    return json as Result;
  }

  /** Resolves once the response has begun. Its lines end without an error when `signal` aborts. */
  async lines(path: string, query: Query, signal: AbortSignal): Promise<AsyncIterable<string>> {
    const response = await this.#send('GET', path, { query }, signal);
    // A log or a watch may be silent for long.
    response.setTimeout(0);
    return this.#linesOf(response, signal);
  }

  /** Opens an exec or a port forward. `listen` is called first, because messages can arrive with the handshake. */
  async channel(path: string, query: Query, listen: (socket: WebSocket) => void): Promise<WebSocket> {
    const { agent, auth, headers } = await this.#credentials();
    const options = { agent, auth, headers, handshakeTimeout: REQUEST_LIMIT_MS };
    const socket = new WebSocket(this.#urlOf(path, query), CHANNEL_PROTOCOL, options as WebSocket.ClientOptions);
    const terminate = (): void => socket.terminate();
    this.closed.addEventListener('abort', terminate);
    socket.on('close', () => this.closed.removeEventListener('abort', terminate));
    listen(socket);
    await new Promise((resolve, reject) => {
      socket.on('open', resolve).on('error', (error) => reject(this.#unreachable(error)));
      socket.on('unexpected-response', (_, response) => {
        this.#rejection(response).then(reject).finally(terminate).catch(reject);
      });
    });
    return socket;
  }

  close(): void {
    this.#closing.abort();
  }

  async *#linesOf(response: IncomingMessage, signal: AbortSignal): AsyncGenerator<string> {
    const splitter = new LineSplitter(4 * 1024 ** 2);
    try {
      for await (const chunk of response)
        for (const line of splitter.push(chunk as Buffer)) if (!signal.aborted) yield line;
      if (!signal.aborted) yield* splitter.end();
    } catch (error) {
      if (!signal.aborted && !this.closed.aborted) throw this.#unreachable(error);
    }
  }

  async #send(method: Method, path: string, { query, body }: Call, signal: AbortSignal): Promise<IncomingMessage> {
    const credentials = await this.#credentials();
    const url = this.#urlOf(path, query);
    const payload = body === undefined ? '' : JSON.stringify(body);
    const headers = {
      ...(credentials.headers as http.OutgoingHttpHeaders),
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(payload),
      'user-agent': 'orrery',
    };
    const options = { ...credentials, method, headers, signal: AbortSignal.any([signal, this.closed]) };
    const sentMs = Date.now();
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = (url.protocol === 'http:' ? http : https).request(url, { ...options, timeout: REQUEST_LIMIT_MS });
      request.on('response', resolve).on('error', reject);
      request.on('timeout', () => request.destroy(new Error(`no response within ${REQUEST_LIMIT_MS / 1_000} s`)));
      request.end(payload);
    }).catch((error: unknown) => Promise.reject(this.#unreachable(error)));
    // The header is rounded down to whole seconds.
    this.time.record(Date.parse(response.headers.date ?? ''), sentMs - 999, Date.now());
    if ((response.statusCode ?? 0) >= 300) throw await this.#rejection(response);
    return response;
  }

  #urlOf(path: string, query: Query = {}): URL {
    const absolute = path.startsWith('/') ? path : `/api/v1/namespaces/${this.target.namespace}/${path}`;
    // The server's URL may have a path, as behind Rancher.
    const url = new URL(`${this.context.server.replace(/\/$/, '')}${absolute}`);
    for (const [name, values] of Object.entries(query))
      for (const value of [values].flat()) url.searchParams.append(name, String(value));
    return url;
  }

  #credentials(): Promise<RequestOptions> {
    this.#login ??= this.#logIn().finally(() => (this.#login = null));
    return this.#login;
  }

  async #logIn(): Promise<RequestOptions> {
    if (this.#isStale && performance.now() - this.#reloadedAtMs >= RELOAD_MS) {
      this.#selected = this.#reselect();
      this.#reloadedAtMs = performance.now();
      this.#isStale = false;
      this.#loginError = null;
    }
    if (this.#loginError !== null) throw this.#loginError;
    const options: RequestOptions = { timeout: IDLE_MS };
    const timeout = Promise.withResolvers<never>();
    const timer = setTimeout(() => timeout.reject(new Error('its login program did not finish')), LOGIN_LIMIT_MS);
    try {
      await Promise.race([this.#selected.config.applyToHTTPSOptions(options), timeout.promise]);
      // The library's agent would open a connection for each request.
      Object.assign(options.agent ?? {}, { keepAlive: true });
      return options;
    } catch (error) {
      this.#loginError = this.#loginFailed(messageOf(error));
      throw this.#loginError;
    } finally {
      clearTimeout(timer);
    }
  }

  async #rejection(response: IncomingMessage): Promise<OrreryError> {
    const { statusCode: status = 0 } = response;
    const body: { message?: string; details?: { kind?: string } } | null = parseJsonLine(
      await readText(response).catch(() => ''),
    );
    const cause = body?.message ?? `status ${status}`;
    const { context, namespace } = this.target;
    if (status === 401 || cause.includes('"system:anonymous"')) return this.#loginFailed(cause);
    // A quota or an admission policy also responds with 403.
    if (status === 403 && / cannot \w+ /.test(cause))
      return new OrreryError('kubernetes-forbidden', { namespace, cause, status });
    if (status === 404 && body?.details?.kind === 'namespaces')
      return new OrreryError('unknown-namespace', { context, namespace });
    return new OrreryError('engine-failed', { reason: cause, status });
  }

  #loginFailed(cause: string): OrreryError {
    this.#isStale = true;
    return new OrreryError('kubernetes-login', {
      context: this.target.context,
      cause: cause.trim().replace(/\.$/, ''),
    });
  }

  #unreachable(error: unknown): OrreryError {
    this.#isStale = true;
    return new OrreryError('kubernetes-unreachable', { server: this.context.server, cause: messageOf(error) });
  }
}
