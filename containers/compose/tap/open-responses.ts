/**
 * Tracks one connection's unfinished responses, and counts a failure when the server cuts one off. In a multiplexed
 * protocol such as HTTP/2, each response is identified by a `stream` id. Pure.
 */
import type { DecodedResponses } from './decoders/decoder.ts';
import type { FlowCounts } from './flow-counts.ts';
import { STALL_US, type LoggedRequest } from './request-log.ts';

const STREAMS_MAX = 256;

/**
 * An unfinished response. `isError` is true if it was already counted as failed. `logged` is its request log entry,
 * present only while request logging is on.
 */
export type OpenResponse = { command: string | null; isError: boolean; logged: LoggedRequest | undefined };

export class OpenResponses {
  readonly #flow: FlowCounts;
  /**
   * The latest response, if the protocol is not multiplexed. In such a protocol, all earlier responses are already
   * complete.
   */
  #latest: OpenResponse | null = null;
  readonly #streams = new Map<number, OpenResponse>();
  #midFrameUs: number | null = null;

  constructor(flow: FlowCounts) {
    this.#flow = flow;
  }

  setLatest(response: OpenResponse | null): void {
    if (this.#latest?.logged !== undefined) this.#latest.logged.midFrameUs = null;
    this.setIncomplete(false);
    this.#latest = response;
  }

  /**
   * Marks the latest response's log entry as incomplete or complete. An incomplete entry is held back from reports,
   * because the response may still fail.
   */
  setIncomplete(isIncomplete: boolean): void {
    if (this.#latest?.logged !== undefined) this.#latest.logged.isIncomplete = isIncomplete;
  }

  /** Notes when the callee's data ended inside a frame, which holds up all open responses. Null if it did not. */
  setMidFrame(atUs: number | null): void {
    if (atUs === null && this.#midFrameUs === null) return;
    this.#midFrameUs = atUs;
    for (const { logged } of this.#open) if (logged !== undefined) logged.midFrameUs = atUs;
  }

  /** In a multiplexed protocol, `#latest` is complete if any stream is open. */
  get #open(): OpenResponse[] {
    return this.#streams.size > 0 || this.#latest === null ? [...this.#streams.values()] : [this.#latest];
  }

  /**
   * Logs that the caller gave up on stalled responses: those on `streams`, or all. A caller may abandon a flowing
   * download for reasons of its own.
   */
  abandon(atUs: number, streams?: readonly number[]): void {
    if (atUs - (this.#midFrameUs ?? atUs) < STALL_US) return;
    const abandoned = streams?.flatMap((stream) => this.#streams.get(stream) ?? []) ?? this.#open;
    for (const { logged } of abandoned)
      if (logged) Object.assign(logged.request, { outcome: 'gave-up', endedUs: atUs });
    if (streams === undefined) this.clear();
    for (const stream of streams ?? []) this.#remove(stream);
  }

  addStream(stream: number, response: OpenResponse): void {
    if (response.logged !== undefined) response.logged.isIncomplete = true;
    this.#streams.set(stream, response);
    if (this.#streams.size > STREAMS_MAX) this.#remove(this.#streams.keys().next().value ?? stream);
  }

  /**
   * Completes the streams that the server ended normally. Counts a failure for each stream that it reset mid-response.
   */
  endStreams(
    decoded: Pick<DecodedResponses, 'ended' | 'truncated'> | null | undefined,
    atUs: number,
    weight: number,
  ): void {
    for (const { stream, isError } of decoded?.ended ?? []) {
      const request = this.#remove(stream)?.logged?.request;
      if (request === undefined) continue;
      request.endedUs = atUs;
      if (isError) request.outcome = 'error';
    }
    for (const stream of decoded?.truncated ?? []) this.#fail(this.#remove(stream), atUs, weight);
  }

  /**
   * Fails all incomplete responses, because the server closed the connection.
   * @returns whether any response was incomplete
   */
  truncate(isIncomplete: (stream?: number) => boolean, atUs: number, weight: number): boolean {
    const incomplete = [...this.#streams].flatMap(([stream, response]) => (isIncomplete(stream) ? [response] : []));
    const isMidFrame = this.#midFrameUs !== null && this.#streams.size === 0;
    if (this.#latest !== null && (isMidFrame || isIncomplete())) incomplete.push(this.#latest);
    for (const response of incomplete) this.#fail(response, atUs, weight);
    this.clear();
    return incomplete.length > 0;
  }

  clear(): void {
    this.setLatest(null);
    for (const stream of this.#streams.keys()) this.#remove(stream);
  }

  #remove(stream: number): OpenResponse | undefined {
    const response = this.#streams.get(stream);
    this.#streams.delete(stream);
    if (response?.logged !== undefined)
      Object.assign(response.logged, { isOver: true, isIncomplete: false, midFrameUs: null });
    return response;
  }

  #fail(response: OpenResponse | undefined, atUs: number, weight: number): void {
    if (response === undefined || response.isError) return;
    const { command, logged } = response;
    this.#flow.counts.errors += weight;
    if (command !== null) this.#flow.commands.addResponse(command, { latencyUs: null, isError: true }, weight);
    if (logged !== undefined) Object.assign(logged.request, { outcome: 'reset', endedUs: atUs });
  }
}
