/** Creates the request log entries of one connection. Pure. */
import { textAt, type DecodedRequests } from './decoders/decoder.ts';
import type { FlowCounts } from './flow-counts.ts';
import type { Packet } from './packet.ts';
import type { LoggedRequest, RequestLog } from './request-log.ts';
import { isTouch } from './touches.ts';
import { traceIn } from './trace-ids.ts';
import { hashOf, writeOf } from './writes.ts';

/**
 * If a request starts within this time after connecting or after a PREPARE, that setup counts toward its duration. The
 * limit is generous, to allow for busy machines.
 */
const SETUP_US_MAX = 1_000_000;
/** Number of leading bytes of a request that are searched for trace headers. */
const HEAD_BYTES_MAX = 8_192;

export class ConnectionLog {
  /** Time of the SYN, kept until the first request; 0 afterwards, or if the connection predates the capture. */
  connectStartUs = 0;
  readonly #flow: FlowCounts;
  readonly #callerPort: number;
  readonly #log: RequestLog;
  /**
   * The previous log entry, if its request only prepared a statement. The request that executes the statement inherits
   * its start time and trace.
   */
  #preparation: LoggedRequest | undefined;

  constructor(flow: FlowCounts, callerPort: number, log: RequestLog) {
    this.#flow = flow;
    this.#callerPort = callerPort;
    this.#log = log;
  }

  /**
   * Creates an entry for each request in the segment.
   * @param isBlocking whether the requests may wait indefinitely on a healthy connection
   */
  addRequests(
    { bytes, payloadStart, payloadEnd, atUs }: Packet,
    decoded: DecodedRequests | null,
    isBlocking: boolean,
  ): LoggedRequest[] {
    // A segment without decoded commands counts as one unnamed request.
    const commands = decoded?.commands?.length ? decoded.commands : [null];
    // Search for a trace header only if the segment holds a single request. With several, the header could belong to
    // any of them.
    const head =
      commands.length === 1 ? textAt(bytes, payloadStart, Math.min(payloadEnd, payloadStart + HEAD_BYTES_MAX)) : '';
    const entries = commands.map((command, index) => {
      const trace = decoded?.traces === undefined ? traceIn(head) : (decoded.traces[index] ?? null);
      const statement = decoded?.queries?.[index]?.statement ?? null;
      // A request is identified by its connection and start time, so requests in one segment start 1 µs apart.
      const entry = this.#add({ command, statement, trace }, atUs + index, isBlocking);
      if (decoded !== null) this.#markWrite(entry, decoded, index);
      return entry;
    });
    if (decoded?.isPreparation === true) [this.#preparation] = entries;
    return entries;
  }

  /** Creates an entry without a command, for a connection attempt or a handshake that began at `startUs`. */
  addConnecting(startUs: number): LoggedRequest {
    return this.#add({ command: null, statement: null, trace: null }, startUs, false);
  }

  #markWrite({ request }: LoggedRequest, decoded: DecodedRequests, index: number): void {
    const write = writeOf(this.#flow.protocol, decoded, index);
    if (write !== null) request.write = write;
    if (write === 'idempotent' && isTouch(decoded, index, request.sentUs / 1_000)) request.isTouch = true;
    const content = write === 'once' ? decoded.contentOf?.(index) : null;
    if (content) request.hash = hashOf(this.#log.salt, content);
  }

  #add(
    { command, statement, trace }: Pick<LoggedRequest['request'], 'command' | 'statement' | 'trace'>,
    sentUs: number,
    isBlocking: boolean,
  ): LoggedRequest {
    const { direction, peer, port } = this.#flow.name;
    const prepared = this.#preparation?.request;
    // If a PREPARE or a SYN came just before the request, use its time as the request's start.
    const isPrepared = prepared?.command === command && sentUs - (prepared.endedUs ?? -Infinity) < SETUP_US_MAX;
    const followsConnect = sentUs - this.connectStartUs < SETUP_US_MAX;
    const unpreparedStartUs = followsConnect ? Math.min(sentUs, this.connectStartUs) : sentUs;
    const startUs = isPrepared ? prepared.startUs : unpreparedStartUs;
    this.connectStartUs = 0;
    this.#preparation = undefined;
    const { protocol } = this.#flow;
    const request = {
      direction,
      peer,
      port,
      callerPort: this.#callerPort,
      protocol,
      command,
      statement,
      startUs,
      sentUs,
    };
    return this.#log.begin({ ...request, trace: trace ?? (isPrepared ? prepared.trace : null) }, isBlocking);
  }
}
