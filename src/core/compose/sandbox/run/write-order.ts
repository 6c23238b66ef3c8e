/** Which writes a run tests first. */
import { routeOf, type Covered } from '../../resilience/experiments/model/write-row.ts';
import { concernsOneWrite, WRITE_FAULTS, type WriteFault } from '../../resilience/recording/experiment-events.ts';
import type { Bench } from '../lab/bench.ts';
import type { Order, Round } from '../lab/queue.ts';

/** More tables than this do not make a defect likelier. */
const TABLES_MAX = 3;

export type WriteOrder = Order & { firstRoundOf(write: number): Round };

export function orderOf(
  { writes: { learned }, late }: Bench,
  faults: readonly WriteFault[],
  covered: Covered = {},
): WriteOrder {
  // A late job waits in the states of the writes after its own, so those must be learned after it.
  const keepsOrder = late.polls.size > 0 || late.writes.some(({ call }) => call.isJob);
  const weights = learned.map(({ label, changed }) =>
    keepsOrder ? 0 : label.startsWith('DELETE ') ? TABLES_MAX : Math.min(TABLES_MAX, changed.length),
  );
  const coveredFaults = learned.map(({ label, changed }) => {
    const earlier = Object.hasOwn(covered, label) ? covered[label] : undefined;
    return earlier && changed.every((place) => earlier.changes?.includes(place) ?? true) ? earlier.faults : [];
  });
  const routes = learned.map(({ label, reason }) => (reason ? '' : routeOf(label)));
  const firstRoundOf = (write: number): Round =>
    keepsOrder || routes.indexOf(routes[write] ?? '') === write ? 'routes' : 'variants';
  // Runs that take turns would each stop in the same first round, so from the second on they finish one write after another.
  const isResumed = Object.values(covered).some((earlier) => earlier.faults.length < WRITE_FAULTS.length);
  return {
    firstRoundOf,
    roundOf: ({ round, write, fault }) =>
      isResumed && (!fault || concernsOneWrite(fault)) ? firstRoundOf(write) : round,
    rankOf: (write) => write - learned.length * (weights[write] ?? 0),
    tierOf({ write, fault }) {
      const due = (fault ? [fault] : faults).filter((name) => !coveredFaults[write]?.includes(name));
      // Pairs and outages begin only when every write has been learned, so that must not hold up the checks of single writes.
      return due.length === 0 ? 2 : Number(!fault && !due.some(concernsOneWrite));
    },
  };
}
