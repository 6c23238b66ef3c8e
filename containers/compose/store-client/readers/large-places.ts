/**
 * Keeps interim counts of a large table or key pattern short. Such a count stops at what was added during the run, if that
 * holds every mark that has been seen. It does not if the application updates old rows, or if a write has vanished. The last
 * count of a run is never interim, so it finds the first mark in an old row too.
 */

/** Whether `serials` has each of `others` at least as often. */
function includesAll(serials: readonly number[], others: readonly number[]): boolean {
  const copies = Map.groupBy(serials, (serial) => serial);
  return others.every((serial) => copies.get(serial)?.pop() !== undefined);
}

/** `Old` tells which rows or keys a place had at the run's first search. */
export class LargePlaces<Old> {
  readonly #places = new Map<string, { old: Old; serials: readonly number[] }>();

  /** Only the first call for a place counts. */
  add(id: string, old: Old, serials: readonly number[]): void {
    if (!this.#places.has(id)) this.#places.set(id, { old, serials });
  }

  /** `read` searches the place for marks, and leaves out what it is given. */
  async search<Content extends { serials: number[] } | null>(
    id: string,
    isInterim: boolean,
    read: (old?: Old) => Promise<Content>,
  ): Promise<Content> {
    const place = this.#places.get(id);
    if (place === undefined) return read();
    const added = isInterim && place.serials.length > 0 ? await read(place.old) : null;
    const content = added !== null && includesAll(added.serials, place.serials) ? added : await read();
    place.serials = content?.serials ?? [];
    return content;
  }
}
