/** Reads the links of a page, and writes them as requests that the user can choose from. Pure. */
import type { DefaultTreeAdapterTypes as Html } from 'parse5';
import { isPage, targetOnPort } from './found-requests.ts';
import { attributeOf, descendantsOf, elementsIn, parseHtml, textsIn } from './html-page.ts';

export type PageLink = { url: URL; text: string };

const NOT_SHOWN = ['script', 'style', 'template', 'noscript'];
const TEXT_MAX = 60;
const PATH_MAX = 200;
/** Frameworks send these links with another method than GET. */
const OTHER_METHOD = /^(?:data-(?:turbo-)?method|hx-(?:post|put|patch|delete))$/;

/** The links to other pages on the same port. The first link of each kind comes before the others. */
export function linksIn(html: string, page: URL): PageLink[] {
  const nodes = descendantsOf(parseHtml(html), NOT_SHOWN);
  const baseHref =
    elementsIn(nodes, 'base')
      .map((one) => attributeOf(one, 'href'))
      .find(Boolean) ?? '';
  const base = URL.parse(baseHref, page.href) ?? page;
  const links = new Map<string, PageLink>();
  for (const anchor of elementsIn(nodes, 'a')) {
    const href = attributeOf(anchor, 'href');
    const url = href === undefined ? null : targetOnPort(URL.parse(href, base.href), page);
    if (url === null || anchor.attrs.some(({ name }) => OTHER_METHOD.test(name))) continue;
    const path = url.pathname + url.search;
    // An icon and a label often link to the same page.
    if (!['/', page.pathname + page.search].includes(path) && !links.get(path)?.text && isPage(url))
      links.set(path, { url, text: labelOf(anchor) });
  }
  const kinds = [...Map.groupBy(links.values(), ({ url }) => kindOf(url)).values()];
  return [...kinds.flatMap((group) => group.slice(0, 1)), ...kinds.flatMap((group) => group.slice(1))];
}

/** Pages of one kind differ only in numbers, query values, or the last of several path segments. */
const kindOf = ({ pathname, searchParams }: URL): string =>
  `${pathname.replace(/(?<=.\/)[^/]+\/?$/, '*').replaceAll(/\d+/g, '0')}?${[...searchParams.keys()].join()}`;

/** The link's text, or else the description of its icon. One line, without control or formatting characters. */
function labelOf(anchor: Html.Element): string {
  const nodes = [anchor, ...descendantsOf(anchor, NOT_SHOWN)];
  const text = textsIn(nodes).join(' ');
  const descriptions = nodes.flatMap((node) =>
    'attrs' in node ? ['aria-label', 'title', 'alt'].flatMap((name) => attributeOf(node, name) ?? []) : [],
  );
  const label = [text, ...descriptions].map((one) => one.replaceAll(/[\s\p{C}]+/gu, ' ').trim()).find(Boolean) ?? '';
  const characters = Array.from(label);
  return characters.length > TEXT_MAX ? `${characters.slice(0, TEXT_MAX - 1).join('')}…` : label;
}

const LETTERS = /^[\p{Lu}\p{Ll}\p{Lo}\p{Mn}\p{Mc}]+$/u;

/**
 * A URL's path and query in a form that POSIX shells, PowerShell and cmd.exe all leave alone between double quotes.
 * Null if it is too long, or has no such form.
 */
export function quotablePath({ pathname, search }: URL): string | null {
  const path = (pathname + search)
    .replaceAll(/%(?![\da-f]{2})|[^\w/.~:?&=+,;@%*-]/gi, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll(/(?:%[89a-f][\da-f])+/gi, (escapes) => {
      const text = new URLSearchParams(`text=${escapes}`).get('text') ?? '';
      return LETTERS.test(text) ? text : escapes;
    });
  // cmd.exe expands `%CD%` even between quotes. A variable's name does not start with a digit.
  return path.length > PATH_MAX || /%[a-f]/i.test(path) ? null : path;
}
