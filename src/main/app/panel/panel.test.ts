import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { POOL } from '#containers/shared/free-port.testing.ts';
import { OrreryError } from '#protocol/errors.ts';
import { EMPTY_SNAPSHOT } from '#core/shared/state/cluster-snapshot.ts';
import { withIntent } from '#core/cluster/reconcile/desired.ts';
import { reduceAll } from '#core/shared/state/reducer.ts';
import { createClusterFiles } from '../../cluster/supervisor/cluster-files.ts';
import { PanelBench, bodies, node, past, snapshotOf, ready, start, stateIs, until } from './panel.testing.ts';

let bench: PanelBench;

beforeEach(() => {
  bench = new PanelBench();
});
afterEach(() => bench.close());

describe('a cluster', () => {
  test('starts: every node becomes ready, and the endpoints are published', async () => {
    const panel = await bench.open();
    await start(panel);
    const snapshot = await ready(panel);
    expect(snapshot.nodes.map((known) => `${known.node} ${known.state}`)).toEqual([
      'master ready',
      'worker-1 ready',
      'worker-2 ready',
      'headnode ready',
      'datanode-1 ready',
      'datanode-2 ready',
    ]);
    expect(snapshot.endpoints?.master).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
    const list = await bench.fake.engine.list();
    expect(list.map((known) => known.node).sort()).toEqual(snapshot.nodes.map((known) => known.node).sort());
  });

  test('has a snapshot equal to the reduced journal', async () => {
    const panel = await bench.running();
    await panel.handlers['nodes.kill']({ nodes: ['worker-1'] });
    await panel.handlers['cluster.stop']({ keepAs: null });
    expect(reduceAll(await past(panel), EMPTY_SNAPSHOT)).toEqual(await snapshotOf(panel));
  });

  test('leaves no resources or cluster file after a stop', async () => {
    const panel = await bench.running();
    const { left } = await panel.handlers['cluster.stop']({ keepAs: null });
    expect(left).toEqual({ nodes: 0, networks: 0, volumes: 0 });
    const snapshot = await snapshotOf(panel);
    expect(snapshot).toMatchObject({ phase: 'stopped', nodes: [], left, endpoints: null });
    expect(await bench.fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 0 });
    expect(readdirSync(path.join(bench.home, 'clusters'))).toEqual([]);
  });

  test('stops on a quit command in line mode, and keeps its volumes if it is named', async () => {
    const panel = await bench.open();
    for (const [name, volumes] of [
      [null, 0],
      ['lab', 4],
    ] as const) {
      await start(panel, { name });
      await ready(panel);
      bench.fake.say('master', { type: 'stop-requested', peer: '127.0.0.1' });
      const { left } = await until(panel, ({ phase }) => phase === 'stopped');
      expect(left).toEqual({ nodes: 0, networks: 0, volumes });
    }
  });

  test('leaves no resources if stopped during startup', async () => {
    await bench.close();
    bench = new PanelBench({ launchMs: 50 });
    const panel = await bench.open();
    await start(panel);
    await panel.handlers['cluster.stop']({ keepAs: null });
    expect(await bench.fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  });

  test('rejects a second start, and a stop when not running', async () => {
    const panel = await bench.open();
    await expect(panel.handlers['cluster.stop']({ keepAs: null })).rejects.toMatchObject({ code: 'no-cluster' });
    await start(panel);
    await expect(start(panel)).rejects.toMatchObject({ code: 'cluster-running' });
  });

  test('keeps its volumes under a name, and restarts with all its datanodes', async () => {
    const panel = await bench.open();
    const first = await start(panel, { name: 'lab', datanodes: 3 });
    await ready(panel);
    const { left } = await panel.handlers['cluster.stop']({ keepAs: 'lab' });
    expect(left).toEqual({ nodes: 0, networks: 0, volumes: 5 });
    const kept = await panel.handlers['cluster.kept'](undefined);
    expect(kept).toEqual([{ name: 'lab', engine: 'fake', workers: 2, datanodes: 3 }]);
    const second = await start(panel, { name: 'lab', datanodes: 1, workers: 1 });
    const snapshot = await ready(panel);
    expect(second.cluster).toBe(first.cluster);
    expect(snapshot.nodes.filter((known) => known.role === 'datanode')).toHaveLength(3);
    expect(snapshot.nodes.filter((known) => known.role === 'worker').map((known) => known.node)).toEqual(['worker-1']);
  });

  test('resolves `auto` to the engine chosen for the previous cluster', async () => {
    const panel = await bench.open();
    await start(panel, { engine: 'process' });
    await ready(panel);
    await panel.handlers['cluster.stop']({ keepAs: null });
    await start(panel);
    await ready(panel);
    expect([...bench.choices]).toEqual(['process']);
  });

  test('can be deleted with its data even if it is named', async () => {
    const panel = await bench.open();
    await start(panel, { name: 'lab' });
    await ready(panel);
    const { left } = await panel.handlers['cluster.stop']({ keepAs: null });
    expect(left).toEqual({ nodes: 0, networks: 0, volumes: 0 });
    expect(await panel.handlers['cluster.kept'](undefined)).toEqual([]);
  });

  test('can be kept under a new name, but not under the name of another cluster', async () => {
    const panel = await bench.running();
    const { left } = await panel.handlers['cluster.stop']({ keepAs: 'kept' });
    expect(left.volumes).toBe(4);
    await start(panel);
    await expect(panel.handlers['cluster.stop']({ keepAs: 'kept' })).rejects.toMatchObject({ code: 'conflict' });
  });

  test('fails to start while the engine is unavailable, and starts once it is back', async () => {
    const panel = await bench.open();
    bench.fake.engine.lose();
    await expect(start(panel)).rejects.toMatchObject({ code: 'engine-unavailable' });
    bench.fake.engine.restore();
    await start(panel);
    expect((await ready(panel)).phase).toBe('running');
  });

  test('fails with ports-exhausted if no port is free', async () => {
    const taken = createServer();
    const port = await new Promise<number>((resolve) =>
      taken.listen(0, '127.0.0.1', () => resolve((taken.address() as { port: number }).port)),
    );
    const panel = await bench.open(`${port}-${port}`);
    await expect(start(panel)).rejects.toMatchObject({ code: 'ports-exhausted', details: { from: port, to: port } });
    await new Promise((resolve) => taken.close(resolve));
  });

  test('picks another port if its port is taken just before launch', async () => {
    const panel = await bench.open();
    bench.fake.engine.failLaunch('master', new OrreryError('port-taken', { port: POOL.from }));
    await start(panel);
    const snapshot = await ready(panel);
    const endpoints = await bodies(panel, 'cluster-endpoints');
    expect(endpoints).toHaveLength(2);
    expect(snapshot.endpoints).toMatchObject({ master: endpoints[1]?.master, headnode: endpoints[1]?.headnode });
    // Workers already know the master's address; recreating its container could change it.
    expect(bench.fake.engine.calls).not.toContain('remove master');
  });

  test('finishes a stop by itself once its runtime responds again', async () => {
    const panel = await bench.running();
    const silence = new OrreryError('engine-unavailable', { reason: 'no answer' });
    vi.spyOn(bench.fake.engine, 'removeCluster').mockRejectedValueOnce(silence);
    await expect(panel.handlers['cluster.stop']({ keepAs: null })).rejects.toBe(silence);
    expect(await until(panel, ({ phase }) => phase === 'stopped')).toMatchObject({ left: { nodes: 0 } });
    await start(panel);
    await ready(panel);
  });

  test('keeps the port of a respawned master, even if the port was briefly in use', async () => {
    const panel = await bench.running();
    const { endpoints } = await snapshotOf(panel);
    await panel.handlers['nodes.kill']({ nodes: ['master'] });
    await until(panel, stateIs('master', 'dead'));
    const port = Number(new URL(endpoints?.master ?? '').port);
    bench.fake.engine.failLaunch('master', new OrreryError('port-taken', { port }));
    await panel.handlers['nodes.respawn']({ nodes: ['master'] });
    await until(panel, stateIs('master', 'ready'));
    expect((await snapshotOf(panel)).endpoints).toEqual(endpoints);
  });
});

