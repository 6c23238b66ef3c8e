/**
 * `npm run test:smoke`: tests the main workflow on the process runtime, through the command line, on any operating
 * system. Needs neither Docker nor a browser. With `-- --app <installed orrery command>` it checks a package instead:
 * start, spawn and kill a worker, quit. On Linux a package needs a display for that, such as `xvfb-run`.
 */
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { isWindows, retryWhileLocked } from '#containers/shared/platform.ts';
import { WAIT_TIMEOUT_MS } from '../../scripts/test/timeouts.ts';
import type { ClusterReport, NodeReport } from '#main/shared/command-line/cluster-report.ts';
import { EXIT } from '#main/shared/command-line/exit.ts';
import { callPanel } from '#main/shared/command-line/panel-client.ts';
import { NO_SIGSTOP, ProcessEngine } from '#main/cluster/process-engine/process-engine.ts';
import { describe, OrreryCommand, type Running } from './orrery-command.ts';

const CLUSTER = 'smoke';
const UP = ['up', '--engine', 'process', '--workers', '1', '--datanodes', '2', '--name', CLUSTER, '--json'];
/** Contains every byte value, to detect any conversion of line endings or encoding. */
const RECORD = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));

const { app } = parseArgs({ options: { app: { type: 'string' } } }).values;
// User folders often have spaces and accents.
const folder = await mkdtemp(path.join(os.tmpdir(), 'orrery smoke é-')).catch(() => {
  console.log('note    accented paths are not tested: this system cannot create them (Wine without a UTF-8 locale)');
  return mkdtemp(path.join(os.tmpdir(), 'orrery smoke -'));
});
const home = path.join(folder, 'home');
const orrery = new OrreryCommand(home, app);
const engine = new ProcessEngine({ home, bundlesFolder: '' });

type Cluster = { up: Running; master: string };

async function step<T>(name: string, action: () => Promise<T>): Promise<T> {
  const aborted = Promise.withResolvers<never>();
  const timer = setTimeout(() => aborted.reject(new Error(`timed out after ${WAIT_TIMEOUT_MS} ms`)), WAIT_TIMEOUT_MS);
  const onInterrupt = (): void => aborted.reject(new Error('interrupted'));
  process.once('SIGINT', onInterrupt);
  try {
    const result = await Promise.race([action(), aborted.promise]);
    console.log(`ok      ${name}`);
    return result;
  } catch (error) {
    console.log(`FAILED  ${name}`);
    throw error;
  } finally {
    clearTimeout(timer);
    process.off('SIGINT', onInterrupt);
  }
}

async function start(): Promise<Cluster> {
  const up = orrery.start(...UP);
  const { engine: runtime, endpoints } = JSON.parse(await up.firstLine()) as ClusterReport;
  assert.equal(runtime, 'process');
  assert.ok(endpoints);
  return { up, master: endpoints.master };
}

async function loadWindow(): Promise<void> {
  const link = await orrery.run('link');
  const signIn = await fetch(link, { redirect: 'manual' });
  const cookie = signIn.headers.get('set-cookie')?.split(';')[0] ?? '';
  const get = async (file: string): Promise<string> => {
    const response = await fetch(new URL(file, link), { headers: { cookie } });
    assert.equal(response.status, 200, `GET ${file}`);
    return response.text();
  };
  const script = /<script[^>]* src="([^"]+)"/.exec(await get('/'))?.[1];
  assert.ok(script, 'the page has no script');
  await get(script);
  assert.match(await get('/guide/courses/calculator.en.html'), /href="\.\.\/guide\.css"/);
}

async function processOf(name: string): Promise<{ state: string; exitCode: number | null }> {
  const found = (await engine.list()).find(({ node }) => node === name);
  assert.ok(found, `${name} has no process`);
  return { state: found.state, exitCode: found.exitCode };
}

