/** Substitutes variables as Compose does: `$A`, `${A}`, `${A:-default}`, `${A:+alternative}`, `${A:?error}` and `$$`. */

export type Variables = Readonly<Record<string, string | undefined>>;

const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(:?)([-+?]?))/;

/** A variable that is not set gives empty text, even if it is required. */
export function interpolate(text: string, variables: Variables): string {
  const match = REFERENCE.exec(text);
  if (match === null) return text;
  const [reference, bare, braced, colon, operator] = match;
  const [before, after] = [text.slice(0, match.index), text.slice(match.index + reference.length)];
  if (braced === undefined)
    return before + (bare === undefined ? '$' : (variables[bare] ?? '')) + interpolate(after, variables);
  const end = closingBrace(after);
  const value = variables[braced];
  const isSet = colon === '' ? value !== undefined : Boolean(value);
  const usesOperand = operator === (isSet ? '+' : '-');
  const substituted = usesOperand ? interpolate(after.slice(0, end), variables) : (value ?? '');
  return before + substituted + interpolate(after.slice(end + 1), variables);
}

/** The index of the first `}` that does not close a nested `{`; the text's length if there is none. */
function closingBrace(text: string): number {
  let depth = 0;
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    depth += brace === '{' ? 1 : -1;
    if (depth < 0) return index;
  }
  return text.length;
}

const ASSIGNMENT = /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:][ \t]*(?:'([^']*)'|"((?:\\.|[^"\\])*)"|(.*))/gm;

/** Adds the variables of a `.env` file. Those of `environment` take precedence. */
export function withDotEnv(text: string, environment: Variables): Variables {
  let fromFile: Variables = {};
  for (const [, name = '', literal, quoted, plain = ''] of text.matchAll(ASSIGNMENT)) {
    const value = literal ?? interpolate(quoted ?? plain.replace(/\s#.*/, '').trim(), { ...fromFile, ...environment });
    fromFile = { ...fromFile, [name]: value };
  }
  return { ...fromFile, ...environment };
}
