/** Damaged disks and lost views, on real processes. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { scanEntries } from '../kit/log/log-format.ts';
import type { RecoveryResponse, VerifyResponse } from '../../shared/protocol/control.ts';
import type { MonitorEvent } from '../../shared/protocol/stream.ts';
import { ProcessCluster } from './store-processes.testing.ts';

const DATANODES = ['datanode-1', 'datanode-2', 'datanode-3'];
/** Enough keys to cover every shard. */
const keys = Array.from({ length: 24 }, (_, at) => `kept/key-${at}`);
/** Each test starts with a healthy cluster, with every record on three datanodes. */
const cluster = new ProcessCluster({ ORRERY_SHARDS: '8', ORRERY_SCRUB_INTERVAL_MS: '500' });
beforeAll(async () => {
  await cluster.start('headnode');
  await Promise.all(DATANODES.map((node) => cluster.start(node)));
  await cluster.replicated(3);
  await Promise.all(keys.map((key) => put(key, `value of ${key}`)));
});
afterAll(() => cluster.stop());

const put = (key: string, body: string): Promise<Response> =>
  cluster.request(`/records/${key}`, { method: 'PUT', body });

async function expectAll(): Promise<void> {
  const read = await Promise.all(keys.map(async (key) => (await cluster.request(`/records/${key}`)).text()));
  expect(read).toEqual(keys.map((key) => `value of ${key}`));
}

async function verify(asked: { key: string } | { shard: number }): Promise<VerifyResponse> {
  const response = await cluster.control('POST', '/control/verify', asked);
  expect(response.status).toBe(200);
  return (await response.json()) as VerifyResponse;
}

/** Resolves with the next event of this type. */
async function event<Type extends MonitorEvent['type']>(type: Type): Promise<Extract<MonitorEvent, { type: Type }>> {
  const seen = await cluster.follow((line) => line.kind === 'event' && line.event.type === type);
  const last = seen.at(-1);
  if (last?.kind !== 'event' || last.event.type !== type) throw new Error('no event');
  return last.event as Extract<MonitorEvent, { type: Type }>;
}

function segmentOf(node: string): string {
  const folder = join(cluster.folder, node, 'records');
  const [segment = ''] = readdirSync(folder).filter((name) => name.endsWith('.log'));
  return join(folder, segment);
}

/** Flips one bit in the middle of a node's log, or of the snapshot that took its place, without changing its length. */
function flipInterior(node: string): void {
  const folder = join(cluster.folder, node, 'records');
  const paths = readdirSync(folder).map((name) => join(folder, name));
  const path = paths.find((one) => readFileSync(one).includes('value of kept/key-20')) ?? '';
  const bytes = readFileSync(path);
  const at = bytes.indexOf('value of kept/key-20');
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  writeFileSync(path, bytes, { flag: 'r+' });
}

describe('on-demand verification', () => {
  test("reports each replica's version and checksum, for a record and for a shard", async () => {
    const response = await verify({ key: 'kept/key-3' });
    expect(response).toMatchObject({ key: 'kept/key-3', isSound: true });
    expect(response.copies.map(({ node }) => node).toSorted()).toEqual(DATANODES);
    expect(response.copies.filter(({ isPrimary }) => isPrimary)).toHaveLength(1);
    expect(new Set(response.copies.map(({ version, checksum }) => `${version} ${checksum}`))).toHaveProperty('size', 1);
    const shard = await verify({ shard: response.shard });
    expect(shard).toMatchObject({ key: null, isSound: true, epoch: response.epoch });
    expect(new Set(shard.copies.map(({ digest, records }) => `${digest} ${records}`)).size).toBe(1);
    expect((await cluster.control('POST', '/control/verify', { shard: 8 })).status).toBe(404);
    expect((await cluster.control('POST', '/control/verify', {})).status).toBe(422);
    cluster.signal('datanode-2', 'SIGSTOP');
    const silent = await verify({ key: 'kept/key-3' });
    cluster.signal('datanode-2', 'SIGCONT');
    expect(silent.isSound).toBe(silent.copies.length === 2);
  });
});

