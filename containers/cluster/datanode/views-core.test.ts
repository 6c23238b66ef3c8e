import { beforeEach, describe, expect, test } from 'vitest';
import type { PeerMessage } from '../protocol/store-messages.ts';
import { createDatanode } from './core.ts';
import { DatanodeRig, ME, OTHERS, view } from './datanode.testing.ts';
import { decodeLogEntry, encodeSnapshot, finishReplay, replay } from './recovery-core.ts';
import type { DatanodeState } from './types.ts';

let bench: DatanodeRig;
beforeEach(() => {
  bench = new DatanodeRig();
});

describe('a follower', () => {
  const prepared = (seq: number, epoch: number): Extract<PeerMessage, { t: 'prepare' }> => {
    const other = new DatanodeRig();
    other.lead();
    for (let at = 1; at <= seq; at++) other.put(`key-${at}`, `value-${at}`);
    const message = other.sent.at(-1)?.message;
    if (message?.t !== 'prepare') throw new Error('no prepare');
    return { ...message, epoch };
  };

  function follower(epoch = 1): void {
    const mine = view(epoch, [ME, ...OTHERS], 'datanode-2');
    bench.from('datanode-2', { t: 'reconcile', view: mine, committed: 0, tailEpochs: [] });
    bench.sync();
    bench.sent = [];
  }

  test('acknowledges an entry only once it is on disk', () => {
    follower();
    bench.from('datanode-2', prepared(1, 1));
    expect(bench.sent).toEqual([]);
    bench.sync();
    expect(bench.sent).toMatchObject([
      { to: 'datanode-2', message: { t: 'ack', shard: 0, epoch: 1, seq: 1, committed: 0 } },
    ]);
  });

  test('rejects an older epoch, reports a gap, and ignores duplicates', () => {
    follower(2);
    bench.from('datanode-2', prepared(1, 1));
    expect(bench.sent[0]?.message).toMatchObject({ t: 'nack', epoch: 2, reason: 'epoch' });
    bench.sent = [];
    bench.from('datanode-2', prepared(2, 2));
    expect(bench.sent[0]?.message).toMatchObject({ t: 'nack', last: 0, reason: 'gap' });
    bench.from('datanode-2', prepared(1, 2));
    bench.from('datanode-2', prepared(1, 2));
    bench.sync();
    expect(bench.log).toHaveLength(2);
  });

  test('ignores entries of an epoch that it has not reconciled', () => {
    bench.dispatch({ kind: 'views', views: [view(1, [ME, ...OTHERS], 'datanode-2')] });
    bench.from('datanode-2', prepared(1, 1));
    bench.sync();
    expect(bench.shard.last).toBe(0);
  });

  test('truncates the entries that a new primary lacks and keeps the rest', () => {
    follower();
    for (let seq = 1; seq <= 3; seq++) bench.from('datanode-2', prepared(seq, 1));
    bench.sync();
    bench.sent = [];
    bench.from('datanode-3', {
      t: 'reconcile',
      view: view(2, [ME, 'datanode-3'], 'datanode-3'),
      committed: 0,
      tailEpochs: [1, 1],
    });
    bench.sync();
    expect(bench.sent.map(({ message }) => message)).toEqual([
      { t: 'reconciled', shard: 0, epoch: 2, last: 2, lacks: false },
    ]);
    expect([bench.shard.last, bench.shard.durable]).toEqual([2, 2]);
  });

  test('reports that it is missing committed entries', () => {
    bench.from('datanode-3', {
      t: 'reconcile',
      view: view(4, [ME, 'datanode-3'], 'datanode-3'),
      committed: 7,
      tailEpochs: [],
    });
    expect(bench.sent[0]?.message).toMatchObject({ t: 'reconciled', lacks: true });
  });

  test('with a full disk rejects entries but still confirms reads', () => {
    follower();
    bench.dispatch({ kind: 'disk', state: 'failed' });
    bench.from('datanode-2', prepared(1, 1));
    expect(bench.sent[0]?.message).toMatchObject({ t: 'nack', reason: 'disk-full' });
    bench.from('datanode-2', { t: 'confirm', shard: 0, epoch: 1, round: 5 });
    expect(bench.sent[1]?.message).toEqual({ t: 'confirmed', shard: 0, epoch: 1, round: 5 });
  });

  test('becomes primary and commits its whole log once all members have it', () => {
    follower();
    for (let seq = 1; seq <= 2; seq++) bench.from('datanode-2', prepared(seq, 1));
    bench.sync();
    bench.sent = [];
    bench.dispatch({ kind: 'views', views: [view(2, [ME, 'datanode-3'])] });
    expect(bench.sent).toMatchObject([
      { to: 'datanode-3', message: { t: 'reconcile', committed: 0, tailEpochs: [1, 1] } },
    ]);
    bench.from('datanode-3', { t: 'reconciled', shard: 0, epoch: 2, last: 1, lacks: false });
    expect(bench.sent[1]).toMatchObject({
      to: 'datanode-3',
      message: { t: 'prepare', epoch: 2, entry: { seq: 2, epoch: 1 } },
    });
    bench.ack('datanode-3', 2, 2);
    expect(bench.shard.role).toBe('promoting');
    bench.sync();
    expect([bench.shard.role, bench.shard.committed]).toEqual(['primary', 2]);
  });
});

