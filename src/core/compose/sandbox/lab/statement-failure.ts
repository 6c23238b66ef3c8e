/** Makes the database fail one statement. It fails every write meanwhile, so the others wait at the gate. */
import { STALLED_MS } from './bench.ts';
import type { SeenCall } from '../calls/gates.ts';
import type { Host } from '../host.ts';

export class StatementFailure {
  /** False if the statement has changed no row, or the store has no triggers. Resolves when writes work again. */
  readonly hasFailed: Promise<boolean>;
  readonly #statement: SeenCall;
  readonly #begun: Promise<void>;

  constructor({ stores, clock }: Pick<Host, 'stores' | 'clock'>, statement: SeenCall) {
    // The store ends a failure by itself, and one that did not begin shows in the response.
    const failFor = (ms: number): Promise<void> => stores.fail(statement.call.to, ms).catch(() => undefined);
    [this.#statement, this.#begun] = [statement, failFor(STALLED_MS)];
    this.hasFailed = this.#begun.then(async () => {
      // It may need the lock of a transaction whose commit waits at the gate.
      await Promise.race([statement.ended, clock.sleep(STALLED_MS)]);
      await failFor(0);
      if (statement.hasFailed) statement.call.isUnserved = true;
      return statement.hasFailed === true;
    });
  }

  async verdictOn(seen: SeenCall): Promise<'pass'> {
    if (seen === this.#statement) await this.#begun;
    else if (seen.call.to === this.#statement.call.to) await this.hasFailed;
    return 'pass';
  }
}
