import { expect, test } from 'vitest';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import { connection } from '../features/topology/graph.testing.ts';
import { afterPoll, REDIS_PROJECT } from '#core/shared/state/store-snapshot.testing.ts';
import { mainLinks, projectLinks } from './project-links.ts';

const described = (connections: Connection[], { replicatedStores } = REDIS_PROJECT): string[] =>
  [...mainLinks(projectLinks(connections, replicatedStores)).values()].map((link) => `${edgeName(link)} ${link.kind}`);

test('replication points from the source to the replica, which opened the connection', () => {
  expect(described([connection('app', 'a'), connection('b', 'a', { purpose: 'replication' })])).toEqual([
    'app→a calls',
    'a→b replication',
  ]);
});

test('replication wins over monitoring in the same direction', () => {
  const connections = [
    connection('a', 'b', { purpose: 'monitoring' }),
    connection('b', 'a', { purpose: 'replication' }),
  ];
  expect(described(connections)).toEqual(['a→b replication']);
});

test('unrecognised traffic between members is never shown as calls', () => {
  expect(described([connection('b', 'a'), connection('b', 'c'), connection('c', 'a', { port: 8008 })])).toEqual([
    'a→b replication',
    'b→c monitoring',
    'c→a monitoring',
  ]);
});

test('a closed replication link stays while its source is the leader, and disappears after a failover', () => {
  const closed = connection('c', 'a', { purpose: 'replication', open: 0 });
  expect(described([closed])).toEqual(['a→c replication']);
  const { snapshot } = afterPoll(REDIS_PROJECT, 'unreachable', 'leader');
  expect(described([closed, connection('c', 'b', { purpose: 'replication' })], snapshot)).toEqual(['b→c replication']);
});

test('an open connection without requests is a link; a closed one is not', () => {
  const unused = [connection('app', 'a', { requests: 0 }), connection('app', 'b', { requests: 0, open: 0 })];
  expect(described(unused)).toEqual(['app→a calls']);
});
