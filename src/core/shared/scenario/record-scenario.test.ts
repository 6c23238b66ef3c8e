import { describe, expect, test } from 'vitest';
import { EMPTY_SNAPSHOT, type NodeSnapshot } from '../state/cluster-snapshot.ts';
import type { JournalBody, JournalEvent } from '../state/journal.ts';
import { withoutSecrets } from '../load/redact-plan.ts';
import { completePlan } from '../load/load-plan.ts';
import type { LoadRunHead } from '../load/load-run.ts';
import { readScenario } from './read-scenario.ts';
import { recordScenario } from './record-scenario.ts';

const at = (atMs: number, body: object): JournalEvent => ({ seq: atMs, hlc: '', atMs, body: body as JournalBody });
const node = (name: string, role: string) => ({ node: name, role }) as NodeSnapshot;
const nodes = [
  node('worker-1', 'worker'),
  node('worker-2', 'worker'),
  node('worker-3', 'worker'),
  node('worker-4', 'worker'),
  node('datanode-1', 'datanode'),
];
const snapshot = { ...EMPTY_SNAPSHOT, phase: 'running', cluster: 'c1', name: 'lab', nodes } as const;
const wanted = (atMs: number, name: string) =>
  at(atMs, { type: 'node-wanted', node: name, role: 'worker', by: 'user' });
const asked = (atMs: number, spec: object) =>
  at(atMs, { type: 'fault-asked', fault: 'f', spec, by: 'user', endsAtMs: null });
const events = [
  at(0, { type: 'cluster-starting' }),
  wanted(1, 'worker-1'),
  wanted(1, 'worker-2'),
  at(900, { type: 'cluster-ready', tookMs: 900 }),
  asked(3_000, { kind: 'kill', nodes: ['worker-1'] }),
  at(3_010, { type: 'node-kill-asked', node: 'worker-1', by: 'supervisor' }),
  at(5_000, { type: 'node-respawn-asked', node: 'worker-1', by: 'user' }),
  asked(6_000, {
    kind: 'link',
    from: ['worker-2'],
    to: 'all',
    bothWays: true,
    delayMs: 200,
    lossShare: 0.1,
    forMs: 30_000,
  }),
  wanted(7_000, 'worker-3'),
  wanted(7_001, 'worker-4'),
  at(8_000, { type: 'fault-ended', fault: 'f', reason: 'healed' }),
];

test('records the actions during a load test as steps', () => {
  const plan = completePlan({
    seed: 'abc',
    warmupMs: 1_000,
    durationMs: 20_000,
    thresholds: [{ metric: 'latency', quantile: 0.95, limitMs: 250 }],
  });
  const load = { plan, startedAtMs: 1_000, endedAtMs: 22_000 } as LoadRunHead;
  const {
    open,
    seed,
    steps,
    expect: expected,
    ...rest
  } = readScenario(recordScenario({ snapshot, events, load }), 'r');
  expect(open).toMatchObject({ workers: 2, datanodes: 1 });
  expect([seed, rest.load]).toMatchObject(['abc', { rate: 100, duration: 20_000, warmup: 1_000 }]);
  expect(steps).toMatchObject([
    { atMs: 1_000, action: { kind: 'kill', nodes: ['worker-1'] } },
    { atMs: 3_000, action: { kind: 'respawn', nodes: ['worker-1'] } },
    { atMs: 4_000, action: { kind: 'fault', spec: { kind: 'link', delayMs: 200, lossShare: 0.1 } } },
    { atMs: 5_000, action: { kind: 'scale', counts: { workers: 4 } } },
    { atMs: 6_000, action: { kind: 'heal' } },
  ]);
  expect(expected.p95).toEqual({ side: 'under', value: 250 });
});

test('actions after the load test extend the load, with long pauses shortened', () => {
  const thresholds = [0.999, 0.75].map((quantile) => ({ metric: 'latency' as const, quantile, limitMs: 500 }));
  const plan = completePlan({ seed: 'abc', warmupMs: 0, durationMs: 5_000, thresholds });
  const load = { plan, startedAtMs: 2_000, endedAtMs: 7_000 } as LoadRunHead;
  const later = asked(60_000, { kind: 'pause', nodes: ['worker-2'], forMs: 1_000 });
  const text = recordScenario({ snapshot, events: [...events, later], load });
  const recorded = readScenario(text, 'r');
  expect(recorded.steps.map(({ atMs }) => atMs)).toEqual([1_000, 3_000, 4_000, 5_000, 6_000, 11_000]);
  expect(recorded.load?.duration).toBe(21_000);
  expect(recorded.expect['p99.9']).toEqual({ side: 'under', value: 500 });
  expect(text).toContain('# Scenarios have no expectation for p75<500ms.');
});

