/**
 * A real full disk (ENOSPC). One datanode keeps its volume on a small tmpfs, mounted in a namespace that needs no root.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RecordPutResponse } from '../protocol/records.ts';
import { ProcessCluster } from './store-processes.testing.ts';

const SIZE_BYTES = 24 * 1024 * 1024;
const FULL = 'datanode-3';
/** Enough keys to cover every shard. */
const keys = Array.from({ length: 16 }, (_, at) => `kept/k${at}`);

const cluster = new ProcessCluster({ ORRERY_SHARDS: '8' }, (node) => {
  if (node !== FULL) return [];
  const mount = `mkdir -p "$ORRERY_DATA" && mount -t tmpfs -o size=${SIZE_BYTES} none "$ORRERY_DATA" && exec "$0" "$@"`;
  return ['unshare', '--user', '--map-root-user', '--mount', 'sh', '-c', mount];
});

beforeAll(async () => {
  await cluster.start('headnode');
  await Promise.all(['datanode-1', 'datanode-2', FULL].map((node) => cluster.start(node)));
  await cluster.replicated(3);
});
afterAll(() => cluster.stop());

async function put(key: string, body: string): Promise<RecordPutResponse> {
  for (;;) {
    const response = await cluster.request(`/records/${key}`, { method: 'PUT', body });
    if (response.ok) return (await response.json()) as RecordPutResponse;
    // A full primary refuses writes until another datanode is primary.
    expect([response.status, ((await response.json()) as { code: string }).code]).toEqual([507, 'disk-full']);
  }
}

test(
  'a node with a full disk is reported and removed from the views, loses no acknowledged write, and rejoins once space is freed',
  { tags: ['namespaces'] },
  async () => {
    for (const key of keys) await put(key, 'before');
    const trouble = await cluster.listen('disk-trouble', FULL);
    // Fill its file system from outside the namespace.
    const ballast = join(`/proc/${cluster.pid(FULL)}/root`, cluster.folder, FULL, 'ballast');
    expect(() => writeFileSync(ballast, new Uint8Array(SIZE_BYTES))).toThrow('ENOSPC');
    for (const key of keys) {
      const { replicas } = await put(key, 'after '.repeat(2_000));
      expect(replicas.length).toBeGreaterThanOrEqual(2);
    }
    expect(await trouble()).toMatchObject({ code: 'disk-full' });
    await cluster.replicated(2);
    for (const key of keys) {
      expect(await (await cluster.request(`/records/${key}`)).text()).toBe('after '.repeat(2_000));
      expect((await put(key, 'later')).replicas).not.toContain(FULL);
    }
    rmSync(ballast);
    await cluster.ended(FULL);
    await cluster.start(FULL);
    await cluster.replicated(3);
    expect((await put('kept/k0', 'last')).replicas).toHaveLength(3);
  },
);
