/** The procedures of the audit: they learn the destinations, and count the writes of each trial. Pure. */
import { STATES } from '#protocol/row-state.ts';
import { counterCandidates } from '../audit/counters.ts';
import { isSuccess, learnDestinations, type Destination } from '../audit/destinations.ts';
import { soundsUnfinished } from '../audit/state-words.ts';
import type { Holdings } from '../audit/holdings.ts';
import { isIncomplete } from '../audit/outcome.ts';
import { outcomeIn } from '../audit/places.ts';
import { referenceTallies } from '../audit/unfaulted.ts';
import { isDrained, jobPlacesOf, type JobTable } from '../audit/job-tables.ts';
import type { Audit } from '../audit/audit.ts';
import { recoveredMs, type Gauge } from '../audit/ledger.ts';
import { placeKey, type ReadingScope } from '../recording/reading.ts';
import { BACKLOG_MS, talliesOf, type Tally } from '../audit/tally.ts';
import { maxOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import { sendToOneReplica, suspectsFor } from './one-replica.ts';
import type { Procedure, Run } from './run.ts';

/** Two bursts of coprime sizes tell a number that follows the writes from one that follows the clock. */
const BURSTS = [2, 5];
/** A last burst of simultaneous writes shows work that is coalesced, and updates that are lost. */
const AT_ONCE = 8;
/** Learning takes a place for settled once it has not changed for this long. */
const QUIET_MS = 1_200;
/** A number that still moves this long after the last write moves by itself. */
const RESTLESS_MS = 4_000;
/** How long a count waits for marks that have stopped arriving. They can be told apart later, so the run goes on. */
const STALLED_MS = 8_000;
/** The same if only failed writes are incomplete, and no job normally adds anything. It is enough to raise a suspicion. */
const ABANDONED_MS = 3_000;
/** No backlog is waited for longer than this, beyond the time that late writes get. */
const PATIENCE_MS = 120_000;
/** How long writes are sent between two readings of the counters under `cut`. */
const SAMPLE_MS = 1_250;
/** The pause between readings grows with the wait, within these limits. */
const [MIN_POLL_MS, POLL_MS] = [100, 2_000];

export const scopeOf = (
  destinations: readonly Destination[],
  jobTables: readonly JobTable[] = [],
): Exclude<ReadingScope, 'all'> => ({
  marks: destinations.flatMap(({ place, counter, shards }) => (counter ? [] : (shards ?? place))),
  numbers: [
    ...destinations.flatMap(({ place, counter }) => (counter ? { ...place, ...counter } : [])),
    ...jobTables.map(({ place }) => ({ ...place, field: STATES })),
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
    if (
      run.isInterrupted ||
      isDone(readMs - startMs) ||
      readMs - startMs >= run.assessment.audit.ledger.arrivalMs + PATIENCE_MS
    )
      return;
    yield* run.wait(Math.min(POLL_MS, Math.max(MIN_POLL_MS, (readMs - startMs) / 10)));
  }
}

/** Follows the observation, whose writes are the first to be looked for. */
export function* learn(run: Run): Procedure {
  const { ledger, writers, brokers } = run.assessment.audit;
  yield* run.perform({ type: 'send-writes', requests: [] });
  yield* run.perform({ type: 'count', scope: 'all', sinceMs: 0 });
  yield* awaitSlowJobs(run);
  let gauges: Gauge[] = counterCandidates(ledger);
  /** The places that stayed behind are waited for only once. */
  let uneven: Holdings[] = [];
  const scope = (): ReadingScope => ({
    marks: ledger.places.map(({ place }) => place),
    numbers: gauges.map(({ place, field }) => ({ ...place, field })),
  });
  const restless = (): Gauge[] =>
    counterCandidates(ledger).filter(
      (gauge) => run.nowMs - gauge.changedMs < QUIET_MS && gauges.some((one) => isSame(one, gauge)),
    );
  function* settle(alone?: string[]): Procedure {
    const isSettled = (waitedMs: number): boolean =>
      placesBehind(run).every((one) => uneven.includes(one) || run.nowMs - one.changedMs >= STALLED_MS) &&
      (gauges.length === 0 || (waitedMs >= QUIET_MS && restless().length === 0) || waitedMs >= RESTLESS_MS);
    if (gauges.length + ledger.holdings.size > 0) yield* poll(run, scope, isSettled, 0);
    uneven = placesBehind(run);
    const moving = restless();
    gauges = gauges.filter((gauge) => !moving.some((one) => isSame(one, gauge)));
    run.record({ type: 'settled', trial: null, ...(alone && { alone }) });
  }
  yield* settle();
  const hasCounters = (own: number): boolean =>
    learnDestinations(ledger, brokers).some(
      (one) => one.own === own && one.destinations.some(({ counter }) => counter),
    );
  for (const own of writers) {
    const burst = (count: number) => ({ type: 'send-burst', request: own, count }) as const;
    const bursts = [...BURSTS.map((count) => [burst(count)]), Array.from({ length: AT_ONCE }, () => burst(1))];
    for (const [index, actions] of bursts.entries()) {
      if (run.isInterrupted || gauges.length === 0 || (index > 0 && !hasCounters(own))) break;
      if (hasSteps(run)) yield* prepareBurst(run, own, scope());
      yield* run.perform(...actions);
      // A number that each write computes anew is wrong only until the next one.
      if (actions.length > 1) yield* run.perform(burst(1));
      yield* settle();
    }
  }
  yield* drainJobs(run);
  for (const own of writers) {
    const suspects = run.isInterrupted ? null : suspectsFor(run, own);
    if (suspects === null) continue;
    if (hasSteps(run)) yield* prepareBurst(run, own, scope());
    yield* settle(yield* sendToOneReplica(run, own, suspects));
  }
  // The calls behind a `--read` show which connections it audits, and so which services are killed.
  if (ledger.places.some(({ place }) => place.kind === 'request')) yield* run.wait(REPORTED_WITHIN_MS);
  run.record({ type: 'learned' });
}

export const hasSteps = ({ assessment }: Run): boolean =>
  assessment.audit.ledger.setup?.requests.some((request) => request.hasSteps) === true;

/** The reading separates what the preparing steps move from what the writes do. */
function* prepareBurst(run: Run, request: number, scope: ReadingScope): Procedure {
  yield* run.perform({ type: 'prepare-rounds', request, count: AT_ONCE + 1 });
  yield* run.perform({ type: 'count', scope, sinceMs: run.nowMs });
}

/** If even the first write looks unfinished, its job gets more time. Otherwise its state would be taken for the final one. */
function* awaitSlowJobs(run: Run): Procedure {
  const {
    audit: { ledger },
    writePath,
    faults,
  } = run.assessment;
  const hasWorker = [...writePath].some(({ roles }) => [...roles.values()].includes('background'));
  const unfinished = (): Holdings[] =>
    ledger.places.filter(
      ({ states, losses, expires }) =>
        !expires &&
        losses.length === 0 &&
        states.size > 0 &&
        [...states.values()].every(({ rows }) => rows.some(soundsUnfinished)),
    );
  const marks = unfinished().map(({ place }) => place);
  if (!hasWorker || marks.length === 0 || faults.every((fault) => fault === 'twice')) return;
  yield* poll(
    run,
    () => ({ marks, numbers: [] }),
    (waitedMs) => unfinished().length === 0 || waitedMs >= ledger.arrivalMs / 2,
  );
  // Their results may be in further places.
  yield* run.perform({ type: 'count', scope: 'all', sinceMs: 0 });
}

/** Gives the jobs of the learning their time to end. */
function* drainJobs(run: Run): Procedure {
  const { ledger, brokers } = run.assessment.audit;
  const places = jobPlacesOf(learnDestinations(ledger, brokers), ledger);
  if (places.length === 0) return;
  const isDone = (waitedMs: number): boolean =>
    places.every((place) => isDrained(place, ledger)) || waitedMs >= STALLED_MS;
  const numbers = places.map((place) => ({ ...place, field: STATES }));
  yield* poll(run, () => ({ marks: [], numbers }), isDone);
}

const isSame = (a: Gauge, b: Gauge): boolean =>
  a.place.store === b.place.store && a.place.name === b.place.name && a.field === b.field;

/** The places that hold a request's first writes, and may still be receiving or finishing its last. */
function placesBehind({
  assessment: {
    audit: { ledger },
  },
}: Run): Holdings[] {
  const requests = [...Map.groupBy([...ledger.writes.values()].filter(isSuccess), ({ own }) => own).values()];
  return ledger.places.filter(
    (holdings) =>
      !holdings.expires &&
      holdings.losses.length === 0 &&
      requests.some(
        (writes) =>
          writes.slice(0, writes.length / 2).some(({ serial }) => holdings.counts.has(serial)) &&
          new Set(writes.map((write) => outcomeIn(holdings, write))).size > 1,
      ),
  );
}

/** Shows how far the destinations are behind the writes at this moment. */
export function* countOnce(run: Run): Procedure {
  const scope = scopeOf(run.assessment.audit.destinations);
  yield* run.perform({ type: 'count', scope, sinceMs: Infinity });
}

/**
 * Reads the counters until `isOver`, each time with no write in flight. They hold no marks, so a double shows only
 * until a write fails: that one may or may not have been stored.
 */
export function* sampleCounters(run: Run, isOver: () => boolean): Procedure {
  const { audit } = run.assessment;
  const isWorthwhile = (): boolean =>
    talliesOf(audit, audit.ledger.openPeriod(null, run.nowMs)).some(
      ({ marked, writes }) => marked.length === 0 && writes.every(({ isAcknowledged }) => isAcknowledged),
    );
  while (!(yield* run.until(isOver, SAMPLE_MS)) && isWorthwhile()) {
    yield* run.perform({ type: 'send-writes', requests: [] });
    yield* countOnce(run);
    yield* run.perform({ type: 'send-writes', requests: audit.writers });
  }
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
    if (incomplete.some(({ lacksTotals, unread }) => lacksTotals && unread.length === 0))
      return waitedMs >= ledger.arrivalMs && quietMs >= BACKLOG_MS + POLL_MS;
    const isDue = ({ unread, acknowledged }: Tally): boolean => unread.length > 0 || acknowledged.some(isIncomplete);
    return quietMs >= (lagMs === 0 && !incomplete.some(isDue) ? ABANDONED_MS : Math.max(STALLED_MS, 3 * lagMs));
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
  const { ledger } = audit;
  const periods = ledger.periods.filter(({ trial }) => trial !== null);
  // A job that waits for its retry may yet repeat a write, and only a search finds where it waits.
  const isLagging = audit.destinations.some(({ lagMs }) => lagMs > 0);
  const hasJobs = audit.brokers.size > 0 || isLagging;
  const isSearch = hasJobs && !run.isInterrupted && periods.some(({ writes }) => writes.length > 0);
  yield* run.perform({ type: 'count', scope: isSearch ? 'all' : scopeOf(marked), sinceMs: 0 });
  const queues = retryQueues(audit);
  const isOpen = ({ unread, writes, acknowledged }: Tally): boolean =>
    unread.length > 0 ||
    writes.some(isIncomplete) ||
    acknowledged.some(({ serial }) => queues.some(({ counts }) => counts.has(serial)));
  const open = (): Tally[] =>
    [...referenceTallies(audit), ...periods.flatMap((period) => talliesOf(audit, period))].filter(isOpen);
  const awaited = open();
  if (awaited.length === 0) return;
  const isSettled = (): boolean => {
    const readMs = Math.min(...marked.map(({ key }) => ledger.holdings.get(key)?.readMs ?? 0));
    const last = open().at(-1)?.period;
    // Without a queue, the arrivals of other trials' writes are no sign of a backlog.
    const movedMs = isLagging || queues.length > 0 ? changedMs(run) : maxOf(awaited.map((tally) => tally.changedMs));
    return last === undefined || (readMs - recoveredMs(last) >= ledger.arrivalMs && readMs - movedMs >= BACKLOG_MS);
  };
  const scope = { marks: [...scopeOf(marked).marks, ...queues.map(({ place }) => place)], numbers: [] };
  if (!isSettled()) yield* poll(run, () => scope, isSettled, open()[0]?.writes[0]?.startMs);
  // A job that has left its queue is still at work.
  if (queues.length > 0) yield* run.until(() => run.isInterrupted, POLL_MS);
  if (!run.isInterrupted) yield* run.perform({ type: 'count', scope: 'all', sinceMs: 0 });
}

/** The places that hold marks now, although every write of the learning had left them or never came. */
function retryQueues({ ledger, requests }: Audit): Holdings[] {
  const known = requests.flatMap(({ destinations, rejected }) => [
    ...scopeOf(destinations).marks.map(placeKey),
    ...rejected.map(({ key }) => key),
  ]);
  return ledger.places.filter(
    ({ place, counts, expires }) => counts.size > 0 && !expires && !known.includes(placeKey(place)),
  );
}
