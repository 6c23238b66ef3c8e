/** A project is visible while it starts; the previous cluster remains until the project is fully up. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { FakeCluster } from '../../cluster/supervisor/fake-cluster.testing.ts';
import { findEngine } from '../../app/find-engine.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { createPanel, type Panel } from '../../app/panel/panel.ts';
import { snapshotOf, ready, start, until } from '../../app/panel/panel.testing.ts';
import { docker } from '../tap/tapped-project.testing.ts';

const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-opening-'));
const name = path.basename(home).toLowerCase();
const folder = path.join(home, name);
const bundlesFolder = path.resolve(import.meta.dirname, '../../../../out/containers');
const own = new FakeCluster();
let panel: Panel;

beforeAll(async () => {
  mkdirSync(folder);
  shareCache(home);
  panel = await createPanel({
    home: path.join(home, 'panel'),
    host: 'web',
    findEngine: (choice) =>
      choice === 'docker' ? findEngine('docker', { home, bundlesFolder }) : Promise.resolve(own.engine),
  });
  await start(panel, { name: 'lab' });
  await ready(panel);
});
afterAll(async () => {
  await panel.close();
  await own.close();
  rmSync(home, { recursive: true, force: true });
});

/** `check` is the command of the store's health check. */
function writeProject(check: string, intervalS: number): void {
  const service =
    'image: "${ORRERY_IMAGE}", init: true, network_mode: none, entrypoint: [/usr/local/bin/node, -e, "setInterval(Date, 1e9)"]';
  const healthcheck = `{ test: ${check}, interval: ${intervalS}s, retries: 1 }`;
  const store = `store: { ${service}, healthcheck: ${healthcheck} }`;
  const api = `api: { ${service}, depends_on: { store: { condition: service_healthy } } }`;
  writeFileSync(path.join(folder, 'compose.yaml'), `services:\n  ${store}\n  ${api}\n`);
}

const { signal } = new AbortController();
const open = () => panel.handlers['projects.open']({ path: folder }, { actor: 'user', signal });
const statesOf = async () =>
  Object.fromEntries((await snapshotOf(panel)).nodes.map(({ node, state }) => [node, state]));
const containers = () => docker('ps', '--all', '--quiet', '--filter', `label=com.docker.compose.project=${name}`);

test('cancelling a start removes the project and resumes the previous cluster', async () => {
  const { cluster } = await snapshotOf(panel);
  writeProject('[CMD, /bin/true]', 600);
  const opening = expect(open()).rejects.toMatchObject({ code: 'compose-cancelled' });
  await until(panel, ({ nodes }) => nodes.some(({ node, state }) => node === 'store' && state === 'starting'));
  expect(await statesOf()).toEqual({ api: 'wanted', store: 'starting' });
  expect(await panel.handlers['projects.close']({ then: 'as-before' })).toEqual({ project: name, end: 'down' });
  await opening;
  expect(await containers()).toBe('');
  const back = await until(panel, ({ phase, project }) => phase === 'running' && project === null);
  expect(back).toMatchObject({ cluster, startFailure: null });
});

test('a partly started project stays open for inspection until an update fixes it', async () => {
  writeProject('[CMD, /usr/local/bin/node, -e, "throw Error(`no disk`)"]', 1);
  await expect(open()).rejects.toMatchObject({ code: 'compose-failed', message: expect.stringContaining('no disk') });
  expect(await snapshotOf(panel)).toMatchObject({ phase: 'running', startFailure: { code: 'compose-failed' } });
  expect(await statesOf()).toEqual({ api: 'wanted', store: 'suspect' });
  expect(await own.engine.list()).not.toEqual([]);
  writeProject('[CMD, /usr/local/bin/node, -e, ""]', 1);
  expect(await open()).toMatchObject({ updated: true, changes: { recreated: ['store'], started: ['api'] } });
  expect(await snapshotOf(panel)).toMatchObject({ phase: 'running', startFailure: null });
  expect(await statesOf()).toEqual({ api: 'ready', store: 'ready' });
  expect(await own.engine.list()).toEqual([]);
  // The previous cluster has a name, so its data is kept.
  expect(await panel.handlers['cluster.kept'](undefined)).toMatchObject([{ name: 'lab' }]);
  // A project that is closed during an update stays down.
  writeProject('[CMD, /bin/true]', 600);
  const updating = expect(open()).rejects.toMatchObject({ code: 'compose-cancelled' });
  await until(panel, ({ nodes }) => nodes.some(({ node, state }) => node === 'store' && state === 'starting'));
  await panel.handlers['projects.close']({ then: 'as-before' });
  await updating;
  expect(await containers()).toBe('');
});

test('captures the calls of a job that exits within a second, and runs a seed job once', async () => {
  const run = (code: string) =>
    `image: "\${ORRERY_IMAGE}", init: true, entrypoint: [/usr/local/bin/node, -e, "${code}"]`;
  const store = "require('http').createServer((_, answer) => answer.end()).listen(80)";
  // The store may need a moment to listen.
  const job = "const ask = () => fetch('http://store').then(() => process.exit(), () => setTimeout(ask, 20)); ask()";
  const seeded = 'depends_on: { seed: { condition: service_completed_successfully } }';
  const services = `  seed: { ${run("console.log('seeded')")} }\n  store: { ${run(store)}, ${seeded} }\n  job: { ${run(job)}, depends_on: [store] }\n`;
  writeFileSync(path.join(folder, 'compose.yaml'), `services:\n${services}`);
  await open();
  // Attempts that the store refused before it listened count as failed requests.
  const connections = async () =>
    (await panel.handlers['projects.connections'](undefined)).map(({ from, to, port, requests, failed }) => ({
      from,
      to,
      port,
      succeeded: requests - failed,
    }));
  await expect.poll(connections).toEqual([{ from: 'job', to: 'store', port: 80, succeeded: 1 }]);
  expect(await docker('logs', `${name}-seed-1`)).toBe('seeded');
  const { nodes } = await snapshotOf(panel);
  expect(nodes.find(({ node }) => node === 'job')?.service?.dependsOn).toMatchObject([{ service: 'store' }]);
  expect(await docker('ps', '--format', '{{.Names}}')).toContain(`orrery-tap-${name}-store-1-`);
  await panel.handlers['projects.close']({ then: 'as-before' });
});
