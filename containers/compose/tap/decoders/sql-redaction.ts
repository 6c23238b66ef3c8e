/**
 * Removes all values and comments from SQL, so that the text is safe to report. If the end of a literal depends on an
 * unknown server setting, all text from that literal on is dropped. Pure.
 */

export type SqlDialect = 'postgres' | 'mysql';

/** Marks the place from which the text was dropped. */
export const OMITTED = '…';

/**
 * Finds the next token that may need to be removed. Identifiers are matched too, so that a digit or `$` inside one is
 * not mistaken for a value. For speed, the regex's first branch matches several consecutive plain words as one token.
 */
const TOKEN = /(?:(?!true|false)[a-z_]\w*[ ,=]+)+|[a-z_\u0080-\uffff][\w$\u0080-\uffff]*|\.?\d[\w.]*|--|\/\*|['"`#$]/gi;
const DOLLAR_TAG = /\$(?:[A-Za-z_\u0080-\uffff][\w\u0080-\uffff]*)?\$/y;
const PARAMETER = /\$\d+/y;
const COMMENT_DELIMITER = /\/\*|\*\//g;
const PLAIN_IDENTIFIER = /^.[\p{L}\p{M}\w .$-]+.$/u;
/** Letters that give the type of a string literal, as in `E'\n'` and `x'ff'`. */
const STRING_PREFIX = /^[benx]$/i;
const BOOLEAN = /^(?:true|false)$/i;

/** A token's replacement text, and the offset after the token. Null if the end of the token is uncertain. */
type Replacement = { text: string; end: number } | null;

export function redactSql(sql: string, dialect: SqlDialect): string {
  let redacted = '';
  let copiedUntil = 0;
  TOKEN.lastIndex = 0;
  for (let match = TOKEN.exec(sql); match !== null; match = TOKEN.exec(sql)) {
    const replacement = replacementOf(match[0], sql, match.index, dialect);
    if (replacement === undefined) continue;
    redacted += sql.slice(copiedUntil, match.index);
    if (replacement === null) return redacted + OMITTED;
    redacted += replacement.text;
    copiedUntil = replacement.end;
    TOKEN.lastIndex = replacement.end;
  }
  return redacted + sql.slice(copiedUntil);
}

/**
 * Returns the replacement for the token at `at`. Returns undefined to keep the token, and null to drop the rest of the
 * text.
 */
function replacementOf(token: string, sql: string, at: number, dialect: SqlDialect): Replacement | undefined {
  const isMysql = dialect === 'mysql';
  const end = at + token.length;
  switch (token) {
    case "'":
      return stringLiteral(sql, at);
    case '"':
      return isMysql ? stringLiteral(sql, at) : quotedIdentifier(sql, at);
    case '`':
      return isMysql ? quotedIdentifier(sql, at) : undefined;
    case '#':
      return isMysql ? lineComment(sql, at, /\n/) : undefined;
    case '--':
      if (!isMysql) return lineComment(sql, at, /[\n\r]/);
      // MySQL needs a space or a control character after the dashes. Without one, the first dash is a minus sign.
      return /[!-~\u0080-\uffff]/.test(sql.charAt(end)) ? { text: '-', end: at + 1 } : lineComment(sql, at, /\n/);
    case '/*':
      return isMysql ? mysqlComment(sql, at) : nestedComment(sql, at);
    case '$':
      // In MySQL, drop the rest of the text. A dollar sign starts either an identifier or a quoted string, depending on
      // the server's version.
      return isMysql ? null : dollarToken(sql, at);
    default:
      // A number (which starts with a digit or a dot) or a boolean.
      if (token.charCodeAt(0) <= '9'.charCodeAt(0) || (token.length <= 5 && BOOLEAN.test(token)))
        return { text: '?', end };
      // Drop the rest of the text if it is not UTF-8. In other encodings, a multi-byte character may contain a quote
      // byte.
      if (token.includes('\ufffd')) return null;
      return sql[end] === "'" && STRING_PREFIX.test(token) ? { text: '', end } : undefined;
  }
}

/**
 * Returns the offset after the closing quote, or 0 if the text is truncated before it. A doubled quote is an escaped
 * quote.
 */
function quoteEnd(sql: string, at: number): number {
  const quote = sql.charAt(at);
  let close = sql.indexOf(quote, at + 1);
  while (close !== -1 && sql[close + 1] === quote) close = sql.indexOf(quote, close + 2);
  return close + 1;
}

function stringLiteral(sql: string, at: number): Replacement {
  const end = quoteEnd(sql, at);
  // Drop the rest of the text if the string is unterminated or has a backslash before a quote. Whether that backslash
  // escapes the quote depends on the server's settings.
  return end === 0 || sql.slice(at, end).includes(`\\${sql.charAt(at)}`) ? null : { text: '?', end };
}

function quotedIdentifier(sql: string, at: number): Replacement {
  const end = quoteEnd(sql, at);
  const text = sql.slice(at, end);
  return PLAIN_IDENTIFIER.test(text) ? { text, end } : null;
}

function lineComment(sql: string, at: number, lineEnd: RegExp): Replacement {
  const length = sql.slice(at).search(lineEnd);
  return { text: ' ', end: length === -1 ? sql.length : at + length };
}

/**
 * Replaces a MySQL block comment with a space. Returns null if it is unclear where the comment ends. That happens with
 * optimizer hints and conditional comments: MySQL parses their content, so what looks like the end may be inside a
 * quoted string.
 */
function mysqlComment(sql: string, at: number): Replacement {
  const close = sql.indexOf('*/', at + 2);
  return close === -1 || /^\/\*(?:M?!|\+).*(?:['"`#]|--|\/\*)/s.test(sql.slice(at, close + 1))
    ? null
    : { text: ' ', end: close + 2 };
}

function nestedComment(sql: string, at: number): Replacement {
  COMMENT_DELIMITER.lastIndex = at;
  let depth = 0;
  for (let match = COMMENT_DELIMITER.exec(sql); match !== null; match = COMMENT_DELIMITER.exec(sql)) {
    depth += match[0] === '/*' ? 1 : -1;
    if (depth === 0) return { text: ' ', end: COMMENT_DELIMITER.lastIndex };
  }
  return null;
}

/**
 * Handles a PostgreSQL token that starts with `$`. A parameter such as `$1` is kept, and a dollar-quoted string becomes
 * `?`.
 */
function dollarToken(sql: string, at: number): Replacement {
  PARAMETER.lastIndex = at;
  const parameter = PARAMETER.exec(sql)?.[0];
  if (parameter !== undefined) return { text: parameter, end: at + parameter.length };
  DOLLAR_TAG.lastIndex = at;
  const tag = DOLLAR_TAG.exec(sql)?.[0];
  const close = tag === undefined || tag.includes('\ufffd') ? -1 : sql.indexOf(tag, at + tag.length);
  return tag === undefined || close === -1 ? null : { text: '?', end: close + tag.length };
}
