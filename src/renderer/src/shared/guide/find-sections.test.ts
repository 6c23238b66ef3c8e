import { expect, test } from 'vitest';
import { createSearch } from './find-sections.ts';

const SECTIONS = [
  { href: 'a', page: 'Faults', heading: 'Delays', text: 'A partition is not a delay (see --by).' },
  { href: 'b', page: 'Faults', heading: 'Partitions', text: 'Two groups cannot reach each other.' },
  { href: 'c', page: 'Météo', heading: 'Météo', text: 'Chaque Résultat est enregistré.' },
];
const search = createSearch(SECTIONS);
const hrefs = (query: string) => search(query).map(({ section }) => section.href);

test('a heading ranks above text, and more matching words rank higher', () => {
  expect(hrefs('partition')).toEqual(['b', 'a']);
  expect(hrefs(' faults  GROUPS ')).toEqual(['b', 'a']);
  expect(hrefs('How do I reach a group?')).toEqual(['b']);
  expect(hrefs('partiton')).toEqual(['b', 'a']);
  expect(hrefs(' ')).toEqual([]);
});

test('accents are ignored, so is punctuation, and the excerpt keeps the original spelling', () => {
  expect(search('resultat')[0]?.excerpt).toEqual(['Chaque ', 'Résultat', ' est enregistré.']);
  expect(hrefs('--by)')).toEqual(['a']);
  expect(hrefs('.*')).toEqual([]);
});
