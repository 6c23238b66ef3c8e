/** Sliding-window sums over several columns, stored in a ring buffer of time slots. */
export class Ring {
  readonly #slotMs: number;
  readonly #width: number;
  readonly #values: Float64Array;
  readonly #slots: number;
  #newestSlot = Number.NEGATIVE_INFINITY;

  constructor(slotMs: number, slots: number, width = 1) {
    this.#slotMs = slotMs;
    this.#slots = slots;
    this.#width = width;
    this.#values = new Float64Array(slots * width);
  }

  add(nowMs: number, column: number, value: number): void {
    const slot = this.#advanceTo(nowMs);
    const index = (slot % this.#slots) * this.#width + column;
    this.#values[index] = (this.#values[index] ?? 0) + value;
  }

  /** Returns the sum of a column over the last `spanMs`, including the current slot. */
  sum(nowMs: number, spanMs: number, column = 0): number {
    let sum = 0;
    this.#eachSlot(nowMs, spanMs, (offset) => (sum += this.#values[offset + column] ?? 0));
    return sum;
  }

  sums(nowMs: number, spanMs: number): Float64Array {
    const sums = new Float64Array(this.#width);
    this.#eachSlot(nowMs, spanMs, (offset) => {
      for (let column = 0; column < this.#width; column++)
        sums[column] = (sums[column] ?? 0) + (this.#values[offset + column] ?? 0);
    });
    return sums;
  }

  #eachSlot(nowMs: number, spanMs: number, visit: (offset: number) => void): void {
    const newest = this.#advanceTo(nowMs);
    const slots = Math.min(this.#slots, Math.ceil(spanMs / this.#slotMs));
    for (let back = 0; back < slots; back++) {
      if (newest - back >= 0) visit(((newest - back) % this.#slots) * this.#width);
    }
  }

  /** Clears the slots that have expired by `nowMs`, and returns the current slot's number, counted from time 0. */
  #advanceTo(nowMs: number): number {
    const slot = Math.max(0, Math.floor(nowMs / this.#slotMs));
    // `slot` is lower than the newest slot if the clock was set back. Keep using the newest slot in that case.
    if (slot <= this.#newestSlot) return this.#newestSlot;
    const from = Math.max(this.#newestSlot + 1, slot - this.#slots + 1);
    for (let skippedSlot = from; skippedSlot <= slot; skippedSlot++) {
      const offset = (skippedSlot % this.#slots) * this.#width;
      this.#values.fill(0, offset, offset + this.#width);
    }
    this.#newestSlot = slot;
    return slot;
  }
}
