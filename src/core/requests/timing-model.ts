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

/** Learns one service's typical delays from its inbound requests and outbound calls. */
export class TimingModel {
  readonly #delays: DelayDistributions;
  /**
   * The rank of each kind of outbound call, in order of first appearance. The start of a call can trigger only calls of
   * a higher rank, so two calls can never trigger each other.
   */
  readonly #outboundRanks: ReadonlyMap<string, number>;
  readonly #inboundRanks: ReadonlyMap<string, number>;

  constructor(inbound: readonly Call[], outbound: readonly Call[]) {
    this.#outboundRanks = rankFrequentKinds(outbound);
    this.#inboundRanks = rankFrequentKinds(inbound);
    const triggers: TimedEvent[] = [
      ...inbound.map((call) => ({ kind: `in ${this.#inboundKind(call)}`, atMs: call.readyMs })),
      ...outbound.map((call) => ({ kind: `start ${this.#outboundKind(call)}`, atMs: call.sentMs })),
      ...outbound.filter(hasEnded).map((call) => ({ kind: `end ${this.#outboundKind(call)}`, atMs: call.returnedMs })),
    ];
    const actions: TimedEvent[] = [
      ...outbound.map((call) => ({ kind: this.#outboundKind(call), atMs: call.sentMs })),
      ...inbound.filter(hasEnded).map((call) => ({ kind: `out ${this.#inboundKind(call)}`, atMs: call.repliedMs })),
    ];
    const byTime = (events: TimedEvent[]): TimedEvent[] => events.sort((a, b) => a.atMs - b.atMs);
    const startRanks = new Map([...this.#outboundRanks].map(([kind, rank]) => [`start ${kind}`, rank]));
    this.#delays = new DelayDistributions(byTime(triggers), byTime(actions), {
      noiseMs: NOISE_MS,
      canTrigger: (trigger, action) => {
        const rank = startRanks.get(trigger);
        return rank === undefined || rank < (this.#outboundRanks.get(action) ?? -1);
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
    const action = child === null ? `out ${this.#inboundKind(request)}` : this.#outboundKind(child);
    const atMs = child === null ? request.repliedMs : child.sentMs;
    // A response gets rank -1, so that the start of a call never counts as its trigger.
    const rank = this.#outboundRanks.get(action) ?? -1;
    // Find the two events that may have triggered the action. `endTrigger` is the latest end of a sibling call, or else
    // the request's arrival. `startTrigger` is the latest start of a sibling call of lower rank; it counts only if it
    // is not earlier than `endTrigger`.
    let [endTrigger, endTriggerMs] = [`in ${this.#inboundKind(request)}`, request.readyMs];
    let [startTrigger, startTriggerMs] = ['', -Infinity];
    for (const sibling of children) {
      if (sibling === child) continue;
      const kind = this.#outboundKind(sibling);
      const endedBeforeAction = sibling.returnedMs <= atMs + NOISE_MS;
      if (endedBeforeAction && sibling.returnedMs >= endTriggerMs)
        [endTrigger, endTriggerMs] = [`end ${kind}`, sibling.returnedMs];

      const startedBeforeAction = sibling.sentMs <= atMs + NOISE_MS;
      const hasLowerRank = (this.#outboundRanks.get(kind) ?? 0) < rank;
      if (startedBeforeAction && hasLowerRank && sibling.sentMs > startTriggerMs)
        [startTrigger, startTriggerMs] = [`start ${kind}`, sibling.sentMs];
    }
    let likelihood = this.#delays.probability(endTrigger, action, atMs - endTriggerMs);
    if (startTriggerMs >= endTriggerMs)
      likelihood += this.#delays.probability(startTrigger, action, atMs - startTriggerMs);
    return -Math.log(likelihood);
  }

  #outboundKind({ kind }: Call): string {
    return this.#outboundRanks.has(kind) ? kind : OTHER_KIND;
  }

  #inboundKind({ kind }: Call): string {
    return this.#inboundRanks.has(kind) ? kind : OTHER_KIND;
  }
}

/** Where a call belongs among `children`, which are sorted by start time. */
export function insertionIndex(children: readonly Call[], { sentMs }: Call): number {
  const index = children.findIndex((child) => child.sentMs > sentMs);
  return index < 0 ? children.length : index;
}

/** Numbers the most frequent kinds in order of first appearance. `OTHER_KIND` gets the last number. */
function rankFrequentKinds(calls: readonly Call[]): Map<string, number> {
  const groups = [...Map.groupBy(calls, ({ kind }) => kind)];
  const cutoff = groups.map(([, group]) => group.length).toSorted((a, b) => b - a)[MAX_KINDS] ?? 0;
  const frequent = groups.filter(([, group]) => group.length > cutoff).map(([kind]) => kind);
  return new Map([...frequent, OTHER_KIND].map((kind, rank) => [kind, rank]));
}
