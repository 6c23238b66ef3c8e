/** Every kind of fault with its measured effect, on a real cluster. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { FaultSpec, Measure, MeasurePhase } from '#core/shared/faults/fault.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { killedPanelCase, LEASE } from './killed-panel.cases.ts';
import { TestPanel } from '../../shared/faults/panel.testing.ts';
import { promiseCases } from './promises.cases.ts';

const forMs = 60_000;

const panel = new TestPanel({ engine: 'process', workers: 3, datanodes: 3 });
beforeAll(() => panel.serve());
afterAll(() => panel.close());

const inject = (spec: FaultSpec) => panel.use((client) => client.call('faults.inject', spec));
const heal = (fault: string) => panel.use((client) => client.call('faults.heal', { fault }));
/** Returns a fault's measured values in one phase, keyed by `<subject> <quantity>`. */
async function measured(fault: string, phase: MeasurePhase): Promise<Record<string, number | null>> {
  const page = await panel.use((client) => client.call('journal.page', { beforeSeq: null, limit: 1_000 }));
  const bodies = page.map(({ body }): JournalBody => body);
  const found = bodies.find((body) => body.type === 'fault-measured' && body.fault === fault && body.phase === phase);
  const measures: Measure[] = found?.type === 'fault-measured' ? found.measures : [];
  return Object.fromEntries(measures.map((measure) => [`${measure.subject} ${measure.quantity}`, measure.found]));
}
/** Injects a fault, measures its effect, heals it, and expects verified recovery. */
async function broken(spec: FaultSpec): Promise<Record<string, number | null>> {
  const { fault } = await inject(spec);
  const effect = await measured(fault, 'during');
  expect(await heal(fault)).toMatchObject({ healed: [{ fault, reason: 'healed' }], clean: true });
  expect(await panel.residue()).toEqual([]);
  return effect;
}

test('pause: the engine reports the nodes as paused, and no heartbeat arrives', async () => {
  expect(await broken({ kind: 'pause', nodes: ['worker-1', 'datanode-1'], forMs })).toEqual({
    'worker-1 frozen': 1,
    'datanode-1 frozen': 1,
    'worker-1 beats': 0,
    'datanode-1 beats': 0,
  });
});

test('partition: nothing passes, in either direction, between any sides', async () => {
  const sides = { sideA: ['worker-1', 'datanode-1'], sideB: ['master', 'headnode', 'datanode-2'] };
  const effect = await broken({ kind: 'partition', ...sides, oneWay: false, forMs });
  expect(Object.keys(effect)).toHaveLength(8);
  expect(new Set(Object.values(effect))).toEqual(new Set([0]));
});

test('one-way partition: the reverse direction stays open', async () => {
  const spec: FaultSpec = { kind: 'partition', sideA: ['master'], sideB: ['worker-2'], oneWay: true, forMs };
  expect(await broken(spec)).toEqual({ 'master→worker-2 passed': 0, 'worker-2→master passed': 10 });
});

test('delay and loss: match the requested values; two faults on one edge add up and heal independently', async () => {
  const link = { kind: 'link' as const, from: ['worker-2'], to: ['master'], jitterMs: 0, forMs };
  const one = await inject({ ...link, bothWays: true, delayMs: 100, lossShare: 0 });
  const two = await inject({ ...link, bothWays: false, delayMs: 50, lossShare: 0.5 });
  // On a busy machine the baseline round trip is longer; the verdict allows for that.
  expect(one.measured.at(-1)?.measures).toMatchObject([{ quantity: 'added-ms', asked: 200, ok: true }]);
  const effect = await measured(two.fault, 'during');
  expect(effect['worker-2→master loss']).toBeGreaterThan(0.3);
  expect(effect['worker-2→master loss']).toBeLessThan(0.7);
  expect(await heal(two.fault)).toMatchObject({ clean: null });
  expect((await measured(two.fault, 'after'))['worker-2→master round-trip-ms']).toBeGreaterThanOrEqual(198);
  expect(await heal('all')).toMatchObject({ clean: true });
  expect((await measured(one.fault, 'after'))['worker-2→master round-trip-ms']).toBeTypeOf('number');
  expect(await panel.residue()).toEqual([]);
});

test('duplication: the requested fraction of messages arrives twice', async () => {
  const link = { kind: 'link' as const, from: ['worker-2'], to: ['master'], bothWays: false, forMs };
  const effect = await broken({ ...link, duplicationShare: 0.5 });
  expect(effect['worker-2→master duplication']).toBeGreaterThan(0.3);
  expect(effect['worker-2→master duplication']).toBeLessThan(0.7);
});

