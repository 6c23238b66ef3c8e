/** What a project does without faults. Every check is compared with this. Pure. */
import { hasFailed } from '../../project/requests.ts';
import { wilsonInterval } from '../../../shared/load/latency-counts.ts';
import { median } from '../../../shared/statistics.ts';
import { connectionKey, type ServiceEdge } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import type { Responses } from '../recording/responses.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { CallTrees } from './call-trees.ts';
import { elapsedMs, maxOf } from './calls.ts';
import { NormalReads } from './normal-reads.ts';
import { intervalOf, isRare } from './traffic-pattern.ts';
import { keyOfCall, usageOf, type Usage } from './usage.ts';

/** The normal behaviour of one kind of request between two services. */
export type RequestKind = {
  /** The requests that ended. */
  requests: readonly Call[];
  failed: number;
  /** The most common HTTP status. */
  status: number | null;
  medianMs: number;
  longestMs: number;
  intervalMs: number | null;
};

/** All successful statuses, including 304 Not Modified, compare equal. */
export const classOf = (status: number): number => (status < 300 || status === 304 ? 200 : status);

export function commonStatus(requests: readonly Call[]): number | null {
  const statuses = requests.flatMap(({ status }) => status ?? []);
  return [...Map.groupBy(statuses, classOf).values()].toSorted((a, b) => b.length - a.length)[0]?.[0] ?? null;
}

/** Allows for the sender's jitter. */
const PACE_TOLERANCE = 1.5;

export class Normal {
  readonly range: TimeRange;
  readonly trees: CallTrees;
  /** Every known connection, with or without traffic, except those within a replicated store. */
  readonly usages: Usage[];
  readonly reads: NormalReads;
  readonly #responses: Responses;
  readonly #commands = new Map<number, Call['command']>();
  readonly #kinds = new Map<string, RequestKind>();

  constructor(timeline: Timeline, range: TimeRange) {
    [this.range, this.#responses, this.reads] = [range, timeline.responses, new NormalReads(timeline.responses, range)];
    this.trees = new CallTrees(timeline, range);
    const counted = [...timeline.connections.values()].filter(({ storeLink }) => storeLink === undefined);
    const edges = new Map([...counted, ...timeline.edges].map((edge) => [connectionKey(edge), edge]));
    this.usages = [...edges.values()].map(({ from, to, port }) =>
      usageOf(timeline, this.trees, { from, to, port }, range),
    );
    const calls = timeline.edges.flatMap((edge) => timeline.calls(edge, range));
    for (const { own, command } of calls) if (own !== undefined) this.#commands.set(own, command);
    for (const [key, all] of Map.groupBy(calls, keyOfCall)) {
      const requests = all.filter(({ endMs }) => endMs !== null);
      const status = commonStatus(requests);
      const latenciesMs = requests.map((request) => elapsedMs(request));
      this.#kinds.set(key, {
        requests,
        failed: requests.filter((request) => this.#fails(request, status)).length,
        status,
        medianMs: median(latenciesMs) ?? 0,
        longestMs: maxOf(latenciesMs),
        intervalMs: intervalOf(
          all.map(({ startMs }) => startMs),
          range,
        ),
      });
    }
  }

  usage(edge: ServiceEdge): Usage | undefined {
    return this.usages.find((usage) => connectionKey(usage) === connectionKey(edge));
  }

  /** `key` is an `operationKey`. */
  kind(key: string): RequestKind | undefined {
    return this.#kinds.get(key);
  }

  /** Whether the request failed, also by its body, or got another status than normal, such as 404 in place of 200. */
  readonly fails = (call: Call): boolean => this.#fails(call, this.kind(keyOfCall(call))?.status ?? null);

  #fails(call: Call, status: number | null): boolean {
    if (hasFailed(call)) return true;
    // A proxy passes the request on under the same name and trace, and its response back.
    const response = call.status === undefined ? undefined : this.#responses.byTrace(call.trace);
    if (response !== undefined && (call.own !== undefined || call.command === this.#commands.get(response.own))) {
      if (response.isThrottled) return false;
      if (response.isFailed || (response.type === 'read' && this.reads.swappedWith(response) !== undefined))
        return true;
    }
    return call.status !== undefined && status !== null && classOf(call.status) !== classOf(status);
  }

  /** The method and path of the user's request with this index. */
  nameOf(own: number): string {
    return this.#commands.get(own) ?? `#${own + 1}`;
  }

  /** Whether traffic can be waited for: it is frequent, or rare only because of the pace of the user's requests. */
  isRegular(pattern: { intervalMs: number | null }): boolean {
    return !isRare(pattern) || (pattern.intervalMs ?? Infinity) <= PACE_TOLERANCE * this.#responses.roundMs;
  }

  /** Expects no traffic more often than the user's requests are now sent. */
  followPace(): void {
    for (const pattern of [...this.usages.map(({ traffic }) => traffic), ...this.#kinds.values()])
      pattern.intervalMs &&= Math.max(pattern.intervalMs, this.#responses.roundMs);
  }

  /** Whether requests of this kind fail more often than normal. If none failed before, one failure is enough. */
  failsMore(key: string, failed: number, total: number): boolean {
    const kind = this.kind(key);
    if (kind === undefined || kind.failed === 0) return failed > 0;
    return (wilsonInterval(failed, total)?.low ?? 0) > (wilsonInterval(kind.failed, kind.requests.length)?.high ?? 1);
  }

  /** The failures among these requests, of the kinds that fail more often than normal. */
  excessFailures(requests: Iterable<Call>): Call[] {
    return [...Map.groupBy(requests, keyOfCall)].flatMap(([key, group]) => {
      const failed = group.filter(this.fails);
      return this.failsMore(key, failed.length, group.length) ? failed : [];
    });
  }

  /** Whether the service receives requests. One that does not is a pure worker. */
  serves(service: string): boolean {
    return this.usages.some(({ to, calls }) => to === service && calls.some(({ outcome }) => outcome !== 'sent'));
  }
}
