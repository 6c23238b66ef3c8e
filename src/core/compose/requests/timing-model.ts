/**
 * Scores how well a call fits a request, from the typical delays of the service that handles it. Pure.
 *
 * Handling a request is modelled as a chain of *triggers* and *actions*:
 * - A trigger is the request's arrival (`in GET /cart`), the end of a call (`end SELECT`), or the start of a concurrent
 *   call (`start SELECT`).
 * - An action is a call that the service makes (`SELECT`), or its response (`out GET /cart`).
 *
 * The cost of an action is the negative log-likelihood of its delay after the latest trigger.
 *
 * An inbound request has fully arrived at `readyMs`, and its response ends at `repliedMs`. An outbound call lasts from
 * `sentMs` to `returnedMs`.
 */
import { hasEnded, NOISE_MS, type Call } from './call.ts';
import { DelayDistributions, type TimedEvent } from './delay-distributions.ts';

/** A call's cost takes into account at most this many sibling calls before it, and this many after it. */
const NEIGHBOURS = 8;
/** Maximum number of request kinds with their own delay distributions. Rarer kinds are pooled as `OTHER_KIND`. */
const MAX_KINDS = 30;
const OTHER_KIND = '(others)';

/** A kind of call, with the names of its triggers and actions. They are built once, because every cost looks them up. */
type Kind = Record<'name' | 'in' | 'out' | 'start' | 'end', string> & { rank: number };

/** Learns one service's typical delays from its inbound requests and outbound calls. */
export class TimingModel {
  readonly #delays: DelayDistributions;
  /**
   * The kinds of outbound call, ranked in order of first appearance. The start of a call can trigger only calls of
   * a higher rank, so two calls can never trigger each other.
   */
  readonly #outboundKinds: ReadonlyMap<string, Kind>;
  readonly #inboundKinds: ReadonlyMap<string, Kind>;

  constructor(inbound: readonly Call[], outbound: readonly Call[]) {
    this.#outboundKinds = rankFrequentKinds(outbound);
    this.#inboundKinds = rankFrequentKinds(inbound);
    const triggers: TimedEvent[] = [
      ...inbound.map((call) => ({ kind: this.#inboundKind(call).in, atMs: call.readyMs })),
      ...outbound.map((call) => ({ kind: this.#outboundKind(call).start, atMs: call.sentMs })),
      ...outbound.filter(hasEnded).map((call) => ({ kind: this.#outboundKind(call).end, atMs: call.returnedMs })),
    ];
    const actions: TimedEvent[] = [
      ...outbound.map((call) => ({ kind: this.#outboundKind(call).name, atMs: call.sentMs })),
      ...inbound.filter(hasEnded).map((call) => ({ kind: this.#inboundKind(call).out, atMs: call.repliedMs })),
    ];
    const byTime = (events: TimedEvent[]): TimedEvent[] => events.sort((a, b) => a.atMs - b.atMs);
    const startRanks = new Map([...this.#outboundKinds.values()].map(({ start, rank }) => [start, rank]));
    this.#delays = new DelayDistributions(byTime(triggers), byTime(actions), {
      noiseMs: NOISE_MS,
      canTrigger: (trigger, action) => {
        const rank = startRanks.get(trigger);
        return rank === undefined || rank < (this.#outboundKinds.get(action)?.rank ?? -1);
      },
    });
  }

  /**
   * Returns how much the cost of `request` changes if `call` is added to its `children`, which are sorted by start
   * time. A lower value means a better fit.
   */
  costOfAdding(request: Call, children: readonly Call[], call: Call): number {
    const index = insertionIndex(children, call);
    const [from, to] = [Math.max(0, index - NEIGHBOURS), Math.min(children.length, index + NEIGHBOURS)];
    const siblings = children.slice(from, to);
    // Include the cost of the response only if the response has been sent, and no later call was cut from `siblings`.
    const withResponse = to === children.length && hasEnded(request);
    return (
      this.#chainCost(request, siblings.toSpliced(index - from, 0, call), withResponse) -
      this.#chainCost(request, siblings, withResponse)
    );
  }

  /** The total cost of making the calls in `children` and, if `withResponse`, of responding. */
  #chainCost(request: Call, children: readonly Call[], withResponse: boolean): number {
    let cost = 0;
    for (const child of children) cost += this.#actionCost(request, children, child);
    return withResponse ? cost + this.#actionCost(request, children, null) : cost;
  }

  /** The cost of making the call `child`, or of responding if it is null. */
  #actionCost(request: Call, children: readonly Call[], child: Call | null): number {
    const action = child === null ? this.#inboundKind(request).out : this.#outboundKind(child).name;
    const atMs = child === null ? request.repliedMs : child.sentMs;
    // A response gets rank -1, so that the start of a call never counts as its trigger.
    const rank = this.#outboundKinds.get(action)?.rank ?? -1;
    // Find the two events that may have triggered the action. `endTrigger` is the latest end of a sibling call, or else
    // the request's arrival. `startTrigger` is the latest start of a sibling call of lower rank; it counts only if it
    // is not earlier than `endTrigger`.
    let [endTrigger, endTriggerMs] = [this.#inboundKind(request).in, request.readyMs];
    let [startTrigger, startTriggerMs] = ['', -Infinity];
    for (const sibling of children) {
      if (sibling === child) continue;
      const kind = this.#outboundKind(sibling);
      const endedBeforeAction = sibling.returnedMs <= atMs + NOISE_MS;
      if (endedBeforeAction && sibling.returnedMs >= endTriggerMs)
        [endTrigger, endTriggerMs] = [kind.end, sibling.returnedMs];

      const startedBeforeAction = sibling.sentMs <= atMs + NOISE_MS;
      const hasLowerRank = kind.rank < rank;
      if (startedBeforeAction && hasLowerRank && sibling.sentMs > startTriggerMs)
        [startTrigger, startTriggerMs] = [kind.start, sibling.sentMs];
    }
    let likelihood = this.#delays.probability(endTrigger, action, atMs - endTriggerMs);
    if (startTriggerMs >= endTriggerMs)
      likelihood += this.#delays.probability(startTrigger, action, atMs - startTriggerMs);
    return -Math.log(likelihood);
  }

  #outboundKind({ kind }: Call): Kind {
    return this.#outboundKinds.get(kind) ?? (this.#outboundKinds.get(OTHER_KIND) as Kind);
  }

  #inboundKind({ kind }: Call): Kind {
    return this.#inboundKinds.get(kind) ?? (this.#inboundKinds.get(OTHER_KIND) as Kind);
  }
}

/** Where a call belongs among `children`, which are sorted by start time. */
export function insertionIndex(children: readonly Call[], { sentMs }: Call): number {
  const index = children.findIndex((child) => child.sentMs > sentMs);
  return index < 0 ? children.length : index;
}

/** Numbers the most frequent kinds in order of first appearance. `OTHER_KIND` gets the last number. */
function rankFrequentKinds(calls: readonly Call[]): Map<string, Kind> {
  const groups = [...Map.groupBy(calls, ({ kind }) => kind)];
  const cutoff = groups.map(([, group]) => group.length).toSorted((a, b) => b - a)[MAX_KINDS] ?? 0;
  const frequent = groups.filter(([, group]) => group.length > cutoff).map(([kind]) => kind);
  return new Map(
    [...frequent, OTHER_KIND].map((name, rank) => [
      name,
      { name, rank, in: `in ${name}`, out: `out ${name}`, start: `start ${name}`, end: `end ${name}` },
    ]),
  );
}
