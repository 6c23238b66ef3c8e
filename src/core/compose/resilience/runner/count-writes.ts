/** The procedures of the audit: they learn the destinations, and count the writes of each trial. Pure. */
import { counterCandidates, countersOf, learnDestinations, type Destination } from '../audit/destinations.ts';
import { drainedAmong, jobNumbersOf, jobPlacesOf, type JobTable } from '../audit/job-tables.ts';
import type { Gauge, Period } from '../audit/ledger.ts';
import type { ReadingScope } from '../recording/reading.ts';
import { ARRIVAL_MS, BACKLOG_MS, recoveredMs, talliesOf } from '../audit/tally.ts';
import { maxOf } from '../facts/calls.ts';
import type { Procedure, Run } from './run.ts';

/** Two bursts of coprime sizes tell a number that follows the writes from one that follows the clock. */
const BURSTS = [3, 7];
/** Learning takes a place for settled once it has not changed for this long. */
const QUIET_MS = 1_200;
/** A number that still moves this long after the last write moves by itself. */
const RESTLESS_MS = 4_000;
/** How long a count waits for marks that have stopped arriving. They can be told apart later, so the run goes on. */
const STALLED_MS = 8_000;
/** No backlog is waited for any longer. */
const PATIENCE_MS = 3 * ARRIVAL_MS;
/** How long writes are sent between two readings of the counters under `cut`. */
const SAMPLE_MS = 1_250;
/** The pause between readings grows with the wait, within these limits. */
const [MIN_POLL_MS, POLL_MS] = [100, 2_000];

const scopeOf = (destinations: readonly Destination[], jobTables: readonly JobTable[] = []): ReadingScope => ({
  marks: destinations.flatMap(({ place, counter }) => (counter ? [] : place)),
  numbers: [
    ...destinations.flatMap(({ place, counter }) => (counter ? { ...place, ...counter } : [])),
    ...jobTables.flatMap(({ place }) => jobNumbersOf(place)),
  ],
});

/** Reads the stores until `isDone`, which is given the time since the first reading. */
function* poll(
  run: Run,
  scope: () => ReadingScope,
  isDone: (waitedMs: number) => boolean,
  sinceMs = run.nowMs,
): Procedure {
  const startMs = run.nowMs;
  for (;;) {
    const readMs = run.nowMs;
    yield* run.perform({ type: 'count', scope: scope(), sinceMs });
    if (run.isInterrupted || isDone(readMs - startMs) || readMs - startMs >= PATIENCE_MS) return;
    yield* run.wait(Math.min(POLL_MS, Math.max(MIN_POLL_MS, (readMs - startMs) / 10)));
  }
}

/** Follows the observation, whose writes are the first to be looked for. */
export function* learn(run: Run): Procedure {
  const { ledger, writers } = run.assessment.audit;
  yield* run.perform({ type: 'send-writes', requests: [] });
  yield* run.perform({ type: 'count', scope: 'all', sinceMs: 0 });
  let gauges: Gauge[] = counterCandidates(ledger);
  const scope = (): ReadingScope => ({
    marks: [...ledger.holdings.values()].map(({ place }) => place),
    numbers: gauges.map(({ place, field }) => ({ ...place, field })),
  });
  const restless = (): Gauge[] =>
    counterCandidates(ledger).filter(
      (gauge) => run.nowMs - gauge.changedMs < QUIET_MS && gauges.some((one) => isSame(one, gauge)),
    );
  function* settle(): Procedure {
    const isSettled = (waitedMs: number): boolean =>
      !awaitsMarks(run) &&
      (gauges.length === 0 || (waitedMs >= QUIET_MS && restless().length === 0) || waitedMs >= RESTLESS_MS);
    if (gauges.length + ledger.holdings.size > 0) yield* poll(run, scope, isSettled, 0);
    const moving = restless();
    gauges = gauges.filter((gauge) => !moving.some((one) => isSame(one, gauge)));
    run.record({ type: 'settled', trial: null });
  }
  yield* settle();
  for (const own of writers)
    for (const [index, count] of BURSTS.entries()) {
      if (
        run.isInterrupted ||
        gauges.length === 0 ||
        (index > 0 && countersOf(ledger, ledger.periods, own).length === 0)
      )
        break;
      yield* run.perform({ type: 'send-burst', request: own, count });
      yield* settle();
    }
  yield* drainJobs(run);
  run.record({ type: 'learned' });
}

/** Gives the jobs of the learning their time to end. */
function* drainJobs(run: Run): Procedure {
  const { ledger } = run.assessment.audit;
  const places = jobPlacesOf(learnDestinations(ledger, ledger.periods));
  if (places.length === 0) return;
  const isDone = (waitedMs: number): boolean =>
    drainedAmong(places, ledger).length === places.length || waitedMs >= STALLED_MS;
  yield* poll(run, () => ({ marks: [], numbers: places.flatMap(jobNumbersOf) }), isDone);
}

const isSame = (a: Gauge, b: Gauge): boolean =>
  a.place.store === b.place.store && a.place.name === b.place.name && a.field === b.field;

