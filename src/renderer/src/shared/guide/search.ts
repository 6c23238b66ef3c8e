/** The script of the guide's pages: shows search results in place of the page while the search box has text. */
import { createSearch, type GuideSection, type Hit } from './find-sections.ts';
import { followTheme } from './follow-theme.ts';

followTheme();

const input = document.querySelector<HTMLInputElement>('input[type="search"]');
const article = document.querySelector('article');
const results = document.querySelector<HTMLElement>('#results');
/** Base URL for the guide's files. This script is served from the guide's root, so its own URL serves as the base. */
const root = import.meta.url;
type Search = ReturnType<typeof createSearch>;
let index: Promise<Search> | undefined;

function element<Name extends keyof HTMLElementTagNameMap>(name: Name, ...children: (Node | string)[]) {
  const created = document.createElement(name);
  created.append(...children);
  return created;
}

function itemOf({ section: { href, page, heading }, excerpt: [before, match, after] }: Hit): HTMLElement {
  const link = element('a', heading === page ? page : `${page} › ${heading}`);
  link.href = new URL(href, root).href;
  return element('li', link, element('p', before, element('mark', match), after));
}

async function loadIndex(): Promise<Search> {
  const { body } = await fetch(new URL('search.json.gz', root));
  const sections = new Response(body?.pipeThrough(new DecompressionStream('gzip')));
  return createSearch((await sections.json()) as GuideSection[]);
}

async function update(): Promise<void> {
  if (input === null || article === null || results === null) return;
  index ??= loadIndex();
  const search = await index.catch(() => {
    // Forget the failed fetch, so that the next input retries it.
    index = undefined;
    return null;
  });
  const query = input.value.trim();
  article.hidden = query !== '';
  results.hidden = query === '';
  const hits = search?.(query) ?? [];
  const title = hits.length === 0 ? `No results for “${query}”` : `Results for “${query}”`;
  results.replaceChildren(
    element('h1', search === null ? 'Search needs Orrery to be running' : title),
    element('ol', ...hits.map(itemOf)),
  );
  if (query !== '') scrollTo(0, 0);
}

function clear(): void {
  if (input === null || article === null || results === null) return;
  input.value = '';
  article.hidden = false;
  results.hidden = true;
}

input?.addEventListener('input', () => void update().catch(reportError));
input?.addEventListener('keydown', ({ key }) => {
  if (key === 'Enter' && results?.hidden === false) results.querySelector('a')?.click();
});
// Clear the search when a result is clicked. A link to the current page does not reload it, so the hidden article must
// be visible again before the browser scrolls to the anchor.
results?.addEventListener('click', ({ target }) => {
  if (target instanceof HTMLAnchorElement) clear();
});
addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.target === input) return;
  event.preventDefault();
  input?.focus();
});
document.querySelector('nav [aria-current]')?.scrollIntoView({ block: 'nearest' });
