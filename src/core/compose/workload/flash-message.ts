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
