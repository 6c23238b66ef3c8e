/**
 * A simulated record store client. Like gateway/routing-client.ts, it sends each request to the shard's current primary
 * and retries with the same operation id. It records each operation and its outcome for the linearizability check.
 */
import { crc32c } from '../algorithms/crc32c.ts';
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import { shardOf } from '../algorithms/rendezvous.ts';
import type { FrameHead } from '../kit/ports.ts';
import type { StoreResponse, ClientRequest, HeadnodeMessage } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import { keepLinked, linksOf, type SimLink } from './adapters/exchange.ts';
import type { Host } from './host.ts';
import type { RegisterInput, RegisterOperation } from '../../shared/algorithms/register-history.ts';
import type { Boot } from './sim-node.ts';

export type StoreClientOptions = {
  headnode: string;
  shards: number;
  keys: readonly string[];
  meanGapMs: number;
  untilMs: number;
  random: SeededRandom;
  /** Returns the simulation's true time, free of clock skew, for the timestamps in the history. */
  nowMs(): number;
  history: RegisterOperation[];
  /** Counts operations by kind and outcome. */
  count(what: string): void;
  /** Reports a response that is never valid, such as a corrupt value. */
  wrong(what: string): void;
};

const DEADLINE_MS = 3_000;
const ATTEMPT_MS = 700;
const BACKOFF_MS = 60;
const POLL_VIEWS_MS = 1_000;

/** A version of a record that a client has seen. `value` is null if the record is absent. */
type ObservedVersion = { value: string | null; version: number };
type ClientOperation = {
  kind: RegisterInput['kind'];
  shard: number;
  key: string;
  value: string;
  opId: string;
  /** The version that a compare-and-set expects; null if the client has not seen the record. */
  known: ObservedVersion | null;
};
/**
 * A response that ends an operation. The client retries after `elsewhere` (not the primary; no effect) and `unsure`
 * (may have taken effect). It never requests a listing, so it never gets a `page`.
 */
type FinalResponse = Exclude<StoreResponse, { t: 'elsewhere' | 'unsure' | 'page' }>;
/**
 * How an operation ended. `response` is null after a timeout. `isInDoubt` then says whether the operation may still
 * have taken effect.
 */
type Outcome = { response: FinalResponse | null; isInDoubt: boolean };

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function bootStoreClient(options: StoreClientOptions): Boot<never> {
  return (host) => {
    new StoreClient(host, options);
    return {};
  };
}

class StoreClient {
  readonly #host: Host<never>;
  readonly #options: StoreClientOptions;
  readonly #views = new Map<number, ShardView>();
  readonly #linkTo: (node: string) => SimLink;
  /**
   * Callbacks by shard, called when the shard's view (its replica set) changes. Each interrupts the current attempt or
   * backoff.
   */
  readonly #onView = new Map<number, () => void>();
  readonly #observedVersions = new Map<string, ObservedVersion>();
  #operationCount = 0;

