/** Decides whether a write can be repeated, and looks for another way to send one that cannot. */
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import { beginsAnew, type FreshCopy } from '../journey/fresh-copies.ts';
import { renewSession } from '../lab/logins.ts';
import type { Context, Tester } from '../lab/tester.ts';

export const rejection = ({ responses: [response] }: Experiment): ResilienceMessage | null =>
  response?.isAcknowledged
    ? null
    : message('resilience.write.untested.rejected', { status: response?.status ?? 'none' });

export class Repeatability {
  readonly #context: Context;
  readonly #tester: Tester;
  /** By write, the fresh copies that have not been tried. */
  readonly #untried = new Map<number, Iterator<FreshCopy, void>>();

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester] = [context, tester];
  }

  /** An application may also ignore a request that it remembers, or begin anew because it has forgotten a record. */
  isRepeated(plain: Experiment): boolean {
    const learned = this.#context.bench.writes.learned[plain.write];
    if (rejection(plain) !== null || (learned && beginsAnew(learned, plain))) return false;
    return plain.changes.length > 0 || this.changedBy(plain.write).length === 0;
  }

  /** The tables that the write has changed in the smoke test. */
  changedBy(write: number): string[] {
    return this.#context.bench.writes.learned[write]?.changed ?? [];
  }

  /** Returns whether a write that cannot be repeated works as a fresh copy, or in a new session. It gets only one of those. */
  async findWay(write: number): Promise<boolean> {
    const { bench } = this.#context;
    const { sessions } = bench.writes;
    // Once a session has ended, a login is likelier to help, and leaves the write its races with other records.
    if (sessions.length === 0 && (await this.#findFreshCopy(write))) return true;
    const worksInIt = async (): Promise<boolean> => {
      this.#untried.delete(write);
      return (await this.#works(write)) || this.#findFreshCopy(write);
    };
    const mayLogIn = sessions.every((session) => session.write !== write);
    return (mayLogIn && (await renewSession(bench, write, worksInIt))) || this.#findFreshCopy(write);
  }

  async #works(write: number): Promise<boolean> {
    return this.isRepeated(await this.#tester.attempt({ write, sent: [write] }, () => 0));
  }

  /** Returns whether a kind of fresh copy works where the write itself cannot be repeated. */
  async #findFreshCopy(write: number): Promise<boolean> {
    const { writes } = this.#context.bench;
    const untried = this.#untried.get(write) ?? writes.learned[write]?.freshCopies() ?? [].values();
    this.#untried.set(write, untried);
    for (let next = untried.next(); !next.done; next = untried.next()) {
      const undo = writes.useFreshCopy(write, next.value);
      if (await this.#works(write)) return true;
      undo();
    }
    return false;
  }
}
