/**
 * Generates data with this release, for the upgrade tests of later ones. Usage: `node scripts/generate/old-data.ts
 * e2e/old-data/<commit>.tgz`. Fills a named cluster on the process engine until the datanodes, master and headnode
 * have compacted their logs into snapshots. The archive holds the data folder (`home`), a recording, and this release's
 * responses for that data (`expected.json`). Takes several minutes.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { defaultSettings } from '#containers/cluster/master/queue/settings.ts';
import type { OlderResponses } from '#containers/cluster/older-data.testing.ts';
import type { RecordListResponse } from '#containers/cluster/protocol/records.ts';
import type { Client } from '#contract/contract.ts';
import { recordRun } from '#contract/record-run.ts';
import { writeRecording } from '#contract/recording.ts';
import { gatherRun } from '#core/shared/load/gather-run.ts';
import { completePlan } from '#core/shared/load/load-plan.ts';
import { createClusterFiles } from '#main/cluster/supervisor/cluster-files.ts';
import { localClient } from '#main/shared/command-line/panel-client.ts';
import { startAndWait } from '#main/shared/system/wait-for.ts';
import { createPanel } from '#main/app/panel/panel.ts';

const NAME = 'kept';
const DATANODES = 3;
/** Enough bytes to make a datanode take a snapshot, with a margin. */
const REWRITTEN_BYTES = 72 * 1024 * 1024;
const VALUE_BYTES = 256 * 1024;
/** Log entries between snapshots. */
const MASTER_ENTRIES = defaultSettings(1_000).snapshotEvery;
const HEADNODE_ENTRIES = 10_000;
const SNAPSHOTS_LIMIT_MS = 60_000;

type Send = (method: string, target: string, body?: unknown, headers?: Record<string, string>) => Promise<Response>;

const [archive] = process.argv.slice(2);
if (archive === undefined) throw new Error('usage: node scripts/generate/old-data.ts <archive.tgz>');
process.env['ORRERY_WEATHER_SOURCE'] = 'demo';
const folder = mkdtempSync(path.join(tmpdir(), 'orrery-old-data-'));
const home = path.join(folder, 'home');
const panel = await createPanel({ home, host: 'web' });
const client = localClient(panel.handlers);
try {
  const options = { engine: 'process', name: NAME, workers: 2, datanodes: DATANODES } as const;
  await startAndWait(client, options, new AbortController().signal);
  const [file] = createClusterFiles(path.join(home, 'clusters')).all();
  if (file === undefined) throw new Error('the cluster has no file');
  const sendTo =
    (port: number): Send =>
    async (method, target, body, own = {}) => {
      const isJson = body !== undefined && !(body instanceof Uint8Array);
      const headers = { ...(isJson && { 'Content-Type': 'application/json' }), Authorization: `Bearer ${file.secret}` };
      const sent = { method, headers: { ...headers, ...own }, body: isJson ? JSON.stringify(body) : (body ?? null) };
      const answer = await fetch(`http://127.0.0.1:${port}${target}`, sent);
      if (!answer.ok) throw new Error(`${method} ${target}: ${answer.status} ${await answer.text()}`);
      return answer;
    };
  const [master, headnode] = [sendTo(file.ports.master), sendTo(file.ports.headnode)];
  await fill(master, headnode);
  writeFileSync(path.join(folder, 'expected.json'), JSON.stringify(await describe(master, headnode), null, 1));
} finally {
  client.close();
  await panel.close();
}
for (const file of globSync('panel.*', { cwd: home })) rmSync(path.join(home, file));
execFileSync('tar', ['-C', folder, '-I', 'gzip -9', '-cf', path.resolve(archive), '.']);
rmSync(folder, { recursive: true });

/** Calls `work(n)` for n from 0 to `count` − 1, 32 at a time. */
async function repeat(count: number, work: (n: number) => Promise<Response>): Promise<void> {
  let next = 0;
  const lane = async () => {
    while (next < count) await (await work(next++)).arrayBuffer();
  };
  await Promise.all(Array.from({ length: 32 }, lane));
}

