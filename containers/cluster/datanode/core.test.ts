import { beforeEach, describe, expect, test } from 'vitest';
import type { ListRequest, Precondition } from '../protocol/store-messages.ts';
import { DatanodeRig, ME, OTHERS, view } from './datanode.testing.ts';
import { dropTombstones } from './shard-state.ts';

let bench: DatanodeRig;
beforeEach(() => {
  bench = new DatanodeRig();
});

describe('a write', () => {
  test('goes to all followers at once, and is acknowledged when it is durable on them and on the primary', () => {
    bench.lead();
    const token = bench.put('a', '1');
    expect(bench.takeSent()).toEqual(['prepare datanode-2', 'prepare datanode-3']);
    bench.ack('datanode-2', 1);
    bench.ack('datanode-3', 1);
    expect(bench.responses.get(token)).toBeUndefined();
    bench.sync();
    expect(bench.responses.get(token)).toMatchObject({
      t: 'done',
      version: 1,
      isCreation: true,
      replicas: [ME, ...OTHERS],
    });
  });

  test('is not acknowledged until every follower has acked', () => {
    bench.lead();
    const token = bench.put('a', '1');
    bench.sync();
    bench.ack('datanode-2', 1);
    expect(bench.responses.get(token)).toBeUndefined();
    bench.ack('datanode-3', 1);
    expect(bench.responses.get(token)).toMatchObject({
      t: 'done',
      hops: [{ to: 'datanode-1' }, { to: 'datanode-2' }, { to: 'datanode-3' }],
    });
  });

  test('needs enough members, disk space and the right epoch', () => {
    bench.lead([ME]);
    expect(bench.responses.get(bench.put('a', '1'))).toEqual({
      t: 'refused',
      code: 'too-few-replicas',
      details: { have: 1, need: 2 },
    });
    expect(bench.responses.get(bench.put('a', '1', { epoch: 2 }))).toEqual({ t: 'elsewhere', shard: 0, epoch: 1 });
    bench = new DatanodeRig();
    bench.lead();
    bench.dispatch({ kind: 'disk', state: 'low' });
    expect(bench.responses.get(bench.put('a', '1'))).toMatchObject({ t: 'refused', code: 'disk-full' });
    bench.dispatch({ kind: 'disk', state: 'ok' });
    expect(bench.write('a', '1')).toMatchObject({ t: 'done' });
    bench.dispatch({ kind: 'disk', state: 'failed' });
    bench.dispatch({ kind: 'disk', state: 'ok' });
    expect(bench.responses.get(bench.put('a', '2'))).toMatchObject({ t: 'refused', code: 'disk-full' });
  });

  test('is rejected when too many bytes are pending', () => {
    bench.state.settings.pendingBytesMax = 1_000;
    bench.lead();
    const large = 'x'.repeat(700);
    bench.put('a', large);
    expect(bench.responses.get(bench.put('b', large))).toMatchObject({ t: 'refused', code: 'too-many' });
    bench.ack('datanode-2', 1);
    bench.ack('datanode-3', 1);
    bench.sync();
    expect(bench.write('b', large)).toMatchObject({ t: 'done' });
  });

  test('with a known opId gets the original response, even while that is in flight; a different body is a conflict', () => {
    bench.lead();
    const first = bench.put('a', '1', { opId: 'once' });
    const twin = bench.put('a', '1', { opId: 'once' });
    bench.sync();
    for (const node of OTHERS) bench.ack(node, 1);
    expect(bench.responses.get(twin)).toEqual(bench.responses.get(first));
    bench.write('a', '2');
    expect(bench.responses.get(bench.put('a', '1', { opId: 'once' }))).toMatchObject({ t: 'done', version: 1 });
    expect(bench.responses.get(bench.put('a', 'other', { opId: 'once' }))).toMatchObject({
      t: 'refused',
      code: 'conflict',
    });
    expect(bench.write('b', '1', { opId: 'once' })).toMatchObject({ t: 'done', version: 1 });
    expect(bench.shard.last).toBe(3);
  });

  test('with a gateway’s retry id expires from deduplication sooner than one with a client’s id', () => {
    bench.lead();
    bench.write('a', '1', { opId: '~mine' });
    bench.write('a', '2', { opId: 'theirs' });
    bench.nowMs += 31_000;
    bench.write('b', '1');
    expect([bench.shard.retries.size, bench.shard.operations.size]).toEqual([0, 1]);
    bench.nowMs += 600_000;
    bench.write('b', '2');
    expect(bench.shard.operations.size).toBe(0);
  });

  test('made while the clock was a day ahead still expires from deduplication', () => {
    bench.nowMs += 86_400_000;
    bench.lead();
    bench.write('a', '1', { opId: '~mine' });
    bench.write('a', '2', { opId: 'theirs' });
    const gone = { t: 'delete', shard: 0, epoch: 1, key: 'a', opId: '' } as const;
    bench.request(gone);
    bench.nowMs -= 86_400_000;
    bench.write('b', '1', { opId: '~mine too' });
    expect([bench.shard.retries.size, bench.shard.operations.size]).toEqual([1, 0]);
    dropTombstones(bench.shard, bench.nowMs - 600_000);
    expect([...bench.shard.records.keys()]).toEqual(['b']);
  });

  test('with a failed precondition is rejected only after the conflicting write commits', () => {
    bench.lead();
    bench.write('a', '1');
    const uncommitted = bench.put('a', '2');
    const losing = bench.put('a', '3', { precondition: { match: [1] } });
    bench.confirm();
    expect(bench.responses.get(losing)).toBeUndefined();
    bench.sync();
    for (const node of OTHERS) bench.ack(node, 2);
    expect(bench.responses.get(uncommitted)).toMatchObject({ t: 'done', version: 2 });
    expect(bench.responses.get(losing)).toEqual({ t: 'refused', code: 'precondition-failed', details: { version: 2 } });
  });

  test.each<[string, Precondition, boolean]>([
    ['none, absent', { match: 'none' }, true],
    ['any, absent', { match: 'any' }, false],
    ['versions, absent', { match: [1] }, false],
  ])('condition %s', (_, precondition, holds) => {
    bench.lead();
    const token = bench.put('a', '1', { precondition });
    bench.confirm();
    expect(bench.shard.last).toBe(holds ? 1 : 0);
    if (!holds)
      expect(bench.responses.get(token)).toMatchObject({ code: 'precondition-failed', details: { version: 0 } });
  });

  test('after a delete continues the version numbers, even if the tombstone was dropped', () => {
    bench.lead();
    bench.write('a', '1');
    const gone = bench.request({ t: 'delete', shard: 0, epoch: 1, key: 'a', opId: '' });
    bench.sync();
    for (const node of OTHERS) bench.ack(node, 2);
    expect(bench.responses.get(gone)).toMatchObject({ t: 'done', version: 2, isCreation: false });
    dropTombstones(bench.shard, bench.nowMs + 1);
    expect(bench.shard.records.size).toBe(0);
    expect(bench.write('a', '2')).toMatchObject({ version: 3, isCreation: true });
  });
});

