/** What the user's reads show without a fault: a constant body. Pure. */
import { isSuccess, type Read, type Responses } from '../recording/responses.ts';
import type { TimeRange } from '../recording/timeline.ts';

/** Fewer responses could be equal by chance. */
const MIN_READS = 4;

export class NormalReads {
  /** By request, the number of its constant body. */
  readonly bodies = new Map<number, number>();

  constructor(responses: Responses, { startMs, endMs }: TimeRange) {
    for (const reader of new Set(responses.reads.map(({ own }) => own))) {
      const reads = responses.readsOf(reader, startMs, endMs);
      const [body, ...others] = new Set(reads.map((read) => read.body));
      if (body !== undefined && others.length === 0 && reads.length >= MIN_READS) this.bodies.set(reader, body);
    }
  }

  /** The other request whose constant body this read got as a success, in place of its own. */
  swappedWith(read: Read): number | undefined {
    if (!isSuccess(read) || (this.bodies.get(read.own) ?? read.body) === read.body) return undefined;
    return [...this.bodies].find(([, body]) => body === read.body)?.[0];
  }
}
