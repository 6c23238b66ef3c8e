/** Sends a read from the state of a failed write, to learn what any request leaves. */
import { mayBeBookkeeping } from '#core/compose/resilience/experiments/bookkeeping.ts';
import type { Experiment, ExperimentPlan } from '#core/compose/resilience/recording/experiment-events.ts';
import type { Context } from './tester.ts';
import { derive } from './variants.ts';

export async function readInPlaceOf(
  context: Context,
  suspect: Experiment,
  perform: (plan: ExperimentPlan) => Promise<Experiment>,
): Promise<void> {
  const { experiments, bench } = context;
  const { write } = suspect;
  if (experiments.judge(suspect).kind !== 'partial-write' || experiments.readInPlaceOf(write)) return;
  const normal = experiments.normalOf(write);
  if (!mayBeBookkeeping(normal, suspect)) return;
  // A POST that does the bookkeeping is no query.
  const inert = bench.writes.learned.flatMap(({ changed, original }, one) =>
    one > write && original && changed.length === 0 ? original.request : [],
  );
  // A public page uses no session.
  for (const request of [...bench.writes.ownReadsOf(write), ...inert.slice(0, 1)]) {
    const read = derive(context, write, request, bench.writes.stateOf(write), { isRead: true });
    const { changes } = await perform({ write: read, sent: [read] });
    if (normal.compared(changes).length > 0) return;
  }
}
