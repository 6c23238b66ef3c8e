import { expect, test } from 'vitest';
import { sequenceInEnglish } from '../../shared/sequence/texts.ts';
import { failoverReportHtml } from './report-html.ts';
import { explanationLines, summaryLine } from './report-text.ts';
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
  findings: [],
  notes: [],
  warnings: [],
  outcome: 'failed',
};

test('a partition shows the lost writes before and after the election, and both primaries', () => {
  const { lanes, steps, spans } = trialSequence(report, partition, sequenceInEnglish) ?? expect.fail('no diagram');
  expect(lanes.map(({ id }) => id)).toEqual(['client-1', 'b', 'c', 'a', 'client-2']);
  expect(steps.toSorted((a, b) => a.atMs - b.atMs).map(({ kind, title }) => `${kind}: ${title}`)).toEqual([
    'arrow: client-1: 100 writes acknowledged',
    'note: Isolated b, client-1 from the others',
    'note: client-2: 200 writes failed',
    'arrow: client-1: 200 acknowledged writes lost',
    'arrow: The lost writes never reached a',
    'note: a reported itself as the primary',
    'arrow: client-1: 100 acknowledged writes lost',
    'arrow: client-2: 100 writes acknowledged',
    'note: The fault ended after 3.00 s',
    'note: b stepped down, and is not yet in sync',
    'note: b is now a replica',
    'note: b discarded 300 acknowledged writes',
  ]);
  // The lost writes arrived. Only their replication did not, so only that arrow ends in a cross.
  expect(steps.filter((step) => step.kind === 'arrow' && step.style === 'violation')).toMatchObject([
    { from: 'b', to: 'a' },
  ]);
  expect(steps.find(({ label }) => label === 'primary')?.reason).toBe('Split brain: b still claims this role too.');
  expect(spans.filter(({ kind }) => kind === 'leader')).toMatchObject([
    { lanes: ['b'], fromMs: null, toMs: 4_500 },
    { lanes: ['a'], fromMs: 3_000, toMs: null },
  ]);
});

test('a write that waited for the end of a partition is drawn after it, and nothing is discarded', () => {
  const delayed = { client: 'client-1', value: 'v', node: 'a', startMs: 3_200, endMs: 4_100 } as const;
  const history = partition.history && {
    ...partition.history,
    writes: [{ ...delayed, outcome: 'acknowledged' as const }],
  };
  const steps = trialSequence(report, { ...partition, history }, sequenceInEnglish)?.steps ?? [];
  const labels = steps.toSorted((a, b) => a.atMs - b.atMs).map(({ label }) => label);
  expect(labels).toEqual(['isolated', 'primary', 'healed', 'ok', 'stepped down', 'replica']);
});

test('findings and notes are in the text and the HTML report, and a finding withdraws the all-clear', () => {
  const unsafe: FailoverReport = {
    ...report,
    trials: [{ ...partition, verdict: 'safe', reason: null }],
    findings: [{ setting: 'appendonly', value: 'no', text: 'Set appendonly yes.' }],
    notes: ['Not tested: etcd.'],
  };
  expect(explanationLines(unsafe)).toEqual(['configuration: Set appendonly yes.', 'note: Not tested: etcd.']);
  expect(summaryLine(unsafe)).toBe(
    '1 of 1 trial completed. The configuration is unsafe (appendonly). a is the primary now.',
  );
  expect(failoverReportHtml(unsafe)).toMatch(/Set appendonly yes[^]*Not tested: etcd/);
});

test('the HTML report draws only the trials that ran, and escapes server messages', () => {
  const html = failoverReportHtml(report);
  expect(html.match(/<svg/g)).toHaveLength(1);
  expect(html).toContain('kill: inconclusive');
  expect(html).toContain('&#60;img&#62; refused');
  expect(html).not.toMatch(/<img|<b>/);
});
