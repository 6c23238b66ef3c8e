/** Finds the jobs that the usual wait would miss: their worker polls rarely, or they are silent for seconds. Pure. */
import type { Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { differencesOf } from '../model/differences.ts';
import { placeOf, tableOf } from '../model/places.ts';
import type { Setting } from '../noise/normal-outcome.ts';
import { callKey, endsTransaction, isWrite } from '../model/calls.ts';
import { POLL_PERIOD_MS } from '../model/times.ts';

/** Many loops run every 5 s. A much slower one cannot fall into both plain repeats. */
export const SLOW_PERIOD_MS = 5_300;
/** Every experiment waits for its write's jobs, so later ones would make a run take hours. */
export const LATE_MS_MAX = 11_000;

export type TimedCall = { call: ExperimentCall; atMs: number };
type Stores = Pick<Setting, 'stores' | 'keyStores'>;

/** The call's table. A call to a key store does not name its key, so the whole store stands for it. */
function queueOf({ stores, keyStores }: Stores, call: ExperimentCall): string | null {
  if (keyStores.includes(call.to)) return isWrite(call) ? call.to : null;
  const table = tableOf(call);
  return stores.includes(call.to) && table !== (call.command ?? '') ? placeOf({ store: call.to, table }) : null;
}

/** By `callKey`, the queue of each call that the idle project has made in each slow period, but not in each usual one. */
export function slowlyPolled(
  stores: Stores,
  idle: readonly TimedCall[],
  startMs: number,
  endMs: number,
): Map<string, string> {
  const slow = [...Map.groupBy(idle, ({ call }) => callKey(call)).values()].filter((group) => {
    const times = [...group.map(({ atMs }) => atMs), endMs];
    const gapMs = times.reduce((longest, atMs, index) => Math.max(longest, atMs - (times[index - 1] ?? startMs)), 0);
    return gapMs > POLL_PERIOD_MS && gapMs <= SLOW_PERIOD_MS;
  });
  return new Map(
    slow.flat().flatMap(({ call }) => {
      const queue = queueOf(stores, call);
      return queue === null ? [] : [[callKey(call), queue]];
    }),
  );
}

/** Whether the request has written to the queue of one of `polls`. */
export const feeds = (stores: Stores, polls: ReadonlyMap<string, string>, { calls }: Experiment): boolean =>
  calls.some((call) => isWrite(call) && !call.isJob && [...polls.values()].includes(queueOf(stores, call) ?? ''));

/** Whether a job has written anything but `polls`. */
export const hasJobWrites = (polls: ReadonlySet<string>, { calls }: Experiment): boolean =>
  calls.some((call) => call.isJob && isWrite(call) && !endsTransaction(call) && !polls.has(callKey(call)));

export const tableWrittenBy = (stores: Stores, call: ExperimentCall): string | null =>
  isWrite(call) && !stores.keyStores.includes(call.to) ? queueOf(stores, call) : null;

/** The writes, in and after the smoke test, to a table that had been left alone for longer than the usual wait. */
export function lateWritesIn(
  stores: Stores,
  smoke: readonly TimedCall[],
  background: ReadonlySet<string>,
): TimedCall[] {
  const writtenMs = new Map<string, number>();
  return smoke.filter(({ call, atMs }) => {
    const table = tableWrittenBy(stores, call);
    if (table === null || background.has(callKey(call))) return false;
    const silentMs = atMs - (writtenMs.get(table) ?? -Infinity);
    writtenMs.set(table, atMs);
    return silentMs > POLL_PERIOD_MS;
  });
}

/** The writes of the smoke test's jobs. Polls and reads go on after any request, so a repeat does not wait for them. */
export const jobWritesIn = (smoke: readonly TimedCall[], polls: ReadonlySet<string>): TimedCall[] =>
  smoke.filter(({ call }) => call.isJob && isWrite(call) && !polls.has(callKey(call)));

export const mayFollow = (sentMs: number, { atMs }: TimedCall): boolean =>
  atMs > sentMs && atMs <= sentMs + LATE_MS_MAX;

/** How long after `sentMs` the smoke test had late jobs that wrote to the repeat's tables. Zero if it had none. */
export function expectedLateMs(
  stores: Stores,
  late: readonly TimedCall[],
  sentMs: number,
  { calls }: Experiment,
): number {
  const tables = new Set(calls.map((call) => tableWrittenBy(stores, call)));
  const writeCalls = late.filter(
    (timed) => timed.call.isJob && mayFollow(sentMs, timed) && tables.has(tableWrittenBy(stores, timed.call)),
  );
  const firsts = [...Map.groupBy(writeCalls, ({ call }) => callKey(call)).values()].flatMap((group) =>
    group.slice(0, 1),
  );
  return Math.max(0, ...firsts.map(({ atMs }) => atMs - sentMs));
}

/**
 * The writes of `jobs` between a step of the smoke test and the next one, that its repeat has not made yet. A job that was
 * just in time then may have missed a poll now.
 */
export function overdueIn(jobs: readonly TimedCall[], sentMs: number, nextMs: number, repeat: Experiment): TimedCall[] {
  const made = new Set(repeat.calls.map(callKey));
  return jobs.filter(({ call, atMs }) => atMs > sentMs && atMs < nextMs && !made.has(callKey(call)));
}

/** Whether a longer wait has changed what the write had stored by then. A timer does not. */
export function hasMovedOn(early: Experiment, late: Experiment): boolean {
  const stored = new Set(early.changes.map(placeOf));
  return differencesOf(early.changes, late.changes).some((difference) => stored.has(placeOf(difference)));
}

/** The late writes that are part of no write's normal outcome. */
export function untestedAmong(late: readonly TimedCall[], usual: readonly ExperimentCall[]): TimedCall[] {
  const tested = new Set(usual.map(callKey));
  return late.filter(({ call }) => !tested.has(callKey(call)));
}

/** Those of `keys` whose call the experiment has. */
export const madeIn = ({ calls }: Experiment, keys: readonly string[]): string[] =>
  keys.filter((key) => calls.some((call) => callKey(call) === key));

/** The wait that ends once each of these calls has been made. */
export const awaitingMs = (draft: Experiment, keys: readonly string[]): number =>
  madeIn(draft, keys).length < keys.length ? LATE_MS_MAX : 0;
