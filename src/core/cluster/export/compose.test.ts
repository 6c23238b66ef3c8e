import { expect, test } from 'vitest';
import { readEnvironment } from '#containers/cluster/protocol/config.ts';
import { composeDocument, composeEnvironment } from './compose.ts';
import { testCluster } from './cluster.testing.ts';

type Service = {
  cpus?: number;
  environment: Record<string, string>;
  command: string[];
  volumes?: string[];
  extra_hosts?: string[];
  ports?: string[];
};
const servicesOf = (document: Record<string, unknown>) => document['services'] as Record<string, Service>;

test('every node is a separate service with a valid environment', () => {
  const services = servicesOf(composeDocument(testCluster()));
  expect(Object.keys(services).join(' ')).toBe('headnode datanode-1 datanode-2 datanode-3 master worker-1 worker-2');
  for (const [node, { environment, command }] of Object.entries(services)) {
    const variables = readEnvironment({ ...environment, ORRERY_SECRET: 'a secret of some length' });
    expect(variables).toMatchObject({ ORRERY_NODE: node, ORRERY_HOST: node, ORRERY_SHARDS: 8 });
    expect(command).toEqual([variables.ORRERY_ROLE]);
  }
});

test('stateful nodes have a volume, and user-facing nodes a loopback port', () => {
  const document = composeDocument(testCluster());
  const services = servicesOf(document);
  const kept = Object.keys(services).filter((node) => services[node]?.volumes !== undefined);
  expect(kept).toEqual(['headnode', 'datanode-1', 'datanode-2', 'datanode-3', 'master']);
  expect(Object.keys(document['volumes'] as object)).toEqual(kept);
  const published = Object.values(services).flatMap(({ ports }) => ports ?? []);
  expect(published).toHaveLength(2);
  for (const port of published) expect(port).toMatch(/^127\.0\.0\.1:/);
  expect(services['master']?.ports?.[0]).toMatch(/:5000$/);
});

test('each course port is published, and can be overridden by a variable', () => {
  const portsOf = (coursePorts: Parameters<typeof testCluster>[0]) => {
    const services = servicesOf(composeDocument(testCluster(coursePorts)));
    return [...(services['master']?.ports ?? []), ...(services['headnode']?.ports ?? [])];
  };
  expect(portsOf({ coursePorts: ['calculator', 'salad', 'lines'] })).toEqual([
    '127.0.0.1:${ORRERY_MASTER_PORT:-5000}:5000',
    '127.0.0.1:${ORRERY_SALAD_PORT:-8000}:8000',
    '127.0.0.1:${ORRERY_SHARED_PORT:-8001}:8001',
    '127.0.0.1:${ORRERY_LINES_PORT:-5001}:5001',
    '127.0.0.1:${ORRERY_HEADNODE_PORT:-5100}:5080',
  ]);
  const hostPorts = portsOf({ coursePorts: ['sockets'] }).map((port) => /:-(\d+)\}/.exec(port)?.[1]);
  expect(hostPorts).toEqual(['5200', '5100', '5000']);
  const variables = composeEnvironment(testCluster({ coursePorts: ['sockets'] }));
  expect(variables).toContain('ORRERY_MASTER_PORT=5200\nORRERY_HEADNODE_PORT=5100\nORRERY_SOCKETS_PORT=5000\n');
});

test.each([
  [1, '1'],
  [3, '2'],
])('with %i datanodes, a write needs %s in-sync replicas', (datanodes, copies) => {
  const services = servicesOf(composeDocument(testCluster({ datanodes })));
  for (const node of ['headnode', 'datanode-1']) expect(services[node]?.environment['ORRERY_MIN_IN_SYNC']).toBe(copies);
});

test("the user's allowed hosts are the default, which a variable can override", () => {
  const allowedIn = (settings: Record<string, string>) =>
    servicesOf(composeDocument(testCluster({ settings })))['master']?.environment['ORRERY_ALLOWED_HOSTS'];
  expect(allowedIn({ ORRERY_ALLOWED_HOSTS: 'lab.example' })).toBe('${ORRERY_ALLOWED_HOSTS:-lab.example}');
  expect(allowedIn({})).toBe('${ORRERY_ALLOWED_HOSTS:-}');
});

test('the master can reach programs on the host', () => {
  const master = servicesOf(composeDocument(testCluster()))['master'];
  expect(master?.environment['ORRERY_HOST_GATEWAY']).toBe('host.docker.internal');
  expect(master?.extra_hosts).toEqual(['host.docker.internal:host-gateway']);
});

test('the secret appears only in the environment file', () => {
  const cluster = testCluster();
  expect(JSON.stringify(composeDocument(cluster))).not.toContain(cluster.secret);
  expect(composeEnvironment(cluster)).toContain(`ORRERY_SECRET=${cluster.secret}\n`);
});

test("CPU limits are capped at the engine's cores, and omitted if it cannot enforce them", () => {
  const limitsOf = (cpus: number, cpuQuota: boolean) => {
    const services = servicesOf(composeDocument(testCluster({ cpuSupport: { cpus, cpuQuota } })));
    return [services['master']?.cpus, services['worker-1']?.cpus];
  };
  expect(limitsOf(8, true)).toEqual([2, 1]);
  expect(limitsOf(1, true)).toEqual([1, 1]);
  expect(limitsOf(4, false)).toEqual([undefined, undefined]);
});
