/**
 * While a user clicks through a copy, it has the original's ports. A tab of the application gives no sign when they go back,
 * and its next click changes real data. So the user must know, before or else afterwards.
 */
import type { LearningState } from '#contract/learning-schema.ts';

export class LentPorts {
  #lent: string[] = [];
  #returned: string[] = [];
  #isAcknowledged = false;

  get state(): Pick<LearningState, 'hasPorts' | 'returned'> {
    return { hasPorts: this.#lent.length > 0, returned: this.#returned };
  }

  lend(addresses: string[]): void {
    [this.#lent, this.#returned, this.#isAcknowledged] = [addresses, [], false];
  }

  giveBack(): void {
    if (this.#lent.length > 0 && !this.#isAcknowledged) this.#returned = this.#lent;
    this.#lent = [];
  }

  acknowledge(): void {
    [this.#returned, this.#isAcknowledged] = [[], true];
  }
}
