/**
 * Search for the command palette. Matches words in any order and ignores case, accents and separators: `reglages` finds
 * "Réglages", and `worker 1` finds "worker-1".
 */

type Searchable = { label: string; description?: string };
type Group<Item extends Searchable> = { group: string; actions: Item[] };

const normalise = (text: string): string =>
  text
    .normalize('NFD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .replaceAll(/[-_\s]+/g, ' ');

export function hasWords(text: string, query: string): boolean {
  const normalised = normalise(text);
  return normalise(query)
    .split(' ')
    .every((word) => normalised.includes(word));
}

/** Filters the groups by `query`. Matches in a label are ranked above matches in a description only. */
export function findIn<Item extends Searchable>(groups: readonly Group<Item>[], query: string): Group<Item>[] {
  const byLabel = groups.map(({ group, actions }) => ({
    group,
    actions: actions.filter(({ label }) => hasWords(label, query)),
  }));
  const byDescription = groups.map(({ group, actions }) => ({
    group,
    actions: actions.filter(({ label, description = '' }) => !hasWords(label, query) && hasWords(description, query)),
  }));
  const merged = new Map<string, Item[]>();
  for (const { group, actions } of [...byLabel, ...byDescription])
    if (actions.length > 0) merged.set(group, [...(merged.get(group) ?? []), ...actions]);
  return [...merged].map(([group, actions]) => ({ group, actions }));
}
