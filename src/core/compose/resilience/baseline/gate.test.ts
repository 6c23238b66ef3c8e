import { marked } from 'marked';
import { expect, test } from 'vitest';
import type { WeaknessKind } from '../weakness-kind.ts';
import { message } from '../message.ts';
import { baselineText, compareWithBaseline, readBaseline } from './baseline.ts';
import type { Weakness } from '../claims/cell.ts';
import { cellOf, missingTimeout, reportOf } from '../result/example-report.testing.ts';
import type { Gate } from './gate.ts';
import { outcomeOf } from './outcome.ts';
import { reportJunit } from '../formats/report-junit.ts';
import { reportMarkdown } from '../formats/report-markdown.ts';
import type { ResilienceReport } from '../result/report.ts';
import { findingsOf } from '../result/findings.ts';
import { withAccepted } from './accept.ts';
import type { Finding } from '../result/finding.ts';

const quote = (text: string) => message('resilience.said.quote', { text });
const weak = (kind: WeaknessKind, text: string): { weaknesses: Weakness[] } => ({
  weaknesses: [{ kind, said: quote(text) }],
});

function gateOf(report: ResilienceReport, before?: ResilienceReport): Gate {
  const baseline = before && readBaseline(new TextEncoder().encode(baselineText(before)), 'base.json');
  const comparison = baseline ? compareWithBaseline(baseline, report) : null;
  return { report, comparison, outcome: outcomeOf(report, comparison), remarks: [] };
}

const hung = cellOf('hung', { weaknesses: [missingTimeout()] });
const BEFORE = reportOf(hung, cellOf('refused', weak('retry-storm', 'storms')), cellOf('cut'));
const AFTER = reportOf(
  hung,
  cellOf('refused', { held: ['retry-storm'] }),
  cellOf('cut', weak('repeated-write', 'books twice')),
);
const countsIn = (xml: string) => /tests=.*skipped="\d+"/.exec(xml)?.[0];

test('Markdown lists new weak spots, then fixed ones, then known ones', () => {
  const [head, ...sections] = reportMarkdown(gateOf(AFTER, BEFORE), 'orrery resilience .').split('### ');
  expect(head).toContain('## Resilience of shop: failed');
  expect(sections).toEqual([
    expect.stringMatching(/^New weak spots\n\n.*books twice.*\n.*When: .*\n.*Fix: .*\n.*--faults cut`\n\n$/),
    expect.stringMatching(/^Fixed\n\n- api → store, refused: .*\n\n$/),
    expect.stringMatching(/^Known weak spots\n\n.*33 s.*\n\n$/),
    expect.stringMatching(/^Notes/),
  ]);
});

test('Markdown has no new weak spot for an unchanged project, and no known one without a baseline', () => {
  const titlesIn = (gate: Gate) => reportMarkdown(gate, '').match(/^#.*/gm);
  expect(titlesIn(gateOf(AFTER, AFTER))).toEqual([
    '## Resilience of shop: passed',
    '### Known weak spots',
    '### Notes',
  ]);
  expect(titlesIn(gateOf(AFTER))).toEqual(['## Resilience of shop: failed', '### Weak spots', '### Notes']);
});

test.each([
  '<img src=x> *a* _b_ ~~c~~ [d](e) ![f](g) `h` &amp; a|b \\*',
  'https://example.com/a www.example.com me@example.com `@team`',
  '# title',
  '1. one',
  '- - -',
])('%s stays text in Markdown', (text) => {
  const report = { ...reportOf(cellOf('hung')), notes: [quote(`${text}\n\n# second`)] };
  const html = marked.parse(reportMarkdown(gateOf(report), ''), { async: false });
  const note = html.slice(html.lastIndexOf('<li>') + '<li>'.length, html.lastIndexOf('</li>'));
  const entities = { '&lt;': '<', '&gt;': '>', '&amp;': '&' } as Record<string, string>;
  expect(note.replaceAll(/<\/?code>/g, '')).not.toContain('<');
  expect(note.replaceAll(/<\/?code>/g, '').replaceAll(/&\w+;/g, (entity) => entities[entity] ?? entity)).toBe(
    `${text}  # second.`,
  );
});

test('JUnit fails the run and the check that is worse, but not a known weak spot', () => {
  const xml = reportJunit(gateOf(AFTER, BEFORE));
  expect(countsIn(xml)).toBe('tests="4" failures="2" errors="0" skipped="0"');
  expect(xml).toMatch(/name="api → store: cut" [^>]*><failure type="fail" message="[^"]*books twice"/);
  expect(xml).toMatch(/name="api → store: hung" [^>]*><system-out>[^<]*33 s/);
  expect(countsIn(reportJunit(gateOf(AFTER, AFTER)))).toBe('tests="4" failures="0" errors="0" skipped="0"');
});

test('JUnit reports an inconclusive check as an error only if the baseline has its verdict', () => {
  const report = reportOf(hung, cellOf('cut', { state: 'unclear', said: [quote('a gap')] }));
  expect(countsIn(reportJunit(gateOf(report, report)))).toBe('tests="3" failures="0" errors="0" skipped="1"');
  expect(countsIn(reportJunit(gateOf(report, BEFORE)))).toBe('tests="3" failures="0" errors="2" skipped="0"');
});

test('without a baseline, JUnit fails the run and each weak check', () => {
  expect(countsIn(reportJunit(gateOf(AFTER)))).toBe('tests="4" failures="3" errors="0" skipped="0"');
});

test('a finding under traffic is accepted by itself', () => {
  const [first, second] = findingsOf(AFTER) as [Finding, Finding];
  const one = withAccepted(null, AFTER, first, 'intended');
  expect(compareWithBaseline(one, AFTER).worse).toHaveLength(1);
  expect(outcomeOf(AFTER, compareWithBaseline(withAccepted(one, AFTER, second, 'later'), AFTER))).toBe('done');
});

test('JUnit escapes markup, and drops what XML forbids', () => {
  const xml = reportJunit(gateOf(reportOf(cellOf('cut', weak('repeated-write', '"<a>&\u0000\uFFFF\uD800😀')))));
  expect(xml).toContain('>&#34;&#60;a&#62;&#38;   😀</failure>');
});
