/** Requests `/` and the health paths of a published port, and follows their redirects on that port. Follows no link. */
import { once } from 'node:events';
import http from 'node:http';
import { targetOnPort, type WebPort } from '#core/compose/workload/found-requests.ts';
import { urlHostOf } from '#core/shared/input/request-targets.ts';
import type { AttemptOutcome } from '#core/compose/resilience/result/discovery-notes.ts';

const MAX_REDIRECTS = 3;
const MAX_PAGE_BYTES = 512 * 1_024;
/** A development server may compile a page on its first request. */
const PAGE_TIMEOUT_MS = 20_000;

type Endpoint = Pick<WebPort, 'address' | 'hostPort' | 'original'>;

export type Page = {
  /** The path that was requested first. */
  path: string;
  /** Where its redirects led. */
  url: URL;
  /** Why the page cannot be repeated; null if it works. */
  problem: AttemptOutcome | null;
  /** Whether the port is closed or responds with a server error. */
  isStarting: boolean;
  /** The start of the body; null unless it is HTML. */
  html: string | null;
  /** When it was requested, with its redirects. */
  askedUs: number;
  endedUs: number;
};

type Reply = Omit<Page, 'path' | 'url' | 'askedUs' | 'endedUs'> & { location?: string | undefined };

/** Always connects to the published address. The URL's host goes only into the `Host` header. */
async function get({ address = '127.0.0.1', hostPort }: Endpoint, url: URL, signal: AbortSignal): Promise<Reply> {
  const request = http.get({
    host: address,
    port: hostPort,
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
    const { 'content-type': type = '', location } = headers;
    if (status >= 500) return { problem: status, isStarting: true, html: null };
    if (status >= 300 && status < 400) return { problem: 'redirect', isStarting: false, html: null, location };
    let html: string | null = null;
    if (type.includes('html')) {
      html = '';
      for await (const chunk of response.setEncoding('utf8')) {
        html += chunk as string;
        if (html.length >= MAX_PAGE_BYTES) break;
      }
    }
    const isStream = type.startsWith('text/event-stream');
    return { problem: status >= 400 ? status : isStream ? 'other-content' : null, isStarting: false, html };
  } catch (error) {
    // Docker's port proxy accepts a connection to a closed port, and then closes it.
    const isStarting = /^ECONN(?:REFUSED|RESET)$/.test((error as NodeJS.ErrnoException).code ?? '');
    return { problem: 'no-response', isStarting, html: null };
  } finally {
    request.destroy();
  }
}

async function follow(port: Endpoint, origin: URL, path: string, signal: AbortSignal): Promise<Page> {
  const askedUs = Date.now() * 1_000;
  let url = new URL(origin.origin + path);
  for (let redirects = 0; ; redirects += 1) {
    const { location, ...reply } = await get(port, url, signal);
    const next = location === undefined ? null : targetOnPort(URL.parse(location, url.href), url);
    if (next === null || redirects === MAX_REDIRECTS)
      return { ...reply, path, url, askedUs, endedUs: (Date.now() + 1) * 1_000 };
    url = next;
  }
}

/** Never rejects. */
export function findHome(port: Endpoint, signal: AbortSignal): Promise<Page> {
  const host = port.address === undefined ? 'localhost' : urlHostOf(port.address);
  return follow(port, new URL(`http://${host}:${port.original ?? port.hostPort}`), '/', signal);
}

/** Whether the page responds alike to `service:port/path`, which is sent with the published address as its `Host`. */
export async function worksByAddress(port: Endpoint, { url, problem }: Page, signal: AbortSignal): Promise<boolean> {
  const byAddress = new URL(url);
  byAddress.hostname = urlHostOf(port.address ?? '127.0.0.1');
  return byAddress.host === url.host || (await get(port, byAddress, signal)).problem === problem;
}

/** Requests the paths in turn, unless the port does not speak HTTP. Never rejects. */
export async function findHealthPages(
  port: Endpoint,
  home: Page,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<Page[]> {
  const pages: Page[] = [];
  for (const path of home.problem === 'no-response' ? [] : paths) {
    if (signal.aborted) break;
    pages.push(await follow(port, home.url, path, signal));
  }
  return pages;
}
