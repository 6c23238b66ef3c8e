/** What a request does after the database has failed one statement. Unlike after a cut, it can go on. Pure. */
import type { Experiment } from '../../recording/experiment-events.ts';
import { endsTransaction } from '../model/calls.ts';

/** The calls on the connection of the failed statement. */
export function callsAroundFailure({ calls }: Experiment): Record<'before' | 'after', Experiment['calls']> {
  const connection = calls.find(({ isUnserved }) => isUnserved)?.connection;
  const connectionCalls = calls.filter((call) => call.connection === connection);
  const index = connectionCalls.findIndex(({ isUnserved }) => isUnserved);
  return { before: connectionCalls.slice(0, index + 1), after: connectionCalls.slice(index + 1) };
}

/** Whether the request has returned to a savepoint, and committed the rest. Both kinds of rollback have one name. */
export function returnsToSavepoint(experiment: Experiment): boolean {
  if (experiment.action?.type !== 'error') return false;
  const { before, after } = callsAroundFailure(experiment);
  const begun = before.slice(before.findLastIndex(({ command }) => command === 'COMMIT') + 1);
  const countOf = (name: string): number => begun.filter(({ command }) => command === name).length;
  const rest = after.slice(0, after.findIndex(({ command }) => command === 'COMMIT') + 1);
  return (
    countOf('SAVEPOINT') > countOf('RELEASE') &&
    rest.find(endsTransaction)?.command === 'ROLLBACK' &&
    rest.every(({ role, command }) => role !== 'begin' || command === 'SAVEPOINT')
  );
}
