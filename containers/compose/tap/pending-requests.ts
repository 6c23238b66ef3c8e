/**
 * FIFO of one connection's requests in flight. Matches responses to them, in order or by `stream` id in a multiplexed
 * protocol, and counts the outcomes. Counts are scaled by the sampling `weight`. Pure.
 *
 * - A request with `isTimed` false, such as a long poll, has no latency. Its missing response is not an error.
 * - A response may pass unseen in a *capture gap* (packets that the tap missed). Requests sent before the gap
 *   therefore count as `unclear` rather than failed.
 * - A *preparation* is a request that only prepares an SQL statement.
 */
import type { TapOutcome } from '../../shared/protocol/tap.ts';
import type { Decoder, DecodedResponses, DecodedRequests } from './decoders/decoder.ts';
import type { FlowCounts } from './flow-counts.ts';
import { OpenResponses } from './open-responses.ts';
import type { Packet } from './packet.ts';
import type { LoggedRequest, RequestLog } from './request-log.ts';

/** Maximum number of pending entries. Large enough for Redis clients, which pipeline over one shared connection. */
const PENDING_MAX = 256;
/**
 * A request sent before a capture gap is evicted once it has been pending this long. Its response is assumed to have
 * been lost in the gap.
 */
const LATE_US = 5_000_000;
/** Fits in any receive window. A longer response may stall only because its caller does not read it. */
const WINDOW_BYTES_MIN = 32_768;

/** The requests of one segment, or a single request in a multiplexed protocol. */
export type PendingRequest = {
  decoded: DecodedRequests | null;
  /** Time of the last request byte. */
  sentUs: number;
  /** Total number of responses expected. */
  expectedResponses: number;
  /** Number of responses that have not arrived yet. */
  outstanding: number;
  hasResponse: boolean;
  /** A response has started but not ended. */
  isResponseStarted?: boolean;
  stream?: number;
  command?: string | null;
  /** One entry per request, while request logging is on. */
  logged: LoggedRequest[];
};

type Result = { isError: boolean; status: number | null; errorCode: string | undefined };

export class PendingRequests {
  /** Whether the pending requests are known to need a response. If not, a missing response is not a failure. */
  expectsResponses = false;
  /** The latest time at which responses may have been missed. */
  lastGapUs = 0;
  readonly responses: OpenResponses;
  readonly #flow: FlowCounts;
  readonly #log: RequestLog;
  #pending: PendingRequest[] = [];
  /** Logged requests whose responses have started and may still receive more bytes. */
  #responded: LoggedRequest[] = [];
  /** Logged requests of a multiplexed protocol whose responses started in the latest segment. */
  #respondedStreams: LoggedRequest[] = [];
  /** Bytes that the callee has sent since the caller last sent any. Counted only for the request log. */
  #calleeBytes = 0;

  constructor(flow: FlowCounts, log: RequestLog) {
    this.#flow = flow;
    this.#log = log;
    this.responses = new OpenResponses(flow);
  }

  get isEmpty(): boolean {
    return this.#pending.length === 0;
  }

  /** When the newest pending request was sent; Infinity if there is none. */
  get lastSentUs(): number {
    return this.#pending.at(-1)?.sentUs ?? Infinity;
  }

  /** Whether responses carry request ids. */
  get hasRequestIds(): boolean {
    return this.#pending[0]?.stream !== undefined;
  }

  /** Number of requests that definitely have no response yet. Excludes requests sent before the last capture gap. */
  get countWithoutResponse(): number {
    return this.#countMissingResponses(this.#pending.filter(({ sentUs }) => sentUs > this.lastGapUs));
  }

  add(pending: PendingRequest): void {
    if (this.#pending.length < PENDING_MAX) this.#pending.push(pending);
    else for (const logged of pending.logged) this.#log.forget(logged);
  }

  /**
   * Adds requests of a multiplexed protocol, one for each stream id. Evicts the oldest requests on overflow. Also
   * evicts old requests whose responses may have been lost in a capture gap.
   */
  addStreams(
    decoded: DecodedRequests,
    streams: readonly number[],
    logged: LoggedRequest[],
    sentUs: number,
    weight: number,
  ): void {
    for (const [index, stream] of streams.entries()) {
      const command = decoded.commands?.[index] ?? null;
      const logEntries = logged.slice(index, index + 1);
      this.#pending.push({
        decoded,
        sentUs,
        expectedResponses: 1,
        outstanding: 1,
        hasResponse: false,
        stream,
        command,
        logged: logEntries,
      });
    }
    const isMissed = (entry: PendingRequest) => entry.sentUs <= Math.min(this.lastGapUs, sentUs - LATE_US);
    const firstKeptIndex = this.#pending.findIndex((entry) => !isMissed(entry));
    const evictCount = Math.max(firstKeptIndex, this.#pending.length - PENDING_MAX);
    if (evictCount > 0) this.#countAsUnclear(this.#pending.splice(0, evictCount), weight);
  }

