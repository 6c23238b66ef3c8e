/** Writes scenario results as JUnit XML: one suite per scenario, one test case per expectation. */
import { escapeText } from '../html-page.ts';
import { describeCoverage, describeExpected, describeActual } from './result-text.ts';
import type { CheckResult, ScenarioResult } from './scenario-result.ts';

/**
 * Renders the results; `file` is each scenario's path. Inconclusive and invalid results are reported as JUnit `error`,
 * because `failure` would imply a defect in the system under test.
 */
export function junitXml(results: readonly (ScenarioResult & { file: string })[]): string {
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${results.map(suite).join('')}</testsuites>\n`;
}

function suite({
  name,
  file,
  judged,
  tookMs,
  startedAtMs,
  verdict,
  coverage,
}: ScenarioResult & { file: string }): string {
  const count = (...verdicts: CheckResult['verdict'][]) =>
    judged.filter((check) => verdicts.includes(check.verdict)).length;
  const seconds = (tookMs / 1_000).toFixed(3);
  const cases = judged.map(toCase(file));
  const head = [
    `name="${attribute(name)}"`,
    `tests="${cases.length}"`,
    `failures="${count('fail')}"`,
    `errors="${count('inconclusive', 'invalid')}"`,
    `time="${seconds}"`,
  ];
  const properties = `    <properties><property name="verdict" value="${verdict}"/><property name="started" value="${Math.round(startedAtMs)}"/><property name="coverage" value="${describeCoverage(coverage)}"/></properties>\n`;
  return `  <testsuite ${head.join(' ')}>\n${properties}${cases.join('')}  </testsuite>\n`;
}

const toCase =
  (file: string) =>
  (check: CheckResult): string => {
    const actual = attribute(describeActual(check));
    const element = check.verdict === 'fail' ? 'failure' : 'error';
    const end =
      check.verdict === 'pass' ? '/>' : `><${element} type="${check.verdict}" message="${actual}"/></testcase>`;
    return `    <testcase name="${attribute(describeExpected(check.expected))}" classname="${attribute(file)}"${end}\n`;
  };

/**
 * Escapes text for an XML attribute. Control characters become spaces, because XML 1.0 forbids them even when escaped.
 */
const attribute = (text: string): string => escapeText(text.replace(/[^\P{Cc}\t\n]/gu, ' '));
