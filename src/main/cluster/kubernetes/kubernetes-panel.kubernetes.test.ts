/** A whole cluster on a real Kubernetes, through `orrery serve`, with the `edit` role under the `restricted` policy. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { cleanKubernetes } from '../../app/panel/clean-everything.ts';
import { withEngines } from '../../app/panel/panel-engines.ts';
import { TestPanel } from '../../shared/faults/panel.testing.ts';
import { homeIn } from '../../shared/home.ts';
import { createClusterFiles } from '../supervisor/cluster-files.ts';
import { variablesOf } from './saved-choice.ts';
import { testNamespace } from './test-cluster.testing.ts';

test('a cluster serves, survives its killed panel and a killed datanode, is kept, and is cleaned', async () => {
  const namespace = await testNamespace();
  const variables = { KUBECONFIG: namespace.kubeconfig, ...variablesOf(namespace.target) };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const panel = new TestPanel({ engine: 'kubernetes', workers: 1, datanodes: 1 });
  onTestFinished(async () => {
    await panel.close();
    vi.unstubAllEnvs();
  });
  const snapshot = (): Promise<ClusterSnapshot> => panel.use((client) => client.call('cluster.picture', undefined));
  const stateOf = async (name: string) => (await snapshot()).nodes.find(({ node }) => node === name)?.state;
  const read = async () => (await panel.use((client) => client.call('records.get', { key: 'city' }))).record?.value;
  const objects = (kinds: string, field = 'name') =>
    namespace.kubectl('get', kinds, '-o', `jsonpath={.items[*].metadata.${field}}`);

  await panel.serve();
  const { nodes, endpoints } = await snapshot();
  const machineOf = (node: string) =>
    namespace.kubectl('get', 'pods', '-l', `dev.orrery.node=${node}`, '-o', 'jsonpath={..nodeName}');
  const machines = await Promise.all(nodes.map(({ node }) => machineOf(node)));
  // A node is ready with its first heartbeat, which may arrive before the kubelet reports the pod as started.
  await expect.poll(async () => (await snapshot()).nodes.map(({ host }) => host)).toEqual(machines);
  await panel.use((client) => client.call('records.put', { key: 'city', value: 'Lyon' }));
  await expect.poll(read).toBe('Lyon');
  const load = await panel.run('load', '--rate', '5', '--duration', '2s');
  expect(load.out).toContain('Requests go through a tunnel');

  // The watchdog resumes the worker, and the next panel takes over the same pods on the same ports.
  const pods = await objects('pods', 'uid');
  expect(await panel.run('fault', 'pause', 'worker-1', '--for', '15s')).toMatchObject({ code: 0 });
  await panel.kill();
  await expect.poll(async () => (await panel.nodes()).map(({ state }) => state)).not.toContain('paused');
  await panel.serve();
  await expect.poll(read).toBe('Lyon');
  expect([(await snapshot()).endpoints, await objects('pods', 'uid')]).toEqual([endpoints, pods]);

  await panel.use((client) => client.call('nodes.kill', { nodes: ['datanode-1'] }));
  await expect.poll(async () => (await panel.nodes()).find(({ node }) => node === 'datanode-1')?.exitCode).toBe(137);
  await expect.poll(() => stateOf('datanode-1')).not.toBe('ready');
  await panel.use((client) => client.call('nodes.respawn', { nodes: ['datanode-1'] }));
  await expect.poll(() => stateOf('datanode-1')).toBe('ready');
  await expect.poll(read).toBe('Lyon');

  await panel.use((client) => client.call('cluster.stop', { keepAs: 'lab' }));
  expect(await objects('pods,services,secrets')).toBe('');
  await panel.use((client) => client.call('cluster.start', { name: 'lab', workers: 0, datanodes: 1 }));
  await expect.poll(read).toBe('Lyon');

  await panel.kill();
  // Not all of `orrery clean`, which would also remove the Docker images of other tests.
  const files = createClusterFiles(homeIn(panel.home).clusters);
  const removed = await withEngines(panel.home, (engineFor) => cleanKubernetes(engineFor, files));
  expect([removed, files.all()]).toEqual([[{ nodes: 3, networks: 1, volumes: 3 }], []]);
  expect(await objects('pods,services,secrets,persistentvolumeclaims')).toBe('');
});
