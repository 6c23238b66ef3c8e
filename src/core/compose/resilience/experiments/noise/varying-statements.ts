/** A fault is aimed at a statement by its text. One that has another text each time is therefore named by its command. Pure. */
import { edgeText } from '../../edge.ts';
import type { Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { tableOf } from '../model/places.ts';
import type { NormalOutcome } from './normal-outcome.ts';
import { callKey, endsTransaction, isWrite } from '../model/calls.ts';

const commandKey = (call: ExperimentCall): string => `${edgeText(call)} ${call.command}`;

/** The statements that change a compared table with another text in each of the first two repeats. */
export function varyingCallsOf({ repeats: [first, second], effect }: NormalOutcome): ExperimentCall[] {
  const onlyIn = (experiment?: Experiment, counterpart?: Experiment): ExperimentCall[] => {
    const keys = new Set(counterpart?.calls.map(callKey));
    return experiment?.calls.filter((call) => call.write && !keys.has(callKey(call))) ?? [];
  };
  const earlier = new Set(onlyIn(first, second).map(commandKey));
  return onlyIn(second, first).filter(
    (call) => earlier.has(commandKey(call)) && effect.some(({ table }) => table === tableOf(call)),
  );
}

export class VaryingStatements {
  /** By command, the keys of the calls that keep their names, because something has been learned about them. */
  readonly #steady = new Map<string, ReadonlySet<string>>();
  /** By connection, the new name of its latest write. A commit is named after that. */
  readonly #latest = new Map<number, string>();

  /** Returns whether one of their commands is new. */
  add(calls: readonly ExperimentCall[], steady: ReadonlySet<string>): boolean {
    const commands = calls.map(commandKey).filter((command) => !this.#steady.has(command));
    for (const command of commands) this.#steady.set(command, steady);
    return commands.length > 0;
  }

  /** Must get the calls of a connection in their order. */
  nameOf(call: ExperimentCall): string {
    if (!isWrite(call)) return call.name;
    const latest = this.#latest.get(call.connection);
    this.#latest.delete(call.connection);
    if (latest !== undefined && endsTransaction(call)) return `${call.command} ${latest}`;
    if (this.#steady.get(commandKey(call))?.has(callKey(call)) !== false) return call.name;
    this.#latest.set(call.connection, commandKey(call));
    return commandKey(call);
  }
}
