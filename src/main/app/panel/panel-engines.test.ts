/** Two Docker engines on one machine, where discovery alternates between them. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { snapshotOf, PanelBench, ready, start } from './panel.testing.ts';

let bench: PanelBench;
let id: string;
beforeEach(async () => {
  bench = new PanelBench();
  id = 'first';
  const info = await bench.fake.engine.info();
  bench.fake.engine.info = () => Promise.resolve({ ...info, id });
});
afterEach(() => bench.close());

test('`auto` does not choose Kubernetes, even after a cluster has run there', async () => {
  const panel = await bench.open();
  await start(panel, { engine: 'kubernetes', kubernetes: { context: 'course' } });
  await panel.handlers['cluster.stop']({ keepAs: null });
  await start(panel);
  expect([...bench.choices]).toEqual([{ context: 'course' }, 'auto']);
});

test('a start that fails before it has an engine leaves no progress', async () => {
  const panel = await bench.open();
  bench.fake.engine.info = () => Promise.reject(new Error('no login'));
  await expect(start(panel)).rejects.toThrow('no login');
  const progress = panel.handlers['cluster.progress'](undefined, new AbortController().signal);
  expect((await progress[Symbol.asyncIterator]().next()).value).toBeNull();
});

test('a kept cluster starts on the engine that has its data, and on no other', async () => {
  const panel = await bench.open();
  await start(panel, { name: 'lab' });
  await ready(panel);
  await panel.handlers['cluster.stop']({ keepAs: 'lab' });
  id = 'second';
  await expect(start(panel, { name: 'lab' })).rejects.toMatchObject({ code: 'conflict' });
  id = 'first';
  await start(panel, { name: 'lab' });
  await ready(panel);
});

test("a killed panel's cluster on one engine is not forgotten after a start on the other", async () => {
  const first = await bench.open();
  const { cluster } = await start(first);
  await ready(first);
  await first.close('leave');
  id = 'second';
  const second = await bench.open();
  await second.close('leave');
  id = 'first';
  const third = await bench.open();
  expect(await snapshotOf(third)).toMatchObject({ cluster });
  expect(await start(third)).toEqual({ cluster });
  await third.close();
  expect(await bench.fake.engine.leftovers()).toMatchObject({ nodes: 0, volumes: 0 });
});
