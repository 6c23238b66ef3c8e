/** Learns the normal responses of one of the user's requests, and says of each response whether it is a failure. Pure. */
import { decodeHTMLStrict } from 'entities/decode';
import { compareBody, normalBodyOf, type BodyResult, type NormalBody } from './response-body.ts';
import { shapeOf, type BodyShape } from './response-shape.ts';

/** `body` is null if it is too large or cannot be decoded. Header names are in lower case. */
export type HttpResponse = {
  status: number;
  headers: Record<string, string | string[] | undefined>;
  body: string | null;
  /** The page to which it redirects, if that was requested. */
  page?: string;
};

export type ResponseFlags = { isFailed?: true; isUnusual?: true; isThrottled?: true; isForgotten?: true };

/** Fewer responses cannot show that a field is constant. */
const MIN_SAMPLES = 3;
const MAX_SAMPLES = 200;
/** Bounds the memory of the samples. */
const PAGE_LENGTH_MAX = 200_000;
/** The server has lost a persisted GraphQL query, and waits for the client to send its document again. */
const FORGOTTEN_QUERY = /^\s*\{\s*"errors".{0,200}Persisted_?Query_?Not_?Found/is;

/** Text without the escapes of JSON, HTML and URLs, and without white space, which people do not copy exactly. */
export const plain = (text: string): string =>
  decodeHTMLStrict(
    text.replaceAll(/\\u([\da-f]{4})/gi, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16))),
  )
    .replaceAll(/(?:%[\da-f]{2})+/gi, (bytes) => new URLSearchParams(`v=${bytes}`).get('v') ?? '')
    .replaceAll(/[\s+\\]+/g, '')
    .normalize();

/** Some APIs respond to a client without quota with 403. */
export const isThrottled = ({ status, headers }: Pick<HttpResponse, 'status' | 'headers'>): boolean =>
  status === 429 || (status === 403 && (headers['x-ratelimit-remaining'] ?? headers['ratelimit-remaining']) === '0');

/** The segments of the path to which a response redirects; none if it does not. */
function segmentsOf({ status, headers }: HttpResponse): string[] {
  const url = status < 300 || status === 304 ? null : URL.parse(String(headers['location'] ?? ''), 'http://host');
  return url?.pathname.split('/') ?? [];
}

const targetOf = (response: HttpResponse): string[] =>
  segmentsOf(response).map((segment) => (/\d/.test(segment) ? '*' : segment));

/** As `/orders/new` has, in place of `/orders/17`. A missing id still claims a success. */
const hasWordForId = (response: HttpResponse, successes: readonly HttpResponse[]): boolean =>
  segmentsOf(response).some(
    (segment, at) =>
      /^(?!undefined$|null$|None$|NaN$)\D+$/.test(segment) &&
      successes.every((one) => /^\d+$/.test(segmentsOf(one)[at] ?? '')),
  );

/** Whether the two differ in nothing that could tell how their requests went. */
export const areAlike = (one: HttpResponse, other: HttpResponse): boolean =>
  one.status === other.status &&
  String(targetOf(one)) === String(targetOf(other)) &&
  compareResponse(one, [other]) === 'usual';

/** One success cannot show which segments are constant: a slug varies from copy to copy. */
function leadsElsewhere(response: HttpResponse, successes: readonly HttpResponse[]): boolean {
  const [own, normal] = [targetOf(response), successes.map(targetOf)];
  const alike = normal.filter(({ length }) => length === own.length);
  const differs = (segment: string, at: number): boolean =>
    alike.every((other) => other[at] === alike[0]?.[at] && other[at] !== '*' && other[at] !== segment);
  return (
    normal.length > 0 &&
    (alike.length === 0 || hasWordForId(response, successes) || (alike.length > 1 && own.some(differs)))
  );
}

/**
 * Compares one response with those that the same request got when it worked; one of them is enough. It has failed by its
 * status, by a redirect elsewhere, or by its body.
 */
export function compareResponse(
  response: HttpResponse,
  successes: readonly HttpResponse[],
  isWrite = true,
): BodyResult {
  if (response.status >= 400 || leadsElsewhere(response, successes)) return 'failed';
  const shapes = successes.flatMap(({ body }) => (body === null ? [] : shapeOf(body)));
  return response.body === null
    ? 'usual'
    : compareBody(shapeOf(response.body), normalBodyOf(shapes), isWrite, response.status);
}

export class ResponseClassifier {
  readonly #isWrite: boolean;
  readonly #expected: readonly string[];
  /**
   * The expected texts that normal responses contain, and whether in the case in which they were typed. If so, the case
   * matters from then on: `Saved` must not match `Not saved`.
   */
  readonly #matched = new Map<string, boolean>();
  #samples: BodyShape[] = [];
  #normal: NormalBody | null = null;
  #isFrozen = false;
  /** How many pages were searched, and whether an expected text was only there. */
  #pagesSeen = 0;
  #isOnPage = false;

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

  /** Whether the page to which this response redirects is needed: a form's message may show only there. */
  needsPage({ status }: HttpResponse): boolean {
    const isSought = this.#matched.size < this.#expected.length && this.#pagesSeen < MIN_SAMPLES;
    return status >= 300 && status < 400 && (this.#isOnPage || isSought);
  }

  /** `mark` stands for `{value}` in an expected text. */
  classify(response: HttpResponse, mark = ''): ResponseFlags {
    if (isThrottled(response)) return { isThrottled: true };
    if (FORGOTTEN_QUERY.test(response.body ?? '')) return { isFailed: true, isForgotten: true };
    if (response.status >= 400 || response.body === null) return {};
    if (this.#isFrozen && this.#samples.length >= MIN_SAMPLES) this.#normal ??= normalBodyOf(this.#samples);
    const shape = shapeOf(response.body);
    const result = compareBody(shape, this.#normal, this.#isWrite, response.status);
    if (shape.isError || !(this.#isExpected(response, mark) ?? result !== 'failed')) return { isFailed: true };
    // Only the words of a write's page are compared.
    const text = this.#isWrite && shape.text.length <= PAGE_LENGTH_MAX ? shape.text : '';
    if (this.#normal === null) this.#samples = [...this.#samples.slice(1 - MAX_SAMPLES), { ...shape, text }];
    return result === 'usual' ? {} : { isUnusual: true };
  }

  /** Null if no text applies. A form that redirects has its message in the location, a cookie or the next page. */
  #isExpected({ headers, body, page }: HttpResponse, mark: string): boolean | null {
    if (this.#expected.length === 0) return null;
    const own = plain([headers['location'], headers['set-cookie'], body].join());
    const all = own + plain(page ?? '');
    const contains = (text: string, isExact: boolean, content = all): boolean => {
      const sought = plain(text.replaceAll('{value}', mark));
      return isExact ? content.includes(sought) : content.toLowerCase().includes(sought.toLowerCase());
    };
    if (page !== undefined) this.#pagesSeen += 1;
    for (const text of this.#normal === null ? this.#expected : []) {
      if (this.#matched.get(text) || !contains(text, false)) continue;
      this.#matched.set(text, contains(text, true));
      this.#isOnPage ||= !contains(text, false, own);
    }
    return this.#matched.size === 0 ? null : [...this.#matched].every(([text, isExact]) => contains(text, isExact));
  }
}
