/**
 * Search for the command palette. Matches words in any order and ignores case, accents and separators: `reglages` finds
 * "Réglages", and `worker 1` finds "worker-1".
 */

type Searchable = { label: string };
/** The items of a group that `acts` change the system, and their labels begin with a verb. */
type Group<Item extends Searchable> = { group: string; acts?: boolean; actions: Item[] };

const wordsOf = (text: string): string[] =>
  text
    .normalize('NFD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .split(/[-_\s]+/)
    .filter(Boolean);

/** A number matches only as a whole, so that `worker-1` is not `worker-10`. */
const startsWord = (word: string, typed: string): boolean =>
  word.startsWith(typed) && !/^\d\d/.test(word.slice(typed.length - 1));

/** A name finds things, by any part of it. Only its verb finds an action, so that Enter never acts on a bare name. */
export function matches(label: string, query: string, acts = false): boolean {
  const [words, typed] = [wordsOf(label), wordsOf(query)];
  const isNamed = (part: string): boolean =>
    words.some((word) => (acts || /^\d+$/.test(part) ? startsWord(word, part) : word.includes(part)));
  return typed.every(isNamed) && (!acts || typed.some((part) => words[0]?.startsWith(part)));
}

/** Filters the groups by `query`. The shortest label of a group comes first, since it is closest to what was typed. */
export function findIn<Item extends Searchable>(groups: readonly Group<Item>[], query: string): Group<Item>[] {
  if (wordsOf(query).length === 0) return groups.map(({ group, actions }) => ({ group, actions }));
  return groups.flatMap(({ group, acts = false, actions }) => {
    const found = actions.filter(({ label }) => matches(label, query, acts));
    return found.length === 0 ? [] : { group, actions: found.toSorted((a, b) => a.label.length - b.label.length) };
  });
}
