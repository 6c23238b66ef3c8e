/** A queue of ids with cheap operations at both ends. */
export class Fifo {
  #items: string[] = [];
  /** Index of the first id. Earlier slots are free, and `shift` discards them once they make up most of the array. */
  #head = 0;

  get length(): number {
    return this.#items.length - this.#head;
  }

  push(id: string): void {
    this.#items.push(id);
  }

  unshift(id: string): void {
    if (this.#head > 0) this.#items[--this.#head] = id;
    else this.#items.unshift(id);
  }

  peek(): string | undefined {
    return this.#items[this.#head];
  }

  /** Returns the first matching id among the first `scanMax`. */
  find(matches: (id: string) => boolean, scanMax: number): string | undefined {
    return this.#items.slice(this.#head, this.#head + scanMax).find(matches);
  }

  /** Removes an id if it is among the first `scanMax`. Linear in its position. */
  remove(id: string, scanMax: number): void {
    const items = this.#items;
    const end = Math.min(items.length, this.#head + scanMax);
    let at = this.#head;
    while (at < end && items[at] !== id) at++;
    if (at === end) return;
    for (; at > this.#head; at--) items[at] = items[at - 1] ?? '';
    this.shift();
  }

  /** Removes all ids that fail the predicate. */
  retain(predicate: (id: string) => boolean): void {
    this.#items = this.#items.slice(this.#head).filter(predicate);
    this.#head = 0;
  }

  shift(): string | undefined {
    const id = this.#items[this.#head];
    if (id === undefined) return undefined;
    this.#head++;
    if (this.#head > 1_024 && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return id;
  }
}
