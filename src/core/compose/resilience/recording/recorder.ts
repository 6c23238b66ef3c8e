/**
 * Turns what the taps and the engine report about containers into the events of a recording, which name services. It
 * copies only the fields that the format lists, so SQL text and trace headers never reach a recording. Pure.
 */
import type { ObservedRequest } from '../../project/requests.ts';
import { OUTSIDE, type Connection } from '../../../shared/services/traffic.ts';
import { storeLinkOf } from '../../../shared/state/replicated-store.ts';
import { requestKey } from '../../requests/observed-calls.ts';
import { isDown, type ClusterSnapshot, type NodeSnapshot } from '../../../shared/state/cluster-snapshot.ts';
import { UNKNOWN_EXIT_CODE } from '../../../shared/state/exit-cause.ts';
import type { JournalBody } from '../../../shared/state/journal.ts';
import { connectionKey, HOST, type ServiceEdge } from '../edge.ts';
import type { Call, KnownConnection, RecordedEvent, Service } from './events.ts';
import { REPEATED_WITHIN_MS } from './timeline.ts';

/** One of the user's requests. `isCaptured` is false if no tap can read it: under TLS, or on its way to the host. */
export type OwnTarget = { service: string; port: number; tracePrefix: string; isCaptured: boolean };

/** Only this many trace ids are remembered. A request and its calls are reported close together. */
const TRACES_MAX = 100_000;
const UNDECODED = ['tcp', 'tls', 'udp'];
/** A container in another one's network namespace needs no tap of its own. */
const SHARED_NETWORK = 'it shares the network of';
/** Below this many cores, a CPU limit can stretch a tight retry loop until it looks like a backoff. */
const MIN_CORES = 0.5;

export const serviceOf = ({ node, service }: NodeSnapshot): string => service?.service || node;
/** The tap of a container that has exited sends its last report within this time. */
const LAST_REPORT_MS = 1_000;

const rounded = (us: number): number => Math.round(us) / 1_000;

export class Recorder {
  targets: readonly OwnTarget[] = [];
  /** Whether a container was killed through Orrery, which a run never does. */
  hasSeenKill = false;
  #services = new Map<string, string>();
  readonly #inFlight = new Map<string, { call: Call; node: string; reportedMs: number }>();
  readonly #traces = new Map<string, number>();
  readonly #totals = new Map<string, Record<'pushed' | 'sent', number>>();
  readonly #withResponses = new Set<string>();
  readonly #recorded = new Map<string, string>();
  readonly #exitedMs = new Map<string, number>();
  readonly #stopping = new Set<string>();
  #lastId = 0;
  #isHostDown = false;

