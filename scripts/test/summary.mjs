// The text that ends a test run. Its last line is `N passed, N failed`, followed by `, N skipped` if any were.
import { REQUIREMENTS } from './requirements.mjs';

/**
 * @typedef {{ name: string, needs?: string }} Skip
 * @typedef {{ seconds: number, busy: number, peakLoad: number, durations: { file: string, seconds: number }[] }} Profile
 * @typedef {Profile & { name: string, passed: number, failures: string[], skipped: Skip[] }} StageResult
 */

const SLOWEST_FILES = 10;

const timed = (name, seconds) => `${name.padEnd(12)} ${seconds.toFixed(1).padStart(6)} s`;
const counts = (passed, failed, skipped) =>
  `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;

/** @param {StageResult} result */
export function describeStage({ name, seconds, busy, peakLoad, passed, failures, skipped }) {
  const machine = `CPU ${Math.round(100 * busy)} %, load up to ${peakLoad.toFixed(1)}`;
  return `${timed(name, seconds)}   ${counts(passed, failures.length, skipped.length).padEnd(22)} ${machine}`;
}

/** Each file's duration in each stage, slowest first. Playwright reports a part for each test. */
export function fileDurations(results) {
  return results
    .flatMap(({ name: stage, durations }) =>
      [...Map.groupBy(durations, ({ file }) => file)].map(([file, parts]) => ({
        stage,
        file,
        seconds: parts.reduce((sum, part) => sum + part.seconds, 0),
      })),
    )
    .toSorted((a, b) => b.seconds - a.seconds);
}

function describeSlowest(results) {
  const slowest = fileDurations(results).slice(0, SLOWEST_FILES);
  const lines = slowest.map(({ stage, file, seconds }) => `${timed(stage, seconds)}   ${file}`);
  return lines.length === 0 ? [] : ['slowest files:', ...lines];
}

/**
 * In CI a skipped test also counts as failed.
 * @param {StageResult[]} results
 * @param {{ seconds: number, isCi: boolean, notRun?: string[] }} run
 */
export function summarize(results, { seconds, isCi, notRun = [] }) {
  const passed = results.reduce((total, result) => total + result.passed, 0);
  const failures = results.flatMap((result) => result.failures);
  const skipped = results.flatMap((result) => result.skipped);
  if (passed + failures.length + skipped.length === 0) failures.push('no test was found');
  const failed = failures.length + (isCi ? skipped.length : 0);
  const sections = [
    describeSlowest(results),
    notRun.map((what) => `not run: ${what}`),
    describeSkipped(skipped),
    failures.map((name) => `failed: ${name}`),
    isCi && skipped.length > 0 ? ['In CI, a skipped test counts as failed.'] : [],
    [...results.map(describeStage), timed('total', seconds)],
    [counts(passed, failed, skipped.length)],
  ];
  const text = sections.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return { text: text.join('\n\n'), failed };
}

/** Grouped by cause, then by file. */
function describeSkipped(skipped) {
  return [...Map.groupBy(skipped, ({ needs }) => needs)].flatMap(([needs, tests]) => [
    needs === undefined
      ? 'skipped on this platform, or after a failed setup:'
      : `skipped without ${needs}; ${REQUIREMENTS[needs].remedy}:`,
    ...[...Map.groupBy(tests, ({ name }) => name.split(' › ')[0])].map(([file, ofFile]) =>
      ofFile.length === 1 ? `  ${ofFile[0].name}` : `  ${file} (${ofFile.length} tests)`,
    ),
  ]);
}
