/** Restores the original line endings after an edit in a textarea, which normalises them to LF. */

type Line = { text: string; end: string };

function linesOf(text: string): Line[] {
  const parts = text.split(/(\r\n|\r|\n)/);
  return Array.from({ length: (parts.length + 1) / 2 }, (_, at) => ({
    text: parts[2 * at] ?? '',
    end: parts[2 * at + 1] ?? '',
  }));
}

/** Returns `edited` with the line endings of `original`. New lines get the most common ending. */
export function withLineEndsOf(original: string, edited: string): string {
  if (!original.includes('\r')) return edited;
  const before = linesOf(original);
  const after = linesOf(edited);
  const shorter = Math.min(before.length, after.length);
  const isSame = (a: number, b: number): boolean => before[a]?.text === after[b]?.text;
  // Count the unchanged lines at the start and at the end.
  let prefix = 0;
  while (prefix < shorter && isSame(prefix, prefix)) prefix++;
  let suffix = 0;
  while (suffix < shorter - prefix && isSame(before.length - 1 - suffix, after.length - 1 - suffix)) suffix++;
  const commonEnd = mostFrequent(before.flatMap(({ end }) => (end === '' ? [] : [end])));
  const hasSameLineCount = before.length === after.length;
  /** The index in `before` of the line at index `at` in `after`; -1 for a changed line that has no counterpart. */
  const originalIndexOf = (at: number): number => {
    if (at < prefix || hasSameLineCount) return at;
    const isInSuffix = at >= after.length - suffix;
    return isInSuffix ? at - after.length + before.length : -1;
  };

  let joined = '';
  for (const [at, { text, end }] of after.entries()) {
    const isLastLine = end === '';
    const ending = isLastLine ? '' : before[originalIndexOf(at)]?.end || commonEnd;
    // After a lone CR, an empty line must also end with CR. An LF would merge with the previous CR into one line
    // ending.
    const wouldFormCrLf = ending === '\n' && text === '' && joined.endsWith('\r');
    joined += text + (wouldFormCrLf ? '\r' : ending);
  }
  return joined;
}

function mostFrequent(ends: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const end of ends) counts.set(end, (counts.get(end) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0] ?? '\n';
}
