/** What the user's reads show without a fault: a constant body, or the last write. Pure. */
import { isSuccess, type Read, type Responses, type Write } from '../recording/responses.ts';
import type { TimeRange } from '../recording/timeline.ts';

/** A read that shows each write of one request as soon as that is acknowledged. Both are indexes of requests. */
export type View = { reader: number; writer: number };

/** Fewer responses could be equal, or up to date, by chance. */
const MIN_READS = 4;

export class NormalReads {
  /** By request, the number of its constant body. */
  readonly bodies = new Map<number, number>();
  readonly views: View[] = [];
  readonly #responses: Responses;

  constructor(responses: Responses, { startMs, endMs }: TimeRange) {
    this.#responses = responses;
    const writers = new Set([...responses.writes.values()].map(({ own }) => own));
    for (const reader of new Set(responses.reads.map(({ own }) => own))) {
      const reads = responses.readsOf(reader, startMs, endMs);
      const [body, ...others] = new Set(reads.map((read) => read.body));
      if (body !== undefined && others.length === 0 && reads.length >= MIN_READS) this.bodies.set(reader, body);
      for (const writer of writers) if (this.#isView({ reader, writer }, reads)) this.views.push({ reader, writer });
    }
  }

  /** The other request whose constant body this read got as a success, in place of its own. */
  swappedWith(read: Read): number | undefined {
    if (!isSuccess(read) || (this.bodies.get(read.own) ?? read.body) === read.body) return undefined;
    return [...this.bodies].find(([, body]) => body === read.body)?.[0];
  }

  /** The newest of the view's writes whose mark the read shows. */
  shownBy(read: Read, { writer }: View): Write | undefined {
    return read.shown?.map((serial) => this.#responses.writes.get(serial)).find((write) => write?.own === writer);
  }

  /** The last of the view's writes that had been acknowledged at this time. */
  lastWrite({ writer }: View, atMs: number): Write | undefined {
    return [...this.#responses.writes.values()].findLast(
      (one) => one.own === writer && one.atMs < atMs && isSuccess(one),
    );
  }

  /**
   * The acknowledged write in whose place the read shows an older one. Writes that overlap may be applied in either
   * order, and one that failed at any later time.
   */
  missedBy(read: Read, view: View): Write | undefined {
    const [shown, last] = [this.shownBy(read, view), this.lastWrite(view, read.startMs)];
    if (shown === undefined || last === undefined || shown.atMs >= last.startMs) return undefined;
    const wasApplied = (): boolean =>
      this.#responses.reads.some((one) => one.atMs < last.startMs && one.shown?.includes(shown.serial));
    return isSuccess(shown) || wasApplied() ? last : undefined;
  }

  #isView(view: View, reads: readonly Read[]): boolean {
    // A read that overlaps a write can put the old value back into a cache, until the next write.
    const mayHaveRaced = (read: Read, write = this.missedBy(read, view)): boolean =>
      write !== undefined && reads.some((one) => one.startMs < write.atMs && one.atMs > write.startMs);
    const due = reads.filter((read) => this.lastWrite(view, read.startMs) !== undefined && !mayHaveRaced(read));
    // A write that is still in flight has no event yet.
    const showsPending = ({ shown = [] }: Read): boolean => shown.some((one) => !this.#responses.writes.has(one));
    return (
      2 * due.length > reads.length &&
      new Set(due.flatMap((read) => this.shownBy(read, view) ?? [])).size >= MIN_READS &&
      due.every((read) => (this.shownBy(read, view) ? !this.missedBy(read, view) : showsPending(read)))
    );
  }
}
