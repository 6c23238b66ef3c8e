/** HTTP calls to webhook workers: registration, health checks and tasks. webhooks-core.ts acts on the responses. */
import { networkInterfaces } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { RoleContext } from '../../kit/role-main.ts';
import { OrreryError, toOrreryError } from '../../../shared/protocol/errors.ts';
import type { ExternalStep, WebhookResponse } from '../../../shared/protocol/external.ts';
import { ownAddresses } from '../../../shared/protocol/own-addresses.ts';
import type { MasterService } from '../../master/service/master-service.ts';
import type { Webhook } from './webhook.ts';
import { WebhookWorkers, type WebhookAssignment, type HealthCheck } from './webhooks-core.ts';
import { ProgramCalls } from './program-calls.ts';
import { evaluateHealth, type WebhookCallResult } from './webhook-task.ts';
import { isForbiddenLiteral, isOwnNode, isProgramAddress } from './webhook-address.ts';
import { reachableUrl, readWebhookUrl } from './webhook-url.ts';

/** Timeout of every call to a webhook worker. The course specifies this value for health checks. */
const RESPONSE_TIMEOUT_MS = 5_000;
/** Interval between health checks during registration. Many workers register before they start listening. */
const HEALTH_POLL_MS = 250;
/** Timers can fire this much early. */
const TIMER_MARGIN_MS = 10;
/** Maximum number of concurrent registrations. Each may hold a connection for 15 s. */
const REGISTERING_MAX = 100;

export class WebhookClient {
  readonly #context: RoleContext;
  readonly #service: MasterService;
  /** Hostname at which the container reaches its host machine; null if the master does not run in a container. */
  readonly #hostGateway: string | null;
  /**
   * Registrations in progress, by URL. Registrations of the same URL run one after another, so that a worker cannot get
   * two ids.
   */
  readonly #registering = new Map<string, Promise<unknown>>();
  readonly #isAllowed: (address: string) => boolean;
  /** IP addresses of the machine that runs the cluster. The panel updates them when the machine changes networks. */
  hostAddresses: readonly string[];
  readonly programs: ProgramCalls;
  readonly workers = new WebhookWorkers({
    check: (check) => this.#startHealthCheck(check),
    assign: (assignment) => this.#sendTask(assignment),
  });

  constructor(context: RoleContext, service: MasterService) {
    this.#context = context;
    this.#service = service;
    const { ORRERY_HOST_GATEWAY: gateway = null, ORRERY_HOST_ADDRESSES: given } = context.config;
    this.#hostGateway = gateway;
    this.hostAddresses = given?.split(',') ?? ownAddresses(networkInterfaces());
    this.#isAllowed = (address) => isProgramAddress(address, this.hostAddresses);
    this.programs = new ProgramCalls({
      hostGateway: gateway,
      isAllowed: this.#isAllowed,
      callHost: (call) => service.monitor.hub.callHost(call),
    });
    service.state.external.push(this.workers);
    service.dispatch({ kind: 'decide', decide: (out) => this.workers.restore(out) });
  }

  /**
   * Registers the worker at the URL `text` and returns its id. Throws `bad-request`, `already-registered`,
   * `external-unhealthy`, `external-refused` or `too-many`. The details of a failed call to the worker go only to the
   * diagnostics, because callers could use them to scan the network.
   */
  async register(text: string): Promise<string> {
    try {
      return await this.#registerSerially(this.#validateUrl(text));
    } catch (error) {
      const { code, message, details } = toOrreryError(error);
      this.#noteStep({ node: null, peer: text, step: 'register', ok: false, code, reason: message });
      if (code !== 'external-unhealthy' && code !== 'external-refused') throw error;
      throw new OrreryError(code, { ...details, reason: 'the page Courses shows why' });
    }
  }

  #validateUrl(text: string): string {
    const parsed = readWebhookUrl(text);
    if (!parsed.ok) throw new OrreryError('bad-request', { reason: parsed.reason });
    const targetUrl = reachableUrl(parsed.url, this.#hostGateway);
    if (isForbiddenLiteral(targetUrl, this.#isAllowed) || isOwnNode(targetUrl, this.#nodeAddresses())) {
      const reason =
        'webhook_url must lead to a program on this machine or in a private network, and to no node of the cluster';
      throw new OrreryError('bad-request', { reason });
    }
    return parsed.url;
  }

  async #registerSerially(url: string): Promise<string> {
    for (let other = this.#registering.get(url); other !== undefined; other = this.#registering.get(url)) {
      await other.catch(() => {});
    }
    if (this.#registering.size >= REGISTERING_MAX) {
      const what = 'The list of workers that are registering';
      throw new OrreryError('too-many', { what, limit: REGISTERING_MAX, retryAfterS: 5 });
    }
    const registration = this.#register(url);
    this.#registering.set(url, registration);
    try {
      return await registration;
    } finally {
      this.#registering.delete(url);
    }
  }

