/** The findings of recorded runs. Without its database, Gitea 1.25.5 rejects a valid login. */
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

test('a finding leads to its line', () => {
  expect(reportJson(gitea).findings).toMatchObject([
    { kind: 'misleading-status', when: 'gitea → db is refused', log: [{ source: 'services/auth/basic.go:136' }] },
  ]);
  const key = findingsOf(gitea)[0]?.log[0]?.key ?? '';
  const text = reportText(gitea, { width: 110, outputs: { [key]: 'query failed' } });
  expect(text).toMatch(/^1 weak spot; 2 checks ran;[^]*Log: {3}services\/auth\/basic.go:136 {2}query failed\n/);
  expect(reportHtml(gitea, '')).toContain('<dt>Log</dt><dd><p>services/auth/basic.go:136<');
});

test.each([
  ['silent', {}, 'gitea printed nothing unusual'],
  ['unreadable', { isSkipping: true }, ''],
] as const)('a log that is %s changes no verdict', (_, change, note) => {
  const report = replay(
    events.map((one): RecordedEvent => (one.type === 'logged' ? { ...one, entries: [], ...change } : one)),
  );
  expect(reportJson(report).weaknesses).toEqual(reportJson(gitea).weaknesses);
  expect(findingsOf(report).map(({ log, logNotes }) => [log, joinMessages(logNotes)])).toEqual([[[], note]]);
});

test('a crash has its log line although the runtime reports the exit seconds later', () => {
  expect(findingsOf(reportOf('examples/late-exit'))[0]?.log[0]?.source).toBe('api.mjs:20');
});
