// Runs one stage with Vitest or Playwright. Results come from the runner's JSON report, so a crash never counts as a
// pass. Both return `{ code, passed, failures, skipped, durations }`: `failures` are names, `skipped` is
// `{ name, needs }` with the missing requirement, if that was the cause.
//
// A stage runs the tests in `paths` that have a tag of `anyOf` and none of `noneOf`; an empty list is no limit. `needs`
// are the requirements of all its tests, and `missing` those that this machine lacks.
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { root } from '../launcher/bootstrap.mjs';
import { executeQuietly } from './tools.mjs';

const reports = path.join(root, 'test-results');
const PROGRESS_REPORTER = './scripts/test/progress-reporter.mjs';
const MATCHES_NOTHING = '(?!)';

/** The end of a long log may be all that CI keeps. */
const withCause = (name, error = '') => [name, error.split('\n', 1)[0].slice(0, 200)].filter(Boolean).join(': ');

/** `changedSince`: a commit; only the tests that import what changed since then run. */
export async function runVitest(stage) {
  const { name, vitest: projects, workers, env, changedSince } = stage;
  const { paths = [], anyOf = [], noneOf = [], needs = [], missing = [] } = stage;
  const [file, durations] = [newReport(`vitest-${name}`), newReport(`durations-${name}`)];
  const args = ['run', ...paths, `--outputFile.json=${file}`, ...projects.map((project) => `--project=${project}`)];
  for (const reporter of ['minimal', 'json', PROGRESS_REPORTER]) args.push(`--reporter=${reporter}`);
  if (paths.length > 0) args.push('--passWithNoTests');
  if (workers) args.push('--maxWorkers', String(workers));
  if (changedSince) args.push('--changed', changedSince);
  if (anyOf.length > 0) args.push('--tags-filter', anyOf.join(' || '));
  for (const tag of [...noneOf, ...missing]) args.push('--tags-filter', `!${tag}`);
  const canRun = !needs.some((tag) => missing.includes(tag));
  if (!canRun) args.push('--testNamePattern', MATCHES_NOTHING);
  const setting = { env: { ...env, ORRERY_TEST_DURATIONS: durations }, wrapper: canRun ? stage.wrapper : [] };
  const code = await executeQuietly({ ...stage, ...setting }, 'vitest', args);

  const files = readReport(file)?.testResults;
  if (files === undefined) return { code: code || 1 };
  const tests = files
    .flatMap(({ name: testFile, assertionResults }) =>
      assertionResults.map((test) => ({ ...test, name: `${path.relative(root, testFile)} › ${test.fullName}` })),
    )
    // Vitest reports the tests that the stage does not select as skipped.
    .filter(({ tags }) => anyOf.length === 0 || tags.some((tag) => anyOf.includes(tag)))
    .filter(({ tags }) => !tags.some((tag) => noneOf.includes(tag)));
  const brokenFiles = files.filter(({ message }) => message).map((broken) => path.relative(root, broken.name));
  return {
    code,
    durations: readReport(durations),
    passed: tests.filter(({ status }) => status === 'passed').length,
    failures: [
      ...brokenFiles,
      ...tests.filter(({ status }) => status === 'failed').map((test) => withCause(test.name, test.failureMessages[0])),
    ],
    skipped: tests.filter(({ status }) => status !== 'passed' && status !== 'failed').map(skipOf(stage)),
  };
}

export async function runPlaywright(stage) {
  const { name, noneOf = [], needs = [], missing = [] } = stage;
  const canRun = !needs.some((tag) => missing.includes(tag));
  const { code, tests } = canRun
    ? await playwright(
        stage,
        [...noneOf, ...missing],
        [`--reporter=dot,json,${path.join(root, PROGRESS_REPORTER)}`, `--output=${path.join(reports, name)}`],
      )
    : { code: 0, tests: [] };
  const listed =
    missing.length > 0 ? await playwright(stage, noneOf, ['--reporter=json', '--list']) : { code: 0, tests: [] };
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

const tagPattern = (tags) => `@(?:${tags.join('|')})(?![\\w-])`;

async function playwright(stage, noneOf, options) {
  const { name, playwright: projects, env, paths = [], anyOf = [] } = stage;
  const file = newReport(`playwright-${name}${options.includes('--list') ? '-list' : ''}`);
  const args = ['test', '-c', 'e2e/playwright.config.ts', ...paths, ...options];
  for (const project of projects) args.push(`--project=${project}`);
  if (paths.length > 0) args.push('--pass-with-no-tests');
  if (anyOf.length > 0) args.push('--grep', tagPattern(anyOf));
  if (noneOf.length > 0) args.push('--grep-invert', tagPattern(noneOf));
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
export function newReport(name) {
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
