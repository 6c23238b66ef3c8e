/** The fault `twice`: sends each write in turn and at once, while the calls to its stores are delayed. Pure. */
import { ownsOf } from '../audit/write-path.ts';
import { edgeFilter } from '../edge.ts';
import { maxOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import { DELAY_MS } from '../facts/check-facts.ts';
import { message, timed } from '../message.ts';
import { linkFault, MIN_TWICE_DELAY_MS } from '../planning/faults.ts';
import { compare, compareAll, deficitIn } from '../races/compare.ts';
import type { RoundKind, Series } from '../races/rounds.ts';
import type { Target } from '../races/targets.ts';
import { scopeOf } from './count-writes.ts';
import type { Procedure, Run } from './run.ts';
import { wasSerial } from './serial-pair.ts';

/** Copies per write, in a run without another fault. */
const [OBSERVED_COPIES, COPIES_MAX] = [4, 40];
/** Maximum wait for a project that has just started to serve a write. */
const STARTUP_MS = 30_000;
/** The first delay makes a write take this much longer. Each further attempt multiplies it, up to that of `slow`. */
const [STRETCH_MS, DELAY_FACTOR] = [600, 3];
const FIRST_ROUNDS: readonly RoundKind[] = ['in-turn', 'same', 'same', 'different', 'different'];
/** The attempts after the first, and the pairs in each. */
const [RETRIES, RETRY_PAIRS] = [2, 2];
/** A delay is in force after this time. Its injection ends only when traffic has confirmed it. */
const INSTALL_MS = 200;
/** The time for a job that was not seen to lag, and for a write that is missing. */
const [JOB_MS, MISSING_MS] = [1_500, 3_000];
const POLL_MS = 200;
const FAULT_MS = 300_000;

/** Whether the run has no other fault. It then sends few writes, and restarts nothing. */
export const isOnlyTwice = ({ assessment: { faults, audit } }: Run): boolean =>
  audit.writers.length > 0 && faults.every((fault) => fault === 'twice');

/** The observation of such a run. It needs the path of each write, and no rates. */
export function* observeWrites(run: Run): Procedure {
  const { writers, ledger } = run.assessment.audit;
  const beganMs = run.nowMs;
  let startMs = beganMs;
  const hasHung = (request: number): boolean =>
    [...ledger.writes.values()].some(
      (one) => one.own === request && one.status === null && one.atMs - one.startMs > STARTUP_MS,
    );
  yield* run.perform({ type: 'send-writes', requests: [] });
  for (let copies = 0; copies < OBSERVED_COPIES; copies += 1) {
    for (const request of writers) if (!hasHung(request)) yield* run.perform({ type: 'send-burst', request, count: 1 });
    const isStarting = ![...ledger.writes.values()].some(({ status }) => status !== null && status < 500);
    // The pauses tell a write's calls from those of a job.
    yield* run.wait(isStarting ? STARTUP_MS / 15 : POLL_MS);
    if (isStarting && run.nowMs - beganMs < STARTUP_MS) [copies, startMs] = [-1, run.nowMs];
  }
  yield* run.wait(REPORTED_WITHIN_MS);
  yield* run.perform({ type: 'describe-workload', sinceMs: startMs });
  run.record({ type: 'observed', startMs });
}

/** The end of such a run. Returns whether every service that exited meanwhile is running again. */
export function reportExits(run: Run, sinceMs: number): boolean {
  const { timeline } = run;
  const crashed = new Set(
    timeline.exits.flatMap((exit) => (exit.atMs >= sinceMs && exit.exitCode !== 0 ? exit.service : [])),
  );
  if (crashed.size > 0)
    run.record({ type: 'note', note: message('resilience.twice.exited', { names: [...crashed].join(', ') }) });
  return ![...crashed].some((service) => timeline.staysDown(service));
}

/** Tests each write that uses a selected connection, and leaves the writes paused. */
export function* sendTwice(run: Run): Procedure {
  const isSelected = edgeFilter(run.assessment.only);
  yield* run.perform({ type: 'send-writes', requests: [] });
  for (const series of run.assessment.rounds.series) {
    const targets = series.targets.filter(({ usage }) => isSelected(usage));
    if (targets.length > 0 && series.endMs === null) yield* new SeriesRun(run, series, targets).perform();
  }
}

class SeriesRun {
  readonly #run: Run;
  readonly #series: Series;
  readonly #targets: readonly Target[];
  /** How long after its response a write may still be at work. */
  readonly #lagMs: number;
  /** Set once the service has taken both equal and different writes one at a time. */
  #isSerial = false;

  constructor(run: Run, series: Series, targets: readonly Target[]) {
    [this.#run, this.#series, this.#targets] = [run, series, targets];
    this.#lagMs = maxOf(
      series.targets.map(({ isBackground, destination }) => (isBackground ? JOB_MS + 2 * destination.lagMs : 0)),
    );
  }

  *perform(): Procedure {
    const [run, series] = [this.#run, this.#series];
    let [kinds, delayMs] = [FIRST_ROUNDS, this.#firstDelayMs()];
    for (let attempt = 0; attempt <= RETRIES && kinds.length > 0; attempt += 1) {
      const wait = timed('resilience.wait.pairs', Math.min(DELAY_MS, delayMs), { request: series.name });
      yield* run.waitingFor(wait, this.#attempt(kinds, Math.min(DELAY_MS, delayMs)));
      // The taps have yet to report the last calls.
      yield* run.until(() => attempt === 0 && this.#wanted(attempt).length === 0, REPORTED_WITHIN_MS);
      [kinds, delayMs] = [this.#wanted(attempt).slice(0, this.#pairsLeft()), DELAY_FACTOR * delayMs];
    }
    // Other writes may share a number with this one, and their next check begins from this reading.
    const { destinations, jobTables } = run.assessment.audit;
    yield* run.perform({
      type: 'count',
      scope: scopeOf(destinations, jobTables),
      sinceMs: series.rounds[0]?.atMs ?? 0,
    });
    run.record({ type: 'settled', trial: run.assessment.trialCount });
  }

  #pairsLeft(): number {
    if (!isOnlyTwice(this.#run)) return Infinity;
    const { ledger, rounds, request } = this.#series;
    const sent = [...ledger.writes.values(), ...rounds.flatMap(({ writes }) => writes)].filter(
      ({ own }) => own === request.own,
    );
    // One copy precedes the recording, to look for calls that leave the project, and one ends the attempt.
    return Math.max(0, Math.floor((COPIES_MAX - sent.length - 2) / 2));
  }

  #firstDelayMs(): number {
    const { normal } = this.#run.assessment;
    const calls = this.#series.delayed
      .flatMap(({ origins }) => origins)
      .filter((origin) => normal !== null && ownsOf(normal, origin).includes(this.#series.request.own))
      .reduce((sum, origin) => sum + origin.calls, 0);
    return Math.max(MIN_TWICE_DELAY_MS, Math.round(STRETCH_MS / Math.max(1, calls)));
  }

  /** The rounds of the next attempt. A proven race needs none, and the last attempt is only for what is in doubt. */
  #wanted(attempt: number): RoundKind[] {
    const all = compareAll(this.#series, this.#targets);
    const isProven = all.some(({ races }) => races.length > 0);
    const open = all
      .filter(({ doubt, target }) => !(this.#isSerial && doubt === 'no-overlap' && !target.isBackground))
      .filter(({ doubt, target }) => doubt === 'lost-once' || !(isProven || (target.isBackground && doubt !== null)))
      .filter(({ wanted, doubt }) => wanted.length > 0 && (doubt !== null || attempt === 0))
      .toSorted((a, b) => Number(a.doubt === null) - Number(b.doubt === null));
    const kinds = [...new Set(open.flatMap(({ wanted }) => wanted))];
    return [...kinds, ...kinds].slice(0, RETRY_PAIRS).toSorted((a, b) => Number(b === 'same') - Number(a === 'same'));
  }

  *#attempt(kinds: readonly RoundKind[], delayMs: number): Procedure {
    const [run, series] = [this.#run, this.#series];
    const marks = kinds.length + kinds.filter((kind) => kind === 'different').length + 1;
    yield* run.perform({ type: 'prepare-rounds', request: series.request.own, count: marks });
    const trial = run.assessment.trialCount + 1;
    run.record({ type: 'trial', trial, fault: 'twice', subjects: [] });
    const injections = series.delayed.map((usage) =>
      run.start({ type: 'inject', trial, spec: linkFault(usage, FAULT_MS, { delayMs, delayOn: 'requests' }) }),
    );
    yield* run.wait(INSTALL_MS);
    const earlier = series.rounds.length;
    yield* this.#count();
    yield* this.#rounds(kinds, delayMs);
    yield* run.until(() => injections.every((id) => run.outcomes.has(id)));
    const [reason] = injections.flatMap((id) => run.outcomes.get(id) ?? []);
    if (reason !== undefined) run.record({ type: 'trial-failed', trial, reason });
    yield* run.perform({ type: 'heal', trial });

    const rounds = (): Series['rounds'] => series.rounds.slice(earlier);
    const lacks = (target: Target): boolean =>
      compare(series, target) !== null && rounds().some((round) => deficitIn(series, round, target) >= 1);
    // A number that each write computes anew must be right again before the next check counts from it.
    if (!this.#targets.some(lacks) && !series.targets.some(({ destination }) => destination.counter?.field)) return;
    yield* this.#round('single');
    const hasLoss = (target: Target): boolean => {
      const { doubt, races = [] } = compare(series, target) ?? {};
      return doubt === 'lost-once' || races.some(({ effect }) => effect === 'lost-update');
    };
    yield* this.#poll(() => !this.#targets.some(hasLoss), MISSING_MS + 2 * this.#lagMs, rounds()[0]?.atMs);
  }

  /** If the first pair is served in turn, one of the other kind tells a serial service from a lock on the mark. */
  *#rounds(kinds: readonly RoundKind[], delayMs: number): Procedure {
    const [series, left] = [this.#series, [...kinds]];
    let [isProbing, serialPairs] = [kinds.includes('in-turn'), 0];
    for (let kind; (kind = left.shift()) !== undefined;) {
      yield* this.#round(kind);
      const round = series.rounds.at(-1);
      if (kind === 'in-turn' || round === undefined || !isProbing) continue;
      yield* this.#run.until(() => wasSerial(series, round, delayMs) !== null, REPORTED_WITHIN_MS);
      isProbing = wasSerial(series, round, delayMs) === true;
      if (!isProbing) continue;
      if ((serialPairs += 1) === 1) left.reverse();
      else this.#isSerial = true;
      // The jobs of a serial service may still overlap.
      if (this.#isSerial && !this.#targets.some(({ isBackground }) => isBackground)) return;
    }
  }

  *#round(kind: RoundKind): Procedure {
    const [run, series] = [this.#run, this.#series];
    const sinceMs = run.nowMs;
    yield* run.perform({ type: 'send-round', request: series.request.own, kind, gapMs: this.#lagMs });
    yield* this.#count(sinceMs);
    const round = series.rounds.at(-1);
    const hasArrived = ({ destination }: Target): boolean =>
      round === undefined || series.storedIn(round, destination) >= series.acknowledgedIn(round).length;
    // The delay can make work late that the learning saw at once, and a counter would credit it to the next round.
    const awaited = series.targets.filter(
      ({ destination }) => this.#lagMs > 0 || (destination.counter !== null && kind !== 'different'),
    );
    yield* this.#poll(() => awaited.every(hasArrived), Math.max(JOB_MS, this.#lagMs), sinceMs);
  }

  *#poll(isDone: () => boolean, limitMs: number, sinceMs?: number): Procedure {
    for (const endMs = this.#run.nowMs + limitMs; !isDone() && this.#run.nowMs < endMs;) {
      yield* this.#run.wait(Math.max(POLL_MS, limitMs / 8));
      yield* this.#count(sinceMs);
    }
  }

  *#count(sinceMs = this.#run.nowMs): Procedure {
    yield* this.#run.perform({ type: 'count', scope: scopeOf(this.#series.request.destinations), sinceMs });
  }
}