/** Whether a place that holds a request's first writes is still receiving its last. */
function awaitsMarks({ assessment: { audit }, nowMs }: Run): boolean {
  const sent = [...audit.ledger.writes.values()].filter(({ status }) => status !== null && status < 400);
  return [...Map.groupBy(sent, ({ own }) => own).values()].some((writes) =>
    [...audit.ledger.holdings.values()].some(({ counts, expires, losses, changedMs }) => {
      const copies = writes.map(({ serial }) => counts.get(serial) ?? 0);
      const [first = 0] = copies;
      const isBehind = first > 0 && copies.some((count) => count < first);
      return isBehind && !expires && losses.length === 0 && nowMs - changedMs < STALLED_MS;
    }),
  );
}

/** Shows how far the destinations are behind the writes at this moment. */
export function* countOnce(run: Run): Procedure {
  const scope = scopeOf(run.assessment.audit.destinations);
  yield* run.perform({ type: 'count', scope, sinceMs: Infinity });
}

/**
 * Reads the counters during a procedure, each time with no write in flight. They hold no marks, so a double shows only
 * until a write fails: that one may or may not have been stored.
 */
export function* sampling<Result>(run: Run, procedure: Procedure<Result>): Procedure<Result> {
  const { audit } = run.assessment;
  let isOver = false;
  const isWorthwhile = (): boolean =>
    talliesOf(audit, audit.ledger.openPeriod(null, run.nowMs)).some(
      ({ request, writes }) => !request.isMarked && writes.every(({ isAcknowledged }) => isAcknowledged),
    );
  const sampler = (function* (): Procedure {
    while (!(yield* run.until(() => isOver, SAMPLE_MS)) && isWorthwhile()) {
      yield* run.perform({ type: 'send-writes', requests: [] });
      yield* countOnce(run);
      yield* run.perform({ type: 'send-writes', requests: audit.writers });
    }
  })();
  let step = procedure.next();
  for (; !step.done; step = procedure.next()) {
    sampler.next();
    yield;
  }
  isOver = true;
  yield* sampler;
  return step.value;
}

/** Stops the writes, waits until they have arrived, and assigns them to the trial. */
export function* countWrites(run: Run, trial: number | null): Procedure {
  const { audit } = run.assessment;
  const { ledger } = audit;
  yield* run.perform({ type: 'send-writes', requests: [] });
  const stoppedMs = run.nowMs;
  const tallies = () => talliesOf(audit, ledger.openPeriod(trial, run.nowMs));
  const lagMs = maxOf(audit.destinations.map((destination) => destination.lagMs));
  const isSettled = (waitedMs: number): boolean => {
    if (tallies().some((tally) => tally.stuck.some(({ destination }) => !tally.isOverdue(destination)))) return false;
    const incomplete = tallies().filter(({ isComplete }) => !isComplete);
    // A failed write that is on its way is expected nowhere, and a counter cannot tell it from an acknowledged one.
    const hasFailures = tallies().some(({ writes }) => writes.some(({ isAcknowledged }) => !isAcknowledged));
    const isCounted = audit.destinations.some(({ counter }) => counter !== null);
    const quietMs = run.nowMs - Math.max(stoppedMs, changedMs(run));
    if (incomplete.length === 0) return !(isCounted && hasFailures) || lagMs === 0 || quietMs > lagMs;
    const lacksTotals = incomplete.some(
      (tally) => tally.writes.every(({ missing }) => missing.length === 0) && tally.unread.length === 0,
    );
    return lacksTotals
      ? waitedMs >= ARRIVAL_MS && quietMs >= BACKLOG_MS + POLL_MS
      : quietMs >= Math.max(STALLED_MS, 3 * lagMs);
  };
  yield* poll(run, () => scopeOf(audit.destinations, audit.jobTables), isSettled, ledger.periods.at(-1)?.endMs);
  run.record({ type: 'settled', trial });
}

const changedMs = ({ assessment: { audit } }: Run): number =>
  maxOf(
    audit.destinations.map(
      ({ key, counter }) => (counter ? audit.ledger.gauges : audit.ledger.holdings).get(key)?.changedMs ?? 0,
    ),
  );

/** The last count of a run. It corrects the verdicts on writes that arrived late, and finds where the others wait. */
export function* recount(run: Run): Procedure {
  const { audit } = run.assessment;
  yield* run.perform({ type: 'send-writes', requests: [] });
  const marked = audit.destinations.filter(({ counter }) => counter === null);
  if (marked.length === 0) return;
  const lacking = (): Period[] =>
    audit.ledger.periods.filter(
      (period) =>
        period.trial !== null &&
        talliesOf(audit, period).some(
          (tally) =>
            !tally.isComplete && (tally.unread.length > 0 || tally.writes.some(({ missing }) => missing.length > 0)),
        ),
    );
  const isSettled = (): boolean => {
    const readMs = Math.min(...marked.map(({ key }) => audit.ledger.holdings.get(key)?.readMs ?? 0));
    const last = lacking().at(-1);
    return last === undefined || (readMs - recoveredMs(last) >= ARRIVAL_MS && readMs - changedMs(run) >= BACKLOG_MS);
  };
  yield* run.perform({ type: 'count', scope: scopeOf(marked), sinceMs: 0 });
  if (!isSettled()) yield* poll(run, () => scopeOf(marked), isSettled, lacking()[0]?.writes[0]?.startMs);
  if (lacking().length > 0 && !run.isInterrupted) yield* run.perform({ type: 'count', scope: 'all', sinceMs: 0 });
}