describe('a view change', () => {
  test('to another primary leaves the outcome of a pending write unknown', () => {
    bench.lead();
    const token = bench.put('a', '1');
    bench.dispatch({ kind: 'views', views: [view(2, [ME, ...OTHERS], 'datanode-2')] });
    expect(bench.responses.get(token)).toMatchObject({ t: 'unsure' });
  });

  test('that keeps the primary lets a pending write complete', () => {
    bench.lead();
    const token = bench.put('a', '1');
    bench.dispatch({ kind: 'views', views: [view(2, [ME, 'datanode-2'])] });
    bench.sync();
    bench.from('datanode-2', { t: 'reconciled', shard: 0, epoch: 2, last: 1, lacks: false });
    expect(bench.responses.get(token)).toMatchObject({ t: 'done', replicas: [ME, 'datanode-2'] });
  });

  test('that removes this node drops its data', () => {
    bench.lead();
    bench.write('a', '1');
    bench.dispatch({ kind: 'views', views: [view(2, OTHERS, 'datanode-2')] });
    expect([bench.shard.role, bench.shard.records.size, bench.shard.epoch]).toEqual(['absent', 0, 2]);
  });

  test('that is old or repeated changes nothing', () => {
    bench.lead();
    bench.write('a', '1');
    bench.takeSent();
    bench.dispatch({ kind: 'views', views: [view(1), view(1, OTHERS, 'datanode-2')] });
    expect(bench.shard.role).toBe('primary');
    expect(bench.takeSent()).toEqual([]);
  });
});

describe('an unresponsive follower', () => {
  test('gets the entry again, and is then reported to the headnode', () => {
    bench.lead();
    bench.put('a', '1');
    bench.sync();
    bench.ack('datanode-2', 1);
    bench.takeSent();
    bench.nowMs += 600;
    bench.dispatch({ kind: 'tick' });
    expect(bench.takeSent()).toEqual(['prepare datanode-3']);
    bench.nowMs += 600;
    bench.dispatch({ kind: 'tick' });
    expect(bench.reports).toEqual([{ t: 'complain', shard: 0, epoch: 1, node: 'datanode-3', reason: 'silent' }]);
  });

  test('gets all unacknowledged messages again as soon as it reconnects', () => {
    bench.lead();
    bench.put('a', '1');
    bench.get('a');
    bench.takeSent();
    bench.dispatch({ kind: 'peer-up', node: 'datanode-2' });
    expect(bench.takeSent()).toEqual(['prepare datanode-2', 'confirm datanode-2']);
  });

  test('may confirm a resent round late, but an old round’s confirmation is ignored', () => {
    bench.lead();
    const first = bench.get('a');
    const confirmed = { t: 'confirmed', shard: 0, epoch: 1, round: bench.state.lastRound } as const;
    bench.nowMs += 600;
    bench.dispatch({ kind: 'tick' });
    bench.from('datanode-2', confirmed);
    bench.from('datanode-3', confirmed);
    expect(bench.responses.get(first)?.t).toBe('absent');
    const second = bench.get('a');
    bench.from('datanode-2', confirmed);
    bench.from('datanode-3', confirmed);
    expect(bench.responses.get(second)).toBeUndefined();
  });
});

describe('a restart', () => {
  const rebuilt = (feed: (state: DatanodeState) => void): DatanodeState => {
    const state = createDatanode({ node: ME, minInSync: 2 });
    feed(state);
    finishReplay(state);
    return state;
  };

  test('recovers what was synced, and never resumes an old epoch', () => {
    bench.lead();
    bench.write('a', '1', { opId: 'once' });
    bench.write('b', '2');
    bench.put('c', '3');
    bench.sync();
    const fromLog = rebuilt((state) => bench.log.forEach((bytes) => replay(state, decodeLogEntry(bytes))));
    const fromSnapshot = rebuilt((state) => {
      for (const part of encodeSnapshot(bench.state)) replay(state, decodeLogEntry(part));
    });
    for (const state of [fromLog, fromSnapshot]) {
      bench.state = state;
      expect([bench.shard.role, bench.shard.epoch, bench.shard.last, bench.shard.durable]).toEqual([
        'restarted',
        1,
        3,
        3,
      ]);
      expect(bench.responses.get(bench.get('a'))).toMatchObject({ t: 'elsewhere' });
      bench.sent = [];
      bench.from('datanode-2', { t: 'confirm', shard: 0, epoch: 1, round: 1 });
      expect(bench.sent[0]?.message).toMatchObject({ t: 'nack', epoch: 1, reason: 'epoch' });
      bench.dispatch({ kind: 'views', views: [view(2, [ME])] });
      bench.sync();
      expect(bench.shard.role).toBe('primary');
      expect([...bench.shard.records.keys()].toSorted()).toEqual(['a', 'b', 'c']);
      expect(bench.shard.operations.get('once\na')?.version).toBe(1);
    }
  });

  test('discards a partly received snapshot', () => {
    bench.from('datanode-2', {
      t: 'learn-begin',
      view: view(3, OTHERS, 'datanode-2'),
      chunks: 2,
      base: 9,
      versionFloor: 0,
    });
    bench.from('datanode-2', { t: 'learn-chunk', shard: 0, epoch: 3, base: 9, number: 1, entries: [], operations: [] });
    bench.sync();
    const state = rebuilt((empty) => bench.log.forEach((bytes) => replay(empty, decodeLogEntry(bytes))));
    expect([state.shards.get(0)?.role, state.shards.get(0)?.epoch]).toEqual(['absent', 3]);
  });

  test('rejects a log with a gap or a malformed entry', () => {
    bench.lead();
    bench.write('a', '1');
    bench.write('b', '2');
    const [adopted, , second] = bench.log;
    expect(() =>
      rebuilt((state) =>
        [adopted, second].forEach((bytes) => replay(state, decodeLogEntry(bytes ?? new Uint8Array()))),
      ),
    ).toThrow('corrupt');
    expect(() => decodeLogEntry(Uint8Array.from([2, 123]))).toThrow('corrupt');
    expect(() => decodeLogEntry(Uint8Array.from([99]))).toThrow('corrupt');
  });
});
