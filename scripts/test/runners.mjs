// Runs one stage with Vitest or Playwright. Results come from the runner's JSON report, so a crash never counts as a
// pass. Both return `{ code, passed, failures, skipped, durations }`: `failures` are names, `skipped` is
// `{ name, needs }` with the missing requirement, if that was the cause.
import { globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { root } from '../launcher/bootstrap.mjs';
import { isInTier, mayHaveTestsOf, tagsFilter, titlePattern } from './tiers.mjs';
import { executeQuietly } from './tools.mjs';

const reports = path.join(root, 'test-results');
const PROGRESS_REPORTER = './scripts/test/progress-reporter.mjs';
const MATCHES_NOTHING = '(?!)';

const mayBeIn = (tier, project, file) => mayHaveTestsOf(tier, project, readFileSync(path.resolve(root, file), 'utf8'));

/** The end of a long log may be all that CI keeps. */
const withCause = (name, error = '') => [name, error.split('\n', 1)[0].slice(0, 200)].filter(Boolean).join(': ');

/** The files that Vitest has to load for a tier; none means all. */
function filesOf(tier, project) {
  const pattern = project === 'unit' ? '*.test.{ts,tsx}' : `*.${project}.test.ts`;
  const all = globSync(`{bench,containers,e2e,scripts,src}/**/${pattern}`, { cwd: root });
  const chosen = all.filter((file) => mayBeIn(tier, project, file));
  return chosen.length === all.length ? [] : chosen;
}

/**
 * `needs`: requirements of all tests of the stage. `missing`: requirements that this machine lacks. `changedSince`: a
 * commit; only the tests that import what changed since then run.
 */
export async function runVitest(stage) {
  const { name, vitest: project, tier = 'full', workers, env, needs = [], missing = [], changedSince } = stage;
  const [file, durations] = [newReport(`vitest-${name}`), newReport(`durations-${name}`)];
  const args = ['run', ...filesOf(tier, project), '--project', `${project}*`, `--outputFile.json=${file}`];
  for (const reporter of ['minimal', 'json', PROGRESS_REPORTER]) args.push(`--reporter=${reporter}`);
  if (workers) args.push('--maxWorkers', String(workers));
  if (changedSince) args.push('--changed', changedSince);
  const filter = tagsFilter(tier, project, missing);
  if (filter) args.push('--tags-filter', filter);
  if (needs.some((tag) => missing.includes(tag))) args.push('--testNamePattern', MATCHES_NOTHING);
  const code = await executeQuietly({ ...stage, env: { ...env, ORRERY_TEST_DURATIONS: durations } }, 'vitest', args);

  const files = readReport(file)?.testResults;
  if (files === undefined) return { code: code || 1 };
  const tests = files
    .flatMap(({ name: testFile, assertionResults }) =>
      assertionResults.map((test) => ({ ...test, name: `${path.relative(root, testFile)} › ${test.fullName}` })),
    )
    // Vitest reports the tests of the other tier as skipped.
    .filter(({ tags }) => isInTier(tier, project, tags));
  const brokenFiles = files.filter(({ message }) => message).map((broken) => path.relative(root, broken.name));
  // One of the two tiers loads every file, and so finds a test that the other would overlook.
  const overlooked = files
    .filter(({ name: testFile, assertionResults }) =>
      assertionResults.some(
        ({ tags }) => !mayBeIn(isInTier('quick', project, tags) ? 'quick' : 'rest', project, testFile),
      ),
    )
    .map((one) => `${path.relative(root, one.name)} must spell out its tags`);
  return {
    code,
    durations: readReport(durations),
    passed: tests.filter(({ status }) => status === 'passed').length,
    failures: [
      ...brokenFiles,
      ...overlooked,
      ...tests.filter(({ status }) => status === 'failed').map((test) => withCause(test.name, test.failureMessages[0])),
    ],
    skipped: tests.filter(({ status }) => status !== 'passed' && status !== 'failed').map(skipOf(stage)),
  };
}

/** `required`, `excluded`: tags that select the tests of the stage. Other options as for `runVitest`. */
export async function runPlaywright(stage) {
  const { name, tier = 'full', required = [], excluded = [], needs = [], missing = [] } = stage;
  const canRun = !needs.some((tag) => missing.includes(tag));
  const { code, tests } = canRun
    ? await playwright(stage, titlePattern(tier, { required, excluded: [...excluded, ...missing] }), [
        `--reporter=dot,json,${path.join(root, PROGRESS_REPORTER)}`,
        `--output=${path.join(reports, name)}`,
      ])
    : { code: 0, tests: [] };
  const listed =
    missing.length > 0
      ? await playwright(stage, titlePattern(tier, { required, excluded }), ['--reporter=json', '--list'])
      : { code: 0, tests: [] };
  const ran = new Set(tests.map(({ id }) => id));
  const notRun = listed.tests.filter(({ id }) => !ran.has(id));
  return {
    code: code || listed.code,
    durations: tests,
    passed: tests.filter(({ status }) => status === 'expected').length,
    failures: tests.filter(({ status }) => status !== 'expected' && status !== 'skipped').map((test) => test.name),
    skipped: [...tests.filter(({ status }) => status === 'skipped'), ...notRun].map(skipOf(stage)),
  };
}

async function playwright(stage, pattern, options) {
  const { name, playwright: projects, env } = stage;
  const file = newReport(`playwright-${name}${options.includes('--list') ? '-list' : ''}`);
  const args = ['test', '-c', 'e2e/playwright.config.ts', '--grep', pattern, ...options];
  for (const project of projects) args.push('--project', project);
  const code = await executeQuietly(
    { ...stage, env: { ...env, PLAYWRIGHT_JSON_OUTPUT_NAME: file } },
    'playwright',
    args,
  );
  const report = readReport(file);
  return report === undefined ? { code: code || 1, tests: [] } : { code, tests: testsOf(report) };
}

function testsOf({ suites = [], specs = [] }) {
  const own = specs.flatMap(({ id, file, title, tags, tests }) =>
    tests.map(({ status, results }) => ({
      id,
      file: `e2e/${file}`,
      seconds: (results[0]?.duration ?? 0) / 1000,
      name: `e2e/${file} › ${title}`,
      tags,
      status,
    })),
  );
  return [...own, ...suites.flatMap(testsOf)];
}

const skipOf =
  ({ needs = [], missing = [] }) =>
  ({ name, tags }) => ({ name, needs: [...needs, ...tags].find((tag) => missing.includes(tag)) });

/** Removes the previous report, so that it cannot be taken for the result of this run. */
function newReport(name) {
  mkdirSync(reports, { recursive: true });
  const file = path.join(reports, `${name}.json`);
  rmSync(file, { force: true });
  return file;
}

function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined; // The runner crashed.
  }
}
