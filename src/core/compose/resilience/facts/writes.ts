/** What packets show of writes. That can suggest a lost or a repeated one, and never rules one out. Pure. */
import { isReadCommand } from '#containers/compose/protocol/read-commands.ts';
import { isSetupCommand } from '#containers/compose/protocol/setup-commands.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { ServiceEdge } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { isBlockingRead, isBroker, isHousekeeping, isInFlightAt, nameOf } from './calls.ts';
import type { CheckFacts } from './check-facts.ts';

const COMMIT = /^(?:COMMIT|END|EXEC)$/i;
const BOUNDARY = /^(?:COMMIT|END|EXEC|ROLLBACK|DISCARD|BEGIN|START|MULTI)\b/i;

/** Moving or closing a cursor only reads. */
const CURSOR = /^(?:DECLARE|FETCH|MOVE|CLOSE)\b/;

/** A statement without a name may write, and so may any encrypted call. */
export const mayWrite = (call: Call): boolean =>
  call.write !== undefined ||
  !(
    nameOf(call).startsWith('SELECT') ||
    (call.protocol === 'postgres' && CURSOR.test(nameOf(call))) ||
    isReadCommand(call.protocol, call.command) ||
    isHousekeeping(call) ||
    isBlockingRead(call) ||
    isSetupCommand(call.protocol, call.command)
  );

/** Whether a request or an operation of this name asks for a change. */
export const isWriteRequest = (name: string): boolean => /^(?:POST|PUT|PATCH|DELETE) /.test(name);

/** For each write that changes its result when repeated, the COMMIT that follows it on its connection, or null. */
export function commitsOf(calls: readonly Call[]): Map<Call, Call | null> {
  const commits = new Map<Call, Call | null>();
  const nextBoundary = new Map<number, Call>();
  for (const call of calls.toReversed()) {
    const boundary = nextBoundary.get(call.callerPort);
    const commit = boundary && COMMIT.test(nameOf(boundary)) ? boundary : null;
    // Earlier recordings also mark publishes, which a producer is meant to send again.
    if (call.write === 'once' && !isBroker(call.protocol) && !nameOf(call).endsWith('PUBLISH'))
      commits.set(call, commit);
    if (BOUNDARY.test(nameOf(call))) nextBoundary.set(call.callerPort, call);
  }
  return new Map([...commits].reverse());
}

/** The calls under `cut` as the callee saw them. A third party has no tap, so the caller's resets stand for its cuts. */
export const servedCalls = (timeline: Timeline, edge: ServiceEdge, range: TimeRange): Call[] =>
  timeline
    .seen(edge, range, 'callee')
    .map((call) =>
      edge.to === OUTSIDE && call.outcome === 'reset' && !call.isUnserved
        ? { ...call, outcome: 'answered', isCut: true }
        : call,
    );

/** A write request that succeeded although its call was cut. It may have been stored twice, or not at all. */
export function survivorOfCut(facts: CheckFacts): Call | undefined {
  const { timeline, edge, during, upstream, normal } = facts;
  const requests = upstream.flatMap(({ begun }) => begun);
  const succeeded = (request: Call): boolean => request.endMs !== null && !normal.fails(request);
  const inFlight = servedCalls(timeline, edge, during)
    .filter((call) => (call.isCut || call.isUnserved) && mayWrite(call) && facts.roleOf(call) !== 'background')
    .map(({ startMs }) => requests.filter((request) => request.startMs <= startMs && isInFlightAt(request, startMs)));
  // A failed request accounts for one cut. Whichever request made a call that is left over, it succeeded.
  const failed = new Set(requests.filter((request) => !succeeded(request)));
  return inFlight
    .filter(
      (candidates) =>
        !candidates
          .toSorted((a, b) => (a.endMs ?? Infinity) - (b.endMs ?? Infinity))
          .some((request) => failed.delete(request)),
    )
    .flat()
    .find((request) => succeeded(request) && isWriteRequest(nameOf(request)));
}
