/** What a browser does with a response: it keeps the cookies, and follows the redirect. Pure. */
import { splitAddress, type RequestSpec } from '../../shared/input/request-spec.ts';
import { isLocalAddress } from '../../shared/input/request-targets.ts';
import type { HttpResponse } from '../resilience/recording/response-classifier.ts';
import { headerLinesOf, receivedCookies, withCookies, type ReceivedCookie } from './cookies.ts';
import { isLogout } from './har-requests.ts';

const REDIRECTS_MAX = 5;

/** The GET of the page to which a form redirects; null if that is on another site, or would log the user out. `earlier` are the cookies from the redirects before. */
export function pageRequestOf(
  form: RequestSpec,
  response: HttpResponse,
  earlier: readonly ReceivedCookie[] = [],
): RequestSpec | null {
  const { scheme, userinfo, host, port, path } = splitAddress(form.address);
  const base = URL.parse(`http://${headerLinesOf(form, 'host')[0] ?? 'localhost'}${path}`);
  const url = base && URL.parse(String(response.headers['location'] ?? ''), base.href);
  if (!url || ![301, 302, 303].includes(response.status) || isLogout(url.pathname + url.search)) return null;
  if (![base.hostname, host].includes(url.hostname) && !isLocalAddress(url.hostname)) return null;
  const origin = `${scheme === null ? '' : `${scheme}://`}${userinfo}${host}${port === null ? '' : `:${port}`}`;
  const headers = Object.entries(form.headers).filter(([name]) => !/^content-/i.test(name));
  const page = { method: 'GET', address: origin + url.pathname + url.search, headers: Object.fromEntries(headers) };
  return withCookies({ ...page, body: null, source: 'har' }, [...earlier, ...receivedCookies(form, response)]);
}

/** The body of the page on which a browser ends after this redirect. Null if it does not load. */
export async function followRedirects(
  request: RequestSpec,
  response: HttpResponse,
  fetch: (request: RequestSpec) => Promise<HttpResponse | null>,
): Promise<string | null> {
  const cookies: ReceivedCookie[] = [];
  let last = { request, response };
  for (let count = 0; count < REDIRECTS_MAX; count += 1) {
    const next = pageRequestOf(last.request, last.response, cookies);
    const page = next && (await fetch(next));
    if (!next || !page) return null;
    if (page.status < 300) return page.body;
    cookies.push(...receivedCookies(last.request, last.response));
    last = { request: next, response: page };
  }
  return null;
}

/** Empty unless the body is markup. Several frameworks call a bare word `text/html` too. */
export const pageOf = ({ headers, body }: HttpResponse): string =>
  String(headers['content-type']).includes('html') && body?.includes('</') ? body : '';
