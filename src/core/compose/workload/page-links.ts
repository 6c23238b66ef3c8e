/** Reads the links of a page, and writes them as requests that the user can choose from. Pure. */
import { defaultTreeAdapter, parse, type DefaultTreeAdapterTypes as Html } from 'parse5';
import { isPage, targetOnPort } from './found-requests.ts';

export type PageLink = { url: URL; text: string };

/** The parser's time grows with the square of the nesting depth, so a page is read only up to this depth. */
const DEPTH_MAX = 256;
const TEXT_MAX = 60;
const PATH_MAX = 200;
/** Frameworks send these links with another method than GET. */
const OTHER_METHOD = /^(?:data-(?:turbo-)?method|hx-(?:post|put|patch|delete))$/;

/** The links to other pages on the same port. The first link of each kind comes before the others. */
export function linksIn(html: string, page: URL): PageLink[] {
  const elements = descendantsOf(parseHtml(html)).filter((node) => defaultTreeAdapter.isElementNode(node));
  const baseHref = elements.map((one) => one.tagName === 'base' && attributeOf(one, 'href')).find(Boolean) || '';
  const base = URL.parse(baseHref, page.href) ?? page;
  const links = new Map<string, PageLink>();
  for (const anchor of elements.filter(({ tagName }) => tagName === 'a')) {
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

function parseHtml(html: string): Html.Document {
  const document = defaultTreeAdapter.createDocument();
  let depth = 0;
  const treeAdapter = {
    ...defaultTreeAdapter,
    createDocument: () => document,
    onItemPush() {
      if ((depth += 1) > DEPTH_MAX) throw new RangeError('nested too deeply');
    },
    onItemPop: () => void (depth -= 1),
  };
  try {
    parse(html, { treeAdapter });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return document;
}

function descendantsOf(parent: Html.ParentNode, found: Html.ChildNode[] = []): Html.ChildNode[] {
  for (const node of parent.childNodes) {
    found.push(node);
    if ('childNodes' in node && !['script', 'style'].includes(node.tagName)) descendantsOf(node, found);
  }
  return found;
}

const attributeOf = ({ attrs }: Html.Element, name: string): string | undefined =>
  attrs.find((attribute) => attribute.name === name)?.value;

/** The link's text, or else the description of its icon. One line, without control or formatting characters. */
function labelOf(anchor: Html.Element): string {
  const nodes = [anchor, ...descendantsOf(anchor)];
  const text = nodes.map((node) => (defaultTreeAdapter.isTextNode(node) ? node.value : '')).join(' ');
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