  #startHealthCheck(check: HealthCheck): void {
    const { node, url, holds: holdsTask } = check;
    this.#checkHealth(node, url, holdsTask).then((result) => {
      this.#service.dispatch({ kind: 'decide', decide: (out) => this.workers.noteHealth(out, check, result) });
    }, this.#context.fatal);
  }

  #sendTask(assignment: WebhookAssignment): void {
    // A failure after `dueMs` counts as a timeout.
    const dueMs = performance.now() + RESPONSE_TIMEOUT_MS - TIMER_MARGIN_MS;
    this.#call('POST', assignment.url, '/receive-task', assignment.task).then((response) => {
      const result = response.reached ? callResultOf(response) : { ...response, isLate: performance.now() >= dueMs };
      this.#service.dispatch({
        kind: 'decide',
        decide: (out) => this.workers.noteTaskResponse(out, assignment, result),
      });
    }, this.#context.fatal);
  }

  async #checkHealth(node: string, url: string, holdsTask: boolean): Promise<WebhookCallResult> {
    const result = await this.#getHealth(url);
    if (!result.reached || result.status !== 200 || !holdsTask) return result;
    // The worker holds a task, so find out whether it is still busy. Query /status, because some programs do not report
    // their state in /health.
    const status = await this.#call('GET', url, `/status/${node}`);
    const state = status.reached && status.status === 200 ? fieldsIn(status.text).get('status') : undefined;
    return { ...result, state: state ?? result.state };
  }

  async #register(url: string): Promise<string> {
    // `forgetAtMs` is null unless the worker was declared dead. A dead worker does not block a new registration.
    const existing = [...this.workers.known.values()].find((hook) => hook.url === url && hook.forgetAtMs === null);
    const result = await (existing === undefined ? this.#awaitHealthy(url) : this.#getHealth(url));
    if (existing !== undefined && !isDifferentProcess(result, existing)) {
      throw new OrreryError('already-registered', { url, slave_id: existing.node });
    }
    if (!result.reached || result.status !== 200) {
      throw new OrreryError('external-unhealthy', { url, reason: failureReason(result) });
    }
    this.#noteStep({ node: null, peer: url, step: 'health', ok: true });
    const node = this.#newId();
    const idResult = callResultOf(await this.#call('POST', url, `/register-slave-api/${node}`));
    if (!idResult.reached || idResult.status !== 200) {
      throw new OrreryError('external-refused', { url, slave_id: node, reason: failureReason(idResult) });
    }
    this.#noteStep({ node, peer: url, step: 'give-id', ok: true });
    // Without this, a worker that is restarted before its first health check looks like one that never reports its id.
    const health = await this.#getHealth(url);
    const knowsId = health.reached && health.id === node;
    const row = { node, url, registeredAtMs: Math.round(this.#context.clock.nowMs()), knowsId };
    await this.#service.decide((out, request) => this.workers.join(out, request, row, existing?.node ?? null));
    this.#noteStep({ node, peer: url, step: 'register', ok: true });
    return node;
  }

  /**
   * Polls /health until the worker is healthy or the timeout expires. A failure always takes the full timeout, so its
   * duration does not reveal whether the port is open, closed or filtered.
   */
  async #awaitHealthy(url: string): Promise<WebhookCallResult> {
    const endsAtMs = performance.now() + RESPONSE_TIMEOUT_MS;
    let result = await this.#getHealth(url);
    while (!result.reached || result.status !== 200) {
      await delay(Math.max(0, Math.min(HEALTH_POLL_MS, endsAtMs - performance.now())));
      const leftMs = endsAtMs - performance.now();
      if (leftMs < 1) break;
      const next = await this.#getHealth(url, leftMs);
      // A check that the deadline cut short says nothing about the worker.
      if (next.reached || performance.now() < endsAtMs - TIMER_MARGIN_MS) result = next;
    }
    return result;
  }

  async #getHealth(url: string, timeoutMs = RESPONSE_TIMEOUT_MS): Promise<WebhookCallResult> {
    return callResultOf(await this.#call('GET', url, '/health', undefined, timeoutMs));
  }

  #call(
    method: 'GET' | 'POST',
    url: string,
    path: string,
    json?: unknown,
    timeoutMs = RESPONSE_TIMEOUT_MS,
  ): Promise<WebhookResponse> {
    return this.programs.call({ method, url, path, timeoutMs, ...(json !== undefined && { json }) });
  }

  #newId(): string {
    for (;;) {
      const digits = Math.floor(this.#context.random() * 2 ** 32).toString(16);
      const id = `slave-${digits.padStart(8, '0')}`;
      if (!this.workers.known.has(id)) return id;
    }
  }

  /** Returns host:port of every known node of the cluster. */
  #nodeAddresses(): string[] {
    const { config } = this.#context;
    const { state, records } = this.#service;
    const ownPorts = [config.ORRERY_PORT_HTTP, config.ORRERY_PORT_FRAMES, config.ORRERY_PORT_PROBE];
    const addresses = [
      ...ownPorts.map((port) => `${config.ORRERY_HOST}:${port}`),
      config.ORRERY_HEADNODE ?? '',
      ...[...state.membership.members.values()].map(({ probe }) => probe),
      ...(records?.table.addresses() ?? []),
    ];
    return addresses.filter((address) => address !== '');
  }

  #noteStep(step: Omit<ExternalStep, 'atMs' | 'external'>): void {
    const atMs = Math.round(this.#context.clock.nowMs());
    this.#service.monitor.externalSteps.note({ atMs, external: 'webhook', ...step });
  }
}

/** Whether the worker was restarted, that is, a different process responds at its registered URL. */
function isDifferentProcess(result: WebhookCallResult, existing: Webhook): boolean {
  const verdict = evaluateHealth(result, existing);
  return !verdict.isHealthy && verdict.code === 'other-id';
}

function callResultOf(response: WebhookResponse): WebhookCallResult {
  if (!response.reached) return response;
  const fields = fieldsIn(response.text);
  return { reached: true, status: response.status, id: fields.get('id'), state: fields.get('state') };
}

function failureReason(result: WebhookCallResult): string {
  return result.reached ? `it answered ${result.status}` : result.reason;
}

/** Parses the text as a JSON object and returns its fields. Returns an empty map for any other text. */
function fieldsIn(text: string): Map<string, unknown> {
  try {
    const json: unknown = JSON.parse(text);
    return new Map(typeof json === 'object' && json !== null ? Object.entries(json) : []);
  } catch {
    return new Map();
  }
}
