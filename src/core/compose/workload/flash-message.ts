/** A form may get the same status, or the same redirect, after a success and after a failure. Only its message differs. Pure. */
import { descendantsOf, linesOfPage, parseHtml, textsIn } from './html-page.ts';

/** Splits at the strings and the markup that a script or JSON embeds. A word with a digit may be a time, an id or a token. */
export const piecesOf = (text: string): string[] =>
  text.split(/[<>"\n]/).map((piece) => piece.trim().replaceAll(/\S+/g, (word) => (/\d/.test(word) ? '0' : word)));

/** A form that is shown again keeps its input, which is no message. */
const NO_MESSAGE = ['script', 'style', 'textarea'];

const sentencesOf = (page: string): string[] =>
  linesOfPage(page, NO_MESSAGE)
    .flatMap((line) => line.split(/(?<=[.!]) /))
    .flatMap(piecesOf)
    .filter((text) => /\p{L}/u.test(text));

/** A script may show the message, which then stands in its code or in an attribute. */
function piecesOfPage(page: string): string[] {
  const nodes = descendantsOf(parseHtml(page));
  const attributes = nodes.flatMap((node) => ('attrs' in node ? node.attrs.map(({ value }) => value) : []));
  return [...textsIn(nodes), ...attributes].flatMap(piecesOf).filter(Boolean);
}

/** For a form that responds with a page: the sentences that none of the `others` has. */
export function pageMessageOf(page: string, others: readonly string[]): string[] {
  const layout = new Set(others.flatMap(sentencesOf));
  return [...new Set(sentencesOf(page))].filter((text) => !layout.has(text));
}

/** For a form that redirects: what its `page` shows, and no longer does when it is loaded `again`. The message may also be in the query of its `location`. */
export function flashMessageOf(location: string, page: string, again: string): string[] {
  const lasting = new Set(piecesOfPage(again));
  const query = [...(URL.parse(location, 'http://host')?.searchParams ?? [])].flatMap((pair) =>
    piecesOf(pair.join(' ')),
  );
  return [...new Set([...query, ...piecesOfPage(page).filter((piece) => !lasting.has(piece))])];
}

/** "Order undefined placed" still claims the success of "Order 17 placed", and so does "Order placed". */
export function saysTheSame(piece: string, usual: string): boolean {
  const [words, expected] = [piece.split(/\s+/), usual.split(/\s+/)];
  const fixed = expected.filter((word) => word !== '0');
  if (fixed.length === 0) return piece === usual;
  const fillsGaps =
    words.length === expected.length && expected.every((word, at) => word === '0' || word === words[at]);
  return fillsGaps || words.join(' ') === fixed.join(' ');
}
