/**
 * Infers the parents of a single-threaded service's calls (Node, Redis, Python's asyncio) from the order of events. Pure.
 *
 * Such a service has an event loop that handles events first in, first out. If request A arrives just before request B,
 * and the service then sends two queries, the first belongs to A and the second to B. Unlike typical delays, this order
 * still holds under overload.
 *
 * `replay` simulates that loop. An event that lets a request proceed is a *trigger*: the request arrives, or one of its
 * calls ends. Triggers wait in a queue. Each outbound call takes the oldest trigger that could have caused it, and
 * belongs to that trigger's request. The result is used only if the service's responses also left in FIFO order.
 *
 * Both inbound requests and outbound calls have the type `Call`. The times used here are:
 * - of an inbound request: `readyMs`, when it had fully arrived, and `repliedMs`, when the service responded;
 * - of an outbound call: `sentMs`, when the service sent it, and `returnedMs`, when its response came back.
 */
import { hasEnded, NOISE_MS, type Call } from './call.ts';
import type { AmbiguousCall, InferredLink } from './candidate-parents.ts';

/**
 * An event that lets `request` proceed. `kind` is, for example, `in GET /cart` for the arrival of a request, or `end
 * SELECT` for the end of a call.
 */
type Trigger = { kind: string; request: Call };
/**
 * How often a kind of trigger leads to a kind of call. `in GET /cart>SELECT` → 0.9 means that 90% of the arrivals of
 * `GET /cart` were followed by a SELECT.
 */
type TransitionRatios = ReadonlyMap<string, number>;

/**
 * How many times the event loop is simulated. In the first replay, any trigger can cause any call. Each later replay
 * forbids the pairs of trigger kind and call kind that were rare in the previous replay.
 */
const REPLAYS = 3;
/**
 * Minimum ratio in `TransitionRatios`. A rarer transition is assumed to be a wrong link, and the next replay forbids
 * it.
 */
const MIN_TRANSITION_RATIO = 0.2;
/**
 * Thresholds for treating a service as FIFO. The test looks at pairs of requests that waited for their response at the
 * same time. It needs at least `MIN_PAIRS` pairs, and the service must have responded in order to at least
 * `MIN_IN_ORDER_RATIO` of them.
 */
const MIN_PAIRS = 20;
const MIN_IN_ORDER_RATIO = 0.8;

/**
 * Chooses a parent for each ambiguous call. Returns null if the service does not behave like a FIFO queue.
 * @param inbound all requests that the service received
 * @param outbound all calls that it made, including the unambiguous ones
 */
export function linkByFifo(
  ambiguous: readonly AmbiguousCall[],
  inbound: readonly Call[],
  outbound: readonly Call[],
): InferredLink[] | null {
  let result = replay(inbound, outbound, null);
  for (let count = 1; count < REPLAYS; count += 1) result = replay(inbound, outbound, result.transitions);
  const { parents } = result;

  const pairs = competingResponses(parents);
  const outOfOrder = pairs.filter(([first, second]) => second.repliedMs < first.repliedMs);
  if (pairs.length < MIN_PAIRS || outOfOrder.length > (1 - MIN_IN_ORDER_RATIO) * pairs.length) return null;

  // If two requests got their responses out of order, the replay may have given each the other's calls. Mark those
  // links as doubtful.
  const possiblySwapped = new Set(outOfOrder.flat());
  return ambiguous.map(({ call, candidates }) => {
    const parent = parents.get(call);
    if (parent === undefined) return { call, parent: null, hasCloseAlternative: true };
    // The replay ignores trace ids, so it may pick a parent from the wrong trace. In that case, use the first candidate
    // and mark the link as doubtful.
    if (!candidates.includes(parent)) return { call, parent: candidates[0] ?? null, hasCloseAlternative: true };
    return { call, parent, hasCloseAlternative: possiblySwapped.has(parent) };
  });
}

