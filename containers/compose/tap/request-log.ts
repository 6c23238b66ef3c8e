/** Records individual requests with their times and outcomes, while request logging is on. Pure. */
import type {
  TapFlow,
  TapOutcome,
  TapReport,
  TapRequestLine,
  TapRequests,
  TapWrite,
} from '../../shared/protocol/tap.ts';
import type { Packet } from './packet.ts';
import { w3cTraceIdOf } from './trace-ids.ts';

/** Requests in flight for longer than this are reported as `waiting`. */
const WAITING_US = 1_000_000;
/** A response has stalled if it pauses inside a frame for this long. */
export const STALL_US = 100_000;
/** A response is complete after this much silence, unless its protocol marks the end. */
const QUIET_US = 500_000;
/**
 * Maximum time that a request with an incomplete response is kept out of reports. The response may yet be cut off,
 * which makes the request a failure. The limit is needed because event streams never complete.
 */
const INCOMPLETE_US = 5_000_000;
/**
 * Maximum number of logged requests, including those in flight. Enough for 50,000 requests per second, even if a report
 * is late.
 */
const CAPACITY = 25_000;

/** One observed request. Times are in µs since the epoch. */
type Request = Pick<TapFlow, 'direction' | 'peer' | 'port' | 'protocol'> & {
  callerPort: number;
  command: string | null;
  statement: string | null;
  trace: string | null;
  /** When the request began, including the time to connect. */
  startUs: number;
  /** Time of the request's last byte. */
  sentUs: number;
  /** Time of the response's first byte. */
  responseStartUs: number | null;
  /** Time of the response's last byte. */
  endedUs: number | null;
  outcome: TapOutcome;
  status: number | null;
  errorCode?: string;
  isCut?: true;
  isUnserved?: true;
  isStalled?: true;
  write?: TapWrite;
  isTouch?: true;
  hash?: string;
};

export type LoggedRequest = {
  readonly request: Request;
  /** The response is complete. */
  isOver: boolean;
  /** The protocol says that more of the response must follow. */
  isIncomplete: boolean;
  /** When the response's latest bytes arrived, if they ended inside a frame; otherwise null. */
  midFrameUs: number | null;
  /** Whether the request normally blocks, like a read from an empty queue. It is not reported while in flight. */
  isBlocking: boolean;
};

export class RequestLog {
  /** The key for hashing writes. */
  salt = '';
  #isOn = false;
  #requests = new Set<LoggedRequest>();
  #dropped = 0;

  get isOn(): boolean {
    return this.#isOn;
  }

  switch(isOn: boolean, salt = ''): void {
    this.salt = salt;
    this.#isOn = isOn;
    this.#requests.clear();
    this.#dropped = 0;
  }

  begin(
    request: Omit<Request, 'outcome' | 'status' | 'responseStartUs' | 'endedUs'>,
    isBlocking: boolean,
  ): LoggedRequest {
    const waiting: Request = { ...request, responseStartUs: null, endedUs: null, outcome: 'waiting', status: null };
    const logged = { request: waiting, isOver: false, isIncomplete: false, midFrameUs: null, isBlocking };
    if (this.#requests.size < CAPACITY) this.#requests.add(logged);
    else this.#dropped += 1;
    return logged;
  }

  fail(logged: LoggedRequest, outcome: TapOutcome, endedUs: number): void {
    Object.assign(logged.request, { outcome, endedUs });
    logged.isOver = true;
  }

  /** Ends the requests in the packet that was just added, which a fault replaced with a reset. */
  markUnserved(packet: Packet): void {
    const [peer, callerPort] = [
      packet.addressText(packet.peer),
      packet.isOutgoing ? packet.localPort : packet.peerPort,
    ];
    for (const logged of this.#requests) {
      const { request } = logged;
      if (request.sentUs < packet.atUs || request.callerPort !== callerPort || request.peer !== peer) continue;
      request.isUnserved = true;
      this.fail(logged, 'reset', request.sentUs);
    }
  }

  /** Drops a request whose outcome is unknown. */
  forget(logged: LoggedRequest): void {
    this.#requests.delete(logged);
  }

  /** Returns the requests that finished since the last report, and those that have been in flight for a long time. */
  take(nowUs: number): Required<Pick<TapReport, 'requests' | 'requestsLeftOut'>> {
    const groups = new Map<string, TapRequests>();
    for (const logged of this.#requests) {
      const { request, isOver, isIncomplete, midFrameUs, isBlocking } = logged;
      const { outcome, responseStartUs, endedUs, sentUs } = request;
      // The caller of a response that has stalled is still waiting.
      if (midFrameUs !== null && nowUs - midFrameUs >= WAITING_US) {
        request.isStalled = true;
        addToGroup({ ...request, outcome: 'waiting', status: null, responseStartUs: null, endedUs: null }, groups);
      }
      if (midFrameUs !== null && nowUs - midFrameUs >= STALL_US) continue;
      if ((isIncomplete || midFrameUs !== null) && nowUs - (responseStartUs ?? sentUs) < INCOMPLETE_US) continue;
      if (outcome === 'waiting') {
        if (!isBlocking && nowUs - sentUs >= WAITING_US) addToGroup(request, groups);
      } else if (isOver || nowUs - (endedUs ?? sentUs) >= QUIET_US) {
        addToGroup(request, groups);
        this.#requests.delete(logged);
      }
    }
    const requestsLeftOut = this.#dropped;
    this.#dropped = 0;
    return { requests: [...groups.values()], requestsLeftOut };
  }
}

/** Adds the request to the group of requests that differ only in caller port, times and trace id. */
function addToGroup(request: Request, groups: Map<string, TapRequests>): void {
  const { direction, peer, port, protocol, command, statement, outcome, status, callerPort, startUs, trace } = request;
  const offsetUs = (us: number | null): number | null => us && Math.round(us - startUs);
  const key = `${direction} ${peer} ${port} ${protocol} ${outcome} ${status} ${request.errorCode} ${request.isCut} ${request.isUnserved} ${request.isStalled} ${request.write} ${request.isTouch} ${command} ${statement}`;
  let group = groups.get(key);
  if (group === undefined) {
    group = { direction, peer, port, protocol, command, outcome, ...(status !== null && { status }), each: [] };
    if (statement !== null) group.statement = statement;
    if (request.errorCode) group.errorCode = request.errorCode;
    if (request.write) group.write = request.write;
    if (request.isTouch) group.isTouch = true;
    if (request.isCut) group.isCut = true;
    if (request.isUnserved) group.isUnserved = true;
    if (request.isStalled) group.isStalled = true;
    groups.set(key, group);
  }
  const times = [offsetUs(request.sentUs) ?? 0, offsetUs(request.responseStartUs), offsetUs(request.endedUs)] as const;
  const line: TapRequestLine = [callerPort, Math.round(startUs), ...times];
  if (trace !== null) {
    const w3cId = w3cTraceIdOf(trace);
    // Two optional fields: the trace id, and whether that id is in the W3C format.
    line[5] = w3cId ?? trace;
    if (w3cId !== null) line[6] = true;
  }
  if (request.hash !== undefined) line[7] = request.hash;
  group.each.push(line);
}
