import { expect, test } from 'vitest';
import { formatHlc } from '#algorithms/hlc.ts';
import { findFailure, shardRecoveriesOf } from '#core/shared/sequence/node-failure.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import type { MonitorEvent } from '#protocol/stream.ts';
import { failureSequence } from './failure-sequence.ts';

type Entry = [recordedAtMs: number, body: JournalBody];

const journalOf = (entries: readonly Entry[]): JournalEvent[] =>
  entries.map(([atMs, body], index) => ({ seq: index + 1, hlc: '', atMs, body }));

/** A monitor's event, which reaches the journal 5 ms after it happened unless the monitor's clock is skewed. */
const reporter =
  (monitor: 'master' | 'headnode', skewMs = 0) =>
  (atMs: number, event: MonitorEvent): Entry => [
    atMs + 5,
    { type: 'monitor-event', monitor, hlc: formatHlc({ wallMs: atMs + skewMs, counter: 0, node: monitor }), event },
  ];
const [master, headnode] = [reporter('master'), reporter('headnode')];

/** The diagram's rows as `offset lanes: title (reason)`. */
function rowsOf(entries: readonly Entry[], node: string, atMs: number | null = null): string[] {
  const failure = findFailure(journalOf(entries), node, atMs) ?? expect.fail('no failure found');
  const shards = shardRecoveriesOf(failure);
  const { steps, zeroMs } = failureSequence(failure, {
    runtime: 'Docker',
    delayMs: 5_000,
    shards,
    followed: shards[0],
  });
  return steps
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(
      (step) => `${step.atMs - zeroMs} ${step.kind === 'arrow' ? `${step.from}>${step.to}` : step.lane}: ${step.title}`,
    );
}

const judged = { threshold: 8, pauseMs: 0, meanMs: 1_000, sigmaMs: 200 };
const killed = (node: string, atMs: number, report = headnode): Entry[] => [
  [atMs, { type: 'node-kill-asked', node, by: 'user' }],
  [atMs + 45, { type: 'node-exited', node, cause: 'killed', exitCode: 137, atMs: atMs + 40 }],
  report(atMs + 50, { type: 'member-dead', node, incarnation: 1, cause: 'engine', phi: 0, silentMs: 650, judged }),
];
const reason = { code: 'dead', node: 'd1' } as const;
const removed = (shard: number): Entry =>
  headnode(10_060, { type: 'view-changed', view: { shard, epoch: 2, primary: 'd2', members: ['d2', 'd3'] }, reason });
const transferred = (atMs: number, to: string): Entry[] => [
  headnode(atMs, { type: 'repair-started', shard: 7, from: 'd2', to, repair: 'r', reason }),
  headnode(atMs + 30, { type: 'repair-finished', shard: 7, to, repair: 'r', records: 3, bytes: 90, tookMs: 30 }),
];

test('a killed datanode: exit report, new replica set, delay, transfer and acknowledgement', () => {
  expect(rowsOf([...killed('d1', 10_000), removed(7), removed(8), ...transferred(15_100, 'd4')], 'd1')).toEqual([
    '-600 d1>headnode: Last heartbeat from d1',
    '0 (runtime)>d1: d1: kill requested by you',
    '40 d1: d1 killed, exit code 137',
    '50 (runtime)>headnode: The headnode received the exit report',
    '50 headnode: The headnode declared d1 dead',
    '60 headnode>d2: The headnode removed d1 from 2 replica sets',
    '60 headnode: The headnode delays re-replication by 5 s',
    '5100 headnode>d2: The headnode ordered a new replica of shard 7',
    '5100 d2>d4: Shard 7: 3 records, 90 B transferred in 30.0 ms',
    '5130 d2>headnode: d2 acknowledged that d4 is in sync',
    '5130 headnode: 1 of 2 lost replicas replaced',
  ]);
});

test('a transfer that starts before the delay has passed is not preceded by a wait', () => {
  const rows = rowsOf([...killed('d1', 10_000), removed(7), ...transferred(12_000, 'd1')], 'd1');
  expect(rows.filter((row) => /delays|transferred/.test(row))).toEqual([expect.stringContaining('d2>d1')]);
});

