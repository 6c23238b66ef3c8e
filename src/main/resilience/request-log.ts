/** Keeps the last few minutes of a project's requests and messages, with container names replaced by service names. */
import { OUTSIDE, type Connection } from '#core/compose/traffic.ts';
import type { ObservedRequest } from '#core/compose/requests.ts';
import { requestKey } from '#core/requests/observed-calls.ts';
import {
  connectionKey,
  endedMs,
  failureRatio,
  isOnEdge,
  startedIn,
  startedMs,
  type MessageBatch,
  type ServiceEdge,
  type TimeRange,
} from '#core/resilience/evidence.ts';
import type { TrafficSample } from '#core/resilience/steady-state.ts';
import { patternOf, type Flow, type TrafficPattern } from '#core/resilience/traffic-pattern.ts';

/**
 * How long requests are kept. It exceeds the longest check: a hang on a connection that is used once a minute, plus the
 * wait for its recovery.
 */
const RETENTION_MS = 360_000;

/** A request that began up to this long before a fault may still be affected by it. */
const LEAD_IN_MS = 5_000;

/** A call that waits this long without any fault counts as a long poll. */
const LONG_POLL_MS = 5_000;
/**
 * A request in flight is reported again several times a second. If its reports stop for this long, the tap that
 * captured it is assumed to have exited.
 */
const REPEATED_WITHIN_MS = 3_000;
const UNDECODED: ReadonlySet<string> = new Set(['tcp', 'tls', 'udp']);

export type EdgeTraffic = ServiceEdge & {
  protocol: ObservedRequest['protocol'];
  traffic: TrafficPattern;
  failureRatio: number;
};

type ServiceOf = (node: string) => string;

export class RequestLog {
  readonly #requests = new Map<string, ObservedRequest>();
  /**
   * Pairs of services whose traffic the caller's tap reports. The caller's reports are preferred to the callee's,
   * because they include the network latency.
   */
  readonly #seenByCaller = new Set<string>();
  /**
   * Pairs of services whose traffic the callee's tap reports. Only the callee's tap can show that a message arrived.
   */
  readonly #seenByCallee = new Set<string>();
  #messages: MessageBatch[] = [];
  /** For each connection between containers, the cumulative message counts from the previous call to `addCounted`. */
  readonly #totals = new Map<string, Record<MessageBatch['flow'], number>>();
  /** Connections on which a response has been seen. */
  readonly #withResponses = new Set<string>();
  /** When each request in flight was last reported. */
  readonly #lastReportedAtMs = new Map<string, number>();
  readonly #protocols = new Map<string, EdgeTraffic['protocol']>();
  readonly #ignored = new Set<string>();
  #newestMs = 0;

