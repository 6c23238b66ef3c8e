/** What a browser does with a response: it keeps the cookies, and follows the redirect. Pure. */
import { splitAddress, withHeaders, type RequestSpec } from '../../shared/input/request-spec.ts';
import { isLocalAddress } from '../../shared/input/request-targets.ts';
import type { HttpResponse } from '../resilience/recording/response-classifier.ts';
import { isLogout } from './har-requests.ts';
import { cookiesOf } from './response-values.ts';

const REDIRECTS_MAX = 5;

const linesOf = ({ headers }: RequestSpec, wanted: string): string[] =>
  Object.entries(headers).flatMap(([name, lines]) => (name.toLowerCase() === wanted ? lines : []));

export const parseCookies = (header: string): Map<string, string> =>
  new Map([...header.matchAll(/([^=;\s]+)=([^;]*)/g)].map(([, name = '', value = '']) => [name, value]));

/** An empty value deletes a cookie. */
export function withCookies(request: RequestSpec, received: readonly [name: string, value: string][]): RequestSpec {
  if (received.length === 0) return request;
  const cookies = new Map([...parseCookies(linesOf(request, 'cookie').join('; ')), ...received]);
  const pairs = [...cookies].flatMap(([name, value]) => (value === '' ? [] : `${name}=${value}`));
  return withHeaders(request, [['Cookie', pairs.join('; ')]]);
}

/** The GET of the page to which a form redirects; null if that is on another site, or would log the user out. */
export function pageRequestOf(form: RequestSpec, response: HttpResponse): RequestSpec | null {
  const { scheme, userinfo, host, port, path } = splitAddress(form.address);
  const base = URL.parse(`http://${linesOf(form, 'host')[0] ?? 'localhost'}${path}`);
  const url = base && URL.parse(String(response.headers['location'] ?? ''), base.href);
  if (!url || ![301, 302, 303].includes(response.status) || isLogout(url.pathname + url.search)) return null;
  if (![base.hostname, host].includes(url.hostname) && !isLocalAddress(url.hostname)) return null;
  const origin = `${scheme === null ? '' : `${scheme}://`}${userinfo}${host}${port === null ? '' : `:${port}`}`;
  const headers = Object.entries(form.headers).filter(([name]) => !/^content-/i.test(name));
  const page = { method: 'GET', address: origin + url.pathname + url.search, headers: Object.fromEntries(headers) };
  return withCookies({ ...page, body: null, source: 'har' }, cookiesOf(response));
}

/** The body of the page on which a browser ends after this redirect. Null if it does not load. */
export async function followRedirects(
  request: RequestSpec,
  response: HttpResponse,
  fetch: (request: RequestSpec) => Promise<HttpResponse | null>,
  left = REDIRECTS_MAX,
): Promise<string | null> {
  const next = left > 0 ? pageRequestOf(request, response) : null;
  const page = next && (await fetch(next));
  if (!next || !page) return null;
  return page.status < 300 ? page.body : followRedirects(next, page, fetch, left - 1);
}

/** Empty unless the body is markup. Several frameworks call a bare word `text/html` too. */
export const pageOf = ({ headers, body }: HttpResponse): string =>
  String(headers['content-type']).includes('html') && body?.includes('</') ? body : '';
