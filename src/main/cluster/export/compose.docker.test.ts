/**
 * An exported cluster runs under Compose without a panel: startup, requests, failures and teardown.
 * @module-tag postgres
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { findComposeTool, type ComposeTool } from '../../compose/project/compose-tool.ts';
import { dockerTestEngine, type DockerTestEngine } from '../../shared/engine/docker/docker-engine.testing.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { POSTGRES } from '#core/cluster/export/exported-cluster.ts';
import { exportCluster } from './export-cluster.ts';
import { buildPostgresImage, CITIES_QUERY } from './postgres-image.testing.ts';
import { PROGRAM_POLL, WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const run = promisify(execFile);
const AWAIT = { timeout: WAIT_TIMEOUT_MS, interval: 200 };
let own: DockerTestEngine;
let tool: ComposeTool;
let folder = '';
let postgresImage = '';
let ports = { master: 0, headnode: 0 };

beforeAll(async () => {
  own = await dockerTestEngine();
  tool = await findComposeTool();
  folder = await mkdtemp(path.join(os.tmpdir(), 'orrery-compose-'));
  ports = { master: await freePort(), headnode: await freePort() };
  const files = await exportCluster(
    { format: 'compose', workers: 1, datanodes: 2, postgres: true },
    {
      docker: () => Promise.resolve(own.engine),
      running: null,
      settings: () =>
        Promise.resolve({
          ORRERY_SHARDS: '4',
          ORRERY_REPLICAS: '2',
          ORRERY_HEARTBEAT_INTERVAL_MS: '200',
          ORRERY_WEATHER_SOURCE: 'demo',
        }),
    },
  );
  postgresImage = await buildPostgresImage(`orrery-test-postgres:${own.unique}`);
  for (const { name, text } of files) {
    // The network is named after the cluster, so concurrent clusters need unique names.
    const apart = text.replace('name: orrery-lab', `name: orrery-test-${own.unique}`);
    await writeFile(path.join(folder, name), apart.replace(POSTGRES.image, postgresImage));
  }
  await compose('up', '-d');
});

afterAll(async () => {
  await compose('down', '-v').catch(() => undefined);
  await run('docker', ['rmi', postgresImage]).catch(() => undefined);
  await own.end();
  await rm(folder, { recursive: true, force: true });
});

function compose(...args: string[]): Promise<void> {
  const env = { ORRERY_MASTER_PORT: String(ports.master), ORRERY_HEADNODE_PORT: String(ports.headnode) };
  return tool.run({ folder, files: [] }, args, { project: `orrery-test-${own.unique}`, env });
}

const master = (route: string, init?: RequestInit) => fetch(`http://127.0.0.1:${ports.master}${route}`, init);

async function calculate(payload: string): Promise<{ status: string; result: unknown }> {
  const response = await master('/submit-task?wait=120s', { method: 'POST', body: JSON.stringify({ payload }) });
  expect(response.status).toBe(200);
  return (await response.json()) as { status: string; result: unknown };
}

test('runs a task, keeps a record across a kill, stores weather in PostgreSQL, and leaves nothing behind', async () => {
  await vi.waitFor(async () => {
    const health = (await (await master('/health')).json()) as { workers?: unknown };
    expect(JSON.stringify(health)).toMatch(/"ready":1/);
  }, AWAIT);
  expect(await calculate('4 * (2 + 3)')).toMatchObject({ status: 'done', result: '20' });
  await vi.waitFor(async () => {
    const put = await master('/records/greeting', { method: 'PUT', body: 'hello' });
    expect([200, 201]).toContain(put.status);
  }, AWAIT);

  await compose('kill', 'master', 'datanode-1');
  await compose('up', '-d');
  await vi.waitFor(async () => {
    const read = await master('/records/greeting');
    expect([read.status, await read.text()]).toEqual([200, 'hello']);
  }, AWAIT);
  await vi.waitFor(async () => expect(await calculate('6 * 7')).toMatchObject({ result: '42' }), AWAIT);

  // While the datanodes recover, a reading may be cached without being stored. Other coordinates bypass the cache.
  let attempts = 0;
  await vi.waitFor(async () => {
    const weather = await master(`/weather?city=Paris&lat=48.85&lon=${2.35 + attempts++ / 100}`);
    expect([weather.status, await weather.json()]).toMatchObject([200, { record: expect.stringContaining('paris') }]);
  }, AWAIT);
  const database = `orrery-test-${own.unique}-postgres-1`;
  await vi.waitFor(
    async () => expect((await run('docker', ['exec', database, ...CITIES_QUERY])).stdout).toBe('Paris\n'),
    PROGRAM_POLL,
  );

  await compose('down', '-v');
  const label = `label=com.docker.compose.project=orrery-test-${own.unique}`;
  for (const what of [
    ['ps', '-aq'],
    ['volume', 'ls', '-q'],
    ['network', 'ls', '-q'],
  ])
    expect((await run('docker', [...what, '--filter', label])).stdout, what.join(' ')).toBe('');
});
