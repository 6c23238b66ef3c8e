/**
 * Finds the parent of each call: the inbound request that the calling service was handling when it made the call. Pure.
 *
 * Example: `api` receives `GET /orders` and, before it responds, sends `SELECT orders` to `db`. The parent of the SELECT
 * is the GET. That is obvious for one request, but not when `api` is handling several at once.
 *
 * Each service is linked separately, in two steps:
 * 1. `linkDirectly` links the calls whose parent follows from a trace id, or from there being only one candidate.
 * 2. The remaining calls have several candidates, so their parents are inferred: from the order of events if the service
 *    handles them first in, first out (fifo-model.ts), and otherwise from its typical delays (link-by-timing.ts).
 */
import type { Certainty } from '#protocol/traces.ts';
import type { Call } from './call.ts';
import { CandidateParents, type AmbiguousCall, type InferredLink } from './candidate-parents.ts';
import { linkByFifo } from './fifo-model.ts';
import { linkByTiming } from './link-by-timing.ts';

/** A call and its parent, both by id. `parent` is null for a root request, which no other request caused. */
export type Link = { call: number; parent: number | null; certainty: Certainty };

/** How a parent was found. The values are those that `trace --json` prints as `certainty`. */
const CERTAINTY = {
  byTraceId: 'read',
  onlyCandidate: 'certain',
  inferred: 'likely',
  /** Inferred, but another parent fits nearly as well. */
  closeAlternative: 'doubtful',
} as const satisfies Record<string, Certainty>;

/** Like `Link`, but with the calls themselves instead of their ids. */
type ResolvedLink = { call: Call; parent: Call | null; certainty: Certainty };

export function linkCalls(calls: readonly Call[]): Link[] {
  const inboundByService = Map.groupBy(calls, ({ to }) => to);
  const outboundByService = Map.groupBy(calls, ({ from }) => from);
  return [...outboundByService]
    .flatMap(([service, outbound]) => linkService(inboundByService.get(service) ?? [], outbound))
    .map(({ call, parent, certainty }) => ({ call: call.id, parent: parent?.id ?? null, certainty }));
}

/** Links the calls that one service made (`outbound`) to the requests that it received (`inbound`). */
function linkService(inbound: readonly Call[], outbound: readonly Call[]): ResolvedLink[] {
  const candidateParents = new CandidateParents(inbound);
  const directLinks: ResolvedLink[] = [];
  const ambiguous: AmbiguousCall[] = [];
  for (const call of outbound.toSorted((a, b) => a.sentMs - b.sentMs)) {
    const result = linkDirectly(call, candidateParents);
    if ('candidates' in result) ambiguous.push(result);
    else directLinks.push(result);
  }
  if (ambiguous.length === 0) return directLinks;

  const inferredLinks: InferredLink[] =
    linkByFifo(ambiguous, inbound, outbound) ?? linkByTiming(ambiguous, directLinks, inbound, outbound);
  const ratedLinks = inferredLinks.map(({ call, parent, hasCloseAlternative }) => ({
    call,
    parent,
    certainty: hasCloseAlternative ? CERTAINTY.closeAlternative : CERTAINTY.inferred,
  }));
  return [...directLinks, ...ratedLinks];
}

/** Returns the call's link if it needs no inference, and otherwise the candidates to choose from. */
function linkDirectly(call: Call, candidateParents: CandidateParents): ResolvedLink | AmbiguousCall {
  const inFlight = candidateParents.inFlightDuring(call);

  // Prefer an in-flight request with the call's trace id over all other requests.
  const withSameId = inFlight.filter(({ trace }) => trace !== null && trace === call.trace);
  if (withSameId.length > 1) return { call, candidates: withSameId };
  if (withSameId[0] !== undefined) return { call, parent: withSameId[0], certainty: CERTAINTY.byTraceId };

  // The parent may have responded before this call ended, as with background work. Only a trace id can identify such a
  // parent, so try the earlier requests of the same W3C trace.
  const earlier = candidateParents.earlierInSameTrace(call);
  const latest = earlier.at(-1);
  if (latest !== undefined) {
    const certainty = earlier.length === 1 ? CERTAINTY.byTraceId : CERTAINTY.closeAlternative;
    return { call, parent: latest, certainty };
  }

  if (inFlight.length > 1) return { call, candidates: inFlight };
  // At most one request is in flight here. If there is none, the call is a root request, such as a scheduled job.
  return { call, parent: inFlight[0] ?? null, certainty: CERTAINTY.onlyCandidate };
}
