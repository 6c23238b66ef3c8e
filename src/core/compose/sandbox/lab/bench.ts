/** What a sandbox's experiments work with, and how they wait for the application to fall quiet. */
import type { Values } from '../../resilience/experiments/model/encode.ts';
import type { TimedCall } from '../../resilience/experiments/waiting/late-jobs.ts';
import type { Setting } from '../../resilience/experiments/noise/normal-outcome.ts';
import type { Experiment, ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { Gates, SeenCall } from '../calls/gates.ts';
import type { Host } from '../host.ts';
import type { Writes } from '../journey/writes.ts';

export type Bench = Omit<Host, 'send'> & {
  gates: Gates;
  values: Values;
  setting: Pick<Setting, 'stores' | 'keyStores'>;
  /** The polls that come only every few seconds, each with its queue, the smoke test's writes that followed a silence, and those of its jobs. */
  late: { polls: ReadonlyMap<string, string>; writes: readonly TimedCall[]; jobs: readonly TimedCall[] };
  signal: AbortSignal;
  writes: Writes;
};

export type Timing = {
  /** How long after the last response to wait for further changes, given the outcome so far. */
  patienceMs(draft: Experiment): number;
  /** How long the jobs of one write take. */
  jobsMs: number;
  /** How far the replicas are behind under `lag`. */
  lagMs: number;
  /** The response to a second delivery without a fault. */
  duplicateStatus?: number | null;
  /** Whether nothing is left of these writes after these calls. */
  areComplete?(sent: number[], calls: ExperimentCall[]): boolean;
  /** The keys of the calls that have kept a second write busy for a whole hold. A later hold does not outwait them. */
  lockPolls?: Set<string>;
  /** Runs the stopped workers if this outcome needs them, and returns whether it did. */
  runWorkers?(draft: Experiment, seen: readonly SeenCall[]): Promise<boolean>;
};

/** An outcome is read when no call has followed for this long. If none is expected, it is enough that none is in flight. */
export const [QUIET_MS, IDLE_MS] = [50, 1];
export const POLL_MS = 2;
/** An application that never falls quiet is read after this long. */
export const BUSY_MS = 2_000;

/** A call that has no response after this long may be waiting for a lock. */
export const LOCKED_MS = 200;
/** If it is the store's only call, any wait there is its own, so the store is asked this early. */
const ALONE_MS = 25;
/** A request is not being served if nothing happens for this long. */
export const STALLED_MS = 2_000;

export async function untilQuiet({ gates, clock }: Bench, minMs: number, quietMs = QUIET_MS): Promise<void> {
  const startMs = clock.now();
  const isDone = (ms: number): boolean => ms >= minMs && (gates.quietMs >= quietMs || ms >= minMs + BUSY_MS);
  while (!isDone(clock.now() - startMs)) await clock.sleep(POLL_MS);
}

/**
 * `waiting` if nothing has happened since `sinceMs` for `idleMs`, or a call is waiting for a lock in a store. On a busy disk a
 * commit takes as long as such a wait, so the store is asked. If it knows of none, a call that lasts is a `slow-statement`.
 */
export async function stallOf(
  { gates, stores, setting, clock }: Bench,
  idleMs: number,
  sinceMs = 0,
): Promise<'waiting' | 'slow-statement' | null> {
  const { ms, store, isAlone, ports } = gates.stallIn(setting.stores);
  const stalledMs = Math.min(ms, clock.now() - sinceMs);
  if (store === undefined) return stalledMs >= idleMs ? 'waiting' : null;
  if (stalledMs < (isAlone ? ALONE_MS : LOCKED_MS)) return null;
  if ((await stores.hasLockWait(store, ports)) ?? stalledMs >= LOCKED_MS) return 'waiting';
  await clock.sleep(QUIET_MS);
  return stalledMs >= STALLED_MS ? 'slow-statement' : null;
}

/** The sender of the previous request must have waited for its end. */
export async function restore(bench: Bench, state: number): Promise<void> {
  await bench.services.awaitRunning();
  await untilQuiet(bench, 0, IDLE_MS);
  await bench.stores.restore(state);
}
