/**
 * Ring buffer of numeric rows; when full, a push overwrites the oldest. Backed by one preallocated Float64Array with no
 * per-row objects, so memory stays constant even with thousands of buffers.
 */
export class NumberRing<Column extends string> {
  private readonly columns: readonly Column[];
  private readonly numbers: Float64Array;
  private readonly capacity: number;
  private pushed = 0;

  constructor(columns: readonly Column[], capacity: number) {
    this.columns = columns;
    this.capacity = capacity;
    this.numbers = new Float64Array(columns.length * capacity);
  }

  push(row: Readonly<Record<Column, number>>): void {
    let offset = (this.pushed % this.capacity) * this.columns.length;
    for (const column of this.columns) this.numbers[offset++] = row[column];
    this.pushed += 1;
  }

  /** Yields the rows, oldest first. */
  *[Symbol.iterator](): IterableIterator<Record<Column, number>> {
    for (let rowIndex = Math.max(0, this.pushed - this.capacity); rowIndex < this.pushed; rowIndex += 1) {
      let offset = (rowIndex % this.capacity) * this.columns.length;
      const row = {} as Record<Column, number>;
      for (const column of this.columns) row[column] = this.numbers[offset++] ?? Number.NaN;
      yield row;
    }
  }
}
