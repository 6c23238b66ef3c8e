/** A connection that returns to its pool without a rollback would break every later experiment. */
import { messageOf } from '#protocol/errors.ts';
import { STAYS_OPEN } from '#protocol/store-changes.ts';
import { callsAroundFailure } from '../../resilience/experiments/judge/failed-statements.ts';
import { endsTransaction } from '../../resilience/experiments/model/calls.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import type { Services } from '../host.ts';

/**
 * Says how the experiment has left its failed transaction, and ends an open one. A client may also have closed the connection, so
 * a plain `repeat` decides. In PostgreSQL it fails on that connection, and in MySQL the locks keep its state from being restored.
 */
export async function endLeftTransaction(
  services: Pick<Services, 'nodesOf' | 'kill' | 'awaitRunning'>,
  experiment: Experiment,
  repeat: () => Promise<Experiment>,
): Promise<'ended' | 'closed' | 'open'> {
  const { before, after } = callsAroundFailure(experiment);
  const failed = before.at(-1);
  if (experiment.action?.type !== 'error' || !failed || after.some(endsTransaction)) return 'ended';
  const isOpen = await repeat().then(
    ({ responses, calls }) =>
      !responses[0]?.isAcknowledged && calls.some(({ connection }) => connection === failed.connection),
    (error: unknown) => messageOf(error).includes(STAYS_OPEN) || Promise.reject(error),
  );
  if (!isOpen) return 'closed';
  // An application on the host cannot be restarted.
  const callers = services.nodesOf(failed.from);
  for (const node of callers.length > 0 ? callers : services.nodesOf(failed.to)) await services.kill(node);
  await services.awaitRunning();
  return 'open';
}
