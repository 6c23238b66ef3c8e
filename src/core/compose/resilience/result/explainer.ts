/** Adds to each weak spot its circumstances: the call that was cut, and what was logged. It changes no verdict. Pure. */
import type { Weakness } from '../claims/cell.ts';
import type { Attempt } from '../claims/verdict.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { Circumstances, LogLine } from '../logs/circumstances.ts';
import { blameCuts, positionsOf, type Position } from '../logs/cut-points.ts';
import { LogIndex, logLineOf, type Logged, type LogQuery } from '../logs/log-index.ts';
import type { RecordedEvent } from '../recording/events.ts';
import { startedIn, type TimeRange } from '../recording/timeline.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { LATELY_MS, trafficOfCheck, type CheckTraffic } from './check-traffic.ts';
import { serviceOf } from './report.ts';

export type Explain = (attempt: Attempt) => Attempt;

/** The cause of an exit is most likely in this time before it. A busy runtime reports the exit later. */
const BEFORE_EXIT_MS = 3_000;
/** The runtime timestamps a line up to this long after it was written. */
const LOG_LAG_MS = 50;
/** Among more than this many other requests in flight, time does not tell whose a call is. */
const OVERLAPS_MAX = 1;
const CUT_POINTS_MAX = 50;
const LASTING = new Set<WeaknessKind>(['no-recovery', 'pool-leak', 'fails-at-start']);
const EXITS = new Set<WeaknessKind>(['caller-ends', 'crashes', 'fails-at-start']);

/** One copy of a request: its calls, and the period in which log lines belong to it. */
type Copy = { range: TimeRange; positions: Position[] };
/** The copies of a request that met the fault, and those of them that show the weak spot. */
type Sample = { all: Copy[]; wrong: Copy[] };

export class Explainer {
  readonly #logs = new LogIndex();
  #runStartMs = 0;

  add(event: RecordedEvent): void {
    if (event.type === 'logged') this.#logs.add(event);
    else if (event.type === 'began') this.#runStartMs = event.atMs;
  }

  /** Call this when the check ends. The result also sees the log lines that are recorded later. */
  forCheck(facts: CheckFacts): Explain {
    const check = trafficOfCheck(facts);
    return ({ cell, ...attempt }) => {
      const weaknesses = cell.weaknesses.map((one) => ({ ...one, circumstances: this.#circumstances(check, one) }));
      return { ...attempt, cell: { ...cell, weaknesses } };
    };
  }

  #circumstances(check: CheckTraffic, weakness: Weakness): Circumstances {
    const [{ kind }, { edge }] = [weakness, check];
    const sample = requestsOf(check, weakness);
    const service = serviceOf({ ...weakness, edge });
    const query = { services: [service], ...periodsOf(check, weakness, sample) };
    const shutdown =
      kind === 'ignores-stop'
        ? this.#logs.during(edge.from, query.range).find(({ pattern }) => pattern.isShutdown)
        : undefined;
    const lines = [shutdown ?? [], this.#logs.select(query)].flat();
    const cuts = blameCuts(sample.all, sample.wrong).slice(0, CUT_POINTS_MAX);
    const codes = LASTING.has(kind) ? check.codes.lately : check.codes.all;
    return {
      ...((lines.length > 0 || this.#logs.wasRead(service, query.range)) && { log: this.#lines(check, lines) }),
      ...(codes.length > 0 && { codes }),
      ...(cuts.length > 0 && { cuts: cuts.map(({ point }) => point) }),
      ...(kind === 'no-recovery' && check.isReconnected && { isReconnected: true }),
      ...(kind === 'ignores-stop' && check.hasInit && { hasInit: true }),
      ...(shutdown && { beganToStop: true }),
    };
  }

  #lines({ during }: CheckTraffic, logged: readonly Logged[]): LogLine[] {
    return [...new Set(logged)].map((line) => logLineOf(line, this.#runStartMs, during.startMs));
  }
}

/** How many of `all` were in flight together with this one of them. */
const overlapsOf = ({ startMs, endMs }: TimeRange, all: readonly TimeRange[]): number =>
  all.filter((one) => one.startMs < endMs && one.endMs > startMs).length - 1;

/** For a misleading status, the requests that got it. Other weak spots are no property of single requests. */
function requestsOf({ requests, calls, endMs: checkEndMs }: CheckTraffic, { kind, evidence }: Weakness): Sample {
  if (kind !== 'misleading-status') return { all: [], wrong: [] };
  const statuses = new Set(evidence?.steps.flatMap((step) => (step.type === 'call' ? (step.status ?? []) : [])));
  const spans = requests.map(({ startMs, endMs, status = 0 }) => ({ startMs, endMs: endMs ?? checkEndMs, status }));
  const all = spans.map((span) => ({
    status: span.status,
    range: { startMs: Math.floor(span.startMs), endMs: span.endMs + LOG_LAG_MS },
    positions: calls.length === 0 || overlapsOf(span, spans) > OVERLAPS_MAX ? [] : positionsOf(startedIn(calls, span)),
  }));
  // A success status is misleading only with its body, which the taps do not see.
  return { all, wrong: all.filter(({ status }) => status >= 300 && statuses.has(status)) };
}

/** Where in time the lines that explain the weak spot are. */
function periodsOf(check: CheckTraffic, { kind, evidence }: Weakness, sample: Sample): Omit<LogQuery, 'services'> {
  const { fault, during, beganMs, signalMs, exitMs } = check;
  // An exit or a repair may follow the end of the check. Under `start`, the first exit is the requested one.
  const endMs = Math.max(check.endMs, during.startMs + (evidence?.watchedMs ?? 0));
  const crash = evidence?.steps.filter(({ type }) => type === 'exit')[fault === 'start' ? 1 : 0];
  const crashMs = crash && during.startMs + crash.atMs;
  const between = (startMs: number, untilMs: number) => {
    const range = { startMs, endMs: untilMs };
    return { range, wrong: [range] };
  };
  if (EXITS.has(kind) && crashMs !== undefined)
    return {
      ...between(crashMs - BEFORE_EXIT_MS, crashMs + LOG_LAG_MS),
      range: { startMs: signalMs ?? beganMs, endMs: crashMs + LOG_LAG_MS },
      prefersLast: true,
    };
  const range = { startMs: Math.min(during.startMs, signalMs ?? beganMs), endMs };
  if (LASTING.has(kind)) return { range, wrong: [{ startMs: endMs - LATELY_MS, endMs }], prefersLast: true };
  // What follows the exit is the next start.
  if (fault === 'stop') return between(signalMs ?? during.startMs, exitMs ?? endMs);
  if (sample.wrong.length === 0) return between(range.startMs, during.endMs);
  return {
    range,
    wrong: sample.wrong.map((copy) => copy.range),
    right: sample.all.flatMap((copy) => (sample.wrong.includes(copy) ? [] : copy.range)),
    isStrict: fault === 'cut',
  };
}
