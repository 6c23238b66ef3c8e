import { expect, test } from 'vitest';
import type { MonitorEvent, StoreReason } from '#protocol/stream.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import { incidentsOf } from '#core/shared/state/incidents.ts';
import { timelineMarks, describeIncident } from './describe-incident.ts';

const event = (body: JournalBody, seq: number): JournalEvent => ({ seq, hlc: '', atMs: seq, body });
const reported = (monitorEvent: MonitorEvent): JournalBody => ({
  type: 'monitor-event',
  monitor: 'headnode',
  hlc: '',
  event: monitorEvent,
});

const reason = { code: 'dead', node: 'datanode-1' } as const;
const transfers = Array.from({ length: 5 }, (_, shard): JournalBody[] => {
  const about = { shard, to: 'datanode-2', repair: String(shard), reason };
  return [
    reported({ type: 'repair-started', from: 'datanode-3', ...about }),
    reported({ type: 'repair-finished', records: 2, bytes: 100, tookMs: 1, ...about }),
  ];
}).flat();
const killed: JournalBody[] = [
  { type: 'node-kill-asked', node: 'datanode-1', by: 'user' },
  { type: 'node-exited', node: 'datanode-1', cause: 'killed', exitCode: 137, atMs: 0 },
  reported({ type: 'member-dead', node: 'datanode-1', incarnation: 1, cause: 'engine', phi: 0, silentMs: 20 }),
];

test('a killed datanode is one line, with the progress of its repair', () => {
  const headline = (bodies: JournalBody[]) =>
    incidentsOf(bodies.map(event)).map((one) => describeIncident(one)?.description.text);
  expect(headline([...killed, ...transfers])).toEqual(['datanode-1 killed, exit code 137 · 5 shards replicated']);
  expect(headline([...killed, ...transfers.slice(0, -1)])).toEqual([
    'datanode-1 killed, exit code 137 · 4 of 5 shards replicated',
  ]);
});

test('its nested events of one type are grouped', () => {
  const [incident] = incidentsOf([...killed, ...transfers].map(event));
  const nested = (incident && describeIncident(incident)?.nested?.()) ?? [];
  expect(nested.map(({ description }) => description.text)).toEqual([
    'datanode-1: kill requested by you',
    'datanode-1 killed, exit code 137',
    'datanode-1 declared dead: the runtime reported its exit',
    '5 transfers started',
    '5 shards replicated: 10 records, 500 B',
  ]);
  expect(nested.at(-1)?.nested?.()).toHaveLength(5);
});

test('a time axis marks the key events, not every transfer', () => {
  expect(timelineMarks([...killed, ...transfers].map(event))).toHaveLength(3);
});

test('removals precede the transfers and additions follow them, each with its time span', () => {
  const views = (why: StoreReason): JournalBody[] =>
    [0, 1, 2, 3].map((shard) =>
      reported({
        type: 'view-changed',
        view: { shard, epoch: 2, primary: 'datanode-3', members: ['datanode-3'] },
        reason: why,
      }),
    );
  const bodies = [...killed, ...views(reason), ...transfers, ...views({ code: 'joined', node: 'datanode-2' })];
  const [incident] = incidentsOf(bodies.map(event));
  const row = incident && describeIncident(incident);
  expect(
    row
      ?.nested?.()
      .slice(3)
      .map(({ description, atMs, endMs }) => [description.text, atMs, endMs]),
  ).toEqual([
    ['datanode-1 removed from 4 replica sets', 3, 6],
    ['5 transfers started', 7, 15],
    ['5 shards replicated: 10 records, 500 B', 8, 16],
    ['4 new replicas are in sync', 17, 20],
  ]);
  expect(row?.deaths).toEqual([{ node: 'datanode-1', atMs: 1 }]);
});

test('a failover is part of the incident that caused it; a later one is an incident of its own', () => {
  const spec = { kind: 'partition' as const, sideA: ['a'], sideB: ['b', 'c'], oneWay: false, forMs: 9 };
  const bodies: JournalBody[] = [
    { type: 'fault-asked', fault: 'f', spec, by: 'user', endsAtMs: 9 },
    { type: 'store-roles', store: 's', members: [] },
    { type: 'store-leader-changed', store: 's', leader: 'b', previous: 'a' },
    { type: 'store-split-brain', store: 's', leaders: ['b', 'a'] },
    { type: 'fault-ended', fault: 'f', reason: 'healed' },
    { type: 'store-split-brain-ended', store: 's', leader: 'b' },
    { type: 'store-no-leader', store: 's', previous: 'b' },
    { type: 'store-leader-changed', store: 's', leader: 'c', previous: 'b' },
  ];
  const events = bodies.map((body, seq) => ({ ...event(body, seq), atMs: seq * 10_000 }));
  expect(incidentsOf(events).map((one) => describeIncident(one)?.description.text)).toEqual([
    'Partition: a cut off from b, c, by you · new leader: b · split brain · healed',
    'No leader: b is unreachable or stepped down · new leader: c',
  ]);
});
