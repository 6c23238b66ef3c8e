// Which tests `npm test` runs (`quick`), which it leaves out (`rest`), and both together (`full`).
//
// A unit test is quick by default; any other test only with the tag `quick`. The tag `slow`, or a requirement other
// than Docker, moves a test to the rest. The rest is always derived by negation, so no test is in neither tier.
import { REQUIREMENTS } from './requirements.mjs';

/** @typedef {'quick' | 'rest' | 'full'} Tier */

const NOT_QUICK = ['slow', ...Object.keys(REQUIREMENTS).filter((tag) => tag !== 'docker')];

/** @type {(tier: Tier, project: string, tags: string[]) => boolean} */
export function isInTier(tier, project, tags) {
  const isQuick = (project === 'unit' || tags.includes('quick')) && !tags.some((tag) => NOT_QUICK.includes(tag));
  return tier === 'full' || isQuick === (tier === 'quick');
}

/**
 * Whether a test file's text suggests a test of the tier. Vitest learns the tags only by loading a file, which would
 * take longer than the tests do where few files have any.
 * @type {(tier: Tier, project: string, text: string) => boolean}
 */
export function mayHaveTestsOf(tier, project, text) {
  if (project === 'unit') return tier !== 'rest' || /\btags: |@module-tag |\.cases\.ts'/.test(text);
  return tier !== 'quick' || /'quick'|@module-tag quick/.test(text);
}

/**
 * Vitest's `--tags-filter` for the tests of a tier that have none of the `excluded` tags; empty if that is all tests.
 * @type {(tier: Tier, project: string, excluded?: string[]) => string}
 */
export function tagsFilter(tier, project, excluded = []) {
  const quick = [...(project === 'unit' ? [] : ['quick']), ...NOT_QUICK.map((tag) => `!${tag}`)].join(' && ');
  const ofTier = { quick: [quick], rest: [`!(${quick})`], full: [] }[tier];
  return [...ofTier, ...excluded.map((tag) => `!${tag}`)].join(' && ');
}

/**
 * Playwright's `--grep` for the tests of a tier that have all `required` tags and none of the `excluded` ones.
 * @type {(tier: Tier, tags?: { required?: string[], excluded?: string[] }) => string}
 */
export function titlePattern(tier, { required = [], excluded = [] } = {}) {
  const has = (tag) => `(?=.*@${tag}(?![\\w-]))`;
  const lacks = (tag) => `(?!${has(tag)})`;
  const quick = [has('quick'), ...NOT_QUICK.map(lacks)].join('');
  const ofTier = { quick, rest: `(?!${quick})`, full: '' }[tier];
  return ['^', ofTier, ...required.map(has), ...excluded.map(lacks)].join('');
}
