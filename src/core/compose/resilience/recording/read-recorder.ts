/** Reduces the bodies of reads to what a recording may hold: which are equal, and which marks they show. Pure. */
import { SERIAL_DIGITS } from './reading.ts';

/** Only bodies that are constant matter, and those are among the first. */
const BODIES_MAX = 2_000;

/** Whether a body has no text and no number but zero, as an empty list or any other fallback has. */
function isGeneric(body: string): boolean {
  let hasData = false;
  try {
    JSON.parse(body, (name, value: unknown) => {
      hasData ||= name !== '__typename' && typeof value !== 'object' && typeof value !== 'boolean' && Boolean(value);
    });
    return !hasData;
  } catch {
    return body.trim() === '';
  }
}

export class ReadRecorder {
  readonly #marks: RegExp;
  readonly #digestOf: (body: string) => string;
  readonly #bodies = new Map<string, number | null>();
  /** The index of each serial number's write request. */
  readonly writers = new Map<number, number>();

  constructor(prefix: string, digestOf: (body: string) => string) {
    [this.#marks, this.#digestOf] = [new RegExp(`${prefix}(\\d{${SERIAL_DIGITS}})`, 'gi'), digestOf];
  }

  describe(text: string): { body?: number; shown: number[]; marks: number } {
    const digest = this.#digestOf(text);
    if (!this.#bodies.has(digest) && this.#bodies.size < BODIES_MAX)
      this.#bodies.set(digest, isGeneric(text) ? null : this.#bodies.size + 1);
    const highest = new Map<number, number>();
    const marks = [...text.matchAll(this.#marks)];
    for (const [, digits] of marks) {
      const own = this.writers.get(Number(digits));
      if (own !== undefined) highest.set(own, Math.max(highest.get(own) ?? 0, Number(digits)));
    }
    const body = this.#bodies.get(digest);
    return { ...(body && { body }), shown: [...highest.values()], marks: marks.length };
  }
}
