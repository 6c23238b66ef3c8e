/**
 * Routes record requests to the shards' primaries, for the headnode and the master. It retries only when that is safe:
 * reads, requests that were definitely not applied, and writes that the store deduplicates by opId. A write without a
 * definite result at the deadline fails with `outcome-unknown`.
 */
import { ChurnMap } from '../algorithms/churn-map.ts';
import { formatTraceparent, spanIdOf } from '../../shared/algorithms/trace-context.ts';
import type { Clock, FrameConnection, Frame } from '../kit/ports.ts';
import { OrreryError, toOrreryError } from '../../shared/protocol/errors.ts';
import type { Random } from '../../shared/protocol/step.ts';
import type { StoreResponse, ClientRequest } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import type { TraceSpan } from '../../shared/protocol/traces.ts';
import type { DatanodeLinks } from './datanode-links.ts';
import { ReadGate } from './read-gate.ts';
import { fromWire, toWire } from './store-frames.ts';
import type { ViewTable } from './view-table.ts';

/** One hop of a request between two nodes, with wall-clock times in ms. */
export type RequestHop = { from: string; to: string; startMs: number; endMs: number };
/**
 * Timing data collected while a request is in flight. `sampled` is set only if the client sent a sampled traceparent; it
 * then collects the spans that the datanodes report.
 */
export type RequestTrace = { hops: RequestHop[]; attempts: number; sampled: SampledTrace | null };
export type SampledTrace = { traceId: string; rootId: string; spans: TraceSpan[] };

export type RoutingOptions = {
  node: string;
  table: ViewTable;
  links: DatanodeLinks;
  clock: Clock;
  random: Random;
};

const TIMEOUT_MS = 10_000;
/**
 * Timeout of one attempt. It is shorter than the request's timeout, to leave time for a retry if the attempt went to a
 * dead primary.
 */
const ATTEMPT_TIMEOUT_MS = 2_000;
const BACKOFF_MS_MIN = 5;
const BACKOFF_MS_MAX = 100;

/**
 * The result of one attempt: a response, or an error if none arrived. Two responses lead to a retry: `elsewhere` (the
 * node did not serve the request) and `unsure` (the write may or may not commit). An error marked `definite` means that
 * the request was not applied.
 */
type Attempt = { response: StoreResponse } | { lost: OrreryError; isWrite: boolean };

export class RoutingClient {
  readonly #options: RoutingOptions;
  /**
   * Maps the callback of each waiting request to its shard. The callback runs when that shard's view (its primary and
   * replicas) changes.
   */
  readonly #waiting = new ChurnMap<() => void, number>();
  readonly #readGates = new WeakMap<FrameConnection, ReadGate>();

