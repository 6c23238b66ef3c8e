/** What an update has replaced in a value, in a form that survives formatting. Pure. */
import type { Cell } from '#protocol/store-changes.ts';

/** A number with its separators, or a word. */
const TOKEN = /\d+(?:[.,'\u00a0\u202f]\d+)*|\p{L}+/gu;
/** The run keeps each edit in memory. */
const LENGTH_MAX = 500;

/** A number keeps its significant digits, because a price in cents is shown in another unit. */
const tokensOf = (text: string): string[] =>
  (text.toLowerCase().match(TOKEN) ?? []).map((token) =>
    /^\d/.test(token) ? token.replaceAll(/\D/g, '').replaceAll(/^0+|0+$/g, '') || '0' : token,
  );

/** The same for `1200` → `950` and for `Price: 12,00 €` → `Price: 9,50 €`. Null unless a token has replaced another. */
export function editOf(from: Cell, to: Cell): string | null {
  if ([from, to].some((value) => value === null || String(value).length > LENGTH_MAX)) return null;
  const [before, after] = [tokensOf(String(from)), tokensOf(String(to))];
  for (const end of [0, -1])
    while (before.length > 0 && before.at(end) === after.at(end))
      for (const tokens of [before, after]) tokens.splice(end, 1);
  return before.length > 0 && after.length > 0 ? `${before.join(' ')} → ${after.join(' ')}` : null;
}
