/**
 * Tests a consistency guarantee: concurrent clients write to and read from a service, and `GuaranteeWatch` checks each
 * response. When stopped, the clients read every written key once more (the final read) to detect lost writes.
 */
import { randomInt } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { createRandom, type SeededRandom } from '#algorithms/seeded-random.ts';
import { messageOf } from '#protocol/errors.ts';
import { GuaranteeWatch, RUN_MAX } from '#core/shared/guarantees/guarantee-watch.ts';
import { type GuaranteeResult, lastResponse, type Violation } from '#core/shared/guarantees/guarantee-result.ts';
import { type Guarantee, setupRequestsOf } from '#core/shared/guarantees/guarantee.ts';
import { type ServiceGuarantee, withRequests } from '#core/shared/guarantees/built-in-guarantees.ts';
import { fillRequest, type ParsedResponse, requestsOf } from '#core/shared/guarantees/request-text.ts';
import { type GuaranteeProtocol, protocolOf, withoutCredentials } from '#core/shared/guarantees/target-address.ts';
import type { Connection, OutgoingRequest } from './connection.ts';

type WatchGuaranteeOptions = {
  /**
   * Resolves a target to a connection. Called again after each failed request, because the service may have moved. Also
   * called periodically if the target is a store role such as `leader`. If several nodes have that role, prefers the
   * node `connectedTo`.
   */
  connect(target: string, protocol: GuaranteeProtocol, connectedTo: string | null): Promise<Connection>;
  /** Seed for the clients' requests and pauses. Runs may still differ, because the service's timing varies. */
  seed: number;
  /** Called at most once, as soon as a violation is found. */
  onViolation(violation: Violation): void;
};

export type RunningWatch = {
  /**
   * Resolves once a client has read back a written value. Also resolves if a target's address cannot be determined, or
   * if the test ends.
   */
  ready: Promise<void>;
  /** Stops writing, reads every written key again, and resolves with the verdict. */
  stop(): Promise<GuaranteeResult>;
  /**
   * Ends the test without reading the written keys back, so the guarantee cannot pass. Also interrupts a `stop` in
   * progress.
   */
  abort(reason: string): Promise<GuaranteeResult>;
};

/**
 * The final read, which verifies all written keys, gives up after this long without progress. `#isOver` extends the
 * limit by the guarantee's `timeout` and `within` settings.
 */
const FINAL_READ_STALL_MS = 15_000;
/** How long a client sleeps when it has no operation to send, and between requests during the final read. */
const SHORT_PAUSE_MS = 5;
const SETUP_RETRY_MS = 500;
/** How long a client caches which node has a store role, such as `leader`. */
const ROLE_TTL_MS = 250;

/**
 * One simulated client. `isSticky` matters when a store has two leaders: a sticky client stays with the old leader,
 * while other clients move to the new one. Both sides of a partition then receive writes.
 */
type ClientState = {
  isSticky: boolean;
  connections: Map<string, { connection: Connection; sinceMs: number }>;
};

export function watchGuarantee(spec: Guarantee, options: WatchGuaranteeOptions): RunningWatch {
  return new Clients(withRequests(spec), options);
}

class Clients implements RunningWatch {
  readonly #guarantee: ServiceGuarantee;
  readonly #options: WatchGuaranteeOptions;
  readonly #watch: GuaranteeWatch;
  readonly #ready = Promise.withResolvers<void>();
  readonly #stopping = new AbortController();
  readonly #done: Promise<unknown>;
  /** The targets to which no request has succeeded yet, each with its last response. */
  readonly #unreached: Map<string, string | null>;
  /**
   * When the final read last made progress: the time when it started or last verified a key. Infinity until `stop`
   * starts the final read.
   */
  #progressMs = Infinity;
  #abortReason: string | null = null;
  #setupFailure: string | null = null;

  constructor(guarantee: ServiceGuarantee, options: WatchGuaranteeOptions) {
    this.#guarantee = guarantee;
    this.#options = options;
    const random = createRandom(options.seed);
    this.#watch = new GuaranteeWatch({ guarantee, random: random.split('watch'), run: 1 + randomInt(RUN_MAX) });
    const targets = [guarantee.target].flat();
    this.#unreached = new Map(targets.map((target) => [target, null]));
    const runClients = () =>
      Promise.all(
        Array.from({ length: guarantee.clients }, (_, index) => {
          // Clients and targets are paired round-robin. With 2 clients and 3 targets, the first client alternates
          // between targets 0 and 2; with 3 clients and 2 targets, the first and the third client share target 0.
          const assigned = targets.filter((__, at) => at % guarantee.clients === index % targets.length);
          const name = `client ${index + 1}`;
          // Alternate between sticky and non-sticky clients for each target (see `ClientState`).
          const isSticky = Math.floor(index / targets.length) % 2 === 0;
          return this.#runClient(name, { isSticky, connections: new Map() }, assigned, random.split(name));
        }),
      );
    const hasSetup = setupRequestsOf(guarantee).length > 0;
    const running = hasSetup ? this.#runSetup(targets[0] ?? '').then(runClients) : runClients();
    this.#done = running.finally(this.#ready.resolve);
  }

  get ready(): Promise<void> {
    return this.#ready.promise;
  }