  /** @param serviceOf maps a container to its service, so that all replicas of a service count as one */
  add(requests: readonly ObservedRequest[], serviceOf: ServiceOf): void {
    for (const observed of requests) {
      const request = { ...observed, from: serviceOf(observed.from), to: serviceOf(observed.to) };
      const { from, to, port, seenBy, outcome } = request;
      (seenBy === 'caller' ? this.#seenByCaller : this.#seenByCallee).add(`${from}→${to}`);
      // The outcome `sent` marks a one-way message. Both taps may report it, so count only the callee's report if the
      // callee has a tap. Skip a message that went to the callee's old address (`isAstray`).
      if (outcome === 'sent' && (seenBy === 'callee' || !this.#seenByCallee.has(`${from}→${to}`)) && !request.isAstray)
        this.#messages.push({ from, to, port, flow: 'sent', atMs: startedMs(request), count: 1 });
      const key = requestKey(request);
      if (outcome === 'answered') this.#withResponses.add(connectionKey(request));
      if (outcome === 'waiting') this.#lastReportedAtMs.set(key, Date.now());
      else this.#lastReportedAtMs.delete(key);
      // Reinserting keeps the map in order of last report, which eviction relies on.
      this.#requests.delete(key);
      this.#requests.set(key, request);
      this.#newestMs = Math.max(this.#newestMs, startedMs(request));
    }
    for (const [key, request] of this.#requests) {
      if (startedMs(request) > this.#newestMs - RETENTION_MS) break;
      this.#requests.delete(key);
    }
  }

  /**
   * Records messages for which taps report only a count: server pushes, and one-way messages in an unknown protocol
   * such as StatsD. Messages counted since the previous call get the timestamp `atMs`.
   */
  addCounted(connections: readonly Connection[], serviceOf: ServiceOf, atMs: number): void {
    for (const connection of connections) {
      const { port, transport, protocol, requests, pushed, failed } = connection;
      const edge = { from: serviceOf(connection.from), to: serviceOf(connection.to), port };
      const key = `${connectionKey(connection)}/${transport}`;
      const totals = { pushed, sent: requests - pushed - failed };
      const previous = this.#totals.get(key) ?? totals;
      this.#totals.set(key, totals);
      this.#protocols.set(connectionKey(edge), protocol);
      // Count the caller's messages here only if the protocol is unknown and the connection has had no responses.
      // Otherwise `add` receives them individually.
      const isOneWay = UNDECODED.has(protocol) && !this.#withResponses.has(connectionKey(edge));
      for (const flow of isOneWay ? (['pushed', 'sent'] as const) : (['pushed'] as const)) {
        const count = totals[flow] - previous[flow];
        if (count > 0) this.#messages.push({ ...edge, flow, atMs, count });
      }
    }
    // Evict messages only once the oldest is twice as old as `RETENTION_MS`, so that the list is seldom copied.
    if ((this.#messages[0]?.atMs ?? atMs) < atMs - 2 * RETENTION_MS)
      this.#messages = this.messages(atMs - RETENTION_MS);
  }

  /**
   * Returns a connection's long polls: the commands that have been in flight for at least `LONG_POLL_MS`. Call it only
   * while traffic is normal, because any call can wait that long during a fault.
   */
  longPolls(edge: ServiceEdge, nowMs: number): Set<string | null> {
    const commands = [...this.#lastReportedAtMs].flatMap(([key, reportedMs]) => {
      const call = this.#requests.get(key);
      if (call === undefined || !isOnEdge(edge, call) || nowMs - reportedMs > REPEATED_WITHIN_MS) return [];
      // A call without a command name cannot be told apart from other calls, so skip it. The exception is HTTP/2, where
      // such a call is a stream that was opened before the capture began.
      const isKnown = call.command !== null || call.protocol === 'http2';
      return isKnown && nowMs - startedMs(call) >= LONG_POLL_MS ? [call.command] : [];
    });
    return new Set(commands);
  }

  /** Excludes a connection from all results, because it does not carry application calls. */
  ignore(edge: ServiceEdge): void {
    this.#ignored.add(connectionKey(edge));
  }

  /**
   * Returns the requests that ended after `startMs`, and those that began after `startMs` and are still in flight. Each
   * request is listed once: from the caller's tap if it reports this pair of services, otherwise from the callee's.
   * Messages that expect no response are not included.
   */
  since(startMs: number): ObservedRequest[] {
    return [...this.#requests.values()].filter(
      (request) =>
        (endedMs(request) ?? startedMs(request)) >= startMs &&
        request.outcome !== 'sent' &&
        (request.seenBy === 'caller') === this.#seenByCaller.has(`${request.from}→${request.to}`) &&
        this.#isNotIgnored(request),
    );
  }

  messages(startMs: number): MessageBatch[] {
    return this.#messages.filter((batch) => batch.atMs >= startMs && this.#isNotIgnored(batch));
  }

  sample(range: TimeRange): TrafficSample {
    return {
      range,
      requests: this.since(range.startMs).filter((request) => startedMs(request) < range.endMs),
      messages: this.messages(range.startMs).filter(({ atMs }) => atMs < range.endMs),
    };
  }

  /**
   * Returns the traffic of the reference period, plus all traffic from `startMs - LEAD_IN_MS` on. The traffic in
   * between is omitted, because it belongs to other checks. The caller passes `reference` because the log may have
   * evicted that period.
   */
  around(reference: TrafficSample, startMs: number): Pick<TrafficSample, 'requests' | 'messages'> {
    const { startMs: referenceStartMs, endMs: referenceEndMs } = reference.range;
    // There is no traffic to omit if the reference period ends shortly before `startMs`.
    if (startMs - referenceEndMs <= LEAD_IN_MS)
      return { requests: this.since(referenceStartMs), messages: this.messages(referenceStartMs) };
    const fromMs = startMs - LEAD_IN_MS;
    const requests = this.since(fromMs).filter((request) => startedMs(request) >= referenceEndMs);
    return {
      // Drop the reference period's requests that were still in flight. `reference` is a copy that is never updated, so
      // they would seem to wait forever.
      requests: [...reference.requests.filter((request) => endedMs(request) !== null), ...requests],
      messages: [...reference.messages, ...this.messages(fromMs)],
    };
  }

  /**
   * Returns the requests as captured at both the caller and the callee, so most appear twice. Linking calls into traces
   * needs both, because a service's inbound and outbound times must come from the same capture.
   */
  fromBothEnds(range: TimeRange): ObservedRequest[] {
    return startedIn([...this.#requests.values()], range).filter((request) => this.#isNotIgnored(request));
  }

  /** The connections between two services that had requests or messages in the range. */
  edges(range: TimeRange): EdgeTraffic[] {
    const { requests: all, messages } = this.sample(range);
    // If no request on a connection has ended, ignore that connection's requests. They are open streams, such as gRPC
    // heartbeats, rather than calls.
    const withEndedCalls = new Set(all.filter((request) => endedMs(request) !== null).map(connectionKey));
    const requests = all.filter((request) => withEndedCalls.has(connectionKey(request)));
    const calls = Map.groupBy(requests, connectionKey);
    const events = [
      ...requests.map((request) => ({ edge: request, flow: 'calls' as Flow, atMs: startedMs(request) })),
      ...messages.map((batch) => ({ edge: batch, flow: batch.flow, atMs: batch.atMs })),
    ].filter(({ edge: { from, to } }) => from !== to && from !== OUTSIDE && to !== OUTSIDE);
    return [...Map.groupBy(events, ({ edge }) => connectionKey(edge))].flatMap(([key, group]) => {
      if (group[0] === undefined) return [];
      const { from, to, port } = group[0].edge;
      const byFlow = [...Map.groupBy(group, ({ flow }) => flow)];
      const timesByFlow = new Map(byFlow.map(([flow, flowEvents]) => [flow, flowEvents.map(({ atMs }) => atMs)]));
      const onEdge = calls.get(key) ?? [];
      const protocol = onEdge.at(-1)?.protocol ?? this.#protocols.get(key) ?? 'tcp';
      return { from, to, port, protocol, traffic: patternOf(timesByFlow, range), failureRatio: failureRatio(onEdge) };
    });
  }

  #isNotIgnored(edge: ServiceEdge): boolean {
    return this.#ignored.size === 0 || !this.#ignored.has(connectionKey(edge));
  }
}