  constructor(host: Host<never>, options: StoreClientOptions) {
    this.#host = host;
    this.#options = options;
    const hello = () => ({ node: host.node, role: 'master' });
    this.#linkTo = linksOf(host, hello);
    const headnode = keepLinked(host, options.headnode, hello, (exchange) => {
      exchange.onFrame = (head) => this.#onHeadnodeMessage(head as unknown as HeadnodeMessage);
    });
    // Poll for the shards' views (replica sets), because the headnode's announcement of a new view may be lost.
    host.every(POLL_VIEWS_MS, () => {
      const epochSum = [...this.#views.values()].reduce((sum, { epoch }) => sum + epoch, 0);
      headnode.exchange?.send({ t: 'ask-views', epochSum });
    });
    this.#scheduleNext();
  }

  #onHeadnodeMessage(message: HeadnodeMessage): void {
    if (message.t !== 'views') return;
    for (const view of message.views) {
      if (view.epoch <= (this.#views.get(view.shard)?.epoch ?? 0)) continue;
      this.#views.set(view.shard, view);
      this.#onView.get(view.shard)?.();
    }
  }

  #scheduleNext(): void {
    const { random, meanGapMs, untilMs, nowMs } = this.#options;
    this.#host.after(random.exponential(meanGapMs), () => {
      if (nowMs() < untilMs) this.#runOperation();
    });
  }

  #runOperation(): void {
    const { random, keys, shards, nowMs, history, count } = this.#options;
    const key = random.pick(keys) ?? '';
    this.#operationCount += 1;
    const value = `${this.#host.node}#${this.#operationCount}`;
    // Test both kinds of operation id. The prefix `~` marks an id that a gateway generated for its own retries.
    const opId = `${random.chance(0.5) ? '~' : ''}${value}`;
    const known = this.#observedVersions.get(key) ?? null;
    const kind = operationKindOf(random.next(), known !== null);
    const operation: ClientOperation = { kind, shard: shardOf(key, shards), key, value, opId, known };
    const callMs = nowMs();
    this.#request(operation, this.#host.monotonicMs() + DEADLINE_MS, (outcome) => {
      const input = this.#toHistoryInput(operation, outcome);
      count(input === null ? 'not done' : `${kind} ${input.outcome}`);
      if (input !== null) history.push({ key, callMs, returnMs: input.outcome === 'info' ? Infinity : nowMs(), input });
      this.#scheduleNext();
    });
  }

  /**
   * Converts an outcome to a history entry; null if the operation definitely did not take effect. As in Jepsen, the
   * entry's outcome `info` means that the result is unknown.
   */
  #toHistoryInput(
    { kind, key, value, known }: ClientOperation,
    { response, isInDoubt }: Outcome,
  ): RegisterInput | null {
    const isRefused = response?.t === 'refused';
    if (kind === 'get')
      return response === null || isRefused ? { kind, outcome: 'info' } : this.#recordRead(key, response);
    const isDone = response?.t === 'done';
    if (isDone) this.#observedVersions.set(key, { value: kind === 'delete' ? null : value, version: response.version });
    // The cached version is stale. Forget it, so that the next compare-and-set uses a newly observed one.
    if (kind === 'compare-and-set' && isRefused) this.#observedVersions.delete(key);
    // A failed precondition stays in the history, because it is evidence of the record's value.
    const isMismatch = isRefused && response.code === 'precondition-failed';
    const wasNotApplied = response === null ? !isInDoubt : isRefused && !isMismatch;
    if (wasNotApplied) return null;
    if (kind === 'delete') return { kind, ...(response === null ? INDETERMINATE : { outcome: 'ok', existed: isDone }) };
    if (kind === 'put') return { kind, value, outcome: isDone ? 'ok' : 'info' };
    const expected = known?.value ?? null;
    if (isDone) return { kind, expected, value, outcome: 'ok' };
    return { kind, expected, value, outcome: isMismatch ? 'failed' : 'info' };
  }

  #recordRead(key: string, response: FinalResponse): RegisterInput {
    if (response.t === 'absent') {
      this.#observedVersions.set(key, { value: null, version: 0 });
      return { kind: 'get', outcome: 'ok', value: null };
    }
    if (response.t !== 'value') throw new Error(`unexpected response to a read: ${response.t}`);
    const { entry } = response;
    if (entry.key !== key) this.#options.wrong(`a read of ${key} returned the record ${entry.key}`);
    if (crc32c(entry.value) !== entry.checksum) this.#options.wrong(`the value of ${key} fails its checksum`);
    const value = decoder.decode(entry.value);
    this.#observedVersions.set(key, { value, version: entry.version });
    return { kind: 'get', outcome: 'ok', value };
  }

  /**
   * Retries until the response is final or the deadline passes. `wasInDoubt` is true if an earlier attempt may have
   * taken effect.
   */
  #request(operation: ClientOperation, deadlineMs: number, done: (outcome: Outcome) => void, wasInDoubt = false): void {
    const { shard } = operation;
    const view = this.#views.get(shard);
    const retryOrGiveUp = (mayHaveHappened: boolean) => {
      const isInDoubt = wasInDoubt || mayHaveHappened;
      if (this.#host.monotonicMs() >= deadlineMs) done({ response: null, isInDoubt });
      else this.#backOff(shard, view, () => this.#request(operation, deadlineMs, done, isInDoubt));
    };
    const exchange = view?.primary ? this.#linkTo(view.primary).exchange : null;
    if (view === undefined || exchange === null) {
      retryOrGiveUp(false);
      return;
    }
    // A new view, a timeout or a lost connection abandons the attempt, and leaves its outcome in doubt.
    const endWait = this.#untilView(shard, () => retryOrGiveUp(true));
    const timeoutMs = Math.min(ATTEMPT_MS, Math.max(1, deadlineMs - this.#host.monotonicMs()));
    const onResponse = (head: FrameHead) => {
      const { re: _, ...reply } = head as unknown as StoreResponse & { re: number };
      endWait(() => {
        if (reply.t === 'elsewhere' || reply.t === 'unsure') retryOrGiveUp(reply.t === 'unsure');
        else if (reply.t === 'page') throw new Error('received a listing that was not requested');
        else done({ response: reply, isInDoubt: false });
      });
    };
    exchange.request(requestOf(operation, view.epoch), timeoutMs, onResponse, () => endWait());
  }

  /** Calls `retry` after a backoff, or as soon as the shard has a newer view than `attemptedView`. */
  #backOff(shard: number, attemptedView: ShardView | undefined, retry: () => void): void {
    if (this.#views.get(shard) !== attemptedView) {
      this.#host.after(0, retry);
      return;
    }
    const endWait = this.#untilView(shard, retry);
    this.#host.after(BACKOFF_MS * (0.5 + this.#options.random.next()), () => endWait());
  }

  /**
   * Waits for the shard's view to change, then calls `onChange`. The returned function ends the wait early: it calls
   * `instead`, which defaults to `onChange`. Only one callback runs, and only once.
   */
  #untilView(shard: number, onChange: () => void): (instead?: () => void) => void {
    let isOver = false;
    const endWait = (instead = onChange) => {
      if (isOver) return;
      isOver = true;
      this.#onView.delete(shard);
      instead();
    };
    this.#onView.set(shard, () => endWait());
    return endWait;
  }
}

/**
 * Maps a random number in [0, 1) to a kind of operation. A compare-and-set is chosen only if the client has already
 * seen a version of the record.
 */
function operationKindOf(draw: number, hasObservedVersion: boolean): RegisterInput['kind'] {
  if (draw < 0.45) return 'get';
  if (draw < 0.55) return 'delete';
  return draw < 0.75 && hasObservedVersion ? 'compare-and-set' : 'put';
}

const INDETERMINATE = { outcome: 'info', existed: null } as const;

function requestOf(
  { kind, shard, key, value, opId, known }: ClientOperation,
  epoch: number,
): FrameHead & ClientRequest {
  if (kind === 'get') return { t: 'get', shard, epoch, key };
  if (kind === 'delete') return { t: 'delete', shard, epoch, key, opId };
  const put = { t: 'put', shard, epoch, key, contentType: 'text/plain', opId, value: encoder.encode(value) } as const;
  if (kind === 'put' || known === null) return put;
  return { ...put, precondition: known.value === null ? { match: 'none' } : { match: [known.version] } };
}