describe('the panel', () => {
  test('adopts running nodes after a crash, and marks exited ones as dead', async () => {
    const first = await bench.open();
    const { cluster } = await start(first);
    await ready(first);
    await first.close('leave');
    bench.fake.engine.crash({ cluster, node: 'worker-2' }, 137);

    const second = await bench.open();
    const snapshot = await until(second, (now) => now.phase === 'running' && stateIs('worker-2', 'dead')(now));
    expect(node(snapshot, 'worker-1')?.state).toBe('ready');
    expect(bench.fake.engine.calls.filter((call) => call === 'launch worker-1')).toHaveLength(1);
    expect((await bodies(second, 'cluster-starting')).map((body) => body.adopted)).toEqual([false, true]);
    const { left } = await second.handlers['cluster.stop']({ keepAs: null });
    expect(left).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  });

  test('keeps the requested consistency mode of the record store after a crash', async () => {
    const { engine } = bench.fake;
    const launch = engine.launch.bind(engine);
    const modes: unknown[] = [];
    engine.launch = (spec) => {
      if (spec.role === 'headnode') modes.push(spec.env['ORRERY_STORE_MODE']);
      return launch(spec);
    };
    const first = await bench.open();
    await start(first, { store: 'eventual' });
    await ready(first);
    await first.close('leave');
    const second = await bench.open();
    await second.handlers['nodes.kill']({ nodes: ['headnode'] });
    await until(second, stateIs('headnode', 'ready'));
    expect(modes).toEqual(['eventual', 'eventual']);
  });

  test('completes a node restart that a crash interrupted', async () => {
    const first = await bench.open();
    await start(first);
    await ready(first);
    await first.handlers['nodes.kill']({ nodes: ['worker-1'] });
    await first.close('leave');
    // Its exit is in the journal, but the new desired state had not been persisted yet.
    const files = createClusterFiles(path.join(bench.home, 'clusters'));
    for (const file of files.all())
      files.save({ ...file, desired: withIntent(file.desired, 'worker-1', 'restarting') });
    const second = await bench.open();
    await until(second, stateIs('worker-1', 'ready'));
  });

  test('starts a node that was created but not started before a crash', async () => {
    const first = await bench.open();
    const { cluster } = await start(first);
    await ready(first);
    await first.close('leave');
    const { engine } = bench.fake;
    engine.crash({ cluster, node: 'worker-1' }, 0);
    const list = engine.list.bind(engine);
    engine.list = async () =>
      (await list()).map((found) => (found.state === 'exited' ? { ...found, state: 'created' } : found));
    const second = await bench.open();
    await until(second, stateIs('worker-1', 'ready'));
    expect(engine.calls.filter((call) => call === 'launch worker-1')).toHaveLength(2);
  });

  test('resumes a launch and a drain that a crash interrupted', async () => {
    const first = await bench.open();
    const { cluster } = await start(first);
    await ready(first);
    bench.fake.silent.add('worker-3');
    await first.handlers['nodes.spawn']({ role: 'worker', count: 1 });
    await until(first, (now) => node(now, 'worker-3')?.engineState === 'running');
    bench.fake.leave('worker-2');
    await until(first, (now) => node(now, 'worker-2')?.leaving === true);
    await first.close('leave');
    bench.fake.engine.crash({ cluster, node: 'worker-3' }, 137);
    bench.fake.silent.clear();

    const second = await bench.open();
    const snapshot = await until(second, (now) => now.phase === 'running' && stateIs('worker-3', 'ready')(now));
    expect(node(snapshot, 'worker-2')?.state).toBe('draining');
    expect(bench.fake.engine.calls.filter((call) => call === 'launch worker-3')).toHaveLength(2);
  });

  test('returns the adopted cluster to the first start with the same options', async () => {
    const first = await bench.open();
    const { cluster } = await start(first);
    await ready(first);
    await first.close('leave');
    const second = await bench.open();
    expect(await start(second)).toEqual({ cluster });
    await expect(start(second)).rejects.toMatchObject({ code: 'cluster-running' });
  });

  test('removes nodes that no longer run after a crash, and keeps their volumes', async () => {
    const first = await bench.open();
    const { cluster } = await start(first);
    await ready(first);
    await first.close('leave');
    for (const { node: name } of await bench.fake.engine.list()) bench.fake.engine.crash({ cluster, node: name }, 137);
    const second = await bench.open();
    expect(await snapshotOf(second)).toMatchObject({ phase: 'stopped', nodes: [] });
    expect(await bench.fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 4 });
  });

  test('does not touch clusters for which it has no cluster file', async () => {
    const stranger = { cluster: 'stranger', run: 'r' };
    await bench.fake.engine.createCluster(stranger);
    const limits = { memoryBytes: 1, cpus: 1, pids: 1 };
    await bench.fake.engine.launch({ ...stranger, node: 'worker-1', role: 'worker', env: {}, limits });
    const panel = await bench.running();
    await panel.handlers['cluster.stop']({ keepAs: null });
    expect((await bench.fake.engine.list()).map((known) => known.cluster)).toEqual(['stranger']);
  });

  test('rejects a second panel on the same data folder, and reports the PID of the first', async () => {
    const first = await bench.open();
    await expect(bench.open()).rejects.toMatchObject({ code: 'panel-running', details: { pid: String(process.pid) } });
    await first.close();
    await bench.open();
  });

  test('removes the running cluster on close', async () => {
    const panel = await bench.running();
    await panel.close();
    expect(await bench.fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  });

  test('sends a user request, records it, and returns its curl command', async () => {
    const panel = await bench.open();
    await expect(panel.handlers['tasks.calculate']({ expression: '1+1' })).rejects.toMatchObject({
      code: 'no-cluster',
    });
    await start(panel);
    const { endpoints } = await ready(panel);
    const request = await panel.handlers['tasks.calculate']({ expression: '4 * (2 + 3)' });
    expect(request).toMatchObject({ outcome: 'ok', answer: 'answer to 4 * (2 + 3)', worker: 'worker-1' });
    expect(request.curl).toBe(
      `curl -i -X POST '${endpoints?.master}/submit-task?wait=10s' -H 'Content-Type: application/json' --data-raw '{"payload":"4 * (2 + 3)"}'`,
    );
    const snapshot = await snapshotOf(panel);
    expect(snapshot.requests).toEqual([request]);
  });

  test('validates and stores node settings', async () => {
    const panel = await bench.open();
    await expect(
      panel.handlers['settings.write']({ name: 'node.ORRERY_HEARTBEAT_INTERVAL_MS', value: 'often' }),
    ).rejects.toMatchObject({ code: 'bad-request' });
    await panel.handlers['settings.write']({ name: 'node.ORRERY_HEARTBEAT_INTERVAL_MS', value: 250 });
    expect(await panel.handlers['settings.read'](undefined)).toEqual({ 'node.ORRERY_HEARTBEAT_INTERVAL_MS': 250 });
  });

  test('streams samples and resource usage to subscribers', async () => {
    const panel = await bench.running();
    const abort = new AbortController();
    for await (const [sample] of panel.handlers['samples.follow'](undefined, abort.signal)) {
      expect(['master', 'headnode']).toContain(sample?.monitor);
      break;
    }
    for await (const usage of panel.handlers['nodes.usage'](undefined, abort.signal)) {
      expect(usage.map((one) => one.node).sort()).toEqual([
        'datanode-1',
        'datanode-2',
        'headnode',
        'master',
        'worker-1',
        'worker-2',
      ]);
      break;
    }
    abort.abort();
  });
});
