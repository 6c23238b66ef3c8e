/** Backpressure: measures how fast background work takes the user's marked writes, and sends them no faster. Pure. */
import { isSuccess } from '../audit/destinations.ts';
import type { Holdings } from '../audit/holdings.ts';
import type { Write } from '../audit/ledger.ts';
import { outcomeIn } from '../audit/places.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { MAX_GAP_MS } from '../recording/pacer.ts';
import { placeKey } from '../recording/reading.ts';
import { countOnce, learn, scopeOf } from './count-writes.ts';
import { observe } from './observe.ts';
import { prepareWrites } from './prepare-writes.ts';
import type { Procedure, Run } from './run.ts';
import { isOnlyTwice } from './twice.ts';

/** A shorter backlog may be the writes in progress. */
const MIN_BACKLOG = 8;
/** A rate needs this many readings that show progress, over this time. A batch job catches up in one step. */
const [MIN_ADVANCES, MIN_MEASURED_MS] = [3, 3_000];
/** A backlog that has not moved for this long is not draining. It covers a worker that takes its jobs in bursts. */
const STALLED_MS = 15_000;
const POLL_MS = 500;
/** Work that merely lags drains as fast as it was sent, give or take this factor. */
const TOLERANCE = 1.25;
/** The measured capacity is this many times the rate of the writes: in the run, and while the backlog of a fault drains. */
const HEADROOM = { run: 2, recovery: 4 };
/** Headroom gives way at this interval, because rarer writes would make every check wait for single ones. */
const FREQUENT_MS = 2_000;
/** This many waiting jobs keep any worker busy until its signal. */
const FLOOD_BACKLOG = 30;
const FLOOD_POLL_MS = 250;

export const LAST_WRITES = message('resilience.wait.writes');

/** The writes of one request on their way to one place. Those before the newest arrival are done or lost; the rest wait. */
type Queue = { key: string; place: Holdings['place']; writes: Write[]; done: number; waiting: number; readMs: number };
type Drain = { msPerWrite: number; queue: Queue };

/** A write has arrived if the place holds it as it holds the first one. This needs no learned destinations. */
function queuesOf({ assessment: { audit } }: Run): Queue[] {
  const { ledger } = audit;
  const readMs = ledger.readingBefore(Infinity);
  const requests = Map.groupBy([...ledger.writes.values()].filter(isSuccess), ({ own }) => own);
  return [...requests].flatMap(([own, all]) => {
    const writes = all.filter(({ atMs }) => atMs <= readMs);
    const [first] = writes;
    return ledger.places.flatMap((holdings) => {
      if (!first || holdings.expires || holdings.readMs < readMs || !holdings.counts.has(first.serial)) return [];
      const [{ place }, usual] = [holdings, outcomeIn(holdings, first)];
      const done = writes.findLastIndex((write) => outcomeIn(holdings, write) === usual) + 1;
      return { key: `${own} ${placeKey(place)}`, place, writes, done, waiting: writes.length - done, readMs };
    });
  });
}

const longest = (queues: readonly Queue[]): Queue | undefined => queues.toSorted((a, b) => b.waiting - a.waiting)[0];

/** What the run waits for while a backlog drains; null if the last reading shows none. */
export function backlogWait(run: Run): ResilienceMessage | null {
  const { waiting = 0, place } = longest(queuesOf(run)) ?? {};
  if (place === undefined || waiting < MIN_BACKLOG) return null;
  return message('resilience.wait.backlog', { count: waiting, place: placeKey(place) });
}

/** Whether the writes lead to work that their responses do not wait for. */
export const hasWorker = ({ assessment: { writePath } }: Run): boolean =>
  [...writePath].some(
    ({ roles, traffic }) => traffic.flows.includes('pushed') || [...roles.values()].includes('background'),
  );

/** Follows the backlogs from reading to reading. */
export class DrainMeter {
  readonly #run: Run;
  /** By queue, the readings since it last was short: the one before its first advance, and each that shows one. */
  readonly #advances = new Map<string, Queue[]>();
  readonly #floor: number;

  /** A backlog below `floor` has drained. While writes are sent, a few are always in progress. */
  constructor(run: Run, floor = MIN_BACKLOG) {
    [this.#run, this.#floor] = [run, floor];
  }

  /** Whether a backlog has lately moved. Its writes are then not missing, only late. */
  get isDraining(): boolean {
    return [...this.#advances.values()].some(
      (readings) => readings.length > 1 && this.#run.nowMs - (readings.at(-1)?.readMs ?? 0) < STALLED_MS,
    );
  }

  /** Takes the last reading. Returns the longest time that a backlog has needed for each write, once that is known. */
  sample(): Drain | undefined {
    const rates = queuesOf(this.#run).flatMap((queue) => {
      const earlier = this.#advances.get(queue.key) ?? [];
      const hasAdvanced = queue.done > (earlier.at(-1)?.done ?? Infinity);
      const readings = hasAdvanced ? [...earlier, queue] : earlier.length > 1 ? earlier : [queue];
      this.#advances.set(queue.key, queue.waiting < this.#floor ? [] : readings);
      const [first = queue] = readings;
      const measuredMs = queue.readMs - first.readMs;
      const isKnown = queue.waiting >= this.#floor && readings.length > MIN_ADVANCES && measuredMs >= MIN_MEASURED_MS;
      return isKnown ? { msPerWrite: measuredMs / (queue.done - first.done), queue } : [];
    });
    return rates.toSorted((a, b) => b.msPerWrite - a.msPerWrite)[0];
  }
}

