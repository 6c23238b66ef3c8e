import { expect, test } from 'vitest';
import { initialDesired } from '#core/cluster/reconcile/desired.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import type { ClusterFile } from './cluster-files.ts';
import { nodeSpec, proxyVariables } from './node-spec.ts';

const engine = { address: () => Promise.resolve('host:1') } as unknown as ContainerEngine;
const fileOf = (datanode: number): ClusterFile => ({
  cluster: 'c1',
  run: 'r1',
  name: null,
  secret: 'a secret of some length',
  engine: 'process',
  running: true,
  ports: { master: 1, headnode: 2 },
  coursePorts: [],
  desired: initialDesired({ worker: 1, datanode }),
});

test.each([
  [0, undefined, '1'],
  [1, undefined, '1'],
  [1, 3, '1'],
  [3, undefined, '2'],
  [3, 3, '3'],
])(
  'with %i datanodes and a configured minimum of %s, a write needs %s in-sync replicas',
  async (datanodes, wanted, needed) => {
    const settings = wanted === undefined ? {} : { ORRERY_MIN_IN_SYNC: wanted };
    for (const role of ['headnode', 'datanode'] as const) {
      const ref = { cluster: 'c1', run: 'r1', node: role, role };
      const { env } = await nodeSpec(engine, fileOf(datanodes), ref, settings);
      expect(env['ORRERY_MIN_IN_SYNC']).toBe(needed);
    }
  },
);

test('the headnode is told if the store already exists', async () => {
  const ref = { cluster: 'c1', run: 'r1', node: 'headnode', role: 'headnode' } as const;
  const storeOf = async (file: ClusterFile) => (await nodeSpec(engine, file, ref, {})).env['ORRERY_STORE_EXISTS'];
  expect(await storeOf(fileOf(3))).toBeUndefined();
  expect(await storeOf({ ...fileOf(3), storeExists: true })).toBe('yes');
});

test('workers inherit this machine’s proxy settings', () => {
  expect(proxyVariables({ http_proxy: 'http://proxy:3128', NO_PROXY: '', PATH: '/bin' })).toEqual({
    http_proxy: 'http://proxy:3128',
  });
});
