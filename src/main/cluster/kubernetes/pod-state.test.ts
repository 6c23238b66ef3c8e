import type { V1PodStatus } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { LABEL_PREFIX, labelKeys, nodeLabels } from '../../shared/engine/engine-names.ts';
import { parseQuantity } from './cluster-info.ts';
import { podOf, secretOf } from './node-objects.ts';
import { ARCHITECTURE_LABEL, eventsBetween, readPod, type Pod } from './pod-state.ts';

const keys = labelKeys(LABEL_PREFIX);
const ref = { cluster: 'c', run: 'r', node: 'worker-1', role: 'worker' } as const;
const startedAt = new Date(1_000);

function pod(status: V1PodStatus, uid = 'first'): Pod {
  const metadata = { name: 'orrery-c-worker-1', uid, labels: nodeLabels(keys, ref) };
  const spec = { containers: [], nodeName: 'machine-2', nodeSelector: { [ARCHITECTURE_LABEL]: 'arm64' } };
  const read = readPod({ metadata, spec, status }, keys);
  if (read === null) throw new Error('not a node');
  return read;
}
const container = (state: object, name = 'worker') => ({
  name,
  state,
  image: '',
  imageID: '',
  ready: true,
  restartCount: 0,
});
const running = { containerStatuses: [container({ running: { startedAt } })] };
const exited = (terminated: object) => ({
  containerStatuses: [container({ terminated: { startedAt, ...terminated } })],
});
const typesBetween = (before?: Pod, after?: Pod) => eventsBetween(before, after, 0).map(({ type }) => type);

test('a watch that skipped states still yields every event', () => {
  expect(typesBetween(undefined, pod(exited({ exitCode: 3 })))).toEqual(['started', 'exited']);
  expect(typesBetween(pod(running), pod(running, 'second'))).toEqual(['removed', 'started']);
  expect(typesBetween(pod(running), pod(running))).toEqual([]);
  expect(typesBetween(undefined, pod({}))).toEqual([]);
  expect(eventsBetween(pod({}), pod(running), 7)).toEqual([{ ...ref, type: 'started', atMs: 7, machine: 'machine-2' }]);
});

test('an exit has its code, unless the container vanished or never existed', () => {
  const oomKilled = pod(exited({ exitCode: 137, reason: 'OOMKilled' }));
  expect(oomKilled.node).toMatchObject({ state: 'exited', exitCode: 137, outOfMemory: true });
  expect(pod(exited({ exitCode: 255, reason: 'Unknown' })).node.exitCode).toBe(-1);
  const evicted = pod({ phase: 'Failed', message: 'The node was low on resource: memory.' });
  expect([evicted.node.exitCode, evicted.problem?.code]).toEqual([-1, 'pod-not-started']);
});

test("an injected sidecar's state is not the node's", () => {
  const sidecar = container({ terminated: { exitCode: 0 } }, 'proxy');
  expect(pod({ containerStatuses: [sidecar, ...running.containerStatuses] }).node.state).toBe('running');
});

test('a pod is lost if it is not ready although its containers last were', () => {
  const isLost = (Ready: string, ContainersReady: string) =>
    pod({
      ...running,
      conditions: Object.entries({ Ready, ContainersReady }).map(([type, status]) => ({ type, status })),
    }).isLost;
  expect([isLost('False', 'True'), isLost('True', 'True'), isLost('False', 'False')]).toEqual([true, false, false]);
});

test.each([
  ["1 node(s) had untolerated taint(s), 2 node(s) didn't match Pod's node affinity/selector", 'wrong-architecture'],
  ["1 Insufficient memory, 2 node(s) didn't match Pod's node affinity/selector", 'pod-unschedulable'],
  ["3 node(s) didn't match PersistentVolume's node affinity", 'pod-unschedulable'],
  ['3 node(s) had untolerated taint(s)', 'pod-unschedulable'],
])('the scheduler reports "%s": %s', (reasons, code) => {
  const message = `0/3 nodes are available: ${reasons}. preemption: 0/3 nodes are available: 3 No preemption victims.`;
  expect(pod({ conditions: [{ type: 'PodScheduled', status: 'False', message }] }).problem?.code).toBe(code);
});

test('secrets are not part of a pod', () => {
  const env = { ORRERY_SECRET: 'hidden-1', HTTPS_PROXY: 'http://user:hidden-2@proxy', ORRERY_NODE: 'worker-1' };
  const spec = { ...ref, env, limits: { memoryBytes: 1, cpus: 1, pids: 1 } };
  expect(JSON.stringify(podOf(spec, { name: 'image', architecture: 'arm64' }, keys))).not.toContain('hidden');
  expect(Object.keys(secretOf(spec, keys)?.stringData ?? {})).toEqual(['ORRERY_SECRET', 'HTTPS_PROXY']);
});

test('parses resource quantities', () => {
  const parsed = ['2', '1500m', '8Gi', '16283412Ki', '2k', '1G', '12e6'].map(parseQuantity);
  expect(parsed).toEqual([2, 1.5, 8 * 1024 ** 3, 16_283_412 * 1024, 2_000, 1e9, 12e6]);
});
