/** Judges a transaction in which the database has failed one statement. Unlike after a cut, the request can go on. Pure. */
import type { Experiment } from '../recording/experiment-events.ts';
import { judgeSingle, type Judgement } from './judge.ts';
import type { NormalOutcome } from './normal-outcome.ts';

/** Whether the request has returned to a savepoint, and committed the rest. */
function returnsToSavepoint({ calls }: Experiment): boolean {
  const failed = calls.find(({ isUnserved }) => isUnserved);
  const steps = calls
    .filter(({ connection }) => connection === failed?.connection)
    .map((call) =>
      call === failed ? '!' : call.role === 'begin' && call.command !== 'SAVEPOINT' ? '|' : call.command,
    );
  return /SAVEPOINT[^|]*![^|]*ROLLBACK[^|]*,COMMIT/.test(steps.join());
}

/** A savepoint is how a step is made optional, so its loss is only a note. */
export const skipsOptionalStep = (normal: NormalOutcome, experiment: Experiment): boolean =>
  experiment.action?.type === 'error' &&
  returnsToSavepoint(experiment) &&
  judgeSingle(normal, experiment).kind === 'lost-work';

export function judgeFailedStatement(normal: NormalOutcome, experiment: Experiment): Judgement {
  const usual = judgeSingle(normal, experiment);
  if (!skipsOptionalStep(normal, experiment)) return usual;
  return { kind: null, differences: [], remarks: [...usual.differences, ...usual.remarks] };
}
