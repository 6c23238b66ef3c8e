/** The panel while its engine or a stream is unreachable. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { PanelBench, node, ready, snapshotOf, start, stateIs, until } from './panel.testing.ts';

let bench: PanelBench;
beforeEach(() => {
  bench = new PanelBench();
});
afterEach(() => bench.close());

describe('the engine', () => {
  test('lost while running: the panel reports it, keeps the snapshot, rejects calls, and recovers when it returns', async () => {
    const panel = await bench.open();
    const { cluster } = await start(panel);
    await ready(panel);
    bench.fake.engine.lose();
    const lost = await until(panel, (snapshot) => snapshot.engineLost !== null);
    expect(lost.nodes).toHaveLength(6);
    const [outcome] = await panel.handlers['nodes.kill']({ nodes: ['worker-1'] });
    expect(outcome).toMatchObject({ ok: false, code: 'engine-unavailable' });
    await expect(panel.handlers['nodes.spawn']({ role: 'worker', count: 1 })).rejects.toMatchObject({
      code: 'engine-unavailable',
    });
    // A node that exits while the engine is unreachable counts as an unexpected exit.
    bench.fake.engine.crash({ cluster, node: 'worker-2' }, 137);
    bench.fake.engine.restore();
    await until(panel, (snapshot) => snapshot.engineLost === null);
    const snapshot = await until(
      panel,
      (now) => stateIs('worker-2', 'ready')(now) && node(now, 'worker-2')?.pastIncarnation !== null,
    );
    expect(snapshot.nodes.every((known) => known.state === 'ready')).toBe(true);
  });

  test('lost during a cluster stop: the stop fails, and succeeds once the engine is back', async () => {
    const panel = await bench.running();
    bench.fake.engine.lose();
    await expect(panel.handlers['cluster.stop']({ keepAs: null })).rejects.toMatchObject({
      code: 'engine-unavailable',
    });
    bench.fake.engine.restore();
    const { left } = await panel.handlers['cluster.stop']({ keepAs: null });
    expect(left).toEqual({ nodes: 0, networks: 0, volumes: 0 });
    await start(panel);
    await ready(panel);
  });

  test('lost while the panel closes: the next panel cleans up', async () => {
    const panel = await bench.running();
    bench.fake.engine.lose();
    await expect(panel.close()).rejects.toMatchObject({ code: 'engine-unavailable' });
    bench.fake.engine.restore();
    const next = await bench.open();
    expect(await snapshotOf(next)).toMatchObject({ phase: 'stopped', nodes: [] });
    expect(await bench.fake.engine.leftovers()).toEqual({ nodes: 0, networks: 0, volumes: 0 });
  });

  test('a broken stream reconnects, and the members keep their state', async () => {
    const panel = await bench.running();
    bench.fake.cut('master');
    await until(panel, (snapshot) => !snapshot.monitors.master);
    const snapshot = await until(panel, (now) => now.monitors.master && stateIs('worker-1', 'ready')(now));
    expect(node(snapshot, 'master')?.state).toBe('ready');
  });
});