async function spawnWorker(): Promise<string> {
  const { nodes } = JSON.parse(await orrery.run('spawn', 'worker', '--json')) as { nodes: NodeReport[] };
  const id = nodes[0]?.id ?? '';
  assert.equal((await processOf(id)).state, 'running');
  return id;
}

async function killWorker(id: string): Promise<void> {
  await orrery.run('kill', id);
  assert.equal((await processOf(id)).state, 'exited');
}

/** Checks that a stopped worker exits with code 0, which proves that it was not killed. */
async function stopGracefully(): Promise<void> {
  const id = await spawnWorker();
  await orrery.run('fault', 'stop', id);
  assert.deepEqual(await processOf(id), { state: 'exited', exitCode: 0 });
}

async function refusePause(): Promise<void> {
  const { code, stderr } = await orrery.start('fault', 'pause', 'worker-1', '--for', '1s').ended;
  assert.equal(code, EXIT.failed);
  assert.ok(stderr.includes(NO_SIGSTOP), stderr);
}

async function calculate({ master }: Cluster): Promise<void> {
  const response = await fetch(new URL('/submit-task?wait=60s', master), {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ payload: '4 * (2 + 3)' }),
  });
  assert.equal(String(((await response.json()) as { result: unknown }).result), '20');
}

async function storeRecord(): Promise<void> {
  const file = path.join(folder, 'stored.bin');
  await writeFile(file, RECORD);
  await orrery.run('records', 'put', 'smoke/bytes', '--file', file);
}

async function readRecord(): Promise<void> {
  const file = path.join(folder, 'read.bin');
  await orrery.run('records', 'get', 'smoke/bytes', '--out', file);
  assert.deepEqual(await readFile(file), RECORD);
}

async function runLoadTest(): Promise<void> {
  const args = ['load', '--rate', '20', '--shape', 'constant', '--duration', '2s', '--warmup', '0s', '--json'];
  const result = await orrery.start(...args).ended;
  // On a busy machine the run may be invalid, but every request must still succeed.
  assert.ok(result.code === EXIT.done || result.code === EXIT.invalid, describe(args, result));
  const { sent, ok, failed, invalid } = JSON.parse(result.stdout) as Record<string, unknown>;
  assert.ok(Number(sent) > 0, describe(args, result));
  assert.deepEqual({ ok, failed }, { ok: sent, failed: 0 });
  if (result.code === EXIT.invalid) console.log(`note    the load test is invalid: ${JSON.stringify(invalid)}`);
}

/**
 * Stop the cluster as the window's Stop button does, which makes `up` exit. Windows has no signal for a graceful stop.
 */
async function stop({ up, master }: Cluster): Promise<void> {
  await callPanel(home, 'cluster.stop', { keepAs: CLUSTER });
  const result = await up.ended;
  assert.equal(result.code, EXIT.done, describe(UP, result));
  assert.deepEqual(await engine.list(), []);
  await assert.rejects(fetch(master));
}

async function smoke(): Promise<void> {
  const cluster = await step('start a cluster', start);
  await step('serve the window and the guide', loadWindow);
  const worker = await step('spawn a worker', spawnWorker);
  await step('kill it', () => killWorker(worker));
  await step('calculate', () => calculate(cluster));
  if (app !== undefined) return step('quit', () => stop(cluster));
  await step('stop a worker gracefully', stopGracefully);
  if (isWindows()) await step('refuse a pause, with the reason', refusePause);
  await step('store a record', storeRecord);
  await step('run a load test', runLoadTest);
  await step('stop the cluster', () => stop(cluster));
  const restarted = await step('restart it', start);
  await step('read the record', readRecord);
  await step('quit', () => stop(restarted));
}

try {
  await smoke();
} catch (error) {
  process.exitCode = 1;
  console.error(error);
  for (const { stderr } of await orrery.interrupt()) console.error(stderr);
} finally {
  await engine.clean();
  await engine.close();
  await retryWhileLocked(() => rm(folder, { recursive: true, force: true }));
}
