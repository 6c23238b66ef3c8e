/** Turns an SQL template with `{key}` and `{value}` into a statement with query parameters. */

export const PLACEHOLDER = /\{(key|value)(:base64)?\}/g;

const STRING = String.raw`'((?:[^']|'')*)'`;
const COMMENT = String.raw`--.*|/\*[^]*?\*/`;
/**
 * Matches quoted identifiers, escape strings and dollar-quoted bodies. None of them can be replaced by a query
 * parameter.
 */
const OPAQUE = String.raw`"[^"]*"|\b[eE]'(?:[^'\\]|\\.|'')*'|\$(?<tag>\w*)\$[^]*?\$\k<tag>\$`;
const TOKEN = new RegExp(`${STRING}|(${COMMENT})|(${OPAQUE})|${PLACEHOLDER.source}`, 'g');

/**
 * Replaces each placeholder with a query parameter. A string literal that contains a placeholder, such as
 * `'user-{key}'`, becomes one parameter as a whole. `parameters` holds the templates of their values. Returns null if a
 * placeholder is where SQL allows no parameter.
 */
export function parameterize(template: string): { text: string; parameters: string[] } | null {
  const parameters: string[] = [];
  let isPossible = true;
  const text = template.replace(TOKEN, (token, literal?: string, comment?: string, opaque?: string) => {
    if (comment !== undefined || token.search(PLACEHOLDER) < 0) return token;
    isPossible &&= opaque === undefined;
    return `$${parameters.push(literal?.replaceAll("''", "'") ?? token)}`;
  });
  return isPossible ? { text, parameters } : null;
}
