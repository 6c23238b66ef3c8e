/** Links all calls of a period without faults into trees, each under the root request that caused it. Pure. */
import { connectionKey } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { nameOf, REPORTED_WITHIN_MS } from './calls.ts';
import { LINKED_CALLS_MAX, linkService, twinsIn, type Link } from './links.ts';
import { loadOf, roleOf, type Role } from './roles.ts';

/** The parent of a call at the start of the period may have begun this much earlier. */
const LEAD_IN_MS = 5_000;

export class CallTrees {
  /** The calls that were linked, by connection, as their callers saw them. */
  readonly calls = new Map<string, Call[]>();
  /** The role of each command, by connection. */
  readonly roles = new Map<string, Map<string, Role>>();
  /** The period in which a service's calls were linked. It is shorter for a busy service. */
  readonly ranges = new Map<string, TimeRange>();
  readonly #links = new Map<Call, Link>();
  /** For a request as its callee saw it, the same request as its caller did. */
  readonly #asSent = new Map<Call, Call>();

  constructor(timeline: Timeline, observed: TimeRange) {
    // A call at the very end may belong to a request that has not been reported yet.
    const range = { ...observed, endMs: observed.endMs - REPORTED_WITHIN_MS };
    const wide = { ...observed, startMs: observed.startMs - LEAD_IN_MS };
    for (const [service, edges] of Map.groupBy(timeline.edges, ({ from }) => from)) {
      const inbound = timeline.inbound(service, wide);
      const byEdge = edges.map((edge) => [connectionKey(edge), timeline.seen(edge, range, 'caller')] as const);
      const lists = byEdge.map(([key, calls]) => [key, calls.slice(-LINKED_CALLS_MAX), calls.length] as const);
      const links = linkService(
        inbound,
        lists.flatMap(([, calls]) => calls),
        observed.endMs,
      );
      const load = loadOf(inbound, range);
      for (const [key, calls, count] of lists) {
        const byName = [...Map.groupBy(calls, nameOf)];
        const roles = new Map(byName.map(([name, group]) => [name, roleOf(group, links, load)]));
        for (const call of calls) {
          const link = links.get(call);
          if (link !== undefined && roles.get(nameOf(call)) !== 'background') this.#links.set(call, link);
        }
        this.calls.set(key, calls);
        this.roles.set(key, roles);
        this.ranges.set(key, count > calls.length ? { ...range, startMs: calls[0]?.startMs ?? 0 } : range);
      }
      const twinOf = twinsIn(timeline.edges.flatMap((edge) => (edge.to === service ? timeline.calls(edge, wide) : [])));
      for (const request of inbound) this.#asSent.set(request, twinOf(request) ?? request);
    }
  }

  /** The request that the caller was serving, as it saw that request; undefined for background work. */
  parentOf(call: Call): Call | undefined {
    return this.#links.get(call)?.parent;
  }

  /** The call, the request that caused it, and so on up to the root request. */
  pathOf(call: Call): Call[] {
    const path = [call];
    for (let parent = this.parentOf(call); parent !== undefined;) {
      const request = this.#asSent.get(parent) ?? parent;
      if (path.includes(request)) break;
      path.push(request);
      parent = this.parentOf(request);
    }
    return path;
  }
}
