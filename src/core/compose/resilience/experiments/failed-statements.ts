/** Judges a transaction in which the database has failed one statement. Unlike after a cut, the request can go on. Pure. */
import type { Experiment } from '../recording/experiment-events.ts';
import type { Difference } from './differences.ts';
import { judgeSingle, type Judgement } from './judge.ts';
import { unservedIn, type NormalOutcome } from './normal-outcome.ts';
import { endsTransaction } from './points.ts';

/** The calls on the connection of the failed statement. */
export function callsAroundFailure({ calls }: Experiment): Record<'before' | 'after', Experiment['calls']> {
  const connection = calls.find(({ isUnserved }) => isUnserved)?.connection;
  const own = calls.filter((call) => call.connection === connection);
  const index = own.findIndex(({ isUnserved }) => isUnserved);
  return { before: own.slice(0, index + 1), after: own.slice(index + 1) };
}

/** Whether the request has returned to a savepoint, and committed the rest. Both kinds of rollback have one name. */
function returnsToSavepoint(experiment: Experiment): boolean {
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

/** A savepoint is how a step is made optional, so its loss is only a note. */
export const skipsOptionalStep = (normal: NormalOutcome, experiment: Experiment): boolean =>
  experiment.action?.type === 'error' &&
  returnsToSavepoint(experiment) &&
  judgeSingle(normal, experiment).kind === 'lost-work';

/** No rollback returns a number to its sequence, so a retry stores the next one. */
function mayBeNextNumber(one: Difference): boolean {
  if (one.type !== 'value' || one.column === undefined) return false;
  return one.seen?.isLabel ? one.seen.isNumbered === true : one.op === 'update' && one.seen?.wasNull === true;
}

export function judgeFailedStatement(normal: NormalOutcome, experiment: Experiment): Judgement {
  const usual = judgeSingle(normal, experiment);
  const { kind, differences, remarks } = usual;
  if (kind === null && experiment.isLeftOpen) return { ...usual, kind: 'pool-leak', trigger: 'left-open' };
  const hasRetried = kind === 'lost-work' && unservedIn(normal, experiment).length === 0;
  const isRight = (hasRetried && differences.every(mayBeNextNumber)) || skipsOptionalStep(normal, experiment);
  return isRight ? { kind: null, differences: [], remarks: [...differences, ...remarks] } : usual;
}
