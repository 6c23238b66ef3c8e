/** Which calls to unreadable services leave something behind that a second call would double. Pure. */
import type { Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { callKey } from '../model/calls.ts';

/** The calls from each of whose responses the write stores a new id, as from a charge. */
export const creatingCallsOf = ({ counted, repeats }: NormalOutcome): ExperimentCall[] =>
  counted.filter((call) => {
    const [first, second] = repeats.map(
      ({ calls }) => calls.find((usual) => callKey(usual) === callKey(call))?.receipt,
    );
    return first !== undefined && second !== undefined && first !== second;
  });

/** Whether it is a mail, or deletes something whose row the write deletes too. */
export const isFinal = ({ effect }: NormalOutcome, { isOneWay, command }: ExperimentCall): boolean =>
  (isOneWay === true && command === 'message') ||
  (command?.startsWith('DELETE /') === true && effect.some(({ op }) => op === 'delete'));

/** Any other call may only ask a question, or leave a file to which nothing refers. */
export const isLasting = (normals: readonly NormalOutcome[], call: ExperimentCall): boolean =>
  normals.some(
    (normal) => isFinal(normal, call) || creatingCallsOf(normal).some((usual) => callKey(usual) === callKey(call)),
  );

/** Those of the `usual` calls that the experiment has had served. */
export const servedAmong = (usual: readonly ExperimentCall[], { calls }: Experiment): ExperimentCall[] =>
  usual.filter((call) => calls.some((made) => !made.isUnserved && callKey(made) === callKey(call)));

export const createdIn = (normal: NormalOutcome, experiment: Experiment): boolean =>
  servedAmong(creatingCallsOf(normal), experiment).length > 0;

/** The creating calls with an idempotency key that the experiment has had served. */
export const keyedCallsIn = (normal: NormalOutcome, experiment: Experiment): ExperimentCall[] =>
  servedAmong(creatingCallsOf(normal), experiment).filter(({ write }) => write === 'idempotent');
