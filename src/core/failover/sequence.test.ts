import { expect, test } from 'vitest';
import { sequenceInEnglish } from '../sequence/texts.ts';
import { failoverReportHtml } from './report-html.ts';
import type { FailoverReport, FailoverTrial, RecordedWrite } from './report.ts';
import { trialSequence } from './sequence.ts';

/** One write every 10 ms. */
const writes = (
  fromMs: number,
  toMs: number,
  write: Omit<RecordedWrite, 'value' | 'startMs' | 'endMs'>,
): RecordedWrite[] =>
  Array.from({ length: (toMs - fromMs) / 10 }, (_, index) => {
    const startMs = fromMs + index * 10;
    return { ...write, value: `v${startMs}`, startMs, endMs: startMs + 2 };
  });

const partition: FailoverTrial = {
  fault: 'partition',
  leader: 'b',
  newLeader: 'a',
  electionMs: 2_000,
  unavailableMs: 2_000,
  dualLeaderMs: 1_000,
  acknowledged: 500,
  lost: 300,
  unknown: 0,
  failed: 200,
  verdict: 'lost-writes',
  reason: '<b> lost writes',
  advice: null,
  history: {
    startedAtMs: 0,
    durationMs: 5_000,
    faults: [{ fault: 'partition', nodes: ['b', 'client-1'], startMs: 1_000, endMs: 4_000 }],
    roles: [
      { atMs: 0, node: 'a', role: 'replica' },
      { atMs: 0, node: 'b', role: 'leader' },
      { atMs: 0, node: 'c', role: 'replica' },
      { atMs: 3_000, node: 'a', role: 'leader' },
      { atMs: 3_500, node: 'c', role: 'syncing' },
      { atMs: 4_500, node: 'b', role: 'syncing' },
      { atMs: 4_800, node: 'b', role: 'replica' },
    ],
    writes: [
      ...writes(0, 1_000, { client: 'client-1', node: 'b', outcome: 'acknowledged' }),
      ...writes(1_000, 4_000, { client: 'client-1', node: 'b', outcome: 'lost' }),
      ...writes(1_000, 3_000, { client: 'client-2', node: null, outcome: 'failed', error: '<img> refused' }),
      ...writes(3_000, 4_000, { client: 'client-2', node: 'a', outcome: 'acknowledged' }),
    ],
  },
};

const report: FailoverReport = {
  project: 'shop',
  system: 'redis',
  product: 'Redis',
  version: '8',
  manager: 'Sentinel',
  members: [{ node: 'b', role: 'leader' }],
  sentinels: [],
  settings: {},
  clientOptions: {},
  startedAtMs: 0,
  durationMs: 5_000,
  trials: [partition, { ...partition, fault: 'kill', verdict: 'inconclusive', history: null }],
  leaderNow: 'a',
  warnings: [],
  outcome: 'failed',
};

test('a partition shows the lost writes before and after the election, and both primaries', () => {
  const { lanes, steps, spans } = trialSequence(report, partition, sequenceInEnglish) ?? expect.fail('no diagram');
  expect(lanes.map(({ id }) => id)).toEqual(['client-1', 'b', 'c', 'a', 'client-2']);
  expect(steps.toSorted((a, b) => a.atMs - b.atMs).map(({ kind, title }) => `${kind}: ${title}`)).toEqual([
    'arrow: client-1: 100 writes acknowledged',
    'note: Isolated b, client-1 from the others',
    'arrow: client-1: 200 acknowledged writes lost',
    'note: client-2: 200 writes failed',
    'note: a reported itself as the primary',
    'arrow: client-1: 100 acknowledged writes lost',
    'arrow: client-2: 100 writes acknowledged',
    'note: The fault ended after 3.00 s',
    'note: b stepped down, and is not yet in sync',
    'note: b is now a replica',
  ]);
  expect(steps.find(({ label }) => label === 'primary')?.reason).toBe('Split brain: b still claims this role too.');
  expect(spans.filter(({ kind }) => kind === 'leader')).toMatchObject([
    { lanes: ['b'], fromMs: null, toMs: 4_500 },
    { lanes: ['a'], fromMs: 3_000, toMs: null },
  ]);
});

test('the HTML report draws only the trials that ran, and escapes server messages', () => {
  const html = failoverReportHtml(report);
  expect(html.match(/<svg/g)).toHaveLength(1);
  expect(html).toContain('kill: inconclusive');
  expect(html).toContain('&#60;img&#62; refused');
  expect(html).not.toMatch(/<img|<b>/);
});