test('a paused worker: no exit report, times from the freeze, and the retry of its task', () => {
  const about = { node: 'w1', incarnation: 1, judged };
  const spec = { kind: 'pause' as const, nodes: ['w1'], forMs: 9_000 };
  const entries: Entry[] = [
    [9_700, { type: 'fault-asked', fault: 'f', spec, by: 'user', endsAtMs: 18_700 }],
    [10_004, { type: 'node-paused', node: 'w1', paused: true, atMs: 10_000 }],
    master(12_000, { type: 'member-suspect', ...about, phi: 9, silentMs: 2_100 }),
    master(14_500, { type: 'member-dead', ...about, cause: 'phi-and-probe', phi: 20, silentMs: 4_600, inFlight: 1 }),
    master(14_500, {
      type: 'leases-lost',
      node: 'w1',
      requeued: 1,
      failed: 0,
      followed: [{ task: 't', kind: 'work', heldMs: 4_550 }],
    }),
    master(14_600, { type: 'task-retried', node: 'w1', task: 't', worker: 'w2', attempt: 2 }),
    master(15_000, { type: 'task-retry-ended', node: 'w1', task: 't', worker: 'w2' }),
  ];
  expect(rowsOf(entries, 'w1')).toEqual([
    '-100 w1>master: Last heartbeat from w1',
    '-50 master>w1: The master sent task t to w1',
    '0 w1: Pause w1',
    '2000 master: The master suspected w1',
    '4500 master: The master declared w1 dead',
    '4500 master: 1 task of w1 requeued',
    '4600 master>w2: Task t sent to w2, attempt 2',
    '5000 w2>master: w2 finished task t',
  ]);
});

test.each([
  [{ timedOut: 1 }, '1 task had already timed out on w1'],
  [{}, 'w1 held no tasks when it was declared dead'],
])('a paused worker that held no task at its death, with %j: %s', (timeouts, title) => {
  const death = { node: 'w1', incarnation: 1, phi: 20, silentMs: 4_600, inFlight: 0, ...timeouts };
  const entries: Entry[] = [
    [10_004, { type: 'node-paused', node: 'w1', paused: true, atMs: 10_000 }],
    master(14_500, { type: 'member-dead', cause: 'phi-and-probe', ...death }),
  ];
  expect(rowsOf(entries, 'w1').slice(-2)).toEqual([
    '4500 master: The master declared w1 dead',
    `4500 master: ${title}`,
  ]);
});

test('an older journal, which did not record tasks, does not claim that there were none', () => {
  expect(rowsOf(killed('w1', 10_000, master), 'w1').at(-1)).toBe('50 master: The master declared w1 dead');
});

test('a verdict is ordered after the kill even if the clock of the monitor is behind', () => {
  const rows = rowsOf(killed('d1', 10_000, reporter('headnode', -400)), 'd1');
  expect(rows.at(-1)).toBe('55 headnode: The headnode declared d1 dead');
});

test('each failure of a node has its own events, and a suspicion alone is not a failure', () => {
  const node = { node: 'd1', incarnation: 2 };
  const journal = journalOf([
    ...killed('d1', 10_000),
    removed(7),
    headnode(20_000, { type: 'member-ready', ...node }),
    ...killed('d1', 30_000),
    ...transferred(35_100, 'd4'),
    headnode(40_000, { type: 'member-ready', ...node }),
    headnode(50_000, { type: 'member-suspect', ...node, phi: 9, silentMs: 2_000 }),
  ]);
  const first = findFailure(journal, 'd1', 10_045) ?? expect.fail('no failure found');
  expect(shardRecoveriesOf(first)).toMatchObject([{ shard: 7, starts: [], finish: undefined }]);
  expect(findFailure(journal, 'd1', null)?.ownEvents[0]?.atMs).toBe(30_000);
  expect(findFailure(journal, 'd2', null)).toBeNull();
});
