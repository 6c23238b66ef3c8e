/** Lists names in a sentence. Pure. */
const NAMES_MAX = 4;

export const distinct = (names: readonly string[]): string[] => [...new Set(names)];

export function listOf(names: readonly string[], max = NAMES_MAX): string {
  const all = distinct(names);
  return (all.length > max ? [...all.slice(0, max - 1), `+${all.length - max + 1}`] : all).join(', ');
}
