/** What each form of the report says about the findings of an earlier run. */
import { describe, expect, test } from 'vitest';
import { outcomeOf } from '../baseline/outcome.ts';
import { FAULT_NAMES } from '../recording/events.ts';
import { withFixes } from '../result/comparison.ts';
import { headlineOf } from '../result/coverage.ts';
import { findingsOf } from '../result/findings.ts';
import { retestLines } from './heading.ts';
import { reportHtml } from './report-html.ts';
import { reportJunit } from './report-junit.ts';
import { reportMarkdown } from './report-markdown.ts';
import { reportText } from './report-text.ts';
import { WRITE_LEGEND } from './write-table.ts';
import { reportOf, REQUESTS, type Defects } from './writes.testing.ts';

describe('a retest', () => {
  const lines = (...runs: Defects[]) =>
    retestLines(runs.map(reportOf).reduce((previous, next) => withFixes(previous, next))).map((line) =>
      line.replace(/, cut.*/, ''),
    );

  test('says which writes are fixed, also one after the other', () => {
    expect(lines({ losesFeed: true }, { only: 0 })).toEqual([
      `Fixed: ${REQUESTS[0]}`,
      expect.stringMatching(`^Not tested again: .*${REQUESTS[1]}`),
    ]);
    expect(lines({ losesFeed: true }, { only: 0 }, { only: 1 })).toEqual([`Fixed: ${REQUESTS[1]}`]);
    expect(lines({ losesFeed: true }, { losesFeed: true })).toEqual([]);
  });

  test('says which findings are still there, and never "No weak spots" beside an open one', () => {
    const first = reportOf({ losesFeed: true });
    const again = withFixes(first, reportOf({ losesFeed: true, keepsName: true }));
    expect(findingsOf(again).map(({ isKnown }) => isKnown)).toEqual([false, true]);
    const narrow = withFixes(first, reportOf({ only: 2 }));
    expect(headlineOf(narrow)).toMatch(/^1 earlier weak spot is still open; this run has found no other;/);
    expect(reportHtml(narrow, '')).toContain('class="verdict fail"');
  });

  test('forgets the weak spot of a route that is gone, but only in a run of everything', () => {
    const without = { ...reportOf(), writes: [] };
    const runs = [without, { ...without, faults: [...FAULT_NAMES] }];
    const open = runs.map((run) => withFixes(reportOf({ keepsName: true }), run).sandbox?.earlier?.length);
    expect(open).toEqual([1, 0]);
  });

  test('is a pass in no format while its fix is not confirmed, or another weak spot remains', () => {
    const formatsOf = (now: Defects) => {
      const report = withFixes(reportOf({ losesFeed: true }), reportOf(now));
      const gate = { report, outcome: outcomeOf(report, null), comparison: null, remarks: [] };
      const texts = [
        reportMarkdown(gate, ''),
        reportHtml(report, ''),
        reportJunit(gate),
        reportText(report, { width: 500 }),
      ];
      return { outcome: gate.outcome, headline: headlineOf(report), texts };
    };
    const wrong = formatsOf({ hasFeed: false, only: 0 });
    expect(wrong).toMatchObject({
      outcome: 'inconclusive',
      headline: expect.stringMatching(/^1 fix is not confirmed; /),
    });
    for (const text of wrong.texts) {
      expect(text).toContain(wrong.headline);
      expect(text).toContain(`Fix not confirmed: ${REQUESTS[0]}`);
      expect(text.replace(WRITE_LEGEND, '')).not.toMatch(/✓|: passed/);
    }
    const partial = formatsOf({ only: 0 });
    expect(partial.outcome).toBe('done');
    for (const text of partial.texts.slice(0, 2)) expect(text).toMatch(/Resilience of \S+: weak spots remain/);
  });

  test('does not call a table fixed that is now never written', () => {
    expect(lines({ losesFeed: true }, { hasFeed: false, only: 0 })).toEqual([`Fix not confirmed: ${REQUESTS[0]}`]);
  });
});
