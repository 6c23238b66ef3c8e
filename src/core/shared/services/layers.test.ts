import { expect, test } from 'vitest';
import { layersOf } from './layers.ts';

const rows = (services: string[], ...calls: [string, string][]): string[][] => {
  const layers = layersOf(
    services,
    calls.map(([from, to]) => ({ from, to })),
  );
  const byLayer = Map.groupBy(layers, ([, layer]) => layer);
  return [...byLayer].sort((a, b) => a[0] - b[0]).map(([, own]) => own.map(([name]) => name).sort());
};

test('callers come before the services they call', () => {
  const calls: [string, string][] = [
    ['visitors', 'web'],
    ['web', 'api'],
    ['api', 'store'],
    ['api', 'queue'],
    ['packer', 'queue'],
  ];
  expect(rows(['api', 'packer', 'queue', 'store', 'visitors', 'web'], ...calls)).toEqual([
    ['packer', 'visitors'],
    ['web'],
    ['api'],
    ['queue', 'store'],
  ]);
});

test('a head node comes before the data nodes that report to it', () => {
  const services = ['client', 'datanode1', 'datanode2', 'headnode'];
  const snapshot = [['client'], ['headnode'], ['datanode1', 'datanode2']];
  expect(rows(services)).toEqual(snapshot);
  expect(rows(services, ['client', 'headnode'], ['datanode1', 'headnode'], ['datanode2', 'headnode'])).toEqual(
    snapshot,
  );
});

test('services that call each other in a cycle all get a layer', () => {
  expect(rows(['a', 'b', 'c'], ['a', 'b'], ['b', 'c'], ['c', 'a']).flat().sort()).toEqual(['a', 'b', 'c']);
});

test('without traffic, layers are derived from service names', () => {
  expect(rows(['db', 'frontend', 'backend'])).toEqual([['frontend'], ['backend'], ['db']]);
});

test('numbered services share a layer, whichever of them calls which', () => {
  const calls: [string, string][] = [
    ['client', 'node2'],
    ['node1', 'node2'],
    ['node2', 'node3'],
    ['node3', 'node1'],
  ];
  expect(rows(['client', 'node1', 'node2', 'node3'], ...calls)).toEqual([['client'], ['node1', 'node2', 'node3']]);
});

test('the entry service comes first, even if a downstream service calls it', () => {
  const calls: [string, string][] = [
    ['(outside)', 'proxy'],
    ['proxy', 'shop'],
    ['shop', 'payment'],
    ['payment', 'telemetry'],
    ['telemetry', 'proxy'],
  ];
  expect(rows(['payment', 'proxy', 'shop', 'telemetry'], ...calls)).toEqual([
    ['proxy'],
    ['shop'],
    ['payment'],
    ['telemetry'],
  ]);
});

test('peers that all call each other share a layer, however many there are', () => {
  const peers = Array.from(
    { length: 40 },
    (_, at) => `peer-${String.fromCharCode(97 + (at % 26)).repeat(1 + at / 26)}`,
  );
  const calls = peers.flatMap((from) => peers.filter((to) => to !== from).map((to): [string, string] => [from, to]));
  expect(rows(peers, ...calls)).toHaveLength(1);
});

test('a service without traffic is never after the last layer', () => {
  expect(rows(['cache', 'db', 'web'], ['web', 'db'])).toEqual([['web'], ['cache', 'db']]);
});

test('peers whose names end in a letter share a layer', () => {
  const calls: [string, string][] = [
    ['client', 'etcd-a'],
    ['etcd-a', 'etcd-b'],
    ['etcd-b', 'etcd-a'],
  ];
  expect(rows(['client', 'etcd-a', 'etcd-b', 'etcd-c'], ...calls)).toEqual([
    ['client'],
    ['etcd-a', 'etcd-b', 'etcd-c'],
  ]);
});

test('the steps of a chain are not peers, although their names end in a letter', () => {
  const calls: [string, string][] = [
    ['service-a', 'relay'],
    ['relay', 'service-b'],
  ];
  expect(rows(['relay', 'service-a', 'service-b'], ...calls)).toEqual([['service-a'], ['relay'], ['service-b']]);
});

test('the members of a store share a layer after their callers, whatever their names', () => {
  const layers = layersOf(['master', 'standby', 'worker'], [{ from: 'worker', to: 'master' }], [['master', 'standby']]);
  expect(Object.fromEntries(layers)).toEqual({ worker: 0, master: 1, standby: 1 });
});
