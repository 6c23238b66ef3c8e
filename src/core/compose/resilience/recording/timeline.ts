/** Indexes the traffic and the container events of a recording by connection and time. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { connectionKey, edgeOf, HOST, type ServiceEdge } from '../edge.ts';
import type { Call, EventOf, KnownConnection, RecordedEvent, Service } from './events.ts';
import { Responses } from './responses.ts';

export type TimeRange = { startMs: number; endMs: number };
export type MessageFlow = EventOf<'messages'>['flow'];
export type MessageBatch = { startMs: number; count: number };
export type Exit = EventOf<'exited'> & { willRestart: boolean };

/** A tap repeats a request in flight several times a second. If it stops for this long, it has lost track of it. */
export const REPEATED_WITHIN_MS = 5_000;

/**
 * The traffic of one connection. Each list is sorted by time; `caller` and `callee` exist once that end has reported.
 * `oneWay` has the commands that either end has reported as messages without a response.
 */
type Track = { edge: ServiceEdge; oneWay: Set<Call['command']> } & Partial<Record<Call['seenBy'], Call[]>> &
  Record<MessageFlow, MessageBatch[]>;

/** The index of the first item that starts at `atMs` or later. */
export function indexAt(items: readonly { startMs: number }[], atMs: number): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((items[middle]?.startMs ?? Infinity) < atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

export const startedIn = <Item extends { startMs: number }>(items: readonly Item[], range: TimeRange): Item[] =>
  items.slice(indexAt(items, range.startMs), indexAt(items, range.endMs));

const isCall = ({ outcome }: Call): boolean => outcome !== 'sent';
const byStart = (a: { startMs: number }, b: { startMs: number }): number => a.startMs - b.startMs;

/** A container's new address is known within this time, also on a busy machine. */
const ADDRESS_LAG_MS = 5_000;

export class Timeline {
  readonly services = new Map<string, Service>();
  readonly connections = new Map<string, KnownConnection>();
  readonly responses = new Responses();
  readonly exits: Exit[] = [];
  readonly starts: EventOf<'started'>[] = [];
  readonly gaps: EventOf<'gap'>[] = [];
  readonly pressure: EventOf<'pressure'>[] = [];
  readonly repairs: EventOf<'repair'>[] = [];
  readonly workerLists: EventOf<'workers'>[] = [];
  /** The requests whose end a tap has missed, each with the time until which it was in flight. They are in no other list. */
  readonly lost: { call: Call; lastSeenMs: number }[] = [];
  readonly #addressedMs = new Map<string, number>();
  readonly #firstSeenMs = new Map<string, number>();
  readonly #openedMs = new Map<string, number>();
  readonly #tracks = new Map<string, Track>();
  readonly #inFlight = new Map<number, Call>();

  add(event: RecordedEvent): void {
    this.responses.add(event);
    if (event.type === 'calls') {
      for (const id of event.lost) this.#lose(id, event.atMs - REPEATED_WITHIN_MS);
      for (const call of event.calls) this.#insert(call);
    } else if (event.type === 'messages')
      this.#track(event)[event.flow].push({ startMs: event.atMs, count: event.count });
    else if (event.type === 'service') this.#updateService(event);
    else if (event.type === 'connection') this.#updateConnection(event);
    else if (event.type === 'exited') this.exits.push({ ...event, willRestart: this.#willRestart(event) });
    else if (event.type === 'started') this.starts.push(event);
    else if (event.type === 'gap') this.gaps.push(event);
    else if (event.type === 'pressure') this.pressure.push(event);
    else if (event.type === 'repair') this.repairs.push(event);
    else if (event.type === 'workers') this.workerLists.push(event);
  }

  /** The connections that have had traffic, except those within a replicated store. */
  get edges(): ServiceEdge[] {
    return [...this.#tracks].flatMap(([key, { edge }]) => (this.connections.get(key)?.storeLink ? [] : edge));
  }

  /** The requests and one-way messages that began in the range, as `end` saw them, or the other end if it has no tap. */
  seen(edge: ServiceEdge, range: TimeRange, end: Call['seenBy']): Call[] {
    const track = this.#tracks.get(connectionKey(edge));
    return startedIn(track?.[end] ?? track?.caller ?? track?.callee ?? [], range);
  }

  /** The connection's requests as the caller saw them, which includes the network's latency. */
  calls(edge: ServiceEdge, range: TimeRange): Call[] {
    return this.seen(edge, range, 'caller').filter(isCall);
  }

  /** The requests from one service to any port of another. */
  between({ from, to }: Pick<ServiceEdge, 'from' | 'to'>, range: TimeRange): Call[] {
    return this.#merged((edge) => edge.from === from && edge.to === to, range, 'caller').filter(isCall);
  }

  inbound(service: string, range: TimeRange): Call[] {
    // Calls to third parties have nothing to do with the requests that come from outside.
    return service === OUTSIDE ? [] : this.#merged(({ to }) => to === service, range, 'callee').filter(isCall);
  }

  /** The service's own requests and one-way messages. */
  outbound(service: string, range: TimeRange): Call[] {
    return this.#merged(({ from }) => from === service, range, 'caller');
  }

  /** The one-way messages that arrived. Only the callee's tap can show that. */
  messages(edge: ServiceEdge, flow: MessageFlow, range: TimeRange): MessageBatch[] {
    const track = this.#tracks.get(connectionKey(edge));
    const counted = startedIn(track?.[flow] ?? [], range);
    if (flow === 'pushed') return counted;
    // A tap that missed a channel's setup does not know that its messages are confirmed, so the two ends may disagree.
    const isMessage = ({ outcome, command }: Call): boolean =>
      outcome === 'sent' || (outcome === 'answered' && command !== null && track?.oneWay.has(command) === true);
    const single = this.seen(edge, range, 'callee').filter((call) => isMessage(call) && !call.isAstray);
    return [...counted, ...single.map(({ startMs }) => ({ startMs, count: 1 }))].sort(byStart);
  }

  /** The service's exits since `sinceMs` that Orrery did not request. */
  crashesOf(service: string, sinceMs: number): Exit[] {
    return this.exits.filter((exit) => exit.service === service && exit.atMs >= sinceMs && !exit.isRequested);
  }

  /** When the service last started; -Infinity if that was before the run. */
  startedMs(service: string): number {
    return this.starts.findLast((start) => start.service === service)?.atMs ?? -Infinity;
  }

  /** When Orrery learned the service's present addresses. */
  addressedMs(service: string): number {
    return this.#addressedMs.get(service) ?? -Infinity;
  }

  /** Whether the connection only seems to leave the project: it appeared before Orrery had learned a callee's new address. */
  isToNewAddress(edge: ServiceEdge): boolean {
    const seenMs = this.#firstSeenMs.get(connectionKey(edge)) ?? Infinity;
    const followsStart = ({ service, atMs }: EventOf<'started'>): boolean =>
      Math.abs(seenMs - atMs) < ADDRESS_LAG_MS && this.connections.has(connectionKey({ ...edge, to: service }));
    return edge.to === OUTSIDE && this.starts.some(followsStart);
  }

  /** Since when the connection has been open without a break; null if it is closed. */
  openedMs(edge: ServiceEdge): number | null {
    return this.#openedMs.get(connectionKey(edge)) ?? null;
  }

  /** Whether the service has exited, and nothing is going to start it. */
  staysDown(service: string): boolean {
    const exit = this.exits.findLast((one) => one.service === service);
    return exit !== undefined && !exit.isRequested && !exit.willRestart && this.startedMs(service) < exit.atMs;
  }

  /** Drops the requests that began before `atMs`, to bound the memory of a long run. */
  forgetBefore(atMs: number): void {
    for (const track of this.#tracks.values())
      for (const list of [track.caller, track.callee, track.sent, track.pushed]) list?.splice(0, indexAt(list, atMs));
  }

  #merged(isWanted: (edge: ServiceEdge) => boolean, range: TimeRange, end: Call['seenBy']): Call[] {
    return this.edges
      .filter(isWanted)
      .flatMap((edge) => this.seen(edge, range, end))
      .sort(byStart);
  }

  #updateService({ service, atMs }: EventOf<'service'>): void {
    if (service.addresses !== this.services.get(service.service)?.addresses)
      this.#addressedMs.set(service.service, atMs);
    this.services.set(service.service, service);
  }

  #updateConnection({ connection, atMs }: EventOf<'connection'>): void {
    const key = connectionKey(connection);
    if (!this.connections.has(key)) this.#firstSeenMs.set(key, atMs);
    if (connection.isOpen) this.#openedMs.set(key, this.#openedMs.get(key) ?? atMs);
    else this.#openedMs.delete(key);
    this.connections.set(key, connection);
  }

  #willRestart({ service, exitCode }: EventOf<'exited'>): boolean {
    const policy = this.services.get(service)?.restart ?? 'no';
    return service !== HOST && (policy === 'always' || (policy === 'on-failure' && exitCode !== 0));
  }

  #track(edge: ServiceEdge): Track {
    const track = this.#tracks.get(connectionKey(edge)) ?? {
      edge: edgeOf(edge),
      oneWay: new Set(),
      sent: [],
      pushed: [],
    };
    this.#tracks.set(connectionKey(edge), track);
    return track;
  }

  #insert(call: Call): void {
    this.#remove(call.id);
    const track = this.#track(call);
    if (!isCall(call)) track.oneWay.add(call.command);
    const list = (track[call.seenBy] ??= []);
    list.splice(indexAt(list, call.startMs), 0, call);
    if (call.outcome === 'waiting') this.#inFlight.set(call.id, call);
  }

  #lose(id: number, lastSeenMs: number): void {
    const call = this.#inFlight.get(id);
    if (call !== undefined) this.lost.push({ call, lastSeenMs });
    this.#remove(id);
  }

  #remove(id: number): void {
    const call = this.#inFlight.get(id);
    if (call === undefined) return;
    this.#inFlight.delete(id);
    const list = this.#track(call)[call.seenBy] ?? [];
    const index = list.indexOf(call, indexAt(list, call.startMs));
    if (index >= 0) list.splice(index, 1);
  }
}
