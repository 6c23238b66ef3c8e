/** What is kept of a check's traffic to explain its weak spots, which a count may reveal much later. Pure. */
import { hasFailed } from '../../project/requests.ts';
import { writersOn } from '../audit/write-path.ts';
import { isService, type ServiceEdge } from '../edge.ts';
import { hasResponse, isBroker, isHousekeeping, isLogin, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { takesJobs, type Usage } from '../facts/usage.ts';
import { servedCalls } from '../facts/writes.ts';
import type { Circumstances } from '../logs/circumstances.ts';
import { namesPlace } from '../logs/cut-points.ts';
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
  usages: readonly Usage[];
  /** The services that may continue the caller's work, and have no fault of their own. */
  downstream: string[];
  /** The callee's unusual error codes: in the whole check, and at its end. */
  codes: { all: string[]; lately: string[] };
  isReconnected: boolean;
  hasInit: boolean;
  worker: Circumstances['worker'];
};

export function trafficOfCheck(facts: CheckFacts, writers: readonly number[]): CheckTraffic {
  const { edge, fault, during, nowMs: endMs, timeline, normal, usage, trial, company } = facts;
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
    usages: normal.usages,
    downstream: [...new Set(normal.usages.map(({ from }) => from))].filter(
      (service) => !company.has(service) && (service === edge.to || !usage.services.has(service)),
    ),
    codes: { all: codesIn(whole), lately: codesIn(lately) },
    isReconnected: last.some(hasResponse) && !last.some((call) => hasFailed(call) && !hasResponse(call)),
    hasInit: timeline.services.get(edge.from)?.hasInit === true,
    worker: workerRole(facts, writers),
  };
}

function workerRole({ edge, normal, usage, usages }: CheckFacts, writers: readonly number[]): Circumstances['worker'] {
  const related = [...usages, ...normal.usages.filter(({ from, to }) => from === edge.from || to === edge.from)];
  if (writers.length === 0 || related.some((one) => writersOn(normal, one, writers).length > 0)) return undefined;
  const isQueue = isBroker(usage.protocol) || (usage.protocol === 'redis' && takesJobs(usage));
  return isQueue && !isService(edge) ? 'takes-jobs' : 'runs-jobs';
}

/** Whether the caller fills this place while it serves a request, as opposed to a job or another service. */
export function isWrittenInRequest({ usages, edge }: CheckTraffic, store: string, place: string): boolean {
  const writes = usages
    .filter(({ to }) => to === store)
    .flatMap(({ from, calls, roles }) =>
      [...new Set(calls.filter(({ write }) => write).map(nameOf))].map((name) => ({
        name,
        isOwn: from === edge.from && roles.get(name) !== 'background',
      })),
    );
  // A number's name has its field after its table.
  const named = writes.filter(({ name }) => namesPlace(name, place) || namesPlace(name, place.replace(/\.[^.]*$/, '')));
  if (named.length > 0) return named.some(({ isOwn }) => isOwn);
  // The calls do not name the place, as with Redis keys and encrypted connections.
  return writes.every(({ isOwn }) => isOwn) && usages.every(({ from, to }) => to !== store || from === edge.from);
}
