/** Recordings of earlier releases, which counted writes under traffic. The numbers equal what those releases reported. */
import { expect, test } from 'vitest';
import { HEADER_LINE, parseRecording, trailerLine } from '#core/compose/resilience/formats/recording-text.ts';
import { isStoredCount } from '#core/compose/resilience/legacy/migrate-recording.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { headlineOf } from '#core/compose/resilience/result/coverage.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { recordingsIn, reportOf } from './recordings.testing.ts';

const countsOf = ({ notes }: ResilienceReport): string[] => notes.filter(isStoredCount).map(englishText);

/** For each recording, the faults that are still judged, and its counts. */
const EXPECTED: Record<string, [faults: string[], ...counts: string[]]> = {
  'celery-default': [[], 'POST /orders, kill on worker: 2 of 574 acknowledged writes were missing in shelf: loaves'],
  'counter-commit-ignored': [
    ['cut'],
    'cut on api → db: 24 acknowledged and 15 failed writes changed db: lines (+23), db: orders (+23)',
  ],
  'host-tls-none': [['refused'], 'POST /orders: all 102 acknowledged writes were found in db: orders'],
  'receipts-dual-write': [
    ['refused'],
    'POST /: all 55 acknowledged writes were found in db: orders',
    'POST /, refused on api → redis: 26 of 27 failed writes were missing in db: receipts, but stored elsewhere',
  ],
  'receipts-job-twice': [
    ['cut'],
    'POST /: all 109 acknowledged writes were found in db: orders',
    'POST /, cut on worker → db: 2 of 50 writes were stored more often than normal in db: receipts',
    'cut on worker → db: 50 acknowledged and 0 failed writes changed db: stock.units (-52)',
  ],
};

test.each(recordingsIn('counted'))('the counts of %s become plain results, which the headline mentions', (name) => {
  const report = reportOf(`counted/${name}`);
  expect([checksOf(report).map(({ cell }) => cell.fault), ...countsOf(report)]).toEqual(EXPECTED[name]);
  expect(headlineOf(report)).toMatch(/ in the notes, without a verdict$/);
});

test('the pairs of `twice` are counted by how they were sent', () => {
  const write = (serial: number) => ({ type: 'write', serial, own: 0, startMs: 0, status: 201, location: null });
  const counted = (...changes: number[][]) => ({
    type: 'counted',
    startMs: 99,
    marks: [{ store: 'db', name: 'members', changes }],
    numbers: [],
  });
  const request = {
    request: 'POST web:80/members',
    hasCredentials: false,
    isRedacted: false,
    responses: [],
    error: null,
  };
  const events = [
    { type: 'began', project: 'club', faults: ['twice'], only: [] },
    { type: 'audit', requests: [{ own: 0 }], ignored: [] },
    { type: 'workload', requests: [request], warnings: [] },
    write(1),
    counted([1, 1]),
    { type: 'settled', trial: null },
    { type: 'learned' },
    { type: 'round', kind: 'in-turn' },
    write(2),
    write(2),
    { type: 'round', kind: 'same' },
    write(3),
    write(3),
    counted([2, 1], [3, 2]),
    { type: 'settled', trial: 1 },
  ];
  const lines = events.map((event, atMs) => `${JSON.stringify({ ...event, atMs })}\n`).join('');
  expect(countsOf(replay(parseRecording(HEADER_LINE + lines + trailerLine(events.length), 'old')))).toEqual([
    'POST /members, twice at once: 1 of 1 writes was stored more often than normal in db: members',
  ]);
});
