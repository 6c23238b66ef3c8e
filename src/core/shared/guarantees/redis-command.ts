/** Splits a Redis command into its arguments. */

/** One word: double-quoted, single-quoted or unquoted. */
const WORD = /\s*(?:"((?:[^"\\]|\\.)*)"(?=\s|$)|'((?:[^'\\]|\\.)*)'(?=\s|$)|([^\s"']\S*))/gsy;
const ESCAPES: Record<string, string> = { n: '\n', r: '\r', t: '\t' };

/**
 * Splits a command into words. Quotes group words, as in redis-cli. A quote inside a word is literal, so that `{"a":1}`
 * needs no escaping. Returns null if a quoted word is not closed, or is directly followed by more text.
 */
export function splitCommand(text: string): string[] | null {
  const matches = [...text.matchAll(WORD)];
  if (matches.map(([all]) => all).join('') !== text.trimEnd()) return null;
  return matches.map(
    ([, double, single, unquoted = '']) =>
      double?.replace(/\\(.)/gs, (_, character: string) => ESCAPES[character] ?? character) ??
      single?.replaceAll("\\'", "'") ??
      unquoted,
  );
}
