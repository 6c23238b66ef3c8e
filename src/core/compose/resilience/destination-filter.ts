/** The patterns of `--ignore`. Pure. */

/** A table, collection or key pattern in a store. */
type Place = { store: string; name: string; kind?: string };

const escapeRegExp = (text: string): string => text.replaceAll(/[^\w]/g, String.raw`\$&`);

const normalize = (text: string): string =>
  text
    .trim()
    .replace(/\s*:\s*/g, ':')
    .toLowerCase();

/** Matches `orders`, `db: orders`, `db` or `db: order*`, in any case. `key` is such as `db: orders` or `db: stock.units`. */
export function destinationFilter(patterns: readonly string[]): (key: string, place: Place) => boolean {
  const expressions = patterns.map(
    (pattern) => new RegExp(`^${normalize(pattern).split('*').map(escapeRegExp).join('.*')}$`),
  );
  return (key, { store, name }) =>
    [key, `${store}: ${name}`, key.slice(store.length + 2), name, store].some((candidate) =>
      expressions.some((expression) => expression.test(normalize(candidate))),
    );
}
