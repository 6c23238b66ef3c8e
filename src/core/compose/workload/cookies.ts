/** Reads cookies, and sends them where a browser would. Pure. */
import { Cookie, defaultPath, domainMatch, parseDate, pathMatch } from 'tough-cookie';
import { splitAddress, withHeaders, type RequestSpec } from '../../shared/input/request-spec.ts';
import type { HttpResponse } from '../resilience/recording/response-classifier.ts';

type Pair = [name: string, value: string];

/** `value` is empty if the cookie was deleted. `replaces` is the value that it had in the smoke test. */
export type ReceivedCookie = {
  name: string;
  value: string;
  domain: string;
  hasSubdomains: boolean;
  path: string;
  replaces?: string | undefined;
};

export const headerLinesOf = ({ headers }: RequestSpec, wanted: string): string[] =>
  Object.entries(headers).flatMap(([name, lines]) => (name.toLowerCase() === wanted ? lines : []));

/** Expiry is by the server's clock, or without a `Date` header by this machine's. */
function setCookiesOf({ headers }: HttpResponse): Cookie[] {
  const nowMs = parseDate(String(headers['date'] ?? ''))?.getTime();
  const cookies = [headers['set-cookie'] ?? []].flat().flatMap((line) => Cookie.parse(line) ?? []);
  for (const cookie of cookies) if (cookie.TTL(nowMs) <= 0) cookie.value = '';
  return cookies;
}

/** The cookies that a response sets. One that it deletes is empty. */
export const cookiesOf = (response: HttpResponse): Pair[] =>
  setCookiesOf(response).map(({ key, value }) => [key, value]);

const pairsIn = (header: string): Pair[] =>
  header.split(';').flatMap((pair): Pair[] => {
    const cookie = Cookie.parse(pair);
    return cookie ? [[cookie.key, cookie.value]] : [];
  });

/** Servers read the first cookie of a name, which has the longest path. */
export function parseCookies(header: string): Map<string, string> {
  const byName = Map.groupBy(pairsIn(header), ([name]) => name);
  return new Map([...byName.values()].flatMap((same) => same.slice(0, 1)));
}

function placeOf(request: RequestSpec): { host: string; path: string } {
  const { host, path } = splitAddress(request.address);
  const named = URL.parse(`http://${headerLinesOf(request, 'host')[0] ?? host}`);
  return { host: named?.hostname ?? host, path: path || '/' };
}

/**
 * The cookies that `response` sets, with their scope. `original` is the response that the smoke test got. An application under
 * test often has its public name in `Domain`, so a cookie for another domain is kept for the host that set it.
 */
export function receivedCookies(
  request: RequestSpec,
  response: HttpResponse,
  original?: HttpResponse,
): ReceivedCookie[] {
  const { host, path } = placeOf(request);
  const before = original ? setCookiesOf(original) : [];
  return setCookiesOf(response).map((cookie) => {
    const domain = domainMatch(host, cookie.domain) ? cookie.domain : null;
    return {
      name: cookie.key,
      value: cookie.value,
      domain: domain ?? host,
      hasSubdomains: domain !== null,
      path: cookie.path ?? defaultPath(path),
      replaces: before.findLast((one) => one.key === cookie.key && one.path === cookie.path)?.value,
    };
  });
}

/**
 * Replaces the request's cookies with those of the same name that were `received` since, oldest first. A cookie goes beyond its
 * scope only where the smoke test has sent it, as a script that copies cookies does. `Secure` is ignored for the same reason.
 */
export function withCookies(request: RequestSpec, received: readonly ReceivedCookie[]): RequestSpec {
  const { host, path } = placeOf(request);
  const sent = pairsIn(headerLinesOf(request, 'cookie').join('; '));
  const isInScope = (cookie: ReceivedCookie): boolean =>
    (cookie.hasSubdomains ? domainMatch(host, cookie.domain) === true : host === cookie.domain) &&
    pathMatch(path, cookie.path);
  const wasSent = (cookie: ReceivedCookie): boolean =>
    sent.some(([name, value]) => name === cookie.name && value === cookie.replaces);
  const latest = new Map(
    received
      .filter((cookie) => isInScope(cookie) || wasSent(cookie))
      .map((cookie) => [[cookie.name, cookie.domain, cookie.path].join(';'), cookie]),
  );
  if (latest.size === 0) return request;
  const fresh = [...latest.values()].toSorted((a, b) => b.path.length - a.path.length);
  const pairs = [...new Set([...sent.map(([name]) => name), ...fresh.map(({ name }) => name)])].flatMap((name) => {
    const renewed = fresh.flatMap((cookie) => (cookie.name === name ? cookie.value : []));
    const kept = sent.flatMap(([other, value]) => (other === name ? value : []));
    return (renewed.length > 0 ? renewed.filter(Boolean) : kept).map((value) => `${name}=${value}`);
  });
  return withHeaders(request, [['Cookie', pairs.join('; ')]]);
}
