import { expect, test } from 'vitest';
import type { NodeSnapshot } from '../state/cluster-snapshot.ts';
import { reduceAll } from '../state/reducer.ts';
import type { JournalBody } from '../state/journal.ts';
import { awaitedServices } from './dependencies.ts';
import type { Dependency } from './project.ts';

const facts = { image: '', hostNetwork: false, ports: [], interactive: false };
const created = (node: string, dependsOn: Dependency[] = []): JournalBody[] => [
  { type: 'node-wanted', node, role: 'service', by: 'user' },
  { type: 'service-described', node, service: { ...facts, service: node, dependsOn } },
  { type: 'node-launched', node, role: 'service' },
];
const awaited = (bodies: readonly JournalBody[]): string[] => {
  const { nodes } = reduceAll(bodies.map((body, seq) => ({ seq, hlc: '', atMs: seq, body })));
  const web = nodes.find(({ node }) => node === 'web') as NodeSnapshot;
  return awaitedServices(web, nodes);
};

test('a service waits for the dependencies whose condition is not met yet', () => {
  const all = [
    ...created('store'),
    ...created('job'),
    ...created('queue'),
    ...created('web', [
      { service: 'store', until: 'healthy' },
      { service: 'job', until: 'finished' },
      { service: 'queue', until: 'started' },
      { service: 'gone', until: 'started' },
    ]),
  ];
  expect(awaited(all)).toEqual(['store', 'job', 'queue', 'gone']);
  const started = ['store', 'job', 'queue'].map((node): JournalBody => ({ type: 'node-started', node, atMs: 0 }));
  expect(awaited([...all, ...started])).toEqual(['store', 'job', 'gone']);
  const store: JournalBody = { type: 'node-ready', node: 'store', tookMs: 1 };
  const job: JournalBody = { type: 'node-exited', node: 'job', cause: 'finished', exitCode: 0, atMs: 1 };
  expect(awaited([...all, ...started, store, job])).toEqual(['gone']);
});