test('slow disk: every sync takes at least the injected delay', async () => {
  const effect = await broken({ kind: 'slow-disk', nodes: ['datanode-2', 'master'], delayMs: 80, forMs });
  expect(effect['datanode-2 sync-ms']).toBeGreaterThanOrEqual(80);
  expect(effect['master sync-ms']).toBeGreaterThanOrEqual(80);
});

/** Waits until every shard has three replicas again. */
async function copied(): Promise<void> {
  const copies = async () => {
    const { views } = await panel.use((client) => client.call('cluster.picture', undefined));
    return Math.min(...views.map(({ members, joiner }) => members.length - (joiner === undefined ? 0 : 1)));
  };
  await expect.poll(copies).toBe(3);
}

test('full disk: writes are rejected, records stay readable, and the datanode recovers automatically', async () => {
  const state = async () => {
    const { nodes } = await panel.use((client) => client.call('cluster.picture', undefined));
    return nodes.find(({ node }) => node === 'datanode-2');
  };
  const { endpoints } = await panel.use((client) => client.call('cluster.picture', undefined));
  const record = `${endpoints?.headnode}/records/space`;
  expect((await fetch(record, { method: 'PUT', body: 'before' })).status).toBe(201);
  const launched = (await state())?.launchedAtMs ?? 0;
  const { fault, measured: measures } = await inject({ kind: 'full-disk', nodes: ['datanode-2'], forMs });
  expect(measures.at(-1)?.measures).toMatchObject([{ quantity: 'refused-writes', asked: 1, found: 1, ok: true }]);
  // The datanode detects the full disk on its next write. It then leaves its replica sets, and the others take over.
  await expect.poll(async () => (await fetch(record, { method: 'PUT', body: 'meanwhile' })).status).toBe(200);
  expect(await (await fetch(record)).text()).toBe('meanwhile');
  expect(await heal(fault)).toMatchObject({ clean: true });
  await expect.poll(async () => (await state())?.launchedAtMs).toBeGreaterThan(launched);
  await expect.poll(async () => (await state())?.state).toBe('ready');
  await copied();
});

test('kill, stop and restart: measure the duration and the exit code', async () => {
  const killed = await inject({ kind: 'kill', nodes: ['worker-3'] });
  expect(killed.measured.at(-1)?.measures).toMatchObject([
    { quantity: 'down-ms', ok: true },
    { quantity: 'exit', found: 137 },
  ]);
  const restarted = await inject({ kind: 'restart', nodes: ['datanode-3'] });
  expect(restarted.measured.at(-1)?.measures).toMatchObject([
    { quantity: 'down-ms', ok: true },
    { quantity: 'exit', found: 0 },
    { quantity: 'up-ms', ok: true },
  ]);
  const stopped = await inject({ kind: 'stop', nodes: ['worker-2'] });
  expect(stopped.measured.at(-1)?.measures).toMatchObject([{ quantity: 'down-ms' }, { quantity: 'exit', found: 0 }]);
  expect(await panel.use((client) => client.call('faults.list', undefined))).toEqual([]);
  expect(await heal('all')).toMatchObject({ healed: [], clean: true, down: ['worker-2', 'worker-3'] });
  await panel.use((client) => client.call('nodes.respawn', { nodes: ['worker-2', 'worker-3'] }));
  const states = async () => {
    const { nodes } = await panel.use((client) => client.call('cluster.picture', undefined));
    return new Set(nodes.map(({ state }) => state));
  };
  await expect.poll(states).toEqual(new Set(['ready']));
  await copied();
});

test('rejects invalid requests with a reason', async () => {
  await expect(inject({ kind: 'pause', nodes: ['worker-9'], forMs })).rejects.toMatchObject({ code: 'unknown-node' });
  await expect(inject({ kind: 'pause', nodes: ['worker-1'], forMs: 3_600_001 })).rejects.toThrow(
    'must be from 1 s to 1 h',
  );
  await expect(heal('partition-1')).rejects.toMatchObject({ code: 'unknown-fault' });
});

promiseCases(panel);

const sides = { sideA: ['datanode-1'], sideB: ['datanode-2', 'headnode'], oneWay: false };
const slow = { bothWays: true, delayMs: 50, jitterMs: 0, lossShare: 0 };
killedPanelCase(
  panel,
  [
    { kind: 'pause', nodes: ['worker-1'], ...LEASE },
    { kind: 'partition', ...sides, ...LEASE },
    { kind: 'link', from: ['worker-2'], to: 'all', ...slow, ...LEASE },
    { kind: 'slow-disk', nodes: ['datanode-3'], delayMs: 50, ...LEASE },
  ],
  ['datanode-1', 'datanode-3', 'headnode', 'master', 'worker-1'],
);
