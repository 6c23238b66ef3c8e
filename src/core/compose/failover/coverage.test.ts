import { expect, test } from 'vitest';
import { faultNotes, missingMembers, scopeNotes, type ContainerFacts, type TestScope } from './coverage.ts';
import type { ReplicatedStore } from './store.ts';

const storeOf = (product: string, ...nodes: string[]): ReplicatedStore => ({
  id: nodes[0] ?? '',
  system: 'redis',
  product,
  version: '1',
  manager: null,
  group: null,
  members: nodes.map((node) => ({ node, port: 1 })),
  monitors: [],
  unknownPeers: [],
});
const container = (node: string, facts: Partial<ContainerFacts> = {}): ContainerFacts => ({
  node,
  service: node,
  state: 'running',
  image: 'redis',
  command: ['start.sh', node],
  proxy: null,
  ...facts,
});
const store = storeOf('Redis', 'r1', 'r2');
const scope = (others: ContainerFacts[], rest: Partial<TestScope> = {}): TestScope => ({
  store,
  detection: { stores: [store], skipped: [] },
  downPeers: [],
  containers: [container('r1'), container('r2'), ...others],
  ...rest,
});

test('a stopped or paused container is a member if it is set up like one, or Sentinel misses a peer', () => {
  const twin = scope([container('r3', { state: 'paused' })]);
  expect(missingMembers(twin, false)).toContain('r3 is stopped or paused');
  const other = [container('r3', { state: 'exited', command: ['redis-server'] })];
  expect(missingMembers(scope(other, { downPeers: ['r3:6379'] }), true)).toContain('Sentinel sees r3:6379 as down');
  expect([missingMembers(twin, true), missingMembers(scope(other), false)]).toEqual([null, null]);
});

test('an old address that Sentinel remembers is named, but does not prevent the test', () => {
  const stale = scope([container('job', { state: 'exited', image: 'app' })], { downPeers: ['172.18.0.9:6379'] });
  expect(missingMembers(stale, false)).toBeNull();
  expect(scopeNotes(stale)).toEqual(['Not tested: job (not running); 172.18.0.9:6379 (down, according to Sentinel).']);
});

test('every other store and a bypassed proxy are named', () => {
  const detection: TestScope['detection'] = {
    stores: [store, storeOf('etcd', 'e1', 'e2')],
    skipped: [{ nodes: ['n1', 'n2'], product: 'NATS', cause: 'unsupported' }],
  };
  expect(scopeNotes(scope([container('lb', { proxy: 'HAProxy' })], { detection }))).toEqual([
    'Not tested: etcd in e1, e2 (--service e1); NATS in n1, n2 (not supported).',
    expect.stringContaining('directly, not through lb (HAProxy)'),
  ]);
  expect(scopeNotes(scope([container('app')]))).toEqual([expect.stringContaining('if the project has one')]);
  expect(scopeNotes(scope([]))).toEqual([]);
});

test('a kill says how it is milder than a crash', () => {
  expect(faultNotes({ restartsEmpty: true, restart: 'no' }).join()).toContain('An earlier restart would wipe them');
  expect(faultNotes({ restartsEmpty: false, restart: 'always' }).join()).toMatch(/power loss.*restart: always/);
});
