/** Databases with known guarantees, under settings that uphold them and settings that do not. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { guaranteeSchema } from '#core/shared/guarantees/guarantee.ts';
import type { Violation } from '#core/shared/guarantees/guarantee-result.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { sendRedisCommand } from './redis-client.ts';
import { EtcdCluster } from './etcd.testing.ts';
import { CuttableProxy } from './link.testing.ts';
import { hostConnection } from './connection.ts';
import { watchGuarantee } from './watch-guarantee.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-databases-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe('etcd with a member cut off', { tags: ['etcd'] }, () => {
  let etcd: EtcdCluster;
  beforeEach(async () => {
    etcd = await EtcdCluster.start(folder);
    await whole();
  });
  /** Resolves when every member knows the leader. */
  const whole = () =>
    expect.poll(async () => (await etcd.status()).filter((status) => status?.leader !== undefined).length).toBe(3);
  afterEach(() => etcd.close());

  const watch = (isSerializable: boolean, onViolation: (violation: Violation) => void) => {
    const read = JSON.stringify({ key: '{key:base64}', serializable: isSerializable });
    const guarantee = guaranteeSchema.parse({
      kind: 'register',
      name: 'the last value is read',
      target: etcd.urls,
      clients: 6,
      keys: 3,
      rate: 200,
      timeout: '500ms',
      write: { request: 'POST /v3/kv/put', body: '{"key": "{key:base64}", "value": "{value:base64}"}' },
      read: { request: 'POST /v3/kv/range', body: read, value: 'kvs.0.value', encoding: 'base64' },
    });
    return watchGuarantee(guarantee, { connect: async (url) => hostConnection(url), seed: 1, onViolation });
  };
  const revision = async () => Math.max(...(await etcd.status()).map((status) => Number(status?.header.revision ?? 0)));

  test('serializable reads are stale', async () => {
    const found = Promise.withResolvers<Violation>();
    // Isolate first: a busy follower lags anyway, and the writes stop at the first stale read.
    await etcd.isolateFollower();
    const watching = watch(true, found.resolve);
    const { sentence, operations } = await found.promise;
    expect(sentence).toMatch(/^client \d (read \d+|found nothing) after /);
    expect(operations.at(-1)?.call).toContain('"serializable":true');
    expect((await watching.stop()).verdict).toBe('broken');
  });

  test('linearizable reads are not', async () => {
    const watching = watch(false, () => undefined);
    await expect.poll(revision).toBeGreaterThan(20);
    await etcd.isolateFollower();
    const before = await revision();
    await expect.poll(revision).toBeGreaterThan(before + 50);
    etcd.heal();
    await whole();
    const result = await watching.stop();
    expect(result).toMatchObject({ verdict: 'kept', violation: null });
    expect(result.unknownOutcomes).toBeGreaterThan(0);
  });
});

describe('Redis', { tags: ['redis'] }, () => {
  const children: ChildProcess[] = [];
  afterEach(() => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
  });

  async function start(...words: string[]): Promise<URL> {
    const port = await freePort();
    const common = ['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--dir', folder];
    children.push(spawn('redis-server', [...common, ...words], { stdio: 'ignore' }));
    return new URL(`redis://127.0.0.1:${port}`);
  }
  const info = async (url: URL, what: RegExp): Promise<string> => {
    const { outcome } = await sendRedisCommand(url, ['INFO'], WAIT_TIMEOUT_MS);
    return outcome.kind === 'done' ? (what.exec(String(outcome.values))?.[1] ?? '') : '';
  };

  test('a failover loses what was not replicated yet', async () => {
    const primary = await start();
    const link = await CuttableProxy.open(Number(primary.port));
    const replica = await start('--replicaof', '127.0.0.1', String(link.port));
    await expect.poll(() => info(replica, /master_link_status:(\w+)/)).toBe('up');
    let current = primary;
    const found = Promise.withResolvers<Violation>();
    const guarantee = guaranteeSchema.parse({
      kind: 'set',
      name: 'members stay',
      target: 'cache:6379',
      rate: 200,
      timeout: '500ms',
      add: { request: 'SADD {key} {value}' },
      read: { request: 'SMEMBERS {key}' },
    });
    const watching = watchGuarantee(guarantee, {
      connect: async () => hostConnection(current.href),
      seed: 1,
      onViolation: found.resolve,
    });
    const offset = async () => Number(await info(primary, /master_repl_offset:(\d+)/));
    await expect.poll(offset).toBeGreaterThan(1_000);
    link.cut(/^/);
    const before = await offset();
    await expect.poll(offset).toBeGreaterThan(before + 1_000);
    children[0]?.kill('SIGKILL');
    await sendRedisCommand(replica, ['REPLICAOF', 'NO', 'ONE'], WAIT_TIMEOUT_MS);
    current = replica;
    const { sentence, operations } = await found.promise;
    expect(sentence).toMatch(
      /^client \d did not find \d+ after (adding it had been acknowledged|client \d had found it)\.$/,
    );
    expect(operations).toHaveLength(2);
    expect((await watching.stop()).verdict).toBe('broken');
    link.close();
  });
});
