/** Tells the window whether a download was saved, which only the native save dialog knows. */

export class SaveOutcomes {
  /** The window's call and the download reach this process by different channels, so either may come first. */
  readonly #outcomes = new Map<string, PromiseWithResolvers<boolean>>();

  /**
   * Resolves to true once the download of the blob URL `address` has been saved to disk, or to false if it was
   * cancelled or failed.
   */
  isSaved(address: string): Promise<boolean> {
    return this.#outcomeOf(address).promise;
  }

  /** Reports that a download has ended, which resolves its `isSaved` promise. */
  end(address: string, isSaved: boolean): void {
    this.#outcomeOf(address).resolve(isSaved);
  }

  #outcomeOf(address: string): PromiseWithResolvers<boolean> {
    const outcome = this.#outcomes.get(address) ?? Promise.withResolvers<boolean>();
    this.#outcomes.set(address, outcome);
    return outcome;
  }
}
