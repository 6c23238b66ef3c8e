/** Reduces the bodies of reads to what a recording may hold: which are equal. Pure. */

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
  readonly #digestOf: (body: string) => string;
  readonly #bodies = new Map<string, number | null>();

  constructor(digestOf: (body: string) => string) {
    this.#digestOf = digestOf;
  }

  /** Equal bodies get equal numbers. A generic one gets none. */
  describe(text: string): { body?: number } {
    const digest = this.#digestOf(text);
    if (!this.#bodies.has(digest) && this.#bodies.size < BODIES_MAX)
      this.#bodies.set(digest, isGeneric(text) ? null : this.#bodies.size + 1);
    const body = this.#bodies.get(digest);
    return body ? { body } : {};
  }
}