  async stop(): Promise<GuaranteeResult> {
    if (!this.#stopping.signal.aborted) this.#progressMs = nowMs();
    this.#watch.finish();
    this.#stopping.abort();
    await this.#done;
    const unreachedReason = this.#describeUnreachedTarget();
    const result = this.#watch.result(this.#abortReason ?? unreachedReason);
    return this.#setupFailure === null ? result : { ...result, reason: this.#setupFailure };
  }

  abort(reason: string): Promise<GuaranteeResult> {
    this.#abortReason ??= reason;
    return this.stop();
  }

  /** Describes the first target to which no request has succeeded; undefined if every target was reached. */
  #describeUnreachedTarget(): string | undefined {
    const [unreached] = this.#unreached;
    if (unreached === undefined) return undefined;
    const [target, response] = unreached;
    return `No request to ${withoutCredentials(target)} succeeded.${lastResponse(response)}`;
  }

  /** Whether the clients should exit: the test was aborted, or the final read has finished or stalled. */
  #isOver(): boolean {
    const guarantee = this.#guarantee;
    const stallMs = FINAL_READ_STALL_MS + guarantee.timeout + ('within' in guarantee ? guarantee.within : 0);
    return this.#abortReason !== null || this.#watch.isFinished() || nowMs() > this.#progressMs + stallMs;
  }

  /** Sends each setup request until it succeeds or the watch is stopped, because the service may still be starting. */
  async #runSetup(target: string): Promise<void> {
    const client: ClientState = { isSticky: false, connections: new Map() };
    for (const request of setupRequestsOf(this.#guarantee)) {
      const description = { request };
      const filled = fillRequest(protocolOf(target, request), description, '', null);
      do {
        const { outcome, note } = await this.#send(client, target, { ...filled, description, role: 'write' });
        this.#setupFailure = outcome.kind === 'done' ? null : `A setup request failed.${lastResponse(note ?? 'none')}`;
        if (this.#setupFailure !== null) await this.#idle(SETUP_RETRY_MS);
        if (this.#stopping.signal.aborted) return;
      } while (this.#setupFailure !== null);
    }
  }

  async #runClient(name: string, client: ClientState, targets: readonly string[], random: SeededRandom): Promise<void> {
    const meanPauseMs = (this.#guarantee.clients / this.#guarantee.rate) * 1_000;
    const { write, read } = requestsOf(this.#guarantee);
    for (let sent = 0; !this.#isOver();) {
      const startedMs = nowMs();
      const pending = this.#watch.next(name, startedMs);
      if (pending === null) {
        await this.#idle(SHORT_PAUSE_MS);
        continue;
      }
      // Reconnect for the final read, so that it reaches the current leader. A deposed leader may still hold writes
      // that the cluster has lost, and reading from it would hide the loss.
      if (pending.isFinalRead) client.connections.clear();
      const target = targets[sent % targets.length] ?? '';
      // An operation without a written value is a read.
      const isWrite = pending.operation.written !== null;
      // `role` is the kind of request, which tells the parser how to read the response. It is unrelated to store roles
      // such as `leader`.
      const role = isWrite ? 'write' : this.#guarantee.kind;
      const response = await this.#send(client, target, {
        ...pending.request,
        description: isWrite ? write : read,
        role,
      });
      sent += 1;
      const endedMs = nowMs();
      if (response.outcome.kind === 'done') this.#unreached.delete(target);
      else if (this.#unreached.has(target)) this.#unreached.set(target, response.note ?? 'none');
      // `keysReadAtEnd` counts the keys that the final read has verified.
      const keysReadBefore = this.#watch.keysReadAtEnd;
      const violation = this.#watch.ended(pending, response, endedMs);
      if (this.#watch.keysReadAtEnd > keysReadBefore) this.#progressMs = endedMs;
      // `isWorking` is true once a write has been read back.
      if (this.#watch.isWorking) this.#ready.resolve();
      if (violation !== null) this.#options.onViolation(violation);
      // Sleep for an exponentially distributed time, so that requests arrive as a Poisson process. Subtract the time
      // that the request took.
      await this.#idle(Math.max(0, random.exponential(meanPauseMs) - (endedMs - startedMs)));
    }
  }

  async #send(
    client: ClientState,
    target: string,
    request: Omit<OutgoingRequest, 'timeoutMs'>,
  ): Promise<ParsedResponse> {
    let connection: Connection;
    try {
      connection = await this.#connectionOf(client, target, request.command.system);
    } catch (error) {
      client.connections.delete(target);
      this.#ready.resolve();
      return { outcome: { kind: 'refused' }, note: `no address: ${withoutCredentials(messageOf(error))}` };
    }
    const response = await connection.send({ ...request, timeoutMs: this.#guarantee.timeout });
    if (response.outcome.kind !== 'done') client.connections.delete(target);
    return { ...response, target: connection.roleHolder ?? withoutCredentials(target) };
  }

  /**
   * Returns the client's cached connection to `target`, or a new one. If the target is a store role such as `leader`,
   * the connection is reused for only ROLE_TTL_MS, because the role may move to another node.
   */
  async #connectionOf(
    { isSticky, connections }: ClientState,
    target: string,
    protocol: GuaranteeProtocol,
  ): Promise<Connection> {
    const cached = connections.get(target);
    const roleHolder = cached?.connection.roleHolder ?? null;
    if (cached !== undefined && (roleHolder === null || nowMs() - cached.sinceMs < ROLE_TTL_MS))
      return cached.connection;
    const connection = await this.#options.connect(target, protocol, isSticky ? roleHolder : null);
    connections.set(target, { connection, sinceMs: nowMs() });
    return connection;
  }

  /** Sleeps for `ms`. Once the test is stopping, sleeps only briefly, so that the final read is fast. */
  #idle(ms: number): Promise<void> {
    return pause(ms, undefined, { signal: this.#stopping.signal }).catch(() => pause(SHORT_PAUSE_MS));
  }
}

/** Wall clock that never runs backwards. */
const nowMs = (): number => performance.timeOrigin + performance.now();
