/**
 * Builds the pages of `docs` into a small website in the renderer's `guide/` folder, so that the guide works offline.
 * Source files are named by their path in the repository, with `/` as the separator.
 */
import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { Marked } from 'marked';
import type { Plugin } from 'vite';

const root = fileURLToPath(new URL('..', import.meta.url));
const STYLE = 'src/renderer/src/shared/theme/guide.css';
const SCRIPT = 'src/renderer/src/shared/guide/search.ts';
/** The page that lists all others. Its headings are the groups of the navigation. */
const CONTENTS = 'docs/README.md';

type Page = { file: string; href: string; title: string; markdown: string };
type Group = { title: string; files: string[] };

/**
 * Lists the repository's files that match `pattern`. Converts the backslashes that `globSync` returns on Windows to
 * `/`.
 */
const findFiles = (pattern: string): string[] =>
  globSync(pattern, { cwd: root })
    .map((name) => name.replaceAll('\\', '/'))
    .sort();

/**
 * Returns a file's URL within the guide. Outside `docs`, a `README.md` is named after its folder: `src/README.md`
 * becomes `src.html`.
 */
function hrefOf(file: string): string {
  if (file === CONTENTS) return 'index.html';
  const name = file.startsWith('docs/') ? file.slice('docs/'.length) : file.toLowerCase().replace('/readme.md', '.md');
  return name.replace(/\.md$/, '.html');
}

/** Reads a Markdown file without its front matter. The title is its first top-level heading. */
function readPage(file: string): Page {
  const markdown = readFileSync(path.join(root, file), 'utf8').replace(/^---\r?\n[^]*?\n---\r?\n/, '');
  return { file, href: hrefOf(file), title: /^# (.*)/m.exec(markdown)?.[1]?.trim() ?? file, markdown };
}

/** Splits the contents page into navigation groups: one per `##` heading, with the pages linked below it. */
function groupsOf({ file, markdown }: Page): Group[] {
  const [, ...sections] = markdown.split(/^## /m);
  return sections.map((section) => {
    const links = [...section.matchAll(/\]\(([\w./-]+\.md)[#)]/g)];
    const files = links.map(([, link = '']) => path.posix.join(path.posix.dirname(file), link));
    return { title: section.slice(0, section.indexOf('\n')).trim(), files: [...new Set(files)] };
  });
}

/** Builds a heading's anchor the way GitHub does, so that the same links work on GitHub and in the guide. */
const headingId = (html: string): string =>
  html
    .toLowerCase()
    .replaceAll(/<[^>]*>|&\w+;|&#\d+;|[^\p{L}\p{N}\s_-]/gu, '')
    .trim()
    .replaceAll(/\s/g, '-');

/** The relative path from a page to the guide's root. */
const rootOf = ({ href }: Page): string => '../'.repeat(href.split('/').length - 1);

/** Resolves a relative link; null if it leads out of the guide. A link to a folder leads to its first page. */
function resolveLink(link: string, from: Page, pages: readonly Page[]): string | null {
  if (link.startsWith('#')) return link;
  const [name = '', heading] = link.split('#');
  const target = path.posix.join(path.posix.dirname(from.file), name).replace(/\/$/, '');
  const isDocs = target.startsWith('docs/');
  const page = pages.find(({ file }) => file === target || (isDocs && file.startsWith(`${target}/`)));
  if (page === undefined && !isDocs) return null;
  return `${rootOf(from)}${page?.href ?? hrefOf(target)}${heading === undefined ? '' : `#${heading}`}`;
}

function renderArticle(page: Page, pages: readonly Page[]): string {
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const text = this.parser.parseInline(tokens);
        return `<h${depth} id="${headingId(text)}">${text}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens);
        if (/^https?:/.test(href)) return `<a href="${href}" target="_blank" rel="noreferrer">${text}</a>`;
        const resolved = resolveLink(href, page, pages);
        return resolved === null ? text : `<a href="${resolved}">${text}</a>`;
      },
    },
  });
  return marked.parse(page.markdown, { async: false });
}

function renderNavigation(current: Page, groups: readonly Group[], pages: readonly Page[]): string {
  const linkTo = (page: Page): string =>
    `<a href="${rootOf(current)}${page.href}"${page === current ? ' aria-current="page"' : ''}>${page.title}</a>`;
  const lists = groups.map(({ title, files }) => {
    const links = files.flatMap((file) => pages.filter((page) => page.file === file)).map(linkTo);
    return `<div role="group" aria-label="${title}"><b aria-hidden="true">${title}</b>\n${links.join('\n')}</div>`;
  });
  return `<nav aria-label="Guide" lang="en">
<header><a href="${rootOf(current)}index.html">Orrery guide</a>
<input type="search" aria-label="Search the guide" placeholder="Search  /" spellcheck="false"></header>
${lists.join('\n')}
</nav>`;
}

const renderPage = (page: Page, navigation: string, article: string): string => `<!doctype html>
<html lang="${/\.(fr|es)\.md$/.exec(page.file)?.[1] ?? 'en'}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${page.title} · Orrery</title>
<link rel="stylesheet" href="${rootOf(page)}guide.css">
<script type="module" blocking="render" src="${rootOf(page)}search.js"></script>
${navigation}
<main><div id="results" lang="en" aria-live="polite" hidden></div><article>${article}</article></main>
</html>
`;

const ENTITIES: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" };

const plainText = (html: string): string =>
  html
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(amp|lt|gt|quot|#39);/g, (entity, name: string) => ENTITIES[name] ?? entity)
    .replaceAll(/\s+/g, ' ')
    .trim();

/** Builds a page's entries for the search index, one per heading. `guide/find-sections.ts` searches that index. */
const sectionsOf = ({ href, title }: Page, article: string) =>
  [...article.matchAll(/<h\d id="([^"]*)">(.*?)<\/h\d>([^]*?)(?=<h\d id=|$)/g)].map(
    ([, id, heading = '', text = '']) => ({
      href: `${href}#${id}`,
      page: title,
      heading: plainText(heading),
      text: plainText(text),
    }),
  );

export function guideFiles(): { fileName: string; source: string | Buffer }[] {
  const groups = groupsOf(readPage(CONTENTS));
  // The contents page also links to pages outside `docs`, such as ARCHITECTURE.md. Include those too.
  const listed = groups.flatMap(({ files }) => files).filter((file) => existsSync(path.join(root, file)));
  const pages = [...new Set([...findFiles('docs/**/*.md'), ...listed])].map(readPage);
  const articles = pages.map((page) => ({ page, article: renderArticle(page, pages) }));
  const index = articles.flatMap(({ page, article }) => (page.file === CONTENTS ? [] : sectionsOf(page, article)));
  const copy = (file: string, name: string) => ({ name, source: readFileSync(path.join(root, file)) });
  return [
    ...articles.map(({ page, article }) => ({
      name: page.href,
      source: renderPage(page, renderNavigation(page, groups, pages), article),
    })),
    ...findFiles('docs/**/*.{jpg,png,svg,json}').map((file) => copy(file, hrefOf(file))),
    copy(STYLE, 'guide.css'),
    // The installed package has a size limit.
    { name: 'search.json.gz', source: gzipSync(JSON.stringify(index)) },
  ].map(({ name, source }) => ({ fileName: `guide/${name}`, source }));
}

export const guide = (): Plugin => ({
  name: 'guide',
  apply: 'build',
  buildStart() {
    this.emitFile({ type: 'chunk', id: path.join(root, SCRIPT), fileName: 'guide/search.js' });
  },
  generateBundle() {
    for (const file of guideFiles()) this.emitFile({ type: 'asset', ...file });
  },
});
