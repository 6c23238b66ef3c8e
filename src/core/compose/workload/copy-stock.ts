/** Keeps copies of a write whose preparing steps have run, so that under a fault only the last step is sent. */

type Prepare<Copy> = () => Promise<Copy | null>;

/** More preparations at once would be a load that the observation did not have. */
const PREPARING_MAX = 2;

export class CopyStock<Copy extends object> {
  /** While set, no step is sent: it would be observed, or meet the fault. */
  isSealed = false;
  readonly #isExclusive: boolean;
  #copies: Copy[] = [];
  /** The copies that left the stock while there was no fault. */
  readonly #probes = new WeakSet<Copy>();
  #isStale = false;
  #preparing = 0;
  /** Whether the only copy of an exclusive write is being prepared or sent. */
  #isInUse = false;

  /** `isExclusive`: preparing a copy spoils the one before, as with one cart for each user. */
  constructor(isExclusive: boolean) {
    this.#isExclusive = isExclusive;
  }

  get copies(): readonly Copy[] {
    return this.#copies;
  }

  /** Ends at the first copy that cannot be prepared. */
  async fill(count: number, prepare: Prepare<Copy>): Promise<number> {
    if (this.#isStale) this.clear();
    while (this.#copies.length < (this.#isExclusive ? 1 : count)) {
      const copy = await prepare();
      if (copy === null) break;
      this.#copies.push(copy);
    }
    return this.#copies.length;
  }

  /** The oldest copy, or a new one. */
  async take(prepare: Prepare<Copy>): Promise<Copy | null> {
    if (this.#isInUse) return null;
    this.#isInUse = this.#isExclusive;
    const copy = await this.#next(prepare);
    if (copy === null) this.#isInUse = false;
    return copy;
  }

  /** If the steps fail, a stale copy still shows whether the last step does. */
  async #next(prepare: Prepare<Copy>): Promise<Copy | null> {
    const mayPrepare = !this.isSealed || this.#isExclusive;
    if (mayPrepare && (this.#isStale || this.#copies.length === 0)) {
      if (this.#preparing >= PREPARING_MAX) return null;
      this.#preparing += 1;
      const fresh = await prepare().finally(() => (this.#preparing -= 1));
      if (fresh !== null) return fresh;
    }
    const copy = this.#copies.shift() ?? null;
    if (copy !== null && !this.isSealed) this.#probes.add(copy);
    return copy;
  }

  /** A rejection without a fault may mean that the stock has expired, unless the copy had been sent before. */
  report(copy: Copy, isRejected: boolean): void {
    this.#isInUse = false;
    if (this.#probes.delete(copy) && isRejected && !this.isSealed) this.#isStale = true;
  }

  clear(): void {
    [this.#copies, this.#isStale] = [[], false];
  }
}