async function fill(master: Send, headnode: Send): Promise<void> {
  await student(master);
  await setUp(client);
  await storeRecords(headnode);
  await queueTasks(master);

  // Fill the logs with settings changes, which add log entries but no other data.
  await repeat(HEADNODE_ENTRIES, (n) => headnode('POST', '/control/detector', { thresholdRoute: 8 + (n % 2) }));
  await repeat(MASTER_ENTRIES, (n) => master('POST', '/control/lines', { quitStops: n % 2 === 0 }));
  await client.call('lines.set', { quitStops: true });

  const value = Buffer.alloc(VALUE_BYTES, 'orrery ');
  await repeat(Math.ceil(REWRITTEN_BYTES / VALUE_BYTES), () => headnode('PUT', '/records/rewritten', value));
  const giveUpAtMs = Date.now() + SNAPSHOTS_LIMIT_MS;
  while (globSync('volumes/**/*.snapshot', { cwd: home }).length < 2 + DATANODES) {
    if (Date.now() > giveUpAtMs) throw new Error('a node has made no snapshot');
    await delay(200);
  }

  // Written after the snapshots, so these stay in the log.
  await repeat(100, (n) => headnode('PUT', `/records/many%2F${n}`, Buffer.from(`value ${n}`)));
  const plan = completePlan({
    loop: { kind: 'open', rate: 20, shape: { kind: 'poisson' } },
    durationMs: 2_000,
    seed: 'old',
  });
  const { run } = await client.call('load.start', { plan, name: 'small load', allowRemote: null });
  await gatherRun(run, (signal) => client.stream('load.follow', undefined, signal));
  for (const city of ['Oslo', 'Paris']) await client.call('weather.look-up', { city, source: 'demo' });
  const slow = { kind: 'work', payload: { serviceMs: 60_000 } };
  await repeat(20, (n) => master('POST', '/submit-task', { ...slow, task_id: `waiting-${n}` }));
  const ending = new AbortController();
  setTimeout(() => ending.abort(), 1_000);
  const recorded = await recordRun(client, { ending, onFull: () => undefined });
  writeFileSync(path.join(folder, 'run.orrery'), gzipSync(writeRecording({ name: 'run', ...recorded })));
}

/** Register a student's worker, so that the journal contains its protocol steps. */
async function student(master: Send): Promise<void> {
  const server = createServer((_, response) => response.end('{}')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  await master('POST', '/register-slave', {
    webhook_url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
  server.close();
  server.closeAllConnections();
}

async function setUp({ call }: Client): Promise<void> {
  await call('detector.set', { monitor: 'master', thresholdRoute: 9 });
  await call('balancer.set', { policy: 'round-robin' });
  await call('orders.set', { secondsMin: 1, secondsMax: 2 });
  const bounds = { minimum: 2, maximum: 4, standby: 0 };
  await call('autoscaler.set', { enabled: false, policy: 'threshold', thresholdMs: 300, ...bounds });
  await call('settings.write', { name: 'theme', value: 'dark' });
}

async function storeRecords(headnode: Send): Promise<void> {
  const put = (key: string, value: string | Uint8Array, type = 'text/plain') =>
    headnode('PUT', `/records/${encodeURIComponent(key)}`, Buffer.from(value), { 'Content-Type': type });
  await put('東京 🍎', 'Äpfel');
  await put('a//b%2F\tc', 'odd key');
  await put('k'.repeat(512), 'longest key');
  await put('empty', '');
  const everyByte = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  await put('binary', everyByte, 'application/octet-stream');
  for (const version of [1, 2, 3]) await put('three versions', `version ${version}`);
  await put('deleted', 'gone');
  await headnode('DELETE', '/records/deleted');
}

async function queueTasks(master: Send): Promise<void> {
  await master('POST', '/submit-task?wait=10s', { payload: '6 * 7', task_id: 'done' });
  await master('POST', '/submit-task?wait=10s', { payload: '1 / 0', task_id: 'failed' });
  const tasks = [{ payload: '1 + 1' }, { payload: '2 + 2' }];
  await master('POST', '/tasks/batch', { batch_id: 'complete', name: 'two sums', tasks });
  await master('POST', '/create_task/', [{ fruit: 'apple' }, { fruit: 'pear' }]);
  await master('POST', '/submit-task', { payload: '3 + 4' }, { 'Idempotency-Key': 'sent twice' });
}

async function describe(master: Send, headnode: Send): Promise<OlderResponses> {
  const get = async <Answer>(ask: Send, target: string) => (await (await ask('GET', target)).json()) as Answer;
  const { records } = await get<RecordListResponse>(headnode, '/records?limit=1000');
  const described = records.map(async ({ key }) => {
    const answer = await headnode('GET', `/records/${encodeURIComponent(key)}`);
    const bytes = await answer.bytes();
    const [etag = '', type = ''] = ['etag', 'content-type'].map((name) => answer.headers.get(name) ?? '');
    return { key, etag, type, length: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
  });
  return {
    commit: execFileSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' }).trim(),
    records: await Promise.all(described),
    tasks: await get(master, '/tasks?limit=1000'),
    batches: await get(master, '/batches'),
    detector: await get(master, '/control/detector'),
    headnodeDetector: await get(headnode, '/control/detector'),
    orders: await client.call('orders.set', {}),
    balancer: await get(master, '/control/balancer'),
    autoscaler: await get(master, '/control/autoscaler'),
    settings: await client.call('settings.read', undefined),
    weather: await client.call('weather.seen', undefined),
    runs: await client.call('load.list', undefined),
  };
}
