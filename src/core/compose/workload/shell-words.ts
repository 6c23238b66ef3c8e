/**
 * Splits a pasted command into words, by the quoting rules of a POSIX shell or of cmd.exe. Nothing is executed or expanded.
 *
 * Input and output are *byte strings*, with one character per byte, because bash can quote arbitrary bytes (`$'\xff'`).
 */
import { throwUsageError } from '../../shared/input/parse-values.ts';

export function toByteString(input: string | Uint8Array): string {
  const bytes = typeof input === 'string' ? new TextEncoder().encode(input) : input;
  let result = '';
  for (let at = 0; at < bytes.length; at += 8_192) result += String.fromCharCode(...bytes.subarray(at, at + 8_192));
  return result;
}

export function fromByteString(text: string): string {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

/** The words of the first command, and the text that follows it. */
export type ShellCommand = { words: string[]; rest: string };

/**
 * Splits the first command in a text into words. Throws `bad-usage`. Error messages never quote the command, because it
 * may contain secrets.
 */
export const splitCommand = (text: string): ShellCommand => (isForCmd(text) ? splitCmd(text) : splitPosix(text));

/** Recognizes cmd.exe's syntax on the first line: `^"`, a trailing `^`, or `""` for a quote within a word. */
function isForCmd(text: string): boolean {
  const [line = ''] = text.split('\n', 1);
  const beforeSingleQuotes = line.split(/ \$?'| [[{]/, 1)[0] ?? '';
  return /\^"|\^[ \t\r]*$|[^ \\]""[^ ]/.test(beforeSingleQuotes);
}

/** Each alternative is one token. `\xc2\xa0` is a no-break space, which commands copied from web pages contain. */
const POSIX_TOKEN = new RegExp(
  [
    String.raw`(?<space>[ \t\r]|\xc2\xa0|\\[ \t]*\r?\n)`,
    String.raw`(?<end>\n|(?:;|&&?)(?=[ \t\r\n]|$))`,
    String.raw`(?<quote>\$?'|")`,
    String.raw`\\(?<escaped>[^])`,
    String.raw`(?<plain>[^])`,
  ].join('|'),
  'y',
);
const EXPANSION = /^(?:\$[A-Za-z_({]|`)/;
const TYPOGRAPHIC_QUOTE = /^\xe2\x80[\x98\x99\x9c\x9d]/;

function splitPosix(text: string): ShellCommand {
  const words: string[] = [];
  let word: string | null = null;
  let at = 0;
  while (at < text.length) {
    const json: string | null = word === null ? bareJsonAt(text, at) : null;
    if (json !== null) {
      [word, at] = [json, at + json.length];
      continue;
    }
    const upcoming = text.slice(at, at + 3);
    POSIX_TOKEN.lastIndex = at;
    const { space, end, quote, escaped, plain } = POSIX_TOKEN.exec(text)?.groups ?? {};
    at = POSIX_TOKEN.lastIndex;
    if (end !== undefined) break;
    if (space !== undefined) {
      if (word !== null) words.push(word);
      word = null;
    } else if (quote !== undefined) {
      const closing = closingQuote(text, at, quote);
      word = (word ?? '') + unquote(text.slice(at, closing), quote);
      at = closing + 1;
    } else {
      if (plain !== undefined) checkUnquoted(upcoming, word === null);
      word = (word ?? '') + (escaped ?? plain ?? '');
    }
  }
  return { words: word === null ? words : [...words, word], rest: text.slice(at) };
}

/** JSON that begins a word without quotes around it. A shell would strip its own quotes, which is never meant. */
function bareJsonAt(text: string, start: number): string | null {
  if (!/^(?:\[ ?)?\{ ?"/.test(text.slice(start, start + 5))) return null;
  let depth = 0;
  for (let at = start; at < text.length && text[at] !== '\n'; at += 1) {
    if (text[at] === '"') at = closingQuote(text, at + 1, '"');
    else depth += Number('[{'.includes(text[at] ?? '')) - Number(']}'.includes(text[at] ?? ''));
    if (depth === 0) return text.slice(start, at + 1);
  }
  return null;
}

/** Throws if the next unquoted characters are shell syntax that is not supported. */
function checkUnquoted(upcoming: string, startsWord: boolean): void {
  if (/^`[\r\n]/.test(upcoming))
    throwUsageError('this command is for PowerShell; use “Copy as cURL (bash)” or “(cmd)”');
  if (EXPANSION.test(upcoming)) refuseExpansion();
  if (!startsWord) return;
  if (TYPOGRAPHIC_QUOTE.test(upcoming)) throwUsageError('the command has typographic quotes; use straight ones');
  if (/^[|<>]/.test(upcoming)) throwUsageError('the command has a pipe or a redirection; remove that part');
}

const refuseExpansion = (): never =>
  throwUsageError('the command has a shell variable or substitution, which Orrery does not expand; write its value');

const refuseOpenQuote = (): never => throwUsageError('the command has an unclosed quote; copy all of it');

function closingQuote(text: string, start: number, quote: string): number {
  for (let at = start; at < text.length; at += 1) {
    if (text[at] === quote.at(-1)) return at;
    if (text[at] === '\\' && quote !== "'") at += 1;
  }
  return refuseOpenQuote();
}

const C_ESCAPES: Record<string, string> = {
  a: '\x07',
  b: '\b',
  e: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};
/** An escape in bash's `$'…'` quotes: Unicode, hexadecimal, octal or a single character. */
const C_ESCAPE = /((?:\\u[\da-fA-F]{4})+)|\\x([\da-fA-F]{1,2})|\\([0-7]{1,3})|\\([^])/g;

function unquote(content: string, quote: string): string {
  if (quote === "'") return content;
  if (quote === '"')
    return content.replaceAll(/\\\r?\n|\\([$`"\\])|(\$[A-Za-z_({]|`)/g, (_, escaped = '', expansion?: string) =>
      expansion === undefined ? (escaped as string) : refuseExpansion(),
    );
  return content.replaceAll(C_ESCAPE, (whole, units?: string, hex?: string, octal?: string, letter: string = '') => {
    // Decode consecutive `\u` escapes together, because browsers write an emoji as two of them (a surrogate pair).
    if (units !== undefined) return toByteString(JSON.parse(`"${units}"`) as string);
    if (hex !== undefined) return String.fromCharCode(parseInt(hex, 16));
    if (octal !== undefined) return String.fromCharCode(parseInt(octal, 8) & 0xff);
    return C_ESCAPES[letter] ?? (`\\'"?`.includes(letter) ? letter : whole);
  });
}

/**
 * Splits a command in two passes, as Windows does. First cmd.exe removes its escape characters (`^`); then the program
 * splits the line at spaces outside quotes.
 */
function splitCmd(text: string): ShellCommand {
  const { line, rest } = removeCarets(text);
  const words: string[] = [];
  let word: string | null = null;
  let isQuoted = false;
  for (let at = 0; at < line.length; at += 1) {
    const [character = '', next = ''] = line.slice(at, at + 2);
    // Browsers double every backslash, and write a quote as `\"` or `""`.
    const isBackslashEscape = character === '\\' && (next === '\\' || next === '"');
    const isDoubledQuote = isQuoted && character === '"' && next === '"';
    if (isBackslashEscape || isDoubledQuote) {
      word = (word ?? '') + next;
      at += 1;
    } else if (character === '"') {
      isQuoted = !isQuoted;
      word ??= '';
    } else if (isQuoted || !' \t\r\n'.includes(character)) word = (word ?? '') + character;
    else if (word !== null) {
      words.push(word);
      word = null;
    }
  }
  if (isQuoted) refuseOpenQuote();
  return { words: word === null ? words : [...words, word], rest };
}

/**
 * Matches one token of a cmd.exe command. A caret before a line break continues the line. If a second line break
 * follows directly, it is kept as part of the text.
 */
const CMD_TOKEN = /\^[ \t]*\r?\n(?<kept>\r?\n)?|\^(?<escaped>[^])|(?<end>(?: &+ *)?\r?\n)|[^^\r\n ]+|[^]/y;

/** Returns the first command as one `line`, with its caret escapes resolved, and the text that follows it. */
function removeCarets(text: string): { line: string; rest: string } {
  let line = '';
  CMD_TOKEN.lastIndex = 0;
  for (let match = CMD_TOKEN.exec(text); match !== null; match = CMD_TOKEN.exec(text)) {
    const { kept, escaped, end } = match.groups ?? {};
    if (end !== undefined) return { line, rest: text.slice(CMD_TOKEN.lastIndex) };
    // Append the token's text. A line continuation or a lone caret adds nothing.
    if (kept !== undefined) line += '\n';
    else if (escaped !== undefined) line += escaped;
    else if (!match[0].startsWith('^')) line += match[0];
  }
  return { line, rest: '' };
}
