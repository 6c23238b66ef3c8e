/**
 * Renders a run as JUnit XML: one test case for each check, and one for the run. It has a failure or an error exactly if
 * the exit code is not 0, so a weak spot that the baseline accepts is only a case's output. Pure.
 */
import { escapeText } from '../../../shared/html-page.ts';
import { describeCell, isInconclusive } from '../claims/cell.ts';
import { edgeLabel } from '../result/coverage.ts';
import { isAbout, type Gate } from '../baseline/gate.ts';
import type { BaselineDifference } from '../baseline/baseline.ts';
import { hasVerdict, isUnconfirmed } from '../experiments/model/write-row.ts';
import { headingOf } from './heading.ts';
import { writeCellText } from './write-table.ts';
import { certainFindingsOf, writesWithoutVerdict } from '../result/open-results.ts';
import { checksOf, weakSpotKey } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

type Case = { subject: string; name: string; result: 'passed' | 'failure' | 'error' | 'skipped'; text: string };

const RESULTS: Record<Gate['outcome'], Case['result']> = { done: 'passed', failed: 'failure', inconclusive: 'error' };
const TYPES = { failure: ' type="fail"', error: ' type="inconclusive"', skipped: '' };

/** XML 1.0 forbids control characters, lone surrogates, U+FFFE and U+FFFF even when they are escaped. */
const escaped = (text: string): string => escapeText(text.replaceAll(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, ' '));

function casesOf({ report, outcome, comparison, remarks }: Gate): Case[] {
  const { worse = [], notCompared = [] } = comparison ?? {};
  const unaccepted = comparison === null && outcome === 'failed' ? certainFindingsOf(report) : [];
  const unknown = comparison?.untested ?? (outcome === 'done' ? [] : writesWithoutVerdict(report));
  const checks = checksOf(report).flatMap(({ edge, cell }): Case | [] => {
    if (notCompared.some((one) => isAbout(one, edge, cell.fault))) return [];
    const regressions = worse.flatMap((one) => (isAbout(one, edge, cell.fault) ? one.said : []));
    const seen = cell.weaknesses.length > 0 ? cell.weaknesses.map(({ said }) => said) : describeCell(cell);
    const keys = cell.weaknesses.map(({ kind }) => weakSpotKey({ edge, kind }));
    const isUnaccepted = unaccepted.some(({ weaknesses }) => weaknesses.some((one) => keys.includes(weakSpotKey(one))));
    return {
      subject: edgeLabel(report, edge),
      name: cell.fault,
      result: regressions.length > 0 || isUnaccepted ? 'failure' : isInconclusive(cell) ? 'skipped' : 'passed',
      text: joinMessages([...regressions, ...seen]),
    };
  });
  const writes = (report.writes ?? []).flatMap(({ request: subject, cells, reason }): Case[] => {
    const unjudged = unknown.includes(subject) ? 'error' : 'skipped';
    const cases = cells.flatMap((cell): Case | [] => {
      const isAboutCell = ({ edge, fault }: BaselineDifference): boolean => edge === subject && fault === cell.fault;
      if (notCompared.some(isAboutCell)) return [];
      const hasFailed = worse.some(isAboutCell) || (unaccepted.length > 0 && cell.state === 'weak');
      const result = hasFailed
        ? 'failure'
        : hasVerdict(cell)
          ? isUnconfirmed(cell)
            ? 'skipped'
            : 'passed'
          : cell.state === 'none'
            ? 'skipped'
            : unjudged;
      return { subject, name: cell.fault, result, text: writeCellText(cell) };
    });
    return reason ? [{ subject, name: 'write', result: unjudged, text: englishText(reason) }, ...cases] : cases;
  });
  const missing = notCompared.map(({ edge, fault, said }): Case => ({
    subject: edge,
    name: fault,
    result: 'error',
    text: englishText(said),
  }));
  const { headline, retest } = headingOf(report, outcome);
  const text = [`${headline}.`, ...retest, ...remarks, ...report.notes.map((note) => `${englishText(note)}.`)].join(
    ' ',
  );
  return [{ subject: report.project, name: 'run', result: RESULTS[outcome], text }, ...writes, ...checks, ...missing];
}

function caseXml({ subject, name, result, text }: Case): string {
  const content =
    result === 'passed'
      ? `<system-out>${escaped(text)}</system-out>`
      : `<${result}${TYPES[result]} message="${escaped(text)}">${escaped(text)}</${result}>`;
  // Some viewers show only the name, and GitLab shows an element's text in place of its message.
  return `    <testcase name="${escaped(`${subject}: ${name}`)}" classname="${escaped(subject)}">${content}</testcase>\n`;
}

export function reportJunit(gate: Gate): string {
  const { project, tookMs } = gate.report;
  const cases = casesOf(gate);
  const count = (result: Case['result']): number => cases.filter((one) => one.result === result).length;
  const head = [
    `name="${escaped(`Resilience of ${project}`)}"`,
    `tests="${cases.length}"`,
    `failures="${count('failure')}"`,
    `errors="${count('error')}"`,
    `skipped="${count('skipped')}"`,
    `time="${(tookMs / 1_000).toFixed(3)}"`,
  ];
  const suite = `  <testsuite ${head.join(' ')}>\n${cases.map(caseXml).join('')}  </testsuite>\n`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${suite}</testsuites>\n`;
}
