import { expect, test } from 'vitest';
import { reduceAll } from '#core/shared/state/reducer.ts';
import type { JournalBody } from '#core/shared/state/journal.ts';
import { describeCluster, reportCluster, tabulateNodes } from './cluster-report.ts';
import { describeMeasure } from './fault-report.ts';

const header = { cluster: 'c1', run: 'r1', engine: 'process', engineTitle: 'Processes', name: null } as const;
const joined = {
  type: 'member-joined',
  node: 'pull-ana',
  role: 'worker',
  incarnation: 5,
  external: 'pulling',
} as const;

test('external programs are listed as external, and not counted as nodes', () => {
  const bodies: JournalBody[] = [
    { type: 'cluster-starting', ...header, adopted: false },
    { type: 'node-wanted', node: 'worker-1', role: 'worker', by: 'user' },
    { type: 'monitor-event', monitor: 'master', hlc: '', event: joined },
    {
      type: 'monitor-event',
      monitor: 'master',
      hlc: '',
      event: { type: 'member-ready', node: 'pull-ana', incarnation: 5 },
    },
  ];
  const snapshot = reduceAll(bodies.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body })));
  expect(reportCluster(snapshot)).toMatchObject({
    nodes: [{ id: 'worker-1', role: 'worker', state: 'wanted' }],
    externals: [{ id: 'pull-ana', role: 'worker', state: 'ready', external: 'pulling' }],
  });
  expect(describeCluster(snapshot)).toContain('0 of 1 nodes ready');
  expect(tabulateNodes(snapshot).split('\n').at(-1)).toBe('pull-ana  worker  ready   external program, via pulling');
});

test('lists each published address once', () => {
  const [master, headnode] = ['http://127.0.0.1:5000', 'http://127.0.0.1:41201'];
  const bodies: JournalBody[] = [
    { type: 'cluster-starting', ...header, adopted: false },
    { type: 'cluster-endpoints', master, headnode, course: { calculator: master, lines: '127.0.0.1:5001' } },
  ];
  const snapshot = reduceAll(bodies.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body })));
  expect(describeCluster(snapshot)).toContain(`; master ${master}, headnode ${headnode}, lines 127.0.0.1:5001`);
});

test('a multi-host cluster lists each node’s host, and lost hosts with the reason', () => {
  const placed = (node: string, host: string): JournalBody[] => [
    { type: 'node-wanted', node, role: 'worker', by: 'user' },
    { type: 'node-launched', node, role: 'worker', host },
  ];
  const bodies: JournalBody[] = [
    { type: 'cluster-starting', ...header, adopted: false },
    ...placed('worker-1', 'home'),
    ...placed('worker-2', 'lab2'),
    { type: 'host-lost', host: 'lab2', reason: 'no route' },
  ];
  const snapshot = reduceAll(bodies.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body })));
  expect(describeCluster(snapshot)).toContain('cluster c1 on Processes, lab2: ');
  expect(tabulateNodes(snapshot).split('\n')).toEqual([
    'NODE      ROLE    STATE     HOST  NOTE',
    'worker-1  worker  starting  home',
    'worker-2  worker  starting  lab2',
    'lab2 is not responding: no route',
  ]);
  expect(reportCluster(snapshot)).toMatchObject({
    nodes: [{ host: 'home' }, { host: 'lab2' }],
    lostHosts: { lab2: 'no route' },
  });
});

test('reports a project that has lost its containers or is being closed', () => {
  const project = { name: 'shop', folder: '/home/ada/shop', before: 'running' } as const;
  const opened: JournalBody[] = [
    { type: 'cluster-starting', ...header, engine: 'docker', adopted: false, project },
    { type: 'cluster-ready', tookMs: 1 },
  ];
  const told = (bodies: JournalBody[]) =>
    describeCluster(reduceAll(bodies.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body }))));
  expect(told(opened)).toContain('project shop no longer has containers');
  expect(told([...opened, { type: 'cluster-stopping', keepVolumes: true }])).toBe('project shop is being closed');
});

test('distinguishes services that finished from those that crashed', () => {
  const project = { name: 'shop', folder: null, before: 'running' } as const;
  const ended = (node: string, cause: 'finished' | 'crashed', exitCode: number): JournalBody[] => [
    { type: 'node-wanted', node, role: 'service', by: 'user' },
    { type: 'node-launched', node, role: 'service' },
    { type: 'node-started', node, atMs: 0 },
    { type: 'node-exited', node, cause, exitCode, atMs: 0 },
  ];
  const bodies: JournalBody[] = [
    { type: 'cluster-starting', ...header, adopted: false, project },
    ...ended('migrate', 'finished', 0),
    ...ended('web', 'crashed', 3),
  ];
  const snapshot = reduceAll(bodies.map((body, at) => ({ seq: at + 1, hlc: '', atMs: at, body })));
  expect(describeCluster(snapshot)).toContain('0 of 1 containers ready');
  expect(tabulateNodes(snapshot).split('\n').slice(1)).toEqual([
    'migrate  service  finished  finished 1970-01-01T00:00:00.000Z',
    'web      service  dead      crashed 1970-01-01T00:00:00.000Z, exit code 3',
  ]);
});

test('a delay on an idle connection suggests sending a request', () => {
  const measure = { subject: 'web→api', quantity: 'added-ms', asked: 200, found: null, ok: null, of: 0 } as const;
  expect(describeMeasure(measure)).toMatch(/^web→api .*expected 200 ms, nothing sent yet.*send a request/);
});
