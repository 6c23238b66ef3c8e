import { expect, test } from 'vitest';
import type { MonitorEvent, StoreReason } from '#protocol/stream.ts';
import type { FaultSpec } from '../faults/fault.ts';
import type { JournalBody, JournalEvent } from './journal.ts';
import { sinceSystemStart, incidentsOf } from './incidents.ts';

type Said = JournalBody | MonitorEvent;
const MONITOR = /^(member|repair|view|scaling|took)-/;

/** Each argument is an event, or a delay in ms. */
function journal(...said: (Said | number)[]): JournalEvent[] {
  let atMs = 0;
  return said.flatMap((one, seq) => {
    if (typeof one === 'number') atMs += one;
    if (typeof one === 'number') return [];
    const body = MONITOR.test(one.type)
      ? ({ type: 'monitor-event', monitor: 'headnode', hlc: '', event: one } as JournalBody)
      : (one as JournalBody);
    return { seq, hlc: '', atMs, body };
  });
}

const typeOf = ({ body }: JournalEvent): string => (body.type === 'monitor-event' ? body.event.type : body.type);
const told = (...said: (Said | number)[]): string[][] =>
  incidentsOf(journal(...said)).map(({ events }) => events.map(typeOf));

const wanted = (node: string, by: 'user' | 'autoscaler' = 'user') =>
  ({ type: 'node-wanted', node, role: 'worker', by }) as const;
const killed = (node: string) => ({ type: 'node-kill-asked', node, by: 'user' }) as const;
const exited = (node: string) => ({ type: 'node-exited', node, cause: 'killed', exitCode: 137, atMs: 0 }) as const;
const ready = (node: string) => ({ type: 'node-ready', node, tookMs: 1 }) as const;
const dead = (node: string) =>
  ({ type: 'member-dead', node, incarnation: 1, cause: 'engine', phi: 1, silentMs: 1 }) as const;
const moved = (shard: number, reason: StoreReason, repair?: string): MonitorEvent => ({
  type: 'view-changed',
  view: { shard, epoch: 1, primary: null, members: [] },
  reason,
  ...(repair !== undefined && { repair }),
});
const copied = (shard: number, to: string, reason: StoreReason) => {
  const repair = `${shard} ${to}`;
  const about = { shard, to, repair, reason };
  return [
    { type: 'repair-started', from: 'datanode-9', ...about },
    { type: 'repair-finished', records: 1, bytes: 1, tookMs: 1, ...about },
    moved(shard, { code: 'joined', node: to }, repair),
  ] as const;
};
const starting = (cluster: string, adopted = false) =>
  ({ type: 'cluster-starting', cluster, run: 'r', engine: 'fake', engineTitle: '', name: null, adopted }) as const;

test('a killed datanode and all its repairs form one incident', () => {
  const lost: StoreReason = { code: 'dead', node: 'datanode-1' };
  const copies = Array.from({ length: 50 }, (_, shard) => copied(shard, 'datanode-2', lost)).flat();
  const stories = told(
    killed('datanode-1'),
    exited('datanode-1'),
    dead('datanode-1'),
    moved(0, lost),
    5_000,
    ...copies,
  );
  expect(stories).toHaveLength(1);
  expect(stories[0]).toHaveLength(4 + 150);
});

test('a repair belongs to the datanode whose loss caused it, even if another is lost meanwhile', () => {
  const lost = (node: string): StoreReason => ({ code: 'dead', node });
  const stories = told(
    killed('datanode-1'),
    exited('datanode-1'),
    dead('datanode-1'),
    2_000,
    killed('datanode-2'),
    exited('datanode-2'),
    dead('datanode-2'),
    ...copied(1, 'datanode-3', lost('datanode-1')),
  );
  expect(stories.map(({ length }) => length)).toEqual([6, 3]);
});

test('an unexpected exit starts a new incident, which includes the node’s recovery', () => {
  expect(
    told(wanted('worker-1'), ready('worker-1'), 9_000, exited('worker-1'), dead('worker-1'), ready('worker-1')),
  ).toEqual([
    ['node-wanted', 'node-ready'],
    ['node-exited', 'member-dead', 'node-ready'],
  ]);
});

