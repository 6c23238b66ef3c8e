/** Examines the site on each published port: which of its pages work, and which links its home page has. */
import { subject } from '#containers/compose/tap/decoders/names.ts';
import type { RequestOffer } from '#contract/resilience-schema.ts';
import { checkedPathsOf, USUAL_HEALTH_PATHS, type WebPort } from '#core/compose/workload/found-requests.ts';
import { linksIn, quotablePath, type PageLink } from '#core/compose/workload/page-links.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';
import type { Attempt, AttemptOutcome } from '#core/compose/resilience/result/discovery-notes.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { findHealthPages, worksByAddress, type Page } from './find-pages.ts';

/** `origin` starts the address of a request to the site. */
type Site = { port: WebPort; origin: string; pages: Page[]; links: PageLink[] };
type Search = { nodes: readonly Pick<NodeSnapshot, 'node' | 'service'>[]; signal: AbortSignal };

/** Never rejects. */
export const findSites = (homes: ReadonlyMap<WebPort, Page>, search: Search): Promise<Site[]> =>
  Promise.all([...homes].map(([port, home]) => findSite(port, home, search)));

async function findSite(port: WebPort, home: Page, search: Search): Promise<Site> {
  const links = linksIn(home.html ?? '', home.url);
  const health = await healthPages(port, home, search);
  const pages = [home, ...health].map((page, index, all): Page => {
    const isDuplicate = all.slice(0, index).some(({ url }) => url.href === page.url.href);
    return isDuplicate ? { ...page, problem: page.problem ?? 'redundant' } : page;
  });
  // A service's name is preferred, because it stays valid when the host port changes.
  const needsHostName = links.length > 0 && !(await worksByAddress(port, home, search.signal));
  return { port, origin: needsHostName ? home.url.origin : `${port.service}:${port.port}`, pages, links };
}

/** Many sites respond to every unknown path with a page. */
const asFallback = (page: Page): Page => ({ ...page, problem: page.problem ?? 'other-content' });

async function healthPages(port: WebPort, home: Page, { nodes, signal }: Search): Promise<Page[]> {
  const checked = checkedPathsOf(port, nodes);
  const pages = await findHealthPages(port, home, [...new Set([...checked, ...USUAL_HEALTH_PATHS])], signal);
  // Some frameworks label even a plain `ok` as HTML.
  return pages.map((page) =>
    !checked.includes(page.path) && /<[a-z!]/i.test(page.html ?? '') ? asFallback(page) : page,
  );
}

export const requestFor = ({ url }: Page): RequestSpec => ({
  method: 'GET',
  address: url.href,
  headers: {},
  body: null,
  source: 'har',
});

export function attemptOf({ service, port }: WebPort, { path, url }: Page, outcome: AttemptOutcome): Attempt {
  const masked = [...new Set([path, url.pathname])].map((one) => subject(one.replace(/;.*/, ''), '/'));
  return { port: `${service}:${port}`, path: masked.join(' → '), outcome };
}

export function offerOf({ origin, links }: Site, kept: readonly Page[]): RequestOffer {
  const linesOf = (url: URL): string[] => {
    const path = quotablePath(url);
    // A host name under `.localhost` comes from a redirect, and can hold characters that a shell interprets.
    return path === null || !/^[\w.:/[\]-]+$/.test(origin) ? [] : [`GET ${origin}${path}`];
  };
  const sent = kept.flatMap(({ url }) => linesOf(url));
  const offered = links.flatMap(({ url, text }) => linesOf(url).map((request) => ({ request, text })));
  return { sent, links: offered.filter(({ request }) => !sent.includes(request)) };
}