  nodesOf(service: string): string[] {
    if (service === HOST || service === OUTSIDE) return [OUTSIDE];
    return [...this.#services].flatMap(([node, name]) => (name === service ? node : []));
  }

  serviceOf(node: string): string {
    return this.#services.get(node) ?? node;
  }

  /** The changes of the services, and the taps that are down. */
  snapshot({ nodes }: ClusterSnapshot, atMs: number): RecordedEvent[] {
    this.#services = new Map(nodes.map((node) => [node.node, serviceOf(node)]));
    const changes = [...Map.groupBy(nodes, serviceOf)].flatMap(([name, replicas]): RecordedEvent[] => {
      const service = describeService(name, replicas);
      return this.#isNews(name, service) ? [{ type: 'service', atMs, service }] : [];
    });
    const gaps = nodes.flatMap((node): RecordedEvent[] => {
      const failure = node.measuring?.state === 'off' && !isDown(node) ? node.measuring.reason : SHARED_NETWORK;
      const isNews = !failure.startsWith(SHARED_NETWORK) && this.#isNews(`gap ${node.node}`, Math.floor(atMs / 1_000));
      return isNews ? [{ type: 'gap', atMs, service: serviceOf(node), failure }] : [];
    });
    return [...changes, ...gaps, ...this.#closedByExits(atMs)];
  }

  journal(body: JournalBody): RecordedEvent[] {
    if (body.type === 'node-kill-asked') this.hasSeenKill = true;
    if (body.type === 'node-stop-asked' || body.type === 'node-kill-asked') this.#stopping.add(body.node);
    if (body.type === 'node-started') return [{ type: 'started', atMs: body.atMs, service: this.serviceOf(body.node) }];
    if (body.type !== 'node-exited') return [];
    const { node, atMs, exitCode } = body;
    this.#exitedMs.set(node, atMs);
    const exit = { service: this.serviceOf(node), exitCode: exitCode === UNKNOWN_EXIT_CODE ? null : exitCode };
    return [{ type: 'exited', atMs, ...exit, isRequested: this.#stopping.delete(node) }];
  }

  /** Ends the requests that an exited container had in flight, and whose end its tap's last report lacked. */
  #closedByExits(atMs: number): RecordedEvent[] {
    const due = new Map([...this.#exitedMs].filter(([, exitMs]) => atMs - exitMs >= LAST_REPORT_MS));
    for (const node of due.keys()) this.#exitedMs.delete(node);
    const calls = (due.size === 0 ? [] : [...this.#inFlight]).flatMap(([key, { call, node }]): Call[] => {
      const endMs = due.get(node) ?? -Infinity;
      if (call.startMs > endMs) return [];
      this.#inFlight.delete(key);
      return [{ ...call, endMs, outcome: call.seenBy === 'caller' ? 'gave-up' : 'reset' }];
    });
    return calls.length === 0 ? [] : [{ type: 'calls', atMs, calls, lost: [] }];
  }

  /** One report of the tap at `node`. */
  capture(
    { node, requests, leftOut }: { node: string; requests: readonly ObservedRequest[]; leftOut: number },
    atMs: number,
  ): RecordedEvent[] {
    const isReplaced = (request: ObservedRequest): boolean =>
      request.from === OUTSIDE &&
      this.targets.some(
        ({ service, port, isCaptured }) =>
          !isCaptured && service === this.serviceOf(request.to) && port === request.port,
      );
    const calls = requests.flatMap((request) => (isReplaced(request) ? [] : this.#callOf(request, node, atMs)));
    const lost = [...this.#inFlight].flatMap(([key, one]) =>
      one.node === node &&
      !this.#exitedMs.has(node) &&
      atMs - one.reportedMs > REPEATED_WITHIN_MS &&
      this.#inFlight.delete(key)
        ? one.call.id
        : [],
    );
    return [
      ...(calls.length + lost.length > 0 ? [{ type: 'calls', atMs, calls, lost } as const] : []),
      ...(leftOut > 0 ? [{ type: 'gap', atMs, service: this.serviceOf(node) } as const] : []),
    ];
  }

  /** One of the user's requests that no tap can read, as Orrery's own client saw it. */
  ownRequest(request: ObservedRequest, atMs: number): RecordedEvent[] {
    const events: RecordedEvent[] = [{ type: 'calls', atMs, calls: this.#callOf(request, OUTSIDE, atMs), lost: [] }];
    // Orrery cannot see the process on the host, only whether its port is open.
    const isDown = request.outcome === 'refused';
    if (request.to !== HOST || isDown === this.#isHostDown || !(isDown || request.status !== undefined)) return events;
    this.#isHostDown = isDown;
    return [
      ...events,
      isDown
        ? { type: 'exited', atMs, service: HOST, exitCode: null, isRequested: false }
        : { type: 'started', atMs, service: HOST },
    ];
  }

  /** The changes of the connections, and the messages that the taps have counted since the last call. */
  connections(connections: readonly Connection[], snapshot: ClusterSnapshot, atMs: number): RecordedEvent[] {
    const messages = connections.flatMap((connection): RecordedEvent[] => {
      const { requests, pushed, failed, protocol, transport } = connection;
      const [edge, key] = [this.#edgeOf(connection), `${connectionKey(connection)}/${transport}`];
      const totals = { pushed, sent: requests - pushed - failed };
      const previous = this.#totals.get(key) ?? totals;
      this.#totals.set(key, totals);
      // In a known protocol, or one with responses, the tap reports each of the caller's messages by itself.
      const isOneWay = UNDECODED.includes(protocol) && !this.#withResponses.has(connectionKey(edge));
      return (isOneWay ? (['pushed', 'sent'] as const) : (['pushed'] as const)).flatMap((flow) =>
        totals[flow] > previous[flow]
          ? { type: 'messages' as const, atMs, ...edge, flow, count: totals[flow] - previous[flow] }
          : [],
      );
    });
    const byEdge = Map.groupBy(connections, (connection) => connectionKey(this.#edgeOf(connection)));
    const changes = [...byEdge].flatMap(([key, replicas]): RecordedEvent[] => {
      const busiest = replicas.toSorted((a, b) => b.requests - a.requests)[0] as Connection;
      const { purpose = 'calls', protocol } = busiest;
      const storeLink =
        storeLinkOf(snapshot, busiest.from, busiest.to, busiest.port) ?? (purpose === 'calls' ? null : purpose);
      const connection: KnownConnection = {
        ...this.#edgeOf(busiest),
        protocol,
        isOpen: replicas.some(({ open }) => open > 0),
        hasServed: replicas.some(({ requests, failed }) => requests > failed),
        hasFailed: replicas.some(({ failed }) => failed > 0),
        hasPushed: replicas.some(({ pushed }) => pushed > 0),
        ...(storeLink !== null && { storeLink }),
      };
      return this.#isNews(key, connection) ? [{ type: 'connection', atMs, connection }] : [];
    });
    return [...changes, ...messages];
  }

  /** If the user's requests go to the host, then whatever else comes from outside is that application's call. */
  #edgeOf({ from, to, port }: ServiceEdge): ServiceEdge {
    const callee = this.serviceOf(to);
    const isOwn = this.targets.some((target) => target.service === callee && target.port === port);
    const isFromHost = from === OUTSIDE && !isOwn && this.targets.some(({ service }) => service === HOST);
    return { from: isFromHost ? HOST : this.serviceOf(from), to: callee, port };
  }

  /** Returns nothing for a request that is still in flight and has been recorded so. */
  #callOf(request: ObservedRequest, node: string, atMs: number): Call[] {
    const key = requestKey(request);
    const earlier = this.#inFlight.get(key);
    if (earlier !== undefined && request.outcome === 'waiting') {
      earlier.reportedMs = atMs;
      return [];
    }
    const {
      seenBy,
      protocol,
      command,
      outcome,
      callerPort,
      status,
      trace,
      isW3cTrace,
      isAstray,
      isCut,
      isUnserved,
      isStalled,
      write,
      hash,
      endedUs,
    } = request;
    const own = this.targets.findIndex(({ tracePrefix }) => request.from === OUTSIDE && trace?.startsWith(tracePrefix));
    const call: Call = {
      id: earlier?.call.id ?? ++this.#lastId,
      ...this.#edgeOf(request),
      seenBy,
      protocol,
      command,
      outcome,
      callerPort,
      startMs: rounded(request.askedUs),
      endMs: endedUs === null ? null : rounded(endedUs),
      ...(status !== undefined && { status }),
      ...(trace !== null && { trace: this.traceNumber(trace) }),
      ...(isW3cTrace && { isW3cTrace }),
      ...(own >= 0 && { own }),
      ...(isAstray && { isAstray }),
      ...(isCut && { isCut }),
      ...(isUnserved && { isUnserved }),
      ...(isStalled && { isStalled }),
      ...(write && { write }),
      ...(hash && { hash }),
      ...(request.errorCode && { errorCode: request.errorCode }),
    };
    if (outcome === 'answered') this.#withResponses.add(connectionKey(call));
    if (outcome === 'waiting') this.#inFlight.set(key, { call, node, reportedMs: atMs });
    else this.#inFlight.delete(key);
    return [call];
  }

  /** The number that stands for this trace id in the recording. */
  traceNumber(trace: string): number {
    const number = this.#traces.get(trace) ?? ++this.#lastId;
    this.#traces.set(trace, number);
    if (this.#traces.size > TRACES_MAX) this.#traces.delete(this.#traces.keys().next().value ?? '');
    return number;
  }

  #isNews(key: string, value: unknown): boolean {
    const text = JSON.stringify(value);
    const isNews = this.#recorded.get(key) !== text;
    this.#recorded.set(key, text);
    return isNews;
  }
}

function describeService(service: string, replicas: readonly NodeSnapshot[]): Service {
  const { lifecycle, dependsOn = [] } = replicas[0]?.service ?? {};
  const running = replicas.filter((node) => !isDown(node));
  return {
    service,
    restart: lifecycle?.restart ?? 'no',
    stopSignal: lifecycle?.stopSignal ?? 'SIGTERM',
    graceMs: lifecycle?.graceMs ?? 10_000,
    hasHealthCheck: lifecycle?.hasHealthCheck ?? false,
    ...(lifecycle?.hasInit && { hasInit: true }),
    isThrottled: (lifecycle?.cpuLimit ?? Infinity) < MIN_CORES,
    awaited: dependsOn.flatMap((dependency) => (dependency.until === 'healthy' ? dependency.service : [])),
    dependsOn: dependsOn.map((dependency) => dependency.service),
    addresses: running
      .flatMap((node) => node.service?.addresses ?? [])
      .toSorted()
      .join(),
    isUp: running.length > 0,
    ...(running.length > 1 && { replicas: running.length }),
  };
}
