import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { Client } from '#contract/contract.ts';
import { EMPTY_SNAPSHOT, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { EMPTY_STORE } from '#core/shared/state/store-history.ts';
import type { Condition } from '#core/shared/scenario/step-schema.ts';
import { performStep } from './perform-step.ts';

const READY = { node: 'master', role: 'master', state: 'ready', engineState: 'running', heldDown: false, asked: null };
const tombstone = { cause: 'killed', atMs: 1, exitCode: 137, by: 'user' };
const DEAD = { ...READY, state: 'dead', engineState: 'exited', tombstone };
const WORKER = { ...DEAD, node: 'worker-1', role: 'worker' };

/** Counts the events until all nodes are ready: `node` starts in the given state, then becomes ready. */
async function newsUntilReady(node: object): Promise<number> {
  let news = 0;
  const client = {
    call: async () => ({ ...EMPTY_SNAPSHOT, nodes: [(news === 0 ? node : READY) as NodeSnapshot] }),
    async *stream() {
      news += 1;
      yield [];
    },
  } as unknown as Client;
  const action = { kind: 'wait', until: { kind: 'all-ready' }, text: '', withinMs: 5_000 } as const;
  await performStep(client, action, new AbortController().signal);
  return news;
}

test.each([
  ['a killed master, which comes back', DEAD],
  ['a worker that is being respawned', { ...WORKER, asked: { what: 'respawn', by: 'user' } }],
  ['a worker that crashed', { ...WORKER, tombstone: { ...tombstone, cause: 'crashed', by: null } }],
  ['a worker that is cut off', { ...WORKER, engineState: 'running' }],
])('all nodes are ready: waits for %s', async (_, node) => {
  expect(await newsUntilReady(node)).toBe(1);
});

const ready = (node: string, role: string) => ({ ...READY, node, role });

/** Whether a condition holds immediately, without any further event. */
async function isTrueOf(until: Condition, snapshot: object): Promise<boolean> {
  const client = {
    call: async () => ({ ...EMPTY_SNAPSHOT, ...snapshot }),
    async *stream() {
      yield* [];
    },
  } as unknown as Client;
  const done = performStep(client, { kind: 'wait', until, text: '', withinMs: 5_000 }, new AbortController().signal);
  return done.then(
    () => true,
    () => false,
  );
}

test('a condition of 0 ready workers holds only if no worker is ready', async () => {
  const nodes = [ready('worker-1', 'worker')];
  expect(await isTrueOf({ kind: 'workers', count: 0 }, { nodes })).toBe(false);
  expect(await isTrueOf({ kind: 'workers', count: 0 }, { nodes: [WORKER] })).toBe(true);
  expect(await isTrueOf({ kind: 'workers', count: 1 }, { nodes })).toBe(true);
});

test('a replica on an exited datanode counts as missing, even before the headnode notices', async () => {
  const store = { ...EMPTY_STORE, status: { mode: 'linearizable', state: 'serving', waitingFor: [] } };
  const views = [{ shard: 0, epoch: 1, primary: 'datanode-1', members: ['datanode-1', 'datanode-2'] }];
  const [first, second] = [ready('datanode-1', 'datanode'), ready('datanode-2', 'datanode')];
  expect(await isTrueOf({ kind: 'copies' }, { store, views, nodes: [first, second] })).toBe(true);
  const ended = { ...DEAD, node: 'datanode-2', role: 'datanode' };
  expect(await isTrueOf({ kind: 'copies' }, { store, views, nodes: [first, ended] })).toBe(false);
});

test.each([
  ['a master that is held down', { ...DEAD, heldDown: true }],
  ['a worker that the user killed', WORKER],
  [
    'a service that ran to completion',
    { ...DEAD, role: 'service', tombstone: { ...tombstone, exitCode: 0, by: null } },
  ],
])('all nodes are ready: does not wait for %s', async (_, node) => {
  expect(await newsUntilReady(node)).toBe(0);
});

test.each([
  [{ kind: 'all-ready' }, 'api exited with code 1, worker-2 is starting'],
  [{ kind: 'state', node: 'master', state: 'dead' }, 'master is ready'],
  [{ kind: 'state', node: 'wroker-1', state: 'dead' }, 'there is no node wroker-1'],
  [{ kind: 'workers', count: 2 }, '0 workers are ready, worker-1 exited with code 137, worker-2 is starting'],
] as const)('a wait for %j that times out names the nodes', async (until, reason) => {
  const crashed = { ...DEAD, node: 'api', role: 'service', tombstone: { cause: 'crashed', exitCode: 1, by: null } };
  const nodes = [READY, crashed, WORKER, { ...ready('worker-2', 'worker'), state: 'starting' }];
  const client = {
    call: async () => ({ ...EMPTY_SNAPSHOT, nodes }),
    async *stream(_: string, __: unknown, signal: AbortSignal) {
      yield await once(signal, 'abort').then(() => []);
    },
  } as unknown as Client;
  const done = performStep(client, { kind: 'wait', until, text: '', withinMs: 1 }, new AbortController().signal);
  await expect(done).rejects.toThrow(`not within 1ms: ${reason}`);
});