/**
 * Sorts the requests by when their last call finished, and returns the neighbouring pairs that were waiting for their
 * response at the same time. A FIFO service responds to each pair in that order. The replay never orders requests by
 * their responses, so these pairs can be used to check its links.
 * @param parents maps each call to its parent request
 */
function competingResponses(parents: ReadonlyMap<Call, Call>): [first: Call, second: Call][] {
  const lastCallEndsMs = new Map<Call, number>();
  for (const [{ returnedMs }, parent] of parents)
    if (hasEnded(parent)) lastCallEndsMs.set(parent, Math.max(lastCallEndsMs.get(parent) ?? 0, returnedMs));
  const sorted = [...lastCallEndsMs].toSorted(([, a], [, b]) => a - b);
  return sorted.flatMap(([request, lastCallEndMs], index): [Call, Call][] => {
    const previous = sorted[index - 1]?.[0];
    return previous !== undefined && lastCallEndMs < previous.repliedMs ? [[previous, request]] : [];
  });
}

/**
 * Simulates the event loop once. Returns each call's parent, and the transition ratios that these links imply.
 * @param expected the ratios of the previous replay; null in the first
 */
function replay(
  inbound: readonly Call[],
  outbound: readonly Call[],
  expected: TransitionRatios | null,
): { parents: Map<Call, Call>; transitions: TransitionRatios } {
  const parents = new Map<Call, Call>();
  const transitionCounts = new Map<string, number>();
  const triggerCounts = new Map<string, number>();
  const completed = new Set<Call>();
  let queue: Trigger[] = [];

  const enqueue = (kind: string, request: Call): void => {
    if (completed.has(request)) return;
    queue.push({ kind, request });
    triggerCounts.set(kind, (triggerCounts.get(kind) ?? 0) + 1);
  };
  const onArrival = (request: Call): void => enqueue(`in ${request.kind}`, request);
  const onResponse = (request: Call): void => {
    completed.add(request);
    queue = queue.filter((trigger) => trigger.request !== request);
  };
  const onCallStart = (call: Call): void => {
    const couldCause = ({ kind, request }: Trigger): boolean => {
      // A parent waits for its call. So a request that got its response before the call returned cannot be the parent.
      const outlastsCall = request.repliedMs + NOISE_MS >= call.returnedMs;
      const isPlausible = expected === null || (expected.get(`${kind}>${call.kind}`) ?? 0) >= MIN_TRANSITION_RATIO;
      return outlastsCall && isPlausible;
    };
    const trigger = queue.find(couldCause);
    if (trigger === undefined) return;
    queue.splice(queue.indexOf(trigger), 1);
    parents.set(call, trigger.request);
    const transition = `${trigger.kind}>${call.kind}`;
    transitionCounts.set(transition, (transitionCounts.get(transition) ?? 0) + 1);
  };
  const onCallEnd = (call: Call): void => {
    const parent = parents.get(call);
    if (parent !== undefined) enqueue(`end ${call.kind}`, parent);
  };

  // At equal times, triggers come before calls, and calls before responses.
  const events = [
    ...inbound.map((call) => ({ atMs: call.readyMs, order: 0, call, handle: onArrival })),
    ...inbound.filter(hasEnded).map((call) => ({ atMs: call.repliedMs, order: 2, call, handle: onResponse })),
    ...outbound.map((call) => ({ atMs: call.sentMs, order: 1, call, handle: onCallStart })),
    ...outbound.filter(hasEnded).map((call) => ({ atMs: call.returnedMs, order: 0, call, handle: onCallEnd })),
  ];
  for (const { call, handle } of events.toSorted((a, b) => a.atMs - b.atMs || a.order - b.order)) handle(call);

  const ratios = [...transitionCounts].map(([transition, count]): [string, number] => {
    const triggerKind = transition.slice(0, transition.indexOf('>'));
    return [transition, count / (triggerCounts.get(triggerKind) ?? 1)];
  });
  return { parents, transitions: new Map(ratios) };
}
