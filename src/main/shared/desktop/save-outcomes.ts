/** Tells the window whether a download was saved, which only the native save dialog knows. */

export class SaveOutcomes {
  readonly #waiting = new Map<string, (isSaved: boolean) => void>();

  /**
   * Resolves to true once the download of the blob URL `address` has been saved to disk, or to false if it was
   * cancelled or failed.
   */
  isSaved(address: string): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.#waiting.set(address, resolve);
    return promise;
  }

  /** Reports that a download has ended, which resolves its `isSaved` promise. */
  end(address: string, isSaved: boolean): void {
    this.#waiting.get(address)?.(isSaved);
    this.#waiting.delete(address);
  }
}
