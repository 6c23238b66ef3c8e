/** Looks for pages on a published port: `/`, its links, and the usual health-check paths. Sends only GET. */
import { once } from 'node:events';
import http from 'node:http';
import { kindOf, linksIn, requestFor, safeTarget } from '#core/input/found-requests.ts';
import type { RequestSpec } from '#core/input/request-spec.ts';

const HEALTH_PATHS = ['/health', '/healthz', '/api/health', '/actuator/health'];
const MAX_LINKS = 6;
const MAX_REDIRECTS = 3;
const MAX_PAGE_BYTES = 512 * 1_024;
/** A development server may compile a page on its first request. */
const PAGE_TIMEOUT_MS = 10_000;

type Page = { url: URL; status: number; type: string; location: string | undefined; html: string };
/** `starting`: the port is closed or responds with a server error. `other`: it is silent, or does not speak HTTP. */
type NoPage = 'starting' | 'other';

async function get(url: URL, signal: AbortSignal): Promise<Page | NoPage> {
  const request = http.get({
    host: '127.0.0.1',
    port: url.port,
    path: url.pathname + url.search,
    headers: { host: url.host, accept: '*/*', 'user-agent': 'node' },
    agent: false,
    signal: AbortSignal.any([signal, AbortSignal.timeout(PAGE_TIMEOUT_MS)]),
  });
  // Errors after the response has begun also end the loop below.
  request.on('error', () => undefined);
  try {
    const [response] = (await once(request, 'response')) as [http.IncomingMessage];
    const { statusCode: status = 0, headers } = response;
    const type = headers['content-type'] ?? '';
    let html = '';
    if (type.includes('html'))
      for await (const chunk of response.setEncoding('utf8')) {
        html += chunk as string;
        if (html.length >= MAX_PAGE_BYTES) break;
      }
    return status >= 500 ? 'starting' : { url, status, type, location: headers.location, html };
  } catch (error) {
    // Docker's port proxy accepts a connection to a closed port, and then closes it.
    return /^ECONN(?:REFUSED|RESET)$/.test((error as NodeJS.ErrnoException).code ?? '') ? 'starting' : 'other';
  } finally {
    request.destroy();
  }
}

async function follow(url: URL, signal: AbortSignal, redirects = MAX_REDIRECTS): Promise<Page | NoPage> {
  const page = await get(url, signal);
  if (typeof page === 'string' || page.location === undefined || page.status < 300 || redirects === 0) return page;
  const target = safeTarget(page.location, url);
  return target === null ? page : follow(target, signal, redirects - 1);
}

/** Returns the requests for the pages that work, one of each kind, as far as it got when `signal` aborted. Never rejects. */
export async function findPages(hostPort: number, signal: AbortSignal): Promise<RequestSpec[] | 'starting'> {
  const origin = new URL(`http://localhost:${hostPort}/`);
  const home = await follow(origin, signal);
  if (typeof home === 'string') return home === 'starting' ? home : [];
  const kinds = Map.groupBy(linksIn(home.html, home.url), kindOf);
  for (const url of [origin, home.url]) kinds.delete(kindOf(url));
  const links = [...kinds.values()].slice(0, MAX_LINKS).flatMap((urls) => urls.slice(0, 1));
  const found = new Map<string, RequestSpec>();
  const keep = (page: Page | NoPage): boolean => {
    if (typeof page === 'string' || found.has(kindOf(page.url))) return false;
    const request = requestFor(page.url, page.status, page.type);
    if (request !== null) found.set(kindOf(page.url), request);
    return request !== null;
  };
  keep(home);
  for (const link of links) keep(await follow(link, signal));
  for (const path of HEALTH_PATHS) {
    const page = await get(new URL(path, home.url), signal);
    // Many sites respond to every unknown path with their home page.
    if (typeof page !== 'string' && !page.type.includes('html') && keep(page)) break;
  }
  return [...found.values()];
}
