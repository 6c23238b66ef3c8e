import { expect, test } from 'vitest';
import { findSections } from './find-sections.ts';

const SECTIONS = [
  { href: 'a', page: 'Faults', heading: 'Delays', text: 'A partition is not a delay (see --by).' },
  { href: 'b', page: 'Faults', heading: 'Partitions', text: 'Two groups cannot reach each other.' },
  { href: 'c', page: 'Météo', heading: 'Météo', text: 'Chaque Résultat est enregistré.' },
];
const hrefs = (query: string) => findSections(SECTIONS, query).map(({ section }) => section.href);

test('a heading ranks above text, and every word must occur', () => {
  expect(hrefs('partition')).toEqual(['b', 'a']);
  expect(hrefs(' faults  GROUPS ')).toEqual(['b']);
  expect(hrefs('partition météo')).toEqual([]);
  expect(hrefs(' ')).toEqual([]);
});

test('accents are ignored, punctuation is literal, and the excerpt keeps the original spelling', () => {
  expect(findSections(SECTIONS, 'resultat')[0]?.excerpt).toEqual(['Chaque ', 'Résultat', ' est enregistré.']);
  expect(hrefs('--by)')).toEqual(['a']);
  expect(hrefs('.*')).toEqual([]);
});