describe('a read', () => {
  test('waits for every follower to confirm the epoch, and returns only committed data', () => {
    bench.lead();
    bench.write('a', '1');
    bench.put('a', '2');
    bench.takeSent();
    const token = bench.get('a');
    expect(bench.takeSent()).toEqual(['confirm datanode-2', 'confirm datanode-3']);
    const confirmed = { t: 'confirmed', shard: 0, epoch: 1, round: bench.state.lastRound } as const;
    bench.from('datanode-2', confirmed);
    expect(bench.responses.get(token)).toBeUndefined();
    bench.from('datanode-3', confirmed);
    expect(bench.responses.get(token)).toMatchObject({ t: 'value', entry: { version: 1 } });
  });

  test('that arrives during a confirmation round is batched into the next one', () => {
    bench.lead();
    bench.get('a');
    const late = [bench.get('a'), bench.get('b')];
    expect(bench.sent).toHaveLength(2);
    bench.confirm();
    expect(late.map((token) => bench.responses.get(token))).toEqual([undefined, undefined]);
    expect(bench.sent).toHaveLength(2);
    bench.confirm();
    expect(late.map((token) => bench.responses.get(token)?.t)).toEqual(['absent', 'absent']);
  });

  test('is redirected when a follower knows a newer view', () => {
    bench.lead();
    const token = bench.get('a');
    bench.from('datanode-2', { t: 'nack', shard: 0, epoch: 2, last: 0, reason: 'epoch' });
    expect(bench.responses.get(token)).toMatchObject({ t: 'elsewhere' });
    expect(bench.shard.role).toBe('deposed');
    expect(bench.reports).toEqual([{ t: 'ask-views', epochSum: null }]);
  });

  test('of several shards reports a shard as missing if it moves away before the confirmation', () => {
    bench.state.settings.minInSync = 1;
    bench.lead();
    bench.dispatch({ kind: 'views', views: [{ ...view(1, [ME]), shard: 1 }] });
    bench.sync();
    bench.request({ t: 'put', shard: 1, epoch: 1, key: 'b', contentType: '', opId: '', value: new Uint8Array(1) });
    bench.sync();
    const shards: [number, number][] = [
      [0, 1],
      [1, 1],
    ];
    const token = bench.request({ t: 'list', shards, prefix: '', after: '', limit: 5, withValues: false });
    bench.dispatch({ kind: 'views', views: [{ ...view(2, OTHERS, 'datanode-2'), shard: 1 }] });
    bench.confirm();
    expect(bench.responses.get(token)).toMatchObject({ t: 'page', entries: [], missing: [1] });
  });

  test('of a list with values names the record whose only replica is corrupt', () => {
    bench.state.settings.minInSync = 1;
    bench.lead([ME]);
    bench.put('a', 'sound');
    bench.sync();
    bench.shard.records.get('a')?.value.fill(0);
    const list = { t: 'list', shards: [[0, 1]], prefix: '', after: '', limit: 5 } satisfies Partial<ListRequest>;
    expect(bench.responses.get(bench.request({ ...list, withValues: false }))).toMatchObject({
      t: 'page',
      missing: [],
    });
    const refused = { t: 'refused', code: 'record-corrupt', details: { key: '"a"', node: ME } };
    expect(bench.responses.get(bench.request({ ...list, withValues: true }))).toEqual(refused);
  });

  test('also needs confirmation from a new replica that has caught up', () => {
    bench.lead();
    bench.dispatch({ kind: 'learn', shard: 0, epoch: 1, node: 'datanode-4', store: 'disk-4' });
    bench.from('datanode-4', { t: 'learned', shard: 0, epoch: 1, base: 0, number: 0 });
    bench.from('datanode-4', { t: 'learned', shard: 0, epoch: 1, base: 0, number: 1 });
    bench.takeSent();
    bench.get('a');
    expect(bench.takeSent()).toEqual(['confirm datanode-2', 'confirm datanode-3', 'confirm datanode-4']);
    bench.sync();
    expect(bench.reports).toMatchObject([{ t: 'add', epoch: 1, node: 'datanode-4', store: 'disk-4' }]);
  });
});