test('healing one of two faults shortens that fault, and leaves the other active', () => {
  const pause = (atMs: number, fault: string, name: string) =>
    at(atMs, { type: 'fault-asked', fault, spec: { kind: 'pause', nodes: [name], forMs: 30_000 }, by: 'user' });
  const healed = (atMs: number, fault: string) => at(atMs, { type: 'fault-ended', fault, reason: 'healed' });
  const actions = [
    pause(1_900, 'a', 'worker-1'),
    pause(2_900, 'b', 'worker-2'),
    healed(4_400, 'a'),
    healed(9_900, 'b'),
  ];
  const text = recordScenario({ snapshot, events: [...events.slice(0, 4), ...actions], load: null });
  expect(readScenario(text, 'r').steps).toMatchObject([
    { atMs: 1_000, action: { spec: { nodes: ['worker-1'], forMs: 2_500 } } },
    { atMs: 2_000, action: { spec: { nodes: ['worker-2'], forMs: 30_000 } } },
    { atMs: 9_000, action: { kind: 'heal' } },
  ]);
});

test('a node that was added and removed again does not change the initial count', () => {
  const autoscaled = [
    at(9_000, { type: 'node-wanted', node: 'worker-5', role: 'worker', by: 'autoscaler' }),
    at(9_500, { type: 'node-removed', node: 'worker-5' }),
  ];
  const record = (all: JournalEvent[]) => recordScenario({ snapshot, events: all, load: null });
  expect(record([...events, ...autoscaled])).toEqual(record(events));
});

test('without a load test, records all actions since the system was ready', () => {
  const { load, steps } = readScenario(recordScenario({ snapshot, events, load: null }), 'r');
  expect(load).toBeUndefined();
  expect(steps.map(({ atMs }) => atMs)).toEqual([2_100, 4_100, 5_100, 6_100, 7_100]);
});

test('without a load test, the first step comes after 5 s at most, and the file says that it checks nothing', () => {
  const late = [168_000, 180_000].map((atMs) => asked(atMs, { kind: 'kill', nodes: ['worker-1'] }));
  const text = recordScenario({ snapshot, events: [...events.slice(0, 4), ...late], load: null });
  expect(readScenario(text, 'r').steps.map(({ atMs }) => atMs)).toEqual([5_000, 17_000]);
  expect(text).toContain('# Add `expect`');
});

describe('a load on a project', () => {
  const service = {
    service: 'web',
    ports: [
      { container: 8000, protocol: 'tcp', host: 32_768 },
      { container: 9000, protocol: 'tcp', host: 80 },
    ],
  };
  const project = { name: 'shop', folder: '/home/ada/shop', before: 'absent' } as const;
  const web = { ...node('web', 'service'), service } as NodeSnapshot;
  const record = (url: string, headers: Record<string, string | string[]> = {}) => {
    const target = { kind: 'http', method: 'GET', url, headers, body: null } as const;
    const plan = withoutSecrets(completePlan({ seed: 's', target, retries: 2 }));
    const load = { plan, startedAtMs: 0, endedAtMs: 9 } as LoadRunHead;
    return readScenario(recordScenario({ snapshot: { ...snapshot, project, nodes: [web] }, events: [], load }), 'r');
  };

  test.each([
    ['http://localhost:32768/buy?n=1', 'web:8000/buy?n=1'],
    ['http://127.0.0.1/', 'web:9000/'],
    ['http://shop.example:32768/', 'http://shop.example:32768/'],
    ['https://localhost:32768/', 'https://localhost:32768/'],
  ])('%s is recorded as %s', (url, recorded) => {
    const { open, load } = record(url);
    // A relative path, so that it works on any machine.
    expect(open).toEqual({ project: '.' });
    expect(load?.target).toBe(recorded);
  });

  test('names a project that its folder does not identify', () => {
    const named = { ...snapshot, project: { ...project, needsName: true as const }, nodes: [web] };
    const text = recordScenario({ snapshot: named, events: [], load: null });
    expect(text).toContain(`project: ${project.name}\n`);
    expect(text).not.toContain('any machine');
  });

  test('keeps the retries and headers, and omits secrets', () => {
    const headers = {
      'Content-Type': 'application/json',
      Accept: ['text/html', 'text/plain'],
      Authorization: 'Bearer x',
    };
    expect(record('http://localhost:32768/', headers).load).toMatchObject({
      headers: { 'Content-Type': 'application/json', Accept: 'text/html, text/plain' },
      retries: 2,
    });
    expect(record('http://localhost:32768/', headers).load?.headers).not.toHaveProperty('Authorization');
    expect(record('http://localhost:32768/a?n=1&api_key=s3cret').load?.target).toBe('web:8000/a?n=1&api_key=not-kept');
  });
});
