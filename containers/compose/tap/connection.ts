/**
 * One observed connection: turns its segments into requests, responses and pushed messages.
 *
 *   caller ──► request ──► PendingRequests ◄── response ◄── callee
 *                                         pushed message ◄─┘ when no request is pending
 *
 * A protocol's decoder classifies each segment; its `streams` are the request ids of a multiplexed protocol. Without a
 * decoder, a change of direction or a pause starts a new message. If the connection turns out to replicate a database,
 * it has no more requests, and `#replication` counts all further segments.
 *
 * Counts go to the `flow` (all connections with this peer and server port), scaled by the sampling `weight`. Pure.
 */
import type { TapOutcome } from '../../shared/protocol/tap.ts';
import { ConnectionHeartbeats } from './connection-heartbeats.ts';
import { ConnectionLog } from './connection-log.ts';
import type { Decoder, DecodedRequests } from './decoders/decoder.ts';
import { protocolOf } from './decoders/protocols.ts';
import type { FlowCounts } from './flow-counts.ts';
import { Handshake, WAIT_US_MIN } from './handshake.ts';
import { isKeepAlive } from './keep-alives.ts';
import { MessageStarts } from './message-starts.ts';
import type { Packet } from './packet.ts';
import { PendingRequests } from './pending-requests.ts';
import { ProtocolDetector } from './protocol-detector.ts';
import type { Relaying } from './relaying.ts';
import { StreamCounter } from './replication/stream-counter.ts';
import type { RequestLog } from './request-log.ts';
import { TcpSequence } from './tcp-sequence.ts';

/** Some servers send a banner (greeting) first, as MySQL does. The caller is expected to reply within this time. */
const GREETING_US = 1_000_000;

/** State shared by all connections of the observed container. */
export type Shared = { readonly relaying: Relaying; readonly log: RequestLog };
type ConnectionInfo = { flow: FlowCounts; isCallerLocal: boolean; callerPort: number };

export class Connection {
  readonly flow: FlowCounts;
  readonly isCallerLocal: boolean;
  readonly entries: ConnectionLog;
  lastSeenUs = 0;
  /** Capture window in which this connection was last seen. Packets may be missed between sampled windows. */
  sample = 0;
  /** Time of the SYN while the handshake is in progress; 0 once the connection is established. */
  openingUs = 0;
  /** Sequence number of the SYN; -1 if the connection was opened before the capture began. */
  synSequence = -1;
  /** Bit mask of the ends that sent FIN: 1 for the observed container, 2 for the peer. */
  finished = 0;
  /**
   * Set when either end closes. `outcome` applies to the requests still pending and depends on which end closed first.
   * `isCounted` is true if the close was already counted as a failure.
   */
  #closed: { outcome: TapOutcome; atUs: number; isCounted: boolean } | null = null;
  readonly #shared: Shared;
  readonly pending: PendingRequests;
  readonly #callerStarts = new MessageStarts();
  readonly #calleeStarts = new MessageStarts();
  readonly #callerSequence = new TcpSequence();
  readonly #calleeSequence = new TcpSequence();
  readonly #detector: ProtocolDetector;
  readonly #handshake: Handshake;
  readonly #heartbeats: ConnectionHeartbeats;
  #decoder: Decoder | null = null;
  #replication: StreamCounter | null = null;
  /** Whether the callee sent the latest data, so that the caller's next segment starts a new request. */
  #isAfterResponse = true;
  /** Whether the callee has ever responded. In an unknown protocol, later requests then expect a response too. */
  #hasResponded = false;
  #hasCalleeData = false;
  #hasUnsolicitedData = false;
  /** Whether the callee has pushed messages. Undecoded caller messages may then be acknowledgements, not requests. */
  #hasPushed = false;
  #hasCallerData = false;
  #callerMessages = 0;
  /** The callee's first segment, if it sent first: a banner if the caller replies in time, else a pushed message. */
  #greeting: { weight: number; atUs: number } | null = null;
  /** Set when the number of responses is uncertain. The caller's next request then clears all pending requests. */
  #hasInexactCount = false;
  /** When the callee sent a TLS segment that could be either the response or a TLS session ticket; otherwise 0. */
  #tentativeResponseUs = 0;