describe('a damaged disk', () => {
  test('mid-log corruption at runtime: the scrub finds it and rewrites the log each time, with no data loss', async () => {
    for (let times = 1; times <= 3; times++) {
      const found = await cluster.listen('corruption-found', 'datanode-3');
      flipInterior('datanode-3');
      expect(await found()).toMatchObject({ node: 'datanode-3', place: 'disk', remedy: 'log-rewritten' });
      await expect
        .poll(() => cluster.output('datanode-3').split('replaced the log by a snapshot').length - 1)
        .toBe(times);
    }
    await cluster.kill('datanode-3');
    await cluster.start('datanode-3');
    expect(cluster.output('datanode-3')).not.toContain('put aside');
    await cluster.replicated(3);
    await expectAll();
  });

  test('mid-log corruption at startup: the volume is quarantined, reported and re-replicated', async () => {
    await cluster.kill('datanode-2');
    flipInterior('datanode-2');
    const found = event('corruption-found');
    await cluster.start('datanode-2');
    expect(await found).toMatchObject({ node: 'datanode-2', place: 'disk', remedy: 'volume-quarantined' });
    await cluster.replicated(3);
    const folders = readdirSync(join(cluster.folder, 'datanode-2'));
    expect(folders.filter((name) => name.startsWith('records.damaged-'))).toHaveLength(1);
    await expectAll();
    for (let shard = 0; shard < 8; shard++) expect(await verify({ shard })).toMatchObject({ isSound: true });
  });

  test('a torn tail is truncated: the node keeps its identity and all acknowledged writes', async () => {
    await cluster.kill('datanode-1');
    const path = segmentOf('datanode-1');
    const entries = readFileSync(path).subarray(0, scanEntries(readFileSync(path)).validBytes);
    // A torn write: the length prefix exceeds the remaining bytes.
    writeFileSync(path, Buffer.concat([entries, Buffer.from([0, 0, 1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9])]), { flag: 'r+' });
    const store = /store=(\S+)/.exec(cluster.output('datanode-1'))?.[1];
    await cluster.start('datanode-1');
    expect(cluster.output('datanode-1')).toContain(`store=${store}`);
    expect(readFileSync(path).subarray(0, entries.length).equals(entries)).toBe(true);
    await cluster.replicated(3);
    await expectAll();
  });
});

describe('a headnode that lost its disk', () => {
  test('rebuilds the views from block reports', async () => {
    await cluster.kill('headnode');
    cluster.wipe('headnode');
    await cluster.start('headnode');
    await expectAll();
    expect((await put('kept/after', 'x')).status).toBe(201);
  });

  test('creates no new store on wiped datanodes, so the last replica can still be recovered', async () => {
    for (const node of ['headnode', ...DATANODES]) await cluster.kill(node);
    for (const node of ['headnode', 'datanode-1', 'datanode-2']) cluster.wipe(node);
    await cluster.start('headnode', { ORRERY_STORE_EXISTS: 'yes' });
    const lost = event('views-lost');
    await Promise.all(['datanode-1', 'datanode-2'].map((node) => cluster.start(node)));
    expect((await lost).waitingFor).toEqual(['all datanodes']);
    const nowKnown = event('views-lost');
    await cluster.start('datanode-3');
    expect((await nowKnown).waitingFor).toEqual(['datanode-1', 'datanode-2']);
    expect((await cluster.control('POST', '/control/unsafe-recovery', {})).status).toBe(202);
    await expectAll();
    await cluster.replicated(3);
  });

  test('responds 503 and names a missing member, until the operator requests unsafe recovery', async () => {
    await cluster.kill('datanode-2');
    await cluster.kill('headnode');
    cluster.wipe('headnode');
    await cluster.start('headnode');
    await expect
      .poll(async () => ((await (await cluster.request('/health')).json()) as { store: unknown }).store)
      .toEqual({ mode: 'linearizable', state: 'views-lost', waitingFor: ['datanode-2'] });
    expect((await cluster.request('/health')).status).toBe(503);
    const refused = await cluster.request('/records/kept/key-1');
    expect([refused.status, ((await refused.json()) as { code: string }).code]).toEqual([503, 'views-lost']);
    await cluster.start('master');
    const byMaster = await fetch(`${cluster.httpOf('master')}/records/kept/key-1`);
    expect([byMaster.status, ((await byMaster.json()) as { code: string }).code]).toEqual([503, 'views-lost']);
    const preview = await cluster.control('POST', '/control/unsafe-recovery', { preview: true });
    expect([preview.status, ((await preview.json()) as RecoveryResponse).doubtful.length]).toEqual([200, 8]);
    const rebuilt = event('views-rebuilt');
    const recovery = await cluster.control('POST', '/control/unsafe-recovery', {});
    expect(recovery.status).toBe(202);
    const { doubtful, lost } = (await recovery.json()) as RecoveryResponse;
    expect([doubtful.length, lost]).toEqual([8, []]);
    expect(await rebuilt).toMatchObject({ by: 'unsafe-recovery', doubtful });
    await expectAll();
    const found = await fetch(`${cluster.httpOf('master')}/records/kept/key-1`);
    expect([found.status, await found.text()]).toEqual([200, 'value of kept/key-1']);
    expect((await cluster.control('POST', '/control/unsafe-recovery', {})).status).toBe(409);
  });
});

test('eventual mode is reported in every response and in the snapshot', async () => {
  const eventual = new ProcessCluster({ ORRERY_SHARDS: '8', ORRERY_STORE_MODE: 'eventual' });
  onTestFinished(() => eventual.stop());
  await eventual.start('headnode');
  await Promise.all(['datanode-1', 'datanode-2'].map((node) => eventual.start(node)));
  await eventual.replicated(2);
  const written = await eventual.request('/records/kept', { method: 'PUT', body: 'x' });
  expect([written.headers.get('x-record-mode'), written.headers.get('x-record-replicas')?.split(',').length]).toEqual([
    'eventual',
    1,
  ]);
  for (const path of ['/records/kept', '/records?limit=2']) {
    expect((await eventual.request(path)).headers.get('x-record-mode')).toBe('eventual');
  }
  const [picture] = (await eventual.follow((line) => line.kind === 'picture')).slice(-1);
  expect(picture).toMatchObject({ store: { mode: 'eventual', state: 'serving', waitingFor: [] } });
});
