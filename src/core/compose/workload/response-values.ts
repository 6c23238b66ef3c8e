/** Finds the values of a response that a later request may send back. Pure. */
import type { HttpResponse } from '../resilience/recording/response-classifier.ts';
import { cookiesOf } from './cookies.ts';
import { attributeOf, descendantsOf, elementsIn, parseHtml } from './html-page.ts';

const VALUES_MAX = 500;
const VALUE_LENGTH_MAX = 8_000;
const DEPTH_MAX = 8;
const CARRYING_HEADER = /token|session|nonce|[cx]srf|key$|id$|^etag$|^authorization$/;
const SCRIPT_TOKEN = /\b([\w-]{0,20}(?:csrf|nonce|token)[\w-]{0,20})["']?\s*[:=]\s*["']([^"'\s]+)["']/gi;

/**
 * `path` finds the value again in another response, and ends with its name. `isLink`: it is a segment of a URL, and has
 * its position for a name.
 */
export type ResponseValue = { path: string[]; value: string; isLink?: true };

/** The cookies and tokens with which a response begins a session. */
export const credentialsIn = (headers: HttpResponse['headers']): string[] =>
  Object.entries(headers).flatMap(([name, value]) => (/^set-cookie$|token|session/.test(name) ? String(value) : []));

/** Those, and the ones in its body. A plain `token` there may as well be that of an invitation. */
export const sessionSecretsIn = (response: HttpResponse): string[] => [
  ...credentialsIn(response.headers),
  ...valuesIn(response).flatMap(({ path, value }) =>
    /^(?:session|access|refresh)_?token$/i.test(path.at(-1) ?? '') ? value : [],
  ),
];

/** A list with several entries is left out: in another response, the same position may hold one of the user's records. */
function jsonValues(value: unknown, path: string[]): ResponseValue[] {
  if (typeof value === 'number') return [{ path, value: String(value) }];
  if (typeof value === 'string')
    return [{ path, value }, ...(/^(?:https?:\/)?\//.test(value) ? linkValues(value, path) : [])];
  if (typeof value !== 'object' || value === null || path.length > DEPTH_MAX) return [];
  if (Array.isArray(value)) return value.length === 1 ? jsonValues(value[0], [...path, '[]']) : [];
  return Object.entries(value).flatMap(([name, one]) => jsonValues(one, [...path, name]));
}

function linkValues(link: string, path: string[]): ResponseValue[] {
  const url = URL.parse(link, 'http://host');
  const segments = url?.pathname.split('/') ?? [];
  return [
    ...segments.map((value, index): ResponseValue => ({ path: [...path, String(index)], value, isLink: true })),
    ...[...(url?.searchParams ?? [])].map(([name, value]) => ({ path: [...path, name], value })),
  ];
}

function pageValues(page: string): ResponseValue[] {
  const tags = elementsIn(descendantsOf(parseHtml(page)), 'input', 'meta').filter(
    (tag) => tag.tagName === 'meta' || attributeOf(tag, 'type')?.toLowerCase() === 'hidden',
  );
  const named = [
    ...tags.map((tag) => ({
      name: attributeOf(tag, 'name') ?? '',
      value: attributeOf(tag, 'value') ?? attributeOf(tag, 'content') ?? '',
    })),
    ...[...page.matchAll(SCRIPT_TOKEN)].map(([, name = '', value = '']) => ({ name, value })),
  ];
  // Each form of a page may have a token of its own.
  return [...Map.groupBy(named, ({ name }) => name).values()].flatMap((same) =>
    same.map(({ name, value }, index) => ({ path: ['page', String(index), name], value })),
  );
}

function bodyValues(body: string): ResponseValue[] {
  try {
    // The source text keeps all digits of a 64-bit id.
    const exact = (_: string, value: unknown, context?: { source?: string }): unknown =>
      typeof value === 'number' ? (context?.source ?? value) : value;
    return jsonValues(JSON.parse(body, exact), ['body']);
  } catch {
    return /[\s<]/.test(body.trim()) ? pageValues(body) : [{ path: ['body'], value: body.trim() }];
  }
}

/** Every later request is compared with a response, and parsing a page takes milliseconds. */
const parsed = new WeakMap<HttpResponse, ResponseValue[]>();

export function valuesIn(response: HttpResponse): ResponseValue[] {
  const { headers, body } = response;
  const inBody = parsed.get(response) ?? bodyValues(body ?? '');
  parsed.set(response, inBody);
  return [
    ...Object.entries(headers).flatMap(([name, value]) =>
      CARRYING_HEADER.test(name) ? { path: ['header', name], value: String(value).replace(/^Bearer /i, '') } : [],
    ),
    ...cookiesOf(response).map(([name, value]) => ({ path: ['cookie', name], value })),
    ...linkValues(String(headers['location'] ?? ''), ['location']),
    ...inBody,
  ]
    .filter(({ value }) => value !== '' && value.length <= VALUE_LENGTH_MAX)
    .slice(0, VALUES_MAX);
}

export const valueAt = (values: readonly ResponseValue[], path: readonly string[]): ResponseValue | undefined =>
  values.find((one) => one.path.join() === path.join());
