import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { isInTier, mayHaveTestsOf, tagsFilter, titlePattern } from './tiers.mjs';

const TIERS = ['quick', 'rest', 'full'] as const;

/** The filter's operators are JavaScript's, so JavaScript can evaluate it. */
function matchesFilter(filter: string, tags: string[]): boolean {
  return filter === '' || runInNewContext(filter.replaceAll(/[\w-]+/g, (tag) => String(tags.includes(tag)))) === true;
}

test.each<[string, string[], 'quick' | 'rest']>([
  ['unit', [], 'quick'],
  ['unit', ['slow'], 'rest'],
  ['unit', ['redis'], 'rest'],
  ['process', [], 'rest'],
  ['process', ['quick'], 'quick'],
  ['process', ['quick', 'docker'], 'quick'],
  ['process', ['quick', 'slow'], 'rest'],
  ['process', ['quick', 'python-clients'], 'rest'],
])('a %s test with the tags %j runs in the tier %s and in the full suite', (project, tags, tier) => {
  const expected = [tier, 'full'];
  expect(TIERS.filter((one) => isInTier(one, project, tags))).toEqual(expected);
  expect(TIERS.filter((one) => matchesFilter(tagsFilter(one, project), tags))).toEqual(expected);
  if (project === 'unit') return;
  const title = ['web a.spec.ts a quick test', ...tags.map((tag) => `@${tag}`)].join(' ');
  expect(TIERS.filter((one) => new RegExp(titlePattern(one)).test(title))).toEqual(expected);
});

test('a tier loads only the files that can have its tests, and one of the two loads every file', () => {
  const tiersOf = (project: string, text: string) => TIERS.filter((one) => mayHaveTestsOf(one, project, text));
  expect(tiersOf('unit', "test('a', () => {})")).toEqual(['quick', 'full']);
  expect(tiersOf('docker', "test('a', () => {})")).toEqual(['rest', 'full']);
  for (const text of ["{ tags: ['slow'] }", '@module-tag redis', "import './scenario.cases.ts'"])
    expect(tiersOf('unit', text)).toEqual(TIERS);
  expect(tiersOf('docker', "{ tags: ['quick'] }")).toEqual(TIERS);
});

test('a missing requirement excludes its own tests only', () => {
  const filter = tagsFilter('rest', 'process', ['python']);
  expect([['python'], ['python-clients']].map((tags) => matchesFilter(filter, tags))).toEqual([false, true]);
  const pattern = new RegExp(titlePattern('rest', { required: ['docker'], excluded: ['python'] }));
  const titles = ['a @docker @python', 'b @docker @python-clients', 'c @python-clients'];
  expect(titles.filter((title) => pattern.test(title))).toEqual(['b @docker @python-clients']);
});