  constructor(options: RoutingOptions) {
    this.#options = options;
    options.table.onChange((changed) => this.#onViews(changed));
  }

  get table(): ViewTable {
    return this.#options.table;
  }

  deadline(): number {
    return this.#options.clock.monotonicMs() + TIMEOUT_MS;
  }

  /**
   * Sends a request to a shard's primary, retrying with backoff until the response is final. Throws the primary's
   * error, or `no-primary`, `starting` or `outcome-unknown` at the deadline.
   */
  async request(
    shardOf: () => number,
    toRequest: (shard: number, epoch: number) => ClientRequest,
    deadlineMs: number,
    trace: RequestTrace,
  ): Promise<StoreResponse> {
    let isOutcomeUnknown = false;
    let backoffMs = BACKOFF_MS_MIN;
    if (this.table.size === 0) await this.waitForViews(deadlineMs);
    const shard = shardOf();
    for (;;) {
      const view = this.table.get(shard);
      const attempt = view === undefined ? null : await this.#attempt(view, toRequest, deadlineMs, trace);
      if (attempt !== null && 'response' in attempt) {
        const { response } = attempt;
        if (response.t === 'refused') throw new OrreryError(response.code, response.details);
        if (response.t !== 'elsewhere' && response.t !== 'unsure') return response;
        isOutcomeUnknown ||= response.t === 'unsure';
      } else if (attempt !== null) {
        isOutcomeUnknown ||= attempt.isWrite && !attempt.lost.definite;
      }
      if (this.#remaining(deadlineMs) <= 0) throw this.#deadlineError(shard, isOutcomeUnknown);
      await this.#waitBeforeRetry(
        shard,
        view,
        Math.min(backoffMs * (0.5 + this.#options.random()), this.#remaining(deadlineMs)),
      );
      backoffMs = Math.min(BACKOFF_MS_MAX, backoffMs * 2);
    }
  }

  /** Waits before the next attempt. Throws when the deadline has passed. */
  async backOff(shard: number, deadlineMs: number): Promise<void> {
    if (this.#remaining(deadlineMs) <= 0) throw this.#deadlineError(shard, false);
    await this.#waitBeforeRetry(shard, this.table.get(shard), BACKOFF_MS_MAX * this.#options.random());
  }

  /** Makes one attempt and records it in the counts and the trace. Returns null if there is no connection to use. */
  async #attempt(
    view: ShardView,
    toRequest: (shard: number, epoch: number) => ClientRequest,
    deadlineMs: number,
    trace: RequestTrace,
  ): Promise<Attempt | null> {
    const { shard, epoch } = view;
    const request = toRequest(shard, epoch);
    const primary = this.#serverOf(view, request);
    if (primary === null) return null;
    const connection = this.#options.links.to(primary, this.table.addressOf(primary));
    if (connection === null) return null;
    const edge = this.#options.links.edgeTo(primary);
    const startMs = this.#options.clock.nowMs();
    trace.attempts += 1;
    const exchangeId = trace.sampled === null ? '' : spanIdOf(`${trace.sampled.rootId} exchange ${trace.attempts}`);
    if (trace.sampled !== null)
      request.trace = formatTraceparent({ traceId: trace.sampled.traceId, parentId: exchangeId, sampled: true });
    edge.sent += 1;
    edge.inFlight += 1;
    const attempt = await this.#exchange(connection, shard, request, deadlineMs);
    edge.inFlight -= 1;
    const isFinal = 'response' in attempt && attempt.response.t !== 'elsewhere' && attempt.response.t !== 'unsure';
    if (isFinal) edge.ok += 1;
    else edge.failed += 1;
    const endMs = this.#options.clock.nowMs();
    trace.hops.push({ from: this.#options.node, to: primary, startMs, endMs });
    if (trace.sampled !== null) {
      const { rootId: parent, spans } = trace.sampled;
      const outcome = isFinal ? 'ok' : 'error';
      spans.push({ id: exchangeId, parent, name: 'exchange', node: primary, startMs, endMs, outcome });
      if ('response' in attempt) spans.push(...(attempt.response.spans ?? []));
    }
    if (isFinal && attempt.response.t === 'done') {
      for (const hop of attempt.response.hops ?? [])
        trace.hops.push({ from: primary, to: hop.to, startMs: hop.startMs, endMs: hop.endMs });
    }
    return attempt;
  }

  /**
   * Picks the node for a request, normally the primary. In eventual mode, a read goes to a random replica, so that
   * users can observe replication lag.
   */
  #serverOf({ primary, members }: ShardView, { t }: ClientRequest): string | null {
    if (this.table.mode !== 'eventual' || t !== 'get') return primary;
    return members[Math.floor(this.#options.random() * members.length)] ?? primary;
  }

  /**
   * Sends one attempt and resolves with its response. Resolves as `lost` if the attempt fails, or if the shard's view
   * changes before the response arrives.
   */
  #exchange(connection: FrameConnection, shard: number, request: ClientRequest, deadlineMs: number): Promise<Attempt> {
    const isWrite = request.t === 'put' || request.t === 'delete';
    return new Promise((resolve) => {
      const resolveAsLost = (error: unknown): void => resolve({ lost: toOrreryError(error), isWrite });
      let isLost = false;
      const stopWaiting = this.#onNextViewChange(shard, () => {
        isLost = true;
        resolveAsLost(new OrreryError('outcome-unknown', { reason: 'the view changed' }));
      });
      const send = (): Promise<Frame> => {
        // Check the deadline again, because a read may have waited in the `ReadGate` queue.
        const remainingMs = this.#remaining(deadlineMs);
        if (isLost || remainingMs <= 0) return Promise.reject(new OrreryError('no-primary', { shard }));
        const { head, body } = toWire(request);
        return connection.request(head, { timeoutMs: Math.min(ATTEMPT_TIMEOUT_MS, Math.max(1, remainingMs)), body });
      };
      this.#readGateOf(connection)
        .run(request, send)
        .then(
          (frame) => {
            stopWaiting();
            try {
              resolve({ response: fromWire(frame) as StoreResponse });
            } catch (error) {
              resolveAsLost(error);
            }
          },
          (error: unknown) => {
            stopWaiting();
            resolveAsLost(error);
          },
        );
    });
  }

  #readGateOf(connection: FrameConnection): ReadGate {
    let gate = this.#readGates.get(connection);
    if (gate === undefined) this.#readGates.set(connection, (gate = new ReadGate()));
    return gate;
  }

  /**
   * Waits until the shards' views (their primaries and replicas) are known. A new cluster creates them shortly after it
   * starts.
   */
  async waitForViews(deadlineMs: number): Promise<void> {
    while (this.table.size === 0) {
      const remainingMs = this.#remaining(deadlineMs);
      const blockingError = this.table.blockingError();
      if (blockingError !== null) throw blockingError;
      if (remainingMs <= 0) throw new OrreryError('starting', { node: 'The record store' });
      await new Promise<void>((resolve) => {
        const done = (): void => {
          stop();
          cancel();
          resolve();
        };
        const stop = this.table.onChange(done);
        const cancel = this.#options.clock.after(remainingMs, done);
      });
    }
  }

  /** Waits for `ms`, or until the shard's view differs from `attemptedView`. */
  #waitBeforeRetry(shard: number, attemptedView: ShardView | undefined, ms: number): Promise<void> {
    if (this.table.get(shard) !== attemptedView) return Promise.resolve();
    return new Promise((resolve) => {
      const stopWaiting = this.#onNextViewChange(shard, () => {
        cancel();
        resolve();
      });
      const cancel = this.#options.clock.after(Math.max(0, ms), () => {
        stopWaiting();
        resolve();
      });
    });
  }

  #onNextViewChange(shard: number, callback: () => void): () => void {
    this.#waiting.set(callback, shard);
    return () => this.#waiting.delete(callback);
  }

  #onViews(changed: readonly ShardView[]): void {
    const shards = new Set(changed.map(({ shard }) => shard));
    for (const [callback, shard] of this.#waiting) {
      if (!shards.has(shard)) continue;
      this.#waiting.delete(callback);
      callback();
    }
  }

  #remaining(deadlineMs: number): number {
    return deadlineMs - this.#options.clock.monotonicMs();
  }

  #deadlineError(shard: number, isOutcomeUnknown: boolean): OrreryError {
    if (isOutcomeUnknown) return new OrreryError('outcome-unknown', { reason: 'the deadline passed' });
    return new OrreryError('no-primary', { shard });
  }
}
