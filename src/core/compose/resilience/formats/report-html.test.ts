import { expect, test } from 'vitest';
import { message } from '../message.ts';
import { cellOf, missingTimeout, reportOf } from '../result/example-report.testing.ts';
import { reportHtml } from './report-html.ts';

test('the findings come before the checks, with their evidence and the command that repeats them', () => {
  const html = reportHtml(reportOf(cellOf('hung', { weaknesses: [missingTimeout()] }), cellOf('refused')), 'orrery');
  const parts = [
    'class="verdict fail">1 weak spot',
    'api still waits for store after 33 s',
    'api sent GET /stock to store',
    'api has had no response for 33 s',
    '--faults hung',
    '<span class="fail">Weak spot',
    '<span class="pass">Passed',
    '<h2>Notes</h2><p>Not tested',
  ];
  const positions = parts.map((part) => html.indexOf(part));
  expect(positions).not.toContain(-1);
  expect(positions).toEqual(positions.toSorted((a, b) => a - b));
});

test('a stopped run without weak spots does not look like a pass', () => {
  const report = reportOf(cellOf('refused'));
  expect(reportHtml(report, 'orrery')).toContain('verdict pass');
  expect(reportHtml({ ...report, end: 'stopped' }, 'orrery')).toContain('verdict inconclusive');
});

test('names from the project stay text', () => {
  const markup = '<img src=x>';
  const quote = message('resilience.said.quote', { text: markup });
  const report = reportOf(cellOf('hung', { said: [quote], weaknesses: [{ ...missingTimeout(markup), said: quote }] }));
  const rows = report.rows.map((row) => ({ ...row, from: markup }));
  const html = reportHtml({ ...report, rows, project: markup, notes: [quote] }, markup, [markup]);
  expect(html).toContain('&#60;img src=x&#62;');
  expect(html).not.toContain('<img');
});
