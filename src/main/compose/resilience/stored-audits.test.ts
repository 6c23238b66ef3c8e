/** Saved reports of a release that counted writes under traffic: Gitea's lost rows, and a simulated race. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { reportHtml } from '#core/compose/resilience/formats/report-html.ts';
import { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { retestLines } from '#core/compose/resilience/formats/heading.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { stripTable } from '#core/compose/resilience/legacy/stored-tables.ts';
import { mergeReports, withFixes } from '#core/compose/resilience/result/comparison.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { weaknessesOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { sequenceInEnglish } from '#core/shared/sequence/texts.ts';
import { reportOf } from './recordings.testing.ts';

const stored = (name: string): ResilienceReport =>
  JSON.parse(
    gunzipSync(readFileSync(path.join(import.meta.dirname, 'recordings/counted', `${name}.report.json.gz`))).toString(),
  );
const gitea = stored('gitea');

test('a finding of the audit keeps its description, its advice and its counts', () => {
  expect(reportJson(gitea)).toMatchObject({
    audit: { writes: expect.any(Number) },
    findings: [
      {
        weaknesses: [{ kind: 'lost-work' }, { kind: 'partial-write' }],
        when: expect.stringContaining('is cut at INSERT action, after COMMIT (INSERT issue), in 2 of 2 cases'),
        fix: expect.stringContaining('issue and action in one transaction'),
      },
      { kind: 'misleading-status' },
    ],
  });
  const text = reportText(gitea, { width: 200, isVerbose: true });
  expect(text).toMatch(
    /2 of 20 acknowledged POST \S+ never reached db: action[^]*Check: .* --write "POST \S+\/issues"/,
  );
  expect(text).not.toMatch(/resilience\.\w+\./);
  expect(reportHtml(gitea, '')).toMatch(/db: action \(normally ×\d\)[^]*Acknowledged \(201\)<\/td><td[^>]*>×0/);
  const [strip = expect.unreachable()] = findingsOf(gitea).flatMap(({ strips }) => strips);
  expect(stripTable(strip, sequenceInEnglish).rows).toContainEqual(['INSERT action', 'Unsafe', '2/2']);
});

test('a race keeps its two requests side by side', () => {
  const race = stored('race');
  expect(reportText(race, { width: 200 })).toMatch(/Race condition[^]*SELECT orders[^]*SELECT orders[^]*INSERT orders/);
  expect(reportHtml(race, '')).toContain('holds 2 of two simultaneous POST /orders, but 1 when they are sent in turn');
});

test('a later pass under traffic does not fix such a finding', () => {
  const next = withFixes(gitea, reportOf('examples/gitea-lost-action'));
  expect(retestLines(next)).toEqual([
    expect.stringMatching(/^Fix not confirmed: gitea → db, cut: traffic does not test stored data/),
    expect.stringMatching(/^Fix not confirmed: gitea → db, cut: traffic does not test stored data/),
  ]);
  expect(weaknessesOf(mergeReports(gitea, next)).map(({ kind }) => kind)).toContain('lost-work');
});
