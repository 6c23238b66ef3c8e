/** A panel killed while scaling: the master continues, and the next panel converges on the desired state. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { TestPanel } from '../../shared/faults/panel.testing.ts';
import { busyWorkers, membersByHealth, steadyLoad, work } from './steady-load.testing.ts';
import { LONG_TASK_MS, TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

const panel = new TestPanel({ engine: 'process', workers: 1, datanodes: 0 });
beforeAll(() => panel.serve());
afterAll(() => panel.close());

const look = () => panel.use((client) => client.call('cluster.picture', undefined));
const set = (change: object) => panel.use((client) => client.call('autoscaler.set', change));

async function until(what: string, is: (snapshot: ClusterSnapshot) => boolean): Promise<void> {
  let seen: ClusterSnapshot | null = null;
  await panel.use(async (client) => {
    const read = async () => is((seen = await client.call('cluster.picture', undefined)));
    const limit = AbortSignal.timeout(WAIT_TIMEOUT_MS);
    if (await read()) return;
    try {
      for await (const _ of client.stream('journal.follow', { afterSeq: null }, limit)) if (await read()) return;
    } catch (error) {
      if (!limit.aborted) throw error;
    }
    throw new Error(`waited for ${what}; ${JSON.stringify(workersOf(seen))}`);
  });
}

/** Kills the panel at the first matching journal event, with its work still in flight. */
async function killAt(is: (body: JournalBody) => boolean, begin: () => Promise<unknown>) {
  const { seq } = await look();
  await panel.use(async (client) => {
    const begun = begin();
    const limit = AbortSignal.timeout(WAIT_TIMEOUT_MS);
    for await (const events of client.stream('journal.follow', { afterSeq: seq }, limit))
      if (events.some(({ body }) => is(body))) break;
    await begun;
  });
  await panel.kill();
}

/** Expects the same nodes on the engine as in the panel: none unknown, duplicated or missing. */
async function expectNothingElse(): Promise<void> {
  const { nodes } = await look();
  const known = nodes.map(({ node }) => node).sort();
  await expect.poll(async () => (await panel.nodes()).map(({ node }) => node).sort()).toEqual(known);
}

test('recovers from a panel killed during scale-up and during scale-down', async () => {
  const { endpoints } = await look();
  const master = endpoints?.master ?? expect.fail('no endpoint');
  await set({ enabled: true, thresholdMs: 300, minimum: 1, maximum: 4, standby: 1, shrinkAfterMs: TEST_TIMEOUT_MS });
  await until('a standby', (snapshot) => shape(snapshot) === 'ready standby');

  const isStart = (body: JournalBody) => body.type === 'node-wanted' && body.by === 'autoscaler';
  let step = { stop: (): Promise<number[]> => Promise.resolve([]) };
  await killAt(isStart, () => {
    step = steadyLoad(master, 25, 100);
    return Promise.resolve();
  });
  // The standby serves even with no panel to start a replacement.
  await expect.poll(async () => (await membersByHealth(master))['ready']).toBeGreaterThan(1);
  await panel.serve();
  await until('four and a standby', (snapshot) => shape(snapshot) === 'ready ready ready ready standby');
  expect((await step.stop()).filter((status) => status !== 200)).toEqual([]);
  await expectNothingElse();

  const slow = Array.from({ length: 4 }, () => work(master, LONG_TASK_MS));
  await expect.poll(() => busyWorkers(master)).toBe(4);
  const isDrain = (body: JournalBody) => body.type === 'monitor-event' && body.event.type === 'member-draining';
  await killAt(isDrain, () => set({ maximum: 1 }));
  // The draining workers finish their tasks and leave, although no panel is running.
  expect(await Promise.all(slow)).toEqual([200, 200, 200, 200]);
  await panel.serve();
  await until('one and a standby', (snapshot) => shape(snapshot) === 'ready standby');
  await expectNothingElse();
});

const workersOf = (snapshot: ClusterSnapshot | null) =>
  (snapshot?.nodes ?? []).filter(({ role }) => role === 'worker').map(({ node, state }) => [node, state]);

/** States of the workers, in alphabetical order. */
const shape = (snapshot: ClusterSnapshot) =>
  workersOf(snapshot)
    .map(([, state]) => state)
    .sort()
    .join(' ');
