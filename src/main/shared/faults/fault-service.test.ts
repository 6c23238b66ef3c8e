/** Faults combined with other faults, restarts, failures and expiry. */
import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { OrreryError } from '#protocol/errors.ts';
import { bodies, node, PanelBench, until } from '../../app/panel/panel.testing.ts';

let bench: PanelBench;

beforeEach(() => {
  bench = new PanelBench({ beats: true });
});
afterEach(() => bench.close());

const paused = async () => (await bench.fake.engine.list()).filter(({ state }) => state === 'paused');

/** Delays the engine's pause calls for `node` until the returned function is called. */
function holdPause(node: string) {
  const { promise, resolve: go } = Promise.withResolvers<void>();
  const { engine } = bench.fake;
  const pause = engine.pause.bind(engine);
  engine.pause = async (ref) => {
    if (ref.node === node) await promise;
    return pause(ref);
  };
  return go;
}

test('a pause healed before the engine applies it leaves no node paused', async () => {
  const panel = await bench.running();
  const go = holdPause('worker-1');
  const injected = panel.handlers['faults.inject']({ kind: 'pause', nodes: ['worker-1'], forMs: 1_000 });
  await until(panel, ({ faults }) => faults.length === 1);
  panel.handlers['faults.heal']({ fault: 'all' }).catch(() => undefined);
  await turn();
  go();
  await injected;
  await until(panel, ({ faults }) => faults.length === 0);
  expect(await paused()).toEqual([]);
});

test('healing all faults includes one that is still being prepared', async () => {
  const panel = await bench.running();
  const injected = panel.handlers['faults.inject']({ kind: 'pause', nodes: ['worker-1'], forMs: 1_000 });
  panel.handlers['faults.heal']({ fault: 'all' }).catch(() => undefined);
  await injected;
  await until(panel, ({ faults }) => faults.length === 0);
  expect(await bodies(panel, 'fault-ended')).toMatchObject([{ reason: 'healed' }]);
  expect(await paused()).toEqual([]);
});

test('a pause that fails on one node leaves no other node paused', async () => {
  const panel = await bench.running();
  const go = holdPause('worker-1');
  const { engine } = bench.fake;
  const pause = engine.pause.bind(engine);
  engine.pause = async (ref) => {
    if (ref.node === 'worker-2') throw new OrreryError('engine-failed', { reason: 'it is busy' });
    return pause(ref);
  };
  const injected = panel.handlers['faults.inject']({ kind: 'pause', nodes: ['worker-1', 'worker-2'], forMs: 1_000 });
  const refused = expect(injected).rejects.toMatchObject({ code: 'engine-failed' });
  await turn();
  go();
  await refused;
  await until(panel, ({ faults }) => faults.length === 0);
  expect(await paused()).toEqual([]);
});

test('a node stays paused until its last pause fault ends, even across a restart', async () => {
  const panel = await bench.running();
  const nodes = ['worker-1', 'headnode'];
  await panel.handlers['faults.inject']({ kind: 'pause', nodes, forMs: 60_000 });
  const short = await panel.handlers['faults.inject']({ kind: 'pause', nodes: ['worker-1'], forMs: 1_000 });
  await panel.handlers['nodes.kill']({ nodes: ['headnode'] });
  await until(panel, ({ faults }) => !faults.some(({ fault }) => fault === short.fault));
  await until(panel, (now) => nodes.every((name) => node(now, name)?.engineState === 'paused'));
});

test('a pause that the engine cannot undo ends as failed, not healed', async () => {
  const panel = await bench.running();
  await panel.handlers['faults.inject']({ kind: 'pause', nodes: ['worker-1'], forMs: 1_000 });
  bench.fake.engine.unpause = () => Promise.reject(new OrreryError('engine-failed', { reason: 'it is busy' }));
  await until(panel, ({ faults }) => faults.length === 0);
  expect(await bodies(panel, 'fault-ended')).toMatchObject([
    { reason: 'failed', why: expect.stringContaining('it is busy') },
  ]);
});

test('a panel opens even if a node that the previous panel paused was removed', async () => {
  const panel = await bench.running();
  await panel.handlers['faults.inject']({ kind: 'pause', nodes: ['worker-2'], forMs: 4_000 });
  await panel.handlers['nodes.kill']({ nodes: ['worker-2'] });
  await panel.handlers['nodes.remove']({ nodes: ['worker-2'] });
  await until(panel, (now) => node(now, 'worker-2') === undefined);
  await panel.close('leave');
  await until(await bench.open(), ({ faults }) => faults.length === 0);
});

test("a link fault's rules are installed only once, even if a node is paused and resumed", async () => {
  const panel = await bench.running();
  const link = { from: ['datanode-1'], to: ['datanode-2'], bothWays: true, delayMs: 100, forMs: 60_000 };
  await panel.handlers['faults.inject']({ kind: 'link', ...link });
  await panel.handlers['faults.inject']({ kind: 'pause', nodes: ['datanode-1'], forMs: 1_000 });
  await until(panel, ({ faults }) => faults.length === 1);
  expect(bench.fake.faultOrders.filter((order) => order.startsWith('set'))).toEqual(['set datanode-1']);
});