/** The mean time between the request's copies in the observation. */
function observedIntervalMs({ assessment: { normal } }: Run, { writes }: Queue): number {
  const { startMs = 0, endMs = 0 } = normal?.range ?? {};
  return (endMs - startMs) / Math.max(1, writes.filter(({ atMs }) => atMs >= startMs && atMs <= endMs).length);
}

const intervalFor = (msPerWrite: number, headroom: number): number =>
  Math.ceil(Math.min(MAX_GAP_MS, Math.max(TOLERANCE * msPerWrite, Math.min(FREQUENT_MS, headroom * msPerWrite))));

/** Sends the copies of each write at least this far apart. */
export function paceWrites(run: Run, intervalMs: number): void {
  const { gapMs, writeIntervalMs } = run.timeline.responses;
  if (intervalMs === writeIntervalMs) return;
  run.record({ type: 'paced', gapMs, writeIntervalMs: intervalMs });
  run.start({ type: 'pace-writes', intervalMs });
}

/** With the writes paused, waits while a backlog drains. `sinceMs` is that of its counts. */
function* awaitDrain(run: Run, sinceMs: number): Procedure<Drain | undefined> {
  const [meter, marks] = [new DrainMeter(run, 1), queuesOf(run).map(({ place }) => place)];
  let [drain, least, movedMs] = [meter.sample(), Infinity, run.nowMs];
  for (let waiting; (waiting = longest(queuesOf(run))?.waiting ?? 0) > 0; drain = meter.sample() ?? drain) {
    if (waiting < least) [least, movedMs] = [waiting, run.nowMs];
    if (run.isInterrupted) return undefined;
    if (run.nowMs - movedMs > STALLED_MS) break;
    const wait = backlogWait(run) ?? LAST_WRITES;
    yield* run.waitingFor(wait, run.wait(POLL_MS));
    yield* run.waitingFor(wait, run.perform({ type: 'count', scope: { marks, numbers: [] }, sinceMs }));
  }
  return drain;
}

/** Ends a check whose writes had to yield to its backlog. The next one must not inherit that. */
export function* finishBacklog(run: Run): Procedure {
  if (run.timeline.responses.writeIntervalMs === run.writeIntervalMs) return;
  yield* run.perform({ type: 'send-writes', requests: [] });
  yield* countOnce(run);
  yield* awaitDrain(run, Infinity);
}

/**
 * Learns the destinations. The search with which that begins also shows a backlog. What was observed is then an overload,
 * and the observation is repeated at a lower rate.
 */
export function* learnWithoutBacklog(run: Run): Procedure {
  const [learning, observedMs, { ledger }] = [learn(run), run.nowMs, run.assessment.audit];
  for (; ledger.searchedMs < observedMs; yield) if (learning.next().done) return;
  if (!(yield* slowDownToWork(run))) return yield* learning;
  yield* run.interruptibly(prepareWrites(run, run.assessment.faults));
  yield* run.interruptibly(observe(run));
  yield* learnWithoutBacklog(run);
}

/** If the writes were sent faster than their work drains, waits for the backlog, lowers their rate and returns true. */
function* slowDownToWork(run: Run): Procedure<boolean> {
  if (isOnlyTwice(run) || !hasWorker(run) || backlogWait(run) === null) return false;
  const drain = yield* awaitDrain(run, 0);
  if (drain === undefined || drain.msPerWrite < TOLERANCE * observedIntervalMs(run, drain.queue)) return false;
  const intervalMs = intervalFor(drain.msPerWrite, HEADROOM.run);
  if (intervalMs <= run.writeIntervalMs) return false;
  const perMinute = (ms: number): string => `${Math.floor(60_000 / ms)}/min`;
  const values = { place: placeKey(drain.queue.place), drained: perMinute(drain.msPerWrite) };
  run.record({ type: 'note', note: message('resilience.note.paced', { ...values, rate: perMinute(intervalMs) }) });
  run.writeIntervalMs = intervalMs;
  paceWrites(run, intervalMs);
  return true;
}

/**
 * Takes a reading during a recovery, and slows the writes if the backlog of the fault would not drain at their rate.
 * A worker's throughput can fall under a backlog, so the observation cannot show that.
 */
export function yieldToBacklog(run: Run, meter: DrainMeter): void {
  const drain = meter.sample();
  if (drain && TOLERANCE * drain.msPerWrite > Math.max(observedIntervalMs(run, drain.queue), run.backlogIntervalMs))
    run.backlogIntervalMs = intervalFor(drain.msPerWrite, HEADROOM.recovery);
  if (run.backlogIntervalMs > run.writeIntervalMs && backlogWait(run) !== null) paceWrites(run, run.backlogIntervalMs);
}

/** Until `isOver`, floods a worker with these requests only while few of its jobs wait. */
export function* limitFlood(run: Run, requests: number[], isOver: () => boolean): Procedure {
  const { destinations, ledger } = run.assessment.audit;
  const { marks } = scopeOf(destinations);
  const waiting = (): number => longest(queuesOf(run))?.waiting ?? 0;
  while (marks.length > 0) {
    // A count is due only when enough writes have been sent to fill the queue.
    const fullAt = ledger.writes.size + FLOOD_BACKLOG - waiting();
    yield* run.until(isOver, FLOOD_POLL_MS);
    yield* run.until(() => isOver() || ledger.writes.size >= fullAt);
    if (isOver()) return;
    yield* run.perform({ type: 'count', scope: { marks, numbers: [] }, sinceMs: Infinity });
    run.start({ type: 'hurry', requests: waiting() < FLOOD_BACKLOG ? requests : [], floods: true });
  }
}
