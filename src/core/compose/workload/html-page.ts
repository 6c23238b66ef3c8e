/** Reads HTML as a browser without scripts does. Pure. */
import { defaultTreeAdapter, parse, type DefaultTreeAdapterTypes as Html } from 'parse5';

/** The parser's time grows with the square of the nesting depth, so a page is read only up to this depth. */
const DEPTH_MAX = 256;

export function parseHtml(html: string): Html.Document {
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
    parse(html, { treeAdapter, scriptingEnabled: false });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return document;
}

/** In document order, without the content of the `skipped` elements. That of a template counts: Turbo sends its pages in one. */
export function descendantsOf(
  parent: Html.ParentNode,
  skipped: readonly string[] = [],
  found: Html.ChildNode[] = [],
): Html.ChildNode[] {
  for (const node of parent.childNodes) {
    found.push(node);
    if ('childNodes' in node && !skipped.includes(node.tagName))
      descendantsOf('content' in node ? node.content : node, skipped, found);
  }
  return found;
}

export const elementsIn = (nodes: readonly Html.ChildNode[], ...tagNames: string[]): Html.Element[] =>
  nodes.flatMap((node) => ('tagName' in node && tagNames.includes(node.tagName) ? node : []));

export const attributeOf = ({ attrs }: Html.Element, name: string): string | undefined =>
  attrs.find((attribute) => attribute.name === name)?.value;

export const textsIn = (nodes: readonly Html.ChildNode[]): string[] =>
  nodes.flatMap((node) => (defaultTreeAdapter.isTextNode(node) ? node.value : []));

/** The lines of text of a page, trimmed and with their entities decoded. A text without markup gives its own lines. */
export const linesOfPage = (html: string, skipped: readonly string[] = []): string[] =>
  textsIn(descendantsOf(parseHtml(html), skipped)).flatMap((text) =>
    text.split('\n').flatMap((line) => line.trim() || []),
  );