  /** Updates the send time when more bytes of the newest request arrive. */
  extend(atUs: number): void {
    const last = this.#pending.at(-1);
    if (last === undefined) return;
    last.sentUs = atUs;
    for (const { request } of last.logged) request.sentUs = atUs;
  }

  /** Discards pending requests without counting an outcome. */
  clear(): void {
    for (const { logged } of this.#pending.splice(0)) this.#finish(logged, null, 0);
  }

  /** Discards all pending requests after a capture gap, and counts their outcome as unclear. */
  loseAll(weight: number): void {
    this.#countAsUnclear(this.#pending.splice(0), weight);
  }

  /** Handles the end of the connection: unanswered requests count as errors, or as unclear after a capture gap. */
  end(outcome: TapOutcome | null, atUs: number, weight: number): void {
    this.endResponses();
    this.responses.clear();
    const pending = this.#pending.splice(0);
    const isAfterLastGap = ({ sentUs }: PendingRequest) => sentUs > this.lastGapUs;
    this.#flow.counts.errors += this.#countMissingResponses(pending.filter(isAfterLastGap)) * weight;
    this.#countAsUnclear(
      pending.filter((entry) => !isAfterLastGap(entry)),
      weight,
    );
    for (const entry of pending.filter(isAfterLastGap)) {
      if (entry.decoded?.isPreparation === true && !entry.hasResponse) this.#countPreparation(entry.decoded, weight);
      this.#finish(entry.logged, this.expectsResponses ? outcome : null, atUs);
    }
  }

