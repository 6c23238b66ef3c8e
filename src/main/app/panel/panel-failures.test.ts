/** The panel when a dependency fails: the engine, the data folder, or a kept cluster's volumes. */
import { renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { openSystem } from '../../shared/scenario/open-system.ts';
import { createClusterFiles } from '../../cluster/supervisor/cluster-files.ts';
import { homeIn } from '../../shared/home.ts';
import { PanelBench, bodies, snapshotOf, past, ready, start, stateIs, until } from './panel.testing.ts';
import { WAIT_TIMEOUT_MS } from '../../../../scripts/test/timeouts.ts';

let bench: PanelBench;

beforeEach(() => {
  bench = new PanelBench();
});
afterEach(() => bench.close());

test('an orderly restart of the engine brings every node back', async () => {
  const panel = await bench.open();
  const { cluster } = await start(panel);
  const { nodes } = await ready(panel);
  // An engine that is shutting down stops its containers first, and reports their exits.
  for (const { node } of nodes) bench.fake.engine.crash({ cluster, node }, 0);
  await until(panel, stateIs('datanode-2', 'dead'));
  bench.fake.engine.lose();
  await until(panel, (snapshot) => snapshot.engineLost !== null);
  bench.fake.engine.restore();
  const snapshot = await until(panel, (now) => now.nodes.every(({ state }) => state === 'ready'));
  expect(snapshot.nodes).toHaveLength(6);
});

test('a node that the user killed stays down after an engine restart', async () => {
  const panel = await bench.running();
  await panel.handlers['nodes.kill']({ nodes: ['worker-1'] });
  bench.fake.engine.lose();
  await until(panel, (snapshot) => snapshot.engineLost !== null);
  bench.fake.engine.restore();
  const snapshot = await until(panel, (now) => now.engineLost === null);
  expect(stateIs('worker-1', 'dead')(snapshot)).toBe(true);
});

test('an unwritable data folder is reported, and the cluster keeps running', async () => {
  const panel = await bench.running();
  const clusters = path.join(bench.home, 'clusters');
  // Even root cannot use a file as a folder.
  renameSync(clusters, `${clusters}.away`);
  writeFileSync(clusters, '');
  await panel.handlers['nodes.kill']({ nodes: ['worker-1'] });
  expect((await until(panel, (now) => now.journalTrouble !== null)).journalTrouble).toContain(
    process.platform === 'win32' ? 'ENOENT' : 'ENOTDIR',
  );
  await panel.handlers['nodes.respawn']({ nodes: ['worker-1'] });
  await until(panel, stateIs('worker-1', 'ready'));
  renameSync(clusters, `${clusters}.file`);
  renameSync(`${clusters}.away`, clusters);
  await panel.handlers['nodes.spawn']({ role: 'worker', count: 1 });
  await until(panel, (now) => now.journalTrouble === null && stateIs('worker-3', 'ready')(now));
});

test('a start with an unwritable data folder fails with home-unwritable', async () => {
  const panel = await bench.open();
  const clusters = path.join(bench.home, 'clusters');
  renameSync(clusters, `${clusters}.away`);
  writeFileSync(clusters, '');
  await expect(start(panel)).rejects.toMatchObject({ code: 'home-unwritable' });
  // A window that did not start the cluster sees the reason too.
  expect((await snapshotOf(panel)).startFailure).toMatchObject({ code: 'home-unwritable' });
  renameSync(clusters, `${clusters}.file`);
  renameSync(`${clusters}.away`, clusters);
});

test('a kept cluster reports lost volumes when it starts', async () => {
  const panel = await bench.open();
  const { cluster } = await start(panel, { name: 'lab' });
  await ready(panel);
  await panel.handlers['cluster.stop']({ keepAs: 'lab' });
  await start(panel, { name: 'lab' });
  await ready(panel);
  expect(await bodies(panel, 'volumes-lost')).toEqual([]);
  await panel.handlers['cluster.stop']({ keepAs: 'lab' });
  await bench.fake.engine.removeCluster(cluster, { keepVolumes: false });
  await start(panel, { name: 'lab' });
  await ready(panel);
  expect(await bodies(panel, 'volumes-lost')).toMatchObject([{ name: 'lab', lost: 4, of: 4 }]);
});

test('a kept cluster remembers that its record store exists, until all its volumes are removed', async () => {
  const panel = await bench.open();
  const files = createClusterFiles(homeIn(bench.home).clusters);
  const restart = async () => {
    await start(panel, { name: 'lab' });
    await ready(panel);
    await panel.handlers['cluster.stop']({ keepAs: 'lab' });
    return files.all()[0] ?? expect.fail('no cluster file');
  };
  const kept = await restart();
  files.save({ ...kept, storeExists: true });
  expect((await restart()).storeExists).toBe(true);
  await bench.fake.engine.removeCluster(kept.cluster, { keepVolumes: false });
  expect((await restart()).storeExists).toBeUndefined();
});

test('nodes that exit right after starting are reported with their last log lines', async () => {
  for (const node of ['master', 'headnode', 'worker-1', 'worker-2', 'datanode-1', 'datanode-2'])
    bench.fake.crashing.add(node);
  const panel = await bench.open();
  await start(panel);
  await until(panel, ({ nodes }) => nodes.some(({ trouble }) => trouble?.code === 'node-crashes'));
  const [failure] = await bodies(panel, 'node-failed');
  expect(failure?.reason).toMatch(/exited 3 times in a row .* code 127\..*loading shared libraries: libstdc\+\+/);
  bench.fake.crashing.clear();
  await until(panel, ({ monitors }) => monitors.master && monitors.headnode);
  expect((await snapshotOf(panel)).engineLost).toBeNull();
});

test("closing the panel during a doctor check removes the check's temporary node", async () => {
  const panel = await bench.open();
  await bench.fake.engine.prepare(() => {});
  bench.fake.crashing.add('headnode');
  const last = (async () => {
    let latest: MachineCheck | null = null;
    for await (const check of panel.handlers['host.doctor'](undefined, new AbortController().signal)) latest = check;
    return latest;
  })();
  await expect.poll(() => bench.fake.engine.calls).toContain('launch headnode');
  await panel.close();
  expect(await bench.fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  expect(await last).toMatchObject({ id: 'trial', ok: 'unknown' });
});

test('a cluster that never started is not kept under its name', async () => {
  const panel = await bench.open();
  const { engine } = bench.fake;
  const prepare = engine.prepare.bind(engine);
  engine.prepare = () => Promise.reject(new OrreryError('image-build-failed', { reason: 'no space left' }));
  await expect(start(panel, { name: 'lab', datanodes: 9 })).rejects.toMatchObject({ code: 'image-build-failed' });
  expect(await panel.handlers['cluster.kept'](undefined)).toEqual([]);
  engine.prepare = prepare;
  await start(panel, { name: 'lab', datanodes: 1 });
  expect((await ready(panel)).nodes.filter(({ role }) => role === 'datanode')).toHaveLength(1);
});

test('closing the panel fails if cluster resources remain', async () => {
  const panel = await bench.running();
  bench.fake.engine.removeCluster = () => Promise.resolve();
  await expect(panel.close()).rejects.toMatchObject({
    code: 'engine-failed',
    message: expect.stringContaining('6 nodes'),
  });
});

test("a scenario never writes the user's settings, so a crash while it opens cannot leave any behind", async () => {
  const panel = await bench.open();
  const { engine } = bench.fake;
  const launch = engine.launch.bind(engine);
  const seen: unknown[] = [];
  engine.launch = async (spec) => {
    seen.push([spec.env['ORRERY_STORE_MODE'], await panel.handlers['settings.read'](undefined)]);
    return launch(spec);
  };
  const client = localClient(panel.handlers, 'scenario');
  const open = { engine: 'auto', workers: 1, datanodes: 1, store: 'eventual' } as const;
  await openSystem(client, open, { folder: null, signal: AbortSignal.timeout(WAIT_TIMEOUT_MS) });
  expect(seen.length).toBeGreaterThan(3);
  expect(seen).toEqual(seen.map(() => ['eventual', {}]));
});

test('retries a failing engine call with increasing backoff', async () => {
  const panel = await bench.running();
  bench.fake.engine.remove = () => Promise.reject(new OrreryError('engine-failed', { reason: 'the volume is in use' }));
  await panel.handlers['nodes.remove']({ nodes: ['worker-1'] });
  const refusals = async () => (await past(panel)).filter(({ body }) => body.type === 'node-failed');
  await expect.poll(async () => (await refusals()).length).toBe(3);
  const [first, , third] = await refusals();
  expect(Math.abs((third?.atMs ?? 0) - (first?.atMs ?? 0))).toBeGreaterThan(2_500);
});
