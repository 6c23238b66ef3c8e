import { afterEach, beforeEach, expect, test } from 'vitest';
import { POOL } from '#containers/shared/free-port.testing.ts';
import { completePlan } from '#core/shared/load/load-plan.ts';
import { canBind } from '../../cluster/supervisor/port-pool.ts';
import { readOldCourseLog } from './panel.ts';
import { PanelBench, snapshotOf, node, ready, start, until } from './panel.testing.ts';

/** Simulates ports in use. The real ports are fixed, and other tests on this machine may hold them. */
const taken = new Set<number>();
const isFree = (port: number) => (port < POOL.from ? Promise.resolve(!taken.has(port)) : canBind(port));

let bench: PanelBench;

beforeEach(() => {
  bench = new PanelBench({ isPortFree: isFree });
  taken.clear();
});
afterEach(() => bench.close());

test('publishes course ports from the start of a cluster', async () => {
  const panel = await bench.open();
  await start(panel, { coursePorts: ['salad'] });
  const { endpoints } = await ready(panel);
  expect(endpoints?.course).toEqual({
    salad: 'http://127.0.0.1:8000',
    shared: 'http://127.0.0.1:8001',
  });
});

test('a kept cluster resumes with its course ports, except those that are taken by then', async () => {
  const panel = await bench.open();
  await start(panel, { coursePorts: ['salad', 'lines'] });
  await ready(panel);
  const resume = async () => {
    await panel.handlers['cluster.stop']({ keepAs: 'lab' });
    await start(panel, { name: 'lab' });
    return Object.keys((await ready(panel)).endpoints?.course ?? {});
  };
  expect(await resume()).toEqual(['salad', 'shared', 'lines']);
  taken.add(8001);
  expect(await resume()).toEqual(['lines']);
});

test('a load test starts on a cluster that publishes every kind of course port', async () => {
  const panel = await bench.open();
  await start(panel, { coursePorts: ['salad', 'lines', 'sockets'] });
  await ready(panel);
  const plan = completePlan({ durationMs: 1_000, seed: 'courses' });
  await expect(panel.handlers['load.start']({ plan, name: null, allowRemote: null })).resolves.toHaveProperty('run');
});

test('course ports can be added and removed at run time, restarting only the affected nodes', async () => {
  const panel = await bench.running();
  const before = await snapshotOf(panel);
  await panel.handlers['cluster.course-ports']({ coursePorts: ['sockets'] });
  const moved = await until(
    panel,
    (snapshot) =>
      node(snapshot, 'headnode')?.state === 'ready' &&
      node(snapshot, 'headnode')?.incarnation !== node(before, 'headnode')?.incarnation,
  );
  expect(moved.endpoints?.course).toEqual({ sockets: '127.0.0.1:5000' });
  expect(node(moved, 'master')?.incarnation).toBe(node(before, 'master')?.incarnation);
  await panel.handlers['cluster.course-ports']({ coursePorts: [] });
  expect((await snapshotOf(panel)).endpoints?.course).toEqual({});
});

test("applies the preset's master settings once, as soon as the master responds", async () => {
  const panel = await bench.open();
  const set = { autoscaler: { enabled: true }, orders: { native: true }, lines: { quitStops: true } };
  await start(panel, { master: set });
  const wanted = [
    '/control/autoscaler {"enabled":true}',
    '/control/orders {"native":true}',
    '/control/lines {"quitStops":true}',
  ];
  const controls = () => bench.fake.controls.filter((control) => control.startsWith('/control/'));
  await expect.poll(controls).toEqual(wanted);
  await ready(panel);
  await panel.handlers['nodes.kill']({ nodes: ['master'] });
  const again = await until(panel, (snapshot) => !snapshot.monitors.master);
  await until(panel, (snapshot) => snapshot.monitors.master && snapshot.seq > again.seq);
  expect(controls()).toEqual(wanted);
});

async function whole(pieces: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const piece of pieces) text += piece;
  return text;
}

test('external programs appear in the snapshot and the course log, which is readable after the panel closes', async () => {
  const panel = await bench.running();
  const step = { external: 'socket', node: null, peer: '127.0.0.1:40123', ok: true } as const;
  bench.fake.externalSteps.push(
    { ...step, atMs: 1_000, step: 'connected' },
    { ...step, atMs: 2_000, step: 'is-datanode' },
    { ...step, atMs: 3_000, step: 'heartbeat' },
  );
  const { programs } = await until(panel, (snapshot) => snapshot.programs.length > 0);
  expect(programs).toMatchObject([{ kind: 'datanode', peer: '127.0.0.1:40123' }]);
  const expected = /^\[.*\] Connected 127\.0\.0\.1:40123\n\[\d\d\/\d\d\/\d{4}, [\d:]{8}\] Alive 40123\n$/;
  const pieces = panel.handlers['course.log'](undefined, new AbortController().signal);
  expect(await whole(pieces)).toMatch(expected);
  await panel.close();
  expect(await whole(readOldCourseLog(bench.home))).toMatch(expected);
});

test('rejects ports that cannot be published, and changes nothing', async () => {
  const panel = await bench.running();
  const { endpoints } = await snapshotOf(panel);
  const set = (coursePorts: ('calculator' | 'salad' | 'sockets')[]) =>
    panel.handlers['cluster.course-ports']({ coursePorts });
  await expect(set(['calculator', 'sockets'])).rejects.toMatchObject({ code: 'conflict' });
  taken.add(8001);
  await expect(set(['salad'])).rejects.toMatchObject({ code: 'port-taken', details: { port: 8001 } });
  expect((await snapshotOf(panel)).endpoints).toEqual(endpoints);
});

test('rejects a port change during startup, and applies it once the cluster is ready', async () => {
  await bench.close();
  bench = new PanelBench({ isPortFree: isFree, launchMs: 100 });
  const panel = await bench.open();
  const set = () => panel.handlers['cluster.course-ports']({ coursePorts: ['sockets'] });
  await start(panel);
  await until(panel, (snapshot) => node(snapshot, 'headnode')?.engineState === 'launched');
  await expect(set()).rejects.toMatchObject({ code: 'node-busy' });
  await ready(panel);
  await set();
  await until(panel, (snapshot) => snapshot.monitors.headnode && snapshot.endpoints?.course['sockets'] !== undefined);
});

test("adding and removing course ports does not exhaust the panel's port range", async () => {
  const panel = await bench.open(`${POOL.from}-${POOL.from + 2}`);
  // Another process may hold this course's port, so the master must not start listening.
  bench.fake.crashing.add('master');
  const set = (coursePorts: 'calculator'[]) => panel.handlers['cluster.course-ports']({ coursePorts });
  for (let round = 0; round < 3; round += 1) {
    await start(panel, { coursePorts: ['calculator'], workers: 0, datanodes: 0 });
    await set([]);
    await set(['calculator']);
    await panel.handlers['cluster.stop']({ keepAs: null });
  }
});

test('applies the requested master settings to an adopted cluster too', async () => {
  const first = await bench.running();
  await first.close('leave');
  const second = await bench.open();
  await start(second, { master: { lines: { quitStops: true } } });
  await expect.poll(() => bench.fake.controls).toContain('/control/lines {"quitStops":true}');
});
