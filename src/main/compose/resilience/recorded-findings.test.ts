/** The findings of recorded runs. Gitea 1.25.5 commits an issue, and then its row in `action` in a second transaction. */
import { expect, test } from 'vitest';
import { reportHtml } from '#core/compose/resilience/formats/report-html.ts';
import { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { eventsOf, reportOf } from './recordings.testing.ts';

const events = eventsOf('examples/gitea-lost-action');
const gitea = replay(events);

test('Gitea’s lost work and partial write are one missing transaction, and each finding leads to its line', () => {
  expect(reportJson(gitea).findings).toMatchObject([
    {
      weaknesses: [{ kind: 'lost-work' }, { kind: 'partial-write' }],
      when: expect.stringContaining('gitea → db is cut at INSERT action, after COMMIT (INSERT issue), in 2 of 2 cases'),
      log: [{ source: 'services/feed/notifier.go:61' }, { source: 'api/v1/repo/issue.go:730' }],
      fix: expect.stringContaining('issue and action in one transaction'),
    },
    { kind: 'misleading-status', when: 'gitea → db is refused', log: [{ source: 'services/auth/basic.go:136' }] },
  ]);
  const key = findingsOf(gitea)[0]?.log[0]?.key ?? '';
  const text = reportText(gitea, { width: 110, outputs: { [key]: 'insert failed' } });
  expect(text).toMatch(/^2 weak spots; 2 checks ran;[^]*Log: {3}services\/feed\/notifier.go:61 {2}insert failed\n/);
  expect(reportHtml(gitea, '')).toContain('<dt>Log</dt><dd><p>services/feed/notifier.go:61<');
});

test('the strip shows the unsafe stretch between the two commits', () => {
  const calls = findingsOf(gitea)[0]?.strips[0]?.calls.filter(({ result }) => result !== 'uncut');
  expect(calls?.slice(-4).map(({ name, result, kind }) => `${name}: ${kind ?? result}`)).toEqual([
    'INSERT issue_user: fails',
    'COMMIT (INSERT issue): partial-write',
    'INSERT action: lost-work',
    'COMMIT (INSERT action): harmless',
  ]);
});

test.each([
  ['silent', {}, 'gitea printed nothing unusual'],
  ['unreadable', { isSkipping: true }, ''],
] as const)('a log that is %s changes no verdict', (_, change, note) => {
  const report = replay(
    events.map((one): RecordedEvent => (one.type === 'logged' ? { ...one, entries: [], ...change } : one)),
  );
  expect(reportJson(report).weaknesses).toEqual(reportJson(gitea).weaknesses);
  expect(findingsOf(report).map(({ log, logNotes }) => [log, joinMessages(logNotes)])).toEqual([
    [[], note],
    [[], note],
  ]);
});

test.each([
  ['dual-write', 'outbox'],
  ['job-not-retried', 'retry-job'],
  ['job-twice', 'unique-key'],
  ['acks-first', 'keep-job'],
  ['redirects-anyway', 'respond-last'],
])('the defect %s gets the advice %s', (defect, advice) => {
  const fixes = findingsOf(reportOf(`audit/receipts-${defect}`)).map(({ fix }) => fix.map(({ text }) => text));
  expect(fixes).toEqual([[`resilience.fix.${advice}`]]);
});

test('a crash has its log line although the runtime reports the exit seconds later', () => {
  expect(findingsOf(reportOf('examples/late-exit'))[0]?.log[0]?.source).toBe('api.mjs:20');
});