  constructor({ flow, isCallerLocal, callerPort }: ConnectionInfo, shared: Shared) {
    this.flow = flow;
    this.isCallerLocal = isCallerLocal;
    this.entries = new ConnectionLog(flow, callerPort, shared.log);
    this.#shared = shared;
    this.pending = new PendingRequests(flow, shared.log);
    this.#detector = new ProtocolDetector(flow);
    this.#handshake = new Handshake(flow, this.entries, shared.log);
    this.#heartbeats = new ConnectionHeartbeats(flow.beats);
  }

  /** Handles the SYN-ACK. If this server is known to send a greeting, starts timing the wait for it. */
  establish(atUs: number): void {
    if (this.flow.hasGreeting && !this.#hasCalleeData) this.#handshake.start(atUs);
  }

  /** Handles a gap in the capture: gives up on pending requests, whose responses may have been missed. */
  interrupt(atUs: number, weight: number): void {
    this.pending.lastGapUs = atUs;
    this.pending.loseAll(weight);
    this.#isAfterResponse = true;
    this.#handshake.cancel();
    this.#replication?.miss();
    for (const isOfCaller of [true, false]) this.#decoder?.miss?.(isOfCaller);
  }

  /** Handles a segment or datagram with a payload. */
  add(packet: Packet, weight: number): void {
    const isOfCaller = packet.isOutgoing === this.isCallerLocal;
    if (this.flow.name.transport === 'tcp') {
      const order = (isOfCaller ? this.#callerSequence : this.#calleeSequence).advance(packet);
      if (order === 'duplicate') return;
      if (order === 'after gap') this.#handleGap(isOfCaller, packet.atUs, weight);
      this.#heartbeats.addData(isOfCaller ? 'caller' : 'callee', packet.atUs);
    }
    this.flow.counts[isOfCaller ? 'requestBytes' : 'responseBytes'] += packet.payloadBytes * weight;
    if (!isOfCaller) this.#handshake.cancel();
    if (this.#replication === null) this.#detectReplication(isOfCaller, packet);
    if (this.#replication !== null) return this.#replication.add(isOfCaller, packet, weight);
    if (this.#decoder === null && this.#consumeKeepAlive(isOfCaller, packet)) return;
    (isOfCaller ? this.#calleeStarts : this.#callerStarts).interrupt();
    if (isOfCaller) this.#onCallerData(packet, weight);
    else this.#onCalleeData(packet, weight);
    // Patroni manages PostgreSQL clusters, so all its traffic counts as health checks by a cluster member.
    const monitoring = this.flow.client === 'Patroni' ? 'member' : this.#decoder?.monitoring?.();
    if (monitoring) this.flow.purpose.noteMonitoring(monitoring, packet.atUs);
    if (this.#shared.log.isOn) this.pending.noteProgress(this.#decoder, packet, isOfCaller);
  }

  /** Applies timeouts and adds this connection's in-flight requests to the flow's count. Call it before each report. */
  report(nowUs: number): void {
    // If the caller has not replied to the callee's first segment in time, count that segment as a pushed message.
    if (this.#greeting !== null && nowUs - this.#greeting.atUs >= GREETING_US) this.#countGreetingAsPush();
    if (this.#handshake.checkStalled(nowUs)) this.flow.waiting += 1;
    if (this.isWaiting)
      this.flow.waiting += this.#decoder === null ? Number(this.#expectsResponse) : this.pending.countWithoutResponse;
  }

  /** Handles the first FIN or RST from either end, which determines the outcome of the pending requests. */
  close({ isOutgoing, atUs, sequence, payloadBytes }: Packet, weight: number): void {
    if (this.#closed !== null) return;
    const isOfCaller = isOutgoing === this.isCallerLocal;
    // If the FIN or RST has a sequence number beyond the captured data, the rest of the response may have been missed.
    const isInSequence = this.#calleeSequence.hasReached(sequence + payloadBytes);
    const isIncomplete = (stream?: number) => this.#decoder?.isIncomplete?.(stream) === true;
    const isTruncated = !isOfCaller && isInSequence && this.pending.responses.truncate(isIncomplete, atUs, weight);
    const outcome = isOfCaller ? 'gave-up' : 'reset';
    const wasStalled = this.#handshake.close(outcome, atUs, weight);
    this.#closed = { outcome, atUs, isCounted: isTruncated || wasStalled };
    this.#replication?.close();
    if (isOfCaller) this.pending.responses.abandon(atUs);
    // Without a decoder, it is unknown whether the last message needed a response. If the caller waited a long time
    // before closing, assume that it did.
    this.pending.expectsResponses ||= isOfCaller && this.#expectsResponse && !this.#hasPushed && this.hasWaited(atUs);
  }

  /** Whether the latest request has waited long enough that a FIN means a timeout rather than a TCP half-close. */
  hasWaited(nowUs: number): boolean {
    return nowUs - this.pending.lastSentUs >= WAIT_US_MIN;
  }

  end(weight: number): void {
    this.#handshake.cancel();
    this.#settleTentative(weight);
    this.pending.end(this.#closed?.outcome ?? null, this.#closed?.atUs ?? 0, weight);
  }

  /**
   * Whether a TCP reset counts as a failure. A callee's reset does. A caller's reset counts only mid-request, because
   * some callers routinely reset idle connections. Unanswered requests, if there are any, are counted instead.
   */
  isFailure({ isOutgoing }: Packet): boolean {
    if (this.pending.countWithoutResponse > 0 || this.#closed?.isCounted || this.#decoder?.isClosing?.() === true)
      return false;
    return isOutgoing !== this.isCallerLocal || (this.isWaiting && !this.#isAfterResponse);
  }

  /**
   * Guesses whether the callee will respond, for connections without a decoder. True if it has responded on this
   * connection before. For a new connection, an earlier response from the same peer and port is enough.
   */
  get #expectsResponse(): boolean {
    return this.#hasResponded || (this.flow.hasResponded && this.synSequence !== -1 && this.#callerMessages <= 1);
  }

  get isWaiting(): boolean {
    return !this.pending.isEmpty;
  }

  logAttempt(outcome: 'refused' | 'unanswered', atUs: number): void {
    const { log } = this.#shared;
    if (log.isOn) log.fail(this.entries.addConnecting(this.openingUs), outcome, atUs);
  }

  /** Handles a gap in the segments captured from one end. */
  #handleGap(isOfCaller: boolean, atUs: number, weight: number): void {
    if (this.#replication !== null) return this.#replication.miss();
    this.#decoder?.miss?.(isOfCaller);
    const { hasRequestIds } = this.pending;
    // The gap may hide a whole request. It also breaks the matching of responses, unless they carry request ids.
    if (isOfCaller && this.#isAfterResponse && !hasRequestIds) this.flow.counts.unclear += weight;
    if (!isOfCaller) this.pending.lastGapUs = atUs;
    if (hasRequestIds) return;
    this.#isAfterResponse = !isOfCaller;
    this.pending.loseAll(weight);
  }

  #detectReplication(isOfCaller: boolean, packet: Packet): void {
    const stream = isOfCaller || this.pending.isEmpty ? this.#detector.findStream(isOfCaller, packet) : undefined;
    if (stream === undefined) return;
    this.pending.endResponses();
    this.pending.clear();
    this.#handshake.cancel();
    this.#greeting = null;
    this.#replication = new StreamCounter(stream, this.flow, this.#heartbeats);
  }

  /** Returns whether the segment is a keepalive. Keepalives are also passed to the heartbeat detector. */
  #consumeKeepAlive(isOfCaller: boolean, packet: Packet): boolean {
    const { bytes, payloadStart, payloadEnd } = packet;
    if (this.flow.name.transport === 'udp' || !isKeepAlive(isOfCaller, bytes, payloadStart, payloadEnd)) return false;
    this.#heartbeats.addMessage(isOfCaller ? 'caller' : 'callee', packet);
    this.#hasCalleeData ||= !isOfCaller;
    return true;
  }

  /**
   * Whether this segment starts a new message. If the decoder cannot see message boundaries, it sets `startsAfter`: a
   * message then starts after a pause and, if the value is `response`, also after a response.
   */
  #startsMessage(decoded: DecodedRequests | null, isAfterPause: boolean): boolean {
    if (this.#decoder === null || decoded?.startsAfter === 'response')
      return isAfterPause || this.#isAfterResponse || this.flow.name.transport === 'udp';
    return decoded !== null && (isAfterPause || decoded.startsAfter === undefined);
  }

  #onCallerData(packet: Packet, weight: number): void {
    const { flow } = this;
    const { bytes, payloadStart, payloadEnd, payloadBytes, atUs } = packet;
    this.#hasCallerData = true;
    const isReplyToGreeting = this.#greeting !== null;
    this.#greeting = null;
    if (this.#detector.examineRequest(packet)) this.#switchDecoder();
    const decoded = this.#decoder?.request(bytes, payloadStart, payloadEnd, payloadBytes) ?? null;
    const isAfterPause = this.#callerStarts.next(atUs, payloadBytes);
    this.#settleTentative(weight);
    // The segment holds no request. On a new connection, treat it as a login and time the wait for the reply.
    if (decoded === 'ignore') {
      flow.hasGreeting ||= isReplyToGreeting;
      const isLogin = this.synSequence !== -1 && !this.#hasCalleeData && this.#callerMessages === 0;
      return isLogin ? this.#handshake.start(atUs) : undefined;
    }
    this.#handshake.cancel();
    flow.counts.unclear += (decoded?.unclear ?? 0) * weight;
    this.pending.abort(decoded?.aborted, 'gave-up', atUs, weight);
    if (decoded?.count === 0) return;
    if (!this.#startsMessage(decoded, isAfterPause)) {
      // The segment continues the current request. Latency is measured from the request's last byte.
      if (!this.#isAfterResponse) this.pending.extend(atUs);
      return this.#heartbeats.extendMessage(payloadBytes);
    }
    const hasLostCount = this.#hasInexactCount && this.#isAfterResponse && decoded?.streams === undefined;
    if (this.#decoder === null || hasLostCount) {
      this.pending.clear();
      this.#hasInexactCount = false;
    }
    this.pending.endResponses();
    this.#isAfterResponse = false;
    const count = decoded?.count ?? 1;
    this.#callerMessages += 1;
    if (decoded?.isPreparation !== true) flow.addRequests(count, decoded?.commands, weight);
    if (this.#decoder !== null) flow.purpose.noteCall(atUs);
    this.#noteHeartbeat(packet, decoded);
    const isPartlyCaptured = payloadEnd - payloadStart < payloadBytes;
    this.#hasInexactCount ||= count > 1 && isPartlyCaptured;
    this.#addPending(packet, decoded, weight);
    // Record the inbound request, so that an outbound request right after it can be recognized as proxied. Skip
    // undecoded messages, which may not expect a response.
    if (!this.isCallerLocal && this.#decoder !== null) this.#shared.relaying.noteInbound(this, atUs);
  }

  /** Passes a request to the heartbeat detector. In a database protocol, only server-to-server heartbeats count. */
  #noteHeartbeat(packet: Packet, decoded: DecodedRequests | null): void {
    const { flow } = this;
    const protocol = protocolOf(flow.protocol);
    const isOfMember = this.#decoder?.monitoring?.() === 'member';
    if (this.isCallerLocal) flow.noteRelayed(!isOfMember && this.#shared.relaying.isLikely(packet.atUs));
    if (protocol?.isStore !== true) this.#heartbeats.addMessage('caller', packet, decoded?.commands?.[0]);
    else if (isOfMember && decoded?.commands?.includes(protocol.heartbeatCommand ?? ''))
      this.#heartbeats.addHeartbeat('caller', packet.atUs);
  }

  /** Logs the segment's requests, and queues those that expect a response. */
  #addPending(packet: Packet, decoded: DecodedRequests | null, weight: number): void {
    const { atUs } = packet;
    // A blocking request, such as a long poll, may wait forever. If the request could not be decoded, treat it as
    // blocking unless earlier responses suggest that the callee will respond.
    const isContentKnown = decoded !== null && decoded.startsAfter === undefined;
    const isBlocking = isContentKnown ? !decoded.isTimed : !this.#expectsResponse;
    const logged = this.#shared.log.isOn ? this.entries.addRequests(packet, decoded, isBlocking) : [];
    const expectedResponses = decoded?.streams?.length ?? decoded?.expectedResponses ?? decoded?.count ?? 1;
    if (expectedResponses === 0 || decoded?.streams !== undefined)
      for (const entry of logged.slice(expectedResponses)) {
        entry.request.outcome = 'sent';
        entry.isOver = true;
      }
    if (decoded?.streams !== undefined) this.pending.addStreams(decoded, decoded.streams, logged, atUs, weight);
    else if (expectedResponses > 0) {
      const outstanding = expectedResponses;
      this.pending.add({ decoded, sentUs: atUs, expectedResponses, outstanding, hasResponse: false, logged });
    }
  }

  #onCalleeData(packet: Packet, weight: number): void {
    const { flow } = this;
    const { bytes, payloadStart, payloadEnd, payloadBytes, atUs } = packet;
    const isAfterPause = this.#calleeStarts.next(atUs, payloadBytes);
    if (this.pending.isEmpty) return this.#onUnsolicitedData(packet, isAfterPause, weight);
    this.#hasCalleeData = true;
    const response = this.#decoder?.response(bytes, payloadStart, payloadEnd, payloadBytes) ?? null;
    if (this.#decoder !== null && response === null) return this.pending.extendResponse(atUs);
    // `isTentative` is defined only if the segment looks like a TLS session ticket. If it is true, the segment could
    // also be the response, so remember its time. If it is false, the segment is not the response.
    this.#tentativeResponseUs = response?.isTentative === true ? atUs : 0;
    if (response?.isTentative !== undefined) return;
    this.#isAfterResponse = true;
    this.#hasResponded = true;
    flow.hasResponded = true;
    if (response?.isExact === false) {
      this.#hasInexactCount = true;
      this.pending.lastGapUs = atUs;
    }
    flow.counts.errors += (response?.errors ?? 0) * weight;
    flow.counts.unclear += (response?.unclear ?? 0) * weight;
    flow.addPushed(response?.messages?.length ?? 0, response?.messages, weight);
    flow.addFailures(response?.failed, weight);
    if (response?.streams === undefined) this.pending.settle(response, atUs, weight);
    else this.pending.settleStreams(response.streams, atUs, weight);
    this.pending.responses.endStreams(response, atUs, weight);
    this.pending.abort(response?.aborted, 'reset', atUs, weight);
    if (response?.isUpgrade !== true) return;
    this.#detector.reset();
    this.#switchDecoder();
    // After an upgrade to WebSocket, either end may send messages that need no response.
    this.#hasPushed = true;
  }

  /** Counts a tentative response as the real one. Called when the caller sends more or the connection ends. */
  #settleTentative(weight: number): void {
    if (this.#tentativeResponseUs === 0) return;
    this.pending.settle(null, this.#tentativeResponseUs, weight);
    this.#tentativeResponseUs = 0;
    this.#isAfterResponse = true;
  }

  /** Handles callee data while no request is pending: a pushed message, or the rest of a response. */
  #onUnsolicitedData(packet: Packet, isAfterPause: boolean, weight: number): void {
    const { flow } = this;
    const { bytes, payloadStart, payloadEnd, payloadBytes, atUs } = packet;
    if (this.#detector.examinePush(packet)) this.#switchDecoder();
    const pushed = this.#decoder?.unsolicited?.(bytes, payloadStart, payloadEnd, payloadBytes);
    flow.counts.errors += (pushed?.errors ?? 0) * weight;
    flow.addPushed(pushed?.messages?.length ?? 0, pushed?.messages, weight);
    flow.addFailures(pushed?.failed, weight);
    this.pending.responses.endStreams(pushed, atUs, weight);
    const isMessage = isAfterPause && (this.#decoder === null || pushed?.mayBeMessage === true);
    // If the connection predates the capture, the first data seen may be the rest of an earlier response.
    const isRemainder = this.synSequence === -1 && !this.#hasCalleeData;
    this.#hasCalleeData = true;
    const isFirst = !this.#hasCallerData && !this.#hasUnsolicitedData;
    this.#hasUnsolicitedData = true;
    if (!isMessage || isRemainder) this.pending.extendResponse(atUs);
    else if (isFirst) this.#greeting = { weight, atUs };
    else {
      this.#countGreetingAsPush();
      this.#hasPushed = true;
      flow.addPushed(1, [], weight);
    }
    // Do not look for heartbeats in database traffic. This connection's protocol is unknown if it was opened before the
    // capture began, so check `flow.protocol`, which all connections with this peer and port share.
    if (protocolOf(flow.protocol)?.isStore !== true && (this.#decoder === null || !this.#isAfterResponse))
      this.#heartbeats.addMessage('callee', packet);
  }

  /** Counts the callee's first segment as a pushed message, once it is clear that it was not a server banner. */
  #countGreetingAsPush(): void {
    if (this.#greeting !== null) this.flow.addPushed(1, [], this.#greeting.weight);
    this.#greeting = null;
  }

  #switchDecoder(): void {
    // Discard pending undecoded messages, such as a PING, because they may never get a response.
    if (this.#decoder === null) this.pending.clear();
    this.#decoder = this.#detector.decoder;
    this.pending.expectsResponses = this.#decoder !== null;
  }
}
