/** Learns the normal responses of one of the user's requests, and says of each response whether it is a failure. Pure. */
import { commonTraits, compareBody, traitsOf, type BodyTraits } from './response-body.ts';

/** `body` is null if it is too large or cannot be decoded. Header names are in lower case. */
export type HttpResponse = {
  status: number;
  headers: Record<string, string | string[] | undefined>;
  body: string | null;
};

export type ResponseFlags = { isFailed?: true; isUnusual?: true; isThrottled?: true };

/** Fewer responses cannot show that a field is constant. */
const MIN_SAMPLES = 3;
const MAX_SAMPLES = 200;
const ENTITIES: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", nbsp: ' ' };

/** Text without the escapes of JSON, HTML and URLs, and without white space, which people do not copy exactly. */
const plain = (text: string): string =>
  text
    .replaceAll(/\\u([\da-f]{4})|&#x([\da-f]{1,5});/gi, (_, json?: string, html?: string) =>
      String.fromCodePoint(Number.parseInt(json ?? html ?? '', 16)),
    )
    .replaceAll(/&#(\d{1,6});/g, (_, code: string) => String.fromCodePoint(Number(code)))
    .replaceAll(/&(amp|lt|gt|quot|apos|nbsp);/g, (_, name: string) => ENTITIES[name] ?? '')
    .replaceAll(/(?:%[\da-f]{2})+/gi, (bytes) => new URLSearchParams(`v=${bytes}`).get('v') ?? '')
    .replaceAll(/[\s+\\]+/g, '')
    .normalize();

/** Some APIs respond to a client without quota with 403. */
export const isThrottled = ({ status, headers }: Pick<HttpResponse, 'status' | 'headers'>): boolean =>
  status === 429 || (status === 403 && (headers['x-ratelimit-remaining'] ?? headers['ratelimit-remaining']) === '0');

export class ResponseClassifier {
  readonly #isWrite: boolean;
  readonly #expected: readonly string[];
  /**
   * The expected texts that normal responses contain, and whether in the case in which they were typed. If so, the case
   * matters from then on: `Saved` must not match `Not saved`.
   */
  readonly #matched = new Map<string, boolean>();
  #samples: BodyTraits[] = [];
  #normal: BodyTraits | null = null;
  #isFrozen = false;

  /** An `expected` text applies only if this write's normal responses contain it. */
  constructor(isWrite: boolean, expected: readonly string[] = []) {
    [this.#isWrite, this.#expected] = [isWrite, isWrite ? expected : []];
  }

  hasMatched(text: string): boolean {
    return this.#matched.has(text);
  }

  /** Ends the learning, as soon as there have been enough responses. */
  freeze(): void {
    this.#isFrozen = true;
  }

  /** `mark` stands for `{value}` in an expected text. */
  classify(response: HttpResponse, mark = ''): ResponseFlags {
    if (isThrottled(response)) return { isThrottled: true };
    if (response.status >= 400 || response.body === null) return {};
    if (this.#isFrozen && this.#samples.length >= MIN_SAMPLES) this.#normal ??= commonTraits(this.#samples);
    const traits = traitsOf(response.body);
    const result = compareBody(traits, this.#normal, this.#isWrite);
    if (traits.isError || !(this.#isExpected(response, mark) ?? result !== 'failed')) return { isFailed: true };
    if (this.#normal === null) this.#samples = [...this.#samples.slice(1 - MAX_SAMPLES), traits];
    return result === 'usual' ? {} : { isUnusual: true };
  }

  /** Null if no text applies. A form that redirects has its message in the location or in a cookie. */
  #isExpected({ headers, body }: HttpResponse, mark: string): boolean | null {
    if (this.#expected.length === 0) return null;
    const content = plain([headers['location'], headers['set-cookie'], body].join());
    const contains = (text: string, isExact: boolean): boolean => {
      const sought = plain(text.replaceAll('{value}', mark));
      return isExact ? content.includes(sought) : content.toLowerCase().includes(sought.toLowerCase());
    };
    for (const text of this.#normal === null ? this.#expected : [])
      if (!this.#matched.get(text) && contains(text, false)) this.#matched.set(text, contains(text, true));
    return this.#matched.size === 0 ? null : [...this.#matched].every(([text, isExact]) => contains(text, isExact));
  }
}
