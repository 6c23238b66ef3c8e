/** Finds the writes that must not be repeated, and the call that makes each of them permanent. Pure. */
import { isSetupCommand } from '#protocol/setup-commands.ts';
import { OUTSIDE } from '../../compose/traffic.ts';
import { median } from '../../statistics.ts';
import type { ServiceEdge } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { nameOf } from './calls.ts';
import type { Usage } from './usage.ts';

/** A longer pause separates two runs of a job. */
const JOB_GAP_MS = 50;
const COMMIT = /^(?:COMMIT|END|EXEC)$/i;
const BOUNDARY = /^(?:COMMIT|END|EXEC|ROLLBACK|DISCARD|BEGIN|START|MULTI)\b/i;

/** For each write that changes its result when repeated, the COMMIT that follows it on its connection, or null. */
export function commitsOf(calls: readonly Call[]): Map<Call, Call | null> {
  const commits = new Map<Call, Call | null>();
  const nextBoundary = new Map<number, Call>();
  for (const call of calls.toReversed()) {
    const boundary = nextBoundary.get(call.callerPort);
    const commit = boundary && COMMIT.test(nameOf(boundary)) ? boundary : null;
    // A PUBLISH in a transaction only announces the transaction's other writes.
    if (call.write === 'once' && !(commit !== null && call.command === 'PUBLISH')) commits.set(call, commit);
    if (BOUNDARY.test(nameOf(call))) nextBoundary.set(call.callerPort, call);
  }
  return new Map([...commits].reverse());
}

/** The calls under `cut` as the callee saw them. A third party has no tap, so the caller's resets stand for its cuts. */
export const servedCalls = (timeline: Timeline, edge: ServiceEdge, range: TimeRange): Call[] =>
  timeline
    .seen(edge, range, 'callee')
    .map((call) =>
      edge.to === OUTSIDE && call.outcome === 'reset' ? { ...call, outcome: 'answered', isCut: true } : call,
    );

/**
 * The number of the round trip, in a typical request or job that has such a write, whose loss leaves the caller unsure.
 * It is counted as the tap does.
 */
export function decisiveCallNumber({ parents, calls, roles }: Usage): number {
  const jobs: Call[][] = [];
  for (const call of calls.filter((one) => roles.get(nameOf(one)) === 'background')) {
    const job = jobs.at(-1);
    if (call.startMs - (job?.at(-1)?.endMs ?? -Infinity) < JOB_GAP_MS) job?.push(call);
    else jobs.push([call]);
  }
  const requests = [...parents.values()].flatMap(({ samples }) => samples);
  return Math.round(median(requests.flatMap(roundTripsToWrite)) ?? median(jobs.flatMap(roundTripsToWrite)) ?? 1);
}

/** Empty if the calls have no such write. */
function roundTripsToWrite(calls: readonly Call[]): number[] {
  return [...commitsOf(calls)].slice(0, 1).map(([write, commit]) => {
    const counted = calls
      .slice(0, calls.indexOf(commit ?? write) + 1)
      .filter(({ protocol, command }) => !isSetupCommand(protocol, command));
    // Pipelined calls are sent together.
    return Math.max(1, new Set(counted.map(({ callerPort, startMs }) => `${callerPort} ${startMs}`)).size);
  });
}