  /** Notes in the request log how far the open responses have come. */
  noteProgress(decoder: Decoder | null, { payloadBytes, atUs }: Packet, isOfCaller: boolean): void {
    this.responses.setIncomplete(decoder?.isIncomplete?.() === true);
    this.#calleeBytes = isOfCaller ? 0 : this.#calleeBytes + payloadBytes;
    if (isOfCaller) return;
    // Otherwise the frame may start the next response, whose request is reported as waiting anyway.
    const isOfOpenResponse = decoder?.owesBytes?.() === true && this.#pending[0]?.hasResponse !== false;
    this.responses.setMidFrame(isOfOpenResponse && this.#calleeBytes < WINDOW_BYTES_MIN ? atUs : null);
  }

  /** Updates the end time when more bytes of the latest response arrive. */
  extendResponse(atUs: number): void {
    for (const { request } of this.#responded) request.endedUs = atUs;
  }

  /**
   * Marks the responses in progress as complete. Called when a new request or response begins, or the connection ends.
   */
  endResponses(): void {
    for (const logged of this.#responded) logged.isOver = true;
    this.#responded = [];
  }

  /** Marks the latest segment's responses as cut by a fault. They keep their outcome, although their ends are lost. */
  cutResponses(): void {
    for (const { request } of [...this.#responded, ...this.#respondedStreams]) request.isCut = true;
    this.responses.clear();
  }

  /**
   * Matches a segment's in-order responses to the oldest pending requests. A null `response` means that the segment was
   * not decoded; it counts as one successful response.
   */
  settle(response: DecodedResponses | null, atUs: number, weight: number): void {
    const { count = 1, errors = 0, failures, statuses, errorCodes } = response ?? {};
    let matched = 0;
    this.endResponses();
    for (let [head] = this.#pending; head !== undefined; [head] = this.#pending) {
      const completed = Math.min(head.outstanding, count - matched);
      const offset = matched;
      const resultAt = (index: number): Result => ({
        isError: failures?.[offset + index] ?? errors > 0,
        status: statuses?.[offset + index] ?? null,
        errorCode: errorCodes?.[offset + index],
      });
      this.#respond(head, completed, resultAt, atUs, weight);
      matched += completed;
      if (head.outstanding > 0) return;
      this.#pending.shift();
      if (matched >= count) return;
    }
  }

  /**
   * Records responses to the oldest pending entry. `completed` is the number of complete responses, or 0 if a response
   * has only started.
   */
  #respond(
    head: PendingRequest,
    completed: number,
    resultAt: (index: number) => Result,
    atUs: number,
    weight: number,
  ): void {
    const { decoded, sentUs, outstanding, expectedResponses, isResponseStarted = false, logged } = head;
    if (decoded?.isPreparation === true && !resultAt(0).isError) return this.#settlePreparation(head, completed, atUs);
    if (decoded?.isPreparation === true) this.#countPreparation(decoded, weight);
    // Latency is measured to the first byte of the response.
    const startedCount = isResponseStarted ? completed - 1 : Math.max(1, completed);
    const latencyUs = decoded?.isTimed === false ? null : Math.max(0, atUs - sentUs);
    if (latencyUs !== null && startedCount > 0) this.#flow.addLatency(latencyUs, startedCount * weight);
    const names = decoded?.commands ?? [];
    const requestCount = Math.max(names.length, logged.length);
    // The requests at indices `from` to `until` (exclusive) get their results now. Normally each request has its own
    // response, in order. If the counts differ, all requests get the first response's result, and later responses are
    // skipped.
    const sharesResponse = requestCount !== expectedResponses;
    const sharingCount = head.hasResponse ? 0 : requestCount;
    const from = sharesResponse ? 0 : expectedResponses - outstanding;
    const until = sharesResponse ? sharingCount : from + Math.max(1, completed);
    for (let index = from; index < until; index += 1) {
      const result = resultAt(sharesResponse ? 0 : index - from);
      const { isError } = result;
      // The latency of a response that began in an earlier segment is already recorded.
      const startsNow = !isResponseStarted || index > from;
      const name = names[index];
      if (name !== undefined)
        this.#flow.commands.addResponse(name, { latencyUs: startsNow ? latencyUs : null, isError }, weight);
      const entry = logged[index];
      this.responses.setLatest({ command: name ?? null, isError, logged: entry });
      if (entry === undefined) continue;
      logResponse(entry, result, atUs);
      this.#responded.push(entry);
    }
    head.isResponseStarted = completed === 0;
    head.hasResponse = true;
    head.outstanding -= completed;
  }

  /**
   * Handles a successfully prepared statement. It does not count as a request, so it is removed from the request log.
   */
  #settlePreparation(preparation: PendingRequest, completed: number, atUs: number): void {
    for (const logged of preparation.logged) {
      logged.request.endedUs = atUs;
      this.#log.forget(logged);
    }
    this.responses.setLatest(null);
    preparation.hasResponse = true;
    preparation.outstanding -= completed;
  }

  /**
   * Counts a failed PREPARE as a request. Normally a prepared statement is counted when it is executed, but this one
   * never will be.
   */
  #countPreparation({ count, commands }: DecodedRequests, weight: number): void {
    this.#flow.addRequests(count, commands, weight);
  }

  /** Matches responses to pending requests by id. */
  settleStreams(streams: Required<DecodedResponses>['streams'], atUs: number, weight: number): void {
    this.#respondedStreams = [];
    for (const { stream, isError, isOpen = false, status = null, errorCode } of streams) {
      const index = this.#pending.findIndex((entry) => entry.stream === stream);
      const [head] = index === -1 ? [] : this.#pending.splice(index, 1);
      if (head === undefined) continue;
      const latencyUs = head.decoded?.isTimed === false ? null : Math.max(0, atUs - head.sentUs);
      if (latencyUs !== null) this.#flow.addLatency(latencyUs, weight);
      if (isError) this.#flow.counts.errors += weight;
      if (head.command) this.#flow.commands.addResponse(head.command, { latencyUs, isError }, weight);
      const [logged] = head.logged;
      if (logged !== undefined) {
        logResponse(logged, { isError, status, errorCode }, atUs);
        logged.isOver = !isOpen;
        this.#respondedStreams.push(logged);
      }
      const response = { command: head.command ?? null, isError, logged };
      if (isOpen) this.responses.addStream(stream, response);
      else this.responses.setLatest(response);
    }
  }

  /**
   * Removes the pending requests on these streams, which the caller or callee cancelled, and counts each as an error.
   */
  abort(streams: readonly number[] | undefined, outcome: TapOutcome, atUs: number, weight: number): void {
    if (streams === undefined || streams.length === 0) return;
    if (outcome === 'gave-up') this.responses.abandon(atUs, streams);
    const isAborted = ({ stream = -1 }: PendingRequest) => streams.includes(stream);
    const aborted = this.#pending.filter(isAborted);
    this.#pending = this.#pending.filter((entry) => !isAborted(entry));
    this.#flow.counts.errors += aborted.length * weight;
    for (const { logged } of aborted) this.#finish(logged, outcome, atUs);
  }

  #countAsUnclear(pending: readonly PendingRequest[], weight: number): void {
    this.#flow.counts.unclear += this.#countMissingResponses(pending) * weight;
    for (const { logged } of pending) this.#finish(logged, null, 0);
  }

  /** Finishes these request log entries. With a null `outcome`, unanswered requests are dropped from the log. */
  #finish(requests: readonly LoggedRequest[], outcome: TapOutcome | null, atUs: number): void {
    for (const logged of requests) {
      const isWaiting = logged.request.outcome === 'waiting';
      if (isWaiting && (outcome === null || logged.isBlocking)) this.#log.forget(logged);
      else if (isWaiting) Object.assign(logged.request, { outcome, endedUs: atUs });
      logged.isOver = true;
    }
  }

  #countMissingResponses(pending: readonly PendingRequest[]): number {
    const unanswered = pending.filter(({ decoded, hasResponse }) => !hasResponse && decoded?.isTimed !== false);
    return this.expectsResponses ? unanswered.reduce((sum, { outstanding }) => sum + outstanding, 0) : 0;
  }
}

function logResponse({ request }: LoggedRequest, { isError, status, errorCode }: Result, atUs: number): void {
  if (errorCode !== undefined) request.errorCode ??= errorCode;
  request.status ??= status;
  // Keep the earliest time, because a response may span several segments.
  request.responseStartUs ??= atUs;
  request.endedUs = atUs;
  if (request.outcome !== 'error') request.outcome = isError ? 'error' : 'answered';
}
