/** What is kept of a check's traffic to explain its weak spots. Pure. */
import { hasFailed } from '../../project/requests.ts';
import { isService, type ServiceEdge } from '../edge.ts';
import { hasResponse, isHousekeeping, isLogin } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { servedCalls } from '../facts/writes.ts';
import type { Call, FaultName } from '../recording/events.ts';
import type { TimeRange } from '../recording/timeline.ts';

/** Bounds the memory that a retry storm takes. */
const [CALLS_MAX, REQUESTS_MAX] = [20_000, 1_000];
/** The end of a check shows the state in which the fault left the caller. */
export const LATELY_MS = 10_000;
const CODES_MAX = 3;

export type CheckTraffic = {
  edge: ServiceEdge;
  fault: FaultName;
  during: TimeRange;
  /** When the injection began. The fault may act before it is confirmed. */
  beganMs: number;
  endMs: number;
  signalMs: number | undefined;
  /** The caller's first exit. */
  exitMs: number | undefined;
  /** Under `cut`, the connection's calls as the callee saw them. */
  calls: Call[];
  requests: Call[];
  /** The callee's unusual error codes: in the whole check, and at its end. */
  codes: { all: string[]; lately: string[] };
  isReconnected: boolean;
  hasInit: boolean;
};

export function trafficOfCheck(facts: CheckFacts): CheckTraffic {
  const { edge, fault, during, nowMs: endMs, timeline, usage, trial } = facts;
  const whole = { startMs: during.startMs, endMs };
  const lately = { startMs: Math.max(during.endMs, endMs - LATELY_MS), endMs };
  const callsIn = (range: TimeRange): Call[] =>
    (isService(edge) ? facts.usages : [usage]).flatMap((one) => timeline.calls(one, range));
  const usual = new Set(facts.usages.flatMap(({ calls }) => calls.map(({ errorCode }) => errorCode)));
  const codesIn = (range: TimeRange): string[] =>
    [...new Set(callsIn(range).flatMap(({ errorCode }) => errorCode ?? []))]
      .filter((code) => !usual.has(code))
      .slice(0, CODES_MAX);
  const last = callsIn(lately).filter((call) => !isHousekeeping(call) && !isLogin(call));
  return {
    edge,
    fault,
    during,
    beganMs: trial.atMs,
    endMs,
    signalMs: trial.phases.signalled,
    exitMs: timeline.exits.find(({ service, atMs }) => service === edge.from && atMs >= trial.atMs)?.atMs,
    calls: fault === 'cut' ? servedCalls(timeline, edge, whole).slice(0, CALLS_MAX) : [],
    requests: facts.requests.slice(0, REQUESTS_MAX),
    codes: { all: codesIn(whole), lately: codesIn(lately) },
    isReconnected: last.some(hasResponse) && !last.some((call) => hasFailed(call) && !hasResponse(call)),
    hasInit: timeline.services.get(edge.from)?.hasInit === true,
  };
}