test('simultaneous requests on several nodes form one incident; a later request starts another', () => {
  expect(told(killed('worker-1'), killed('worker-2'), exited('worker-2'), 2_000, killed('worker-3'))).toEqual([
    ['node-kill-asked', 'node-kill-asked', 'node-exited'],
    ['node-kill-asked'],
  ]);
});

test('node events during a start or stop belong to that start or stop', () => {
  const request = { type: 'request-sent', request: {} } as JournalBody;
  const stopped = { type: 'cluster-stopped', left: { nodes: 0, networks: 0, volumes: 0 } } as const;
  expect(
    told(
      starting('a'),
      wanted('worker-1'),
      ready('worker-1'),
      { type: 'cluster-ready', tookMs: 1 },
      moved(1, { code: 'new' }),
      request,
      { type: 'cluster-stopping', keepVolumes: false },
      exited('worker-1'),
      stopped,
    ),
  ).toEqual([
    ['cluster-starting', 'node-wanted', 'node-ready', 'cluster-ready', 'view-changed'],
    ['request-sent'],
    ['cluster-stopping', 'node-exited', 'cluster-stopped'],
  ]);
});

test('a suspicion belongs to a fault only during it or shortly after', () => {
  const spec: FaultSpec = { kind: 'partition', sideA: ['worker-1'], sideB: ['master'], oneWay: false, forMs: 1_000 };
  const suspect = { type: 'member-suspect', node: 'worker-1', incarnation: 1, phi: 9, silentMs: 9 } as const;
  const trusted = { type: 'member-trusted', node: 'worker-1', incarnation: 1 } as const;
  expect(
    told(
      { type: 'fault-asked', fault: 'f', spec, by: 'user', endsAtMs: 1_000 },
      1_000,
      { type: 'fault-ended', fault: 'f', reason: 'expired' },
      suspect,
      trusted,
      { type: 'faults-proved', clean: true, unknown: null, checks: [] },
      20_000,
      suspect,
    ),
  ).toEqual([['fault-asked', 'fault-ended', 'member-suspect', 'member-trusted', 'faults-proved'], ['member-suspect']]);
});

test('a kill just after a healed partition is an incident of its own', () => {
  const spec: FaultSpec = { kind: 'partition', sideA: ['datanode-4'], sideB: ['datanode-1'], oneWay: false, forMs: 1 };
  expect(
    told(
      { type: 'fault-asked', fault: 'f', spec, by: 'user', endsAtMs: 1_000 },
      { type: 'fault-ended', fault: 'f', reason: 'healed' },
      1_000,
      killed('datanode-1'),
      exited('datanode-1'),
      dead('datanode-1'),
    ),
  ).toEqual([
    ['fault-asked', 'fault-ended'],
    ['node-kill-asked', 'node-exited', 'member-dead'],
  ]);
});

test('nodes that the autoscaler starts belong to its decision', () => {
  const decided = { type: 'scaling-decided', decision: {} } as MonitorEvent;
  expect(told(decided, 500, wanted('worker-4', 'autoscaler'), ready('worker-4'))).toEqual([
    ['scaling-decided', 'node-wanted', 'node-ready'],
  ]);
});

test('repairs whose cause predates the first event form one incident', () => {
  const copies = [1, 2, 3].flatMap((shard) => copied(shard, 'datanode-2', { code: 'dead', node: 'datanode-1' }));
  expect(told(...copies.slice(2))).toHaveLength(1);
});

test('the current system’s events begin at its start, not at its adoption by a later panel', () => {
  const events = journal(starting('a'), killed('worker-1'), starting('b'), killed('worker-1'), starting('b', true));
  expect(sinceSystemStart(events).map(({ seq }) => seq)).toEqual([2, 3, 4]);
  expect(sinceSystemStart(events.slice(3))).toHaveLength(2);
});
