/** How long a sandbox's experiments will take, and how many copies should share them. Pure. */
import { meetsFewWrites, type WriteFault } from '../recording/experiment-events.ts';

/** Until the first check has been timed. */
export const CHECK_MS = 4_000;
/** A shorter run is not worth a second pause of the project. */
const SHARED_MS_MIN = 120_000;
/** Their gates share one thread. */
const USEFUL_COPIES_MAX = 4;
/** With one core each, two copies slow each other so much that they save little. */
const CORES_PER_COPY = 2;
/** The taps and the clients of one copy. */
const HELPER_BYTES = 400 * 1_048_576;

/** An outage meets only a few writes, and counts once. */
export const checkCountOf = (writes: number, faults: readonly WriteFault[]): number =>
  faults.reduce((sum, fault) => sum + (meetsFewWrites(fault) ? Math.min(1, writes) : writes), 0);

/** Each further copy takes `setupMs` to start and to learn, and has to save more than that. */
export function worthwhileCopies(checks: number, setupMs: number): number {
  const workMs = checks * CHECK_MS;
  let count = 1;
  while (workMs >= SHARED_MS_MIN && count < USEFUL_COPIES_MAX && workMs / count - workMs / (count + 1) > setupMs)
    count += 1;
  return count;
}

/** Including the one that runs, which uses `copyBytes`. A copy may grow to twice its size. */
export function fittingCopies(machine: { cpus: number; freeBytes: number; copyBytes: number }): number {
  const further = Math.floor(machine.freeBytes / (2 * machine.copyBytes + HELPER_BYTES));
  return Math.max(1, Math.min(Math.floor(machine.cpus / CORES_PER_COPY), 1 + further));
}
