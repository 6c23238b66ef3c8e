import { expect, test } from 'vitest';
import type { Weakness } from '../claims/cell.ts';
import { reportText } from '../formats/report-text.ts';
import type { Circumstances, LogLine } from '../logs/circumstances.ts';
import { UNHANDLED_EVENT } from '../logs/entry.ts';
import { message } from '../message.ts';
import { joinMessages } from '../texts/texts.ts';
import { headlineOf } from './coverage.ts';
import { cellOf, EDGE, missingTimeout, reportOf } from './example-report.testing.ts';
import { findingsOf } from './findings.ts';
import type { ResilienceReport } from './report.ts';

const weak = (kind: Weakness['kind'], circumstances: Circumstances = {}, more: Partial<Weakness> = {}): Weakness => ({
  kind,
  said: message('resilience.said.quote', { text: kind }),
  circumstances,
  ...more,
});
const showing = (...weaknesses: Weakness[]): ResilienceReport => reportOf(cellOf('refused', { weaknesses }));
const logged = (line: Partial<LogLine>): Circumstances => ({ log: [{ key: '', service: 'api', atMs: 0, ...line }] });

test('the headline counts what the list shows, and what may be intended comes last', () => {
  expect(headlineOf(showing())).toBe('No weak spots; 1 check ran; 4 left out');
  expect(headlineOf(showing(weak('crashes')))).toMatch(/^1 weak spot to review;/);
  expect(reportText(showing(weak('crashes'), missingTimeout()), { width: 110 })).toMatch(
    /^1 weak spot, 1 to review;.*\n\n1\. Long or missing timeout[^]*\nTo review\n {3}- .*crashes\.\n {3}Check: /,
  );
});

test.each([
  ['a.js:1', 1],
  ['b.js:1', 2],
])('exits at a.js:1 and at %s have %i causes', (other, count) => {
  const rows = ['a.js:1', other].flatMap((source, index) =>
    showing(weak('caller-ends', logged({ source }))).rows.map((row) => ({ ...row, port: index + 1 })),
  );
  expect(findingsOf({ ...showing(), rows })).toHaveLength(count);
});

const inLibrary = { source: 'knex/pool.js:1', library: 'knex' };

test.each([
  [/newer release/, weak('caller-ends', logged(inLibrary)), weak('caller-ends', logged({ source: 'app.js:1' }))],
  [
    /newer release/,
    weak('pool-leak', logged(inLibrary)),
    weak('crashes', logged({ ...inLibrary, code: UNHANDLED_EVENT })),
  ],
  [/init: true/, weak('ignores-stop'), weak('ignores-stop', { hasInit: true })],
  [/Handle the signal/, weak('ignores-stop'), weak('ignores-stop', { beganToStop: true })],
  [/Reconnect/, weak('no-recovery'), weak('no-recovery', { isReconnected: true }, { topic: 'no-recovery' })],
])('the advice %s depends on what was seen', (advice, fits, refutes) => {
  const fixes = [fits, refutes].map((one) => joinMessages(findingsOf(showing(one))[0]?.fix ?? []));
  expect(fixes.map((fix) => advice.test(fix))).toEqual([true, false]);
});

test('a service gets one setting, and not one that it has', () => {
  const settingsWith = (present: string[]): string[][] => {
    const callers = [{ ...EDGE, program: 'caddy', evidence: '', present }];
    const [finding] = findingsOf({ ...showing(weak('no-timeout', {}, { topic: 'timeout' })), callers });
    return [finding?.settings ?? [], finding?.moreSettings ?? []].map((some) => some.map(({ setting }) => setting));
  };
  expect(settingsWith([])).toEqual([['response_header_timeout 10s'], ['read_timeout 10s']]);
  expect(settingsWith(['response_header_timeout {10 s}s'])).toEqual([
    ['read_timeout 10s'],
    ['response_header_timeout 10s'],
  ]);
});

test('many findings fit in 50 lines, each with its rows', () => {
  const textOf = (count: number, isVerbose = false): string => {
    const rows = Array.from({ length: count }, (_, index) => {
      const weaknesses = [weak('caller-ends', logged({ source: `app.js:${index}` }))];
      const { rows: own } = reportOf(cellOf('refused', { weaknesses }), cellOf('cut', { weaknesses }));
      return own.map((row) => ({ ...row, port: index + 1 }));
    });
    const text = reportText({ ...showing(), rows: rows.flat() }, { width: 110, isVerbose });
    return /^1\. [^]*Check: .*/m.exec(text)?.[0] ?? '';
  };
  expect(textOf(2)).toMatch(/is refused; .* is cut\.\n[^]*\n\n2\. /);
  expect(textOf(8).split('\n').length).toBeLessThanOrEqual(50);
  for (const row of [/Seen:/g, /When: .* is refused; \+1 fault\./g, /Log: +app\.js/g, /Fix:/g, /Check: .*refused,cut/g])
    expect(textOf(8).match(row)).toHaveLength(8);
  expect(textOf(8, true).split('\n').length).toBeGreaterThan(50);
});
