/** Sends a write again after it has taken effect, if that must not have an effect a second time. */
import { jobsMs } from '../../resilience/experiments/waiting/patience.ts';
import { countsAgain } from '../../resilience/experiments/cases/second-counts.ts';
import { deletesAgain } from '../../resilience/experiments/cases/second-deletions.ts';
import { amountsMovedAgain, isDueOnce } from '../../resilience/experiments/cases/second-transitions.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { afterLaterWrites, inState } from './variants.ts';

export async function sendInTurn(context: Context, tester: Tester, write: number): Promise<void> {
  if (context.experiments.hasIdentity(write)) await deliverAgain(context, tester, write);
  else if (!context.bench.writes.freshCopyOf(write)) await sendAgain(context, tester, write);
}

async function deliverAgain(context: Context, tester: Tester, write: number): Promise<void> {
  if (await tester.test({ write, sent: [write, write] })) return;
  const { bench, experiments } = context;
  const waitMs = jobsMs(experiments.normalOf(write));
  for (const late of afterLaterWrites(context, write)) {
    // A later write's job may be pending in that state, and would be taken for this one's.
    if (waitMs > 0) {
      const { lateMs } = await tester.attempt({ write: late, sent: [] }, () => waitMs);
      if (lateMs > 0) bench.writes.drain(late, await bench.stores.save(), lateMs);
    }
    if (await tester.test({ write: late, sent: [late] })) return;
  }
}

/** A deletion, a change of state, or a row that exists only once must not move its amount a second time. */
async function sendAgain(context: Context, tester: Tester, write: number): Promise<void> {
  const { experiments, bench } = context;
  const inTurn = await tester.referOnce({ write, sent: [write, write] });
  const [normal, isDeletion] = [experiments.normalOf(write), experiments.isDeletion(write)];
  const moved = amountsMovedAgain(normal, inTurn);
  if (!(isDeletion ? deletesAgain(normal, inTurn) : moved.length > 0 || countsAgain(normal, inTurn))) return;
  await tester.refer({ write, sent: [write] });
  const testAgain = async (traits?: { isCounted: true }): Promise<void> => {
    const again = inState(context, write, await bench.stores.save(), { isLate: true, ...traits });
    await tester.test({ write: again, sent: [again] });
  };
  if (isDeletion) return testAgain();
  const { original, template } = bench.writes.learned[write] ?? {};
  const { address = '', body } = original?.request.spec ?? {};
  const request = `${address.replace(/^[^?]*/, '')} ${atob(body ?? '')}`;
  const rows = await bench.stores.changes();
  const steps = [...(template?.history.values() ?? [])];
  if (moved.some((move) => isDueOnce(move, { rows, request, steps }, bench.clock.now()))) await testAgain();
  else if (countsAgain(normal, inTurn, rows)) await testAgain({ isCounted: true });
}
