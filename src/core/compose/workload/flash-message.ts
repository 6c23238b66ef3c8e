/** A form may redirect to the same page after a success and after a failure. Its message is what that page shows only once. Pure. */

/** Texts, attributes, and the strings of embedded JSON. A word with a digit may be a time, an id or a token. */
const piecesOf = (text: string): string[] =>
  text.split(/[<>"&\n]/).map((piece) => piece.trim().replaceAll(/\S+/g, (word) => (/\d/.test(word) ? '0' : word)));

/** `again` is the same page, loaded a second time. The message may also be in the query of its `location`. */
export function flashMessageOf(location: string, page: string, again: string): string[] {
  const lasting = new Set(piecesOf(again));
  const query = [...(URL.parse(location, 'http://host')?.searchParams ?? [])].flatMap((pair) =>
    piecesOf(pair.join(' ')),
  );
  return [...new Set([...query, ...piecesOf(page).filter((piece) => !lasting.has(piece))])];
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
