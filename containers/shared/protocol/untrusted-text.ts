/**
 * Sanitizes untrusted text for the journal, logs, terminal and window. Control characters can drive a terminal, and
 * bidirectional overrides can change what a line appears to say.
 */

const CONTROL_CHARACTERS = /[\p{Cc}\p{Zl}\p{Zp}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;
const ALLOWED = new Set(['\n', '\t']);

/**
 * Replaces control characters, except newlines and tabs, with escapes such as `\u001b`. Valid JSON stays valid and
 * keeps its meaning.
 */
export function printable(text: string): string {
  return text.replace(CONTROL_CHARACTERS, (character) => (ALLOWED.has(character) ? character : escaped(character)));
}

/**
 * Truncates text to `lengthMax` characters plus an ellipsis, and escapes all control characters, so that it fits on one
 * line.
 */
export function displayText(text: string, lengthMax: number): string {
  const truncated = text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
  return truncated.replace(CONTROL_CHARACTERS, escaped);
}

const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
