import { describe, expect, test } from 'vitest';
import { EMPTY_SNAPSHOT } from '../state/cluster-snapshot.ts';
import { reduce } from '../state/reducer.ts';
import type { JournalBody } from '../state/journal.ts';
import { containerEvents, nodeNames, withoutReplaced, type ProjectContainer } from './container.ts';

const START = 1_000_000;

const container = (change: Partial<ProjectContainer> = {}): ProjectContainer => {
  const { service = 'web', number = 1 } = change;
  return {
    id: `${service}${number}`,
    containerName: `shop_${service}_${number}`,
    service,
    number,
    oneOff: false,
    state: 'running',
    startedAtMs: START,
    finishedAtMs: 0,
    exitCode: 0,
    outOfMemory: false,
    restarts: 0,
    alwaysRestarts: false,
    healthy: null,
    unhealthy: null,
    addresses: [],
    networkOf: null,
    facts: { service, image: 'python:3', hostNetwork: false, ports: [], interactive: false },
    ...change,
  };
};

/** Observes each container state in turn, and returns the node's resulting state and the emitted events. */
function seen(...containers: (ProjectContainer & { asked?: 'kill' | 'stop' })[]) {
  let snapshot = EMPTY_SNAPSHOT;
  let before: ProjectContainer | null = null;
  const told: JournalBody['type'][] = [];
  for (const now of containers) {
    for (const body of containerEvents('web', before, now, now.asked ?? null, START)) {
      told.push(body.type);
      snapshot = reduce(snapshot, { seq: snapshot.seq + 1, hlc: '', atMs: START, body });
    }
    before = now;
  }
  const [node] = snapshot.nodes;
  return { state: node?.state, cause: node?.tombstone?.cause, trouble: node?.trouble?.code, told };
}

test('nodes get unique names from their service and replica number', () => {
  const containers = [
    container({ number: 2 }),
    container(),
    container({ service: 'web-2' }),
    container({ service: 'client', oneOff: true }),
    container({ service: 'job', oneOff: true, containerName: 'shop_job_run_9bdf33498f4b' }),
  ];
  const names = ['job-run-9bdf', 'shop_client_1', 'shop_web_2', 'web', 'web-2'];
  expect([...nodeNames(containers).values()].sort()).toEqual(names);
});

test('while Compose replaces a container, only one of the two is shown', () => {
  const replace = (old: ProjectContainer['state'], fresh: ProjectContainer['state']) => {
    const both = [container({ id: 'new', state: fresh }), container({ id: 'old', state: old })];
    return withoutReplaced([...both, container({ number: 2 })]).map(({ id }) => id);
  };
  expect(replace('running', 'created')).toEqual(['old', 'web2']);
  expect(replace('exited', 'created')).toEqual(['new', 'web2']);
  expect(replace('exited', 'running')).toEqual(['new', 'web2']);
});

test("only the newest of a service's exited one-off containers is shown", () => {
  const run = (id: string, state: ProjectContainer['state']) => container({ id, oneOff: true, state });
  const runs = [run('c', 'exited'), run('b', 'exited'), run('a', 'exited'), container()];
  expect(withoutReplaced(runs).map(({ id }) => id)).toEqual(['c', 'web1']);
  expect(withoutReplaced([run('e', 'running'), run('d', 'running'), ...runs])).toHaveLength(3);
});

describe('a container', () => {
  const running = container();
  const exited = (exitCode: number) => container({ state: 'exited', exitCode, finishedAtMs: START + 60_000 });

  test('that is running is ready', () => {
    expect(seen(running)).toMatchObject({ state: 'ready', cause: undefined });
  });

  test('that is unchanged emits no events', () => {
    const told = seen(running).told.length;
    expect(seen(running, running).told).toHaveLength(told);
  });

  test.each([
    ['was killed', { ...exited(137), asked: 'kill' as const }, 'killed'],
    ['was stopped', { ...exited(143), asked: 'stop' as const }, 'stopped'],
    ['ran to completion', exited(0), 'finished'],
    ['exited with 0 but always restarts', { ...exited(0), alwaysRestarts: true }, 'stopped'],
    ['failed', exited(1), 'crashed'],
  ])('that %s is dead with the matching cause', (_, end, cause) => {
    expect(seen(running, end)).toMatchObject({ state: 'dead', cause });
  });

  test('that was running before the project was opened is marked as found', () => {
    const told = containerEvents('web', null, running, null, START + 60_000, START + 50_000);
    expect(told.map((body) => ['found' in body, body.type])).toEqual([
      [true, 'node-wanted'],
      [false, 'service-described'],
      [true, 'node-launched'],
      [true, 'node-started'],
      [true, 'node-ready'],
    ]);
    expect(containerEvents('web', null, running, null, START, START - 1).some((body) => 'found' in body)).toBe(false);
  });

  test('exits as out-of-memory only if its main process was OOM-killed', () => {
    const child = container({ outOfMemory: true });
    expect(seen(running, { ...exited(137), outOfMemory: true })).toMatchObject({ cause: 'out-of-memory' });
    expect(seen(running, child)).toMatchObject({ state: 'ready', trouble: 'out-of-memory' });
    expect(seen(running, child, { ...exited(3), outOfMemory: true })).toMatchObject({ cause: 'crashed' });
    expect(seen(running, child, { ...exited(0), outOfMemory: true })).toMatchObject({ cause: 'finished' });
  });

  test('that exited before it was first observed is dead', () => {
    expect(seen(exited(1))).toMatchObject({ state: 'dead', cause: 'crashed' });
  });

  test('that restarted between two polls emits both the exit and the start', () => {
    const again = container({ startedAtMs: START + 300_000 });
    const { state, told } = seen(running, again);
    expect(containerEvents('web', running, again, null, START)[0]).toMatchObject({ cause: 'unknown' });
    expect(state).toBe('ready');
    expect(told.slice(-4)).toEqual(['node-exited', 'node-launched', 'node-started', 'node-ready']);
  });

  test('that Compose replaced exits as removed', () => {
    const replaced = container({ id: 'new', state: 'created', startedAtMs: 0 });
    const before = container();
    expect(containerEvents('web', before, replaced, null, START)).toContainEqual(
      expect.objectContaining({ type: 'node-exited', cause: 'removed' }),
    );
    expect(seen(before, replaced, container({ id: 'new', startedAtMs: START + 1 }))).toMatchObject({ state: 'ready' });
  });

  test('that failed to start is dead until it starts', () => {
    const created = container({ state: 'created', startedAtMs: 0 });
    const unable = { ...created, exitCode: 127 };
    expect(seen(created).state).toBe('wanted');
    expect(seen(created, unable)).toMatchObject({ state: 'dead', cause: 'crashed' });
    expect(seen(unable, unable).told.filter((type) => type === 'node-exited')).toHaveLength(1);
    expect(seen(created, unable, running).state).toBe('ready');
  });

  test('in a restart loop is reported as a problem', () => {
    expect(seen({ ...running, restarts: 3 })).toMatchObject({ trouble: 'restarting' });
    const fallen = container({ state: 'exited', exitCode: 3, restarts: 4 });
    const again = container({ startedAtMs: START + 1, restarts: 4 });
    expect(seen(running, fallen, again)).toMatchObject({ state: 'ready', trouble: 'restarting' });
  });

  test('that restarted long ago is not reported as a problem', () => {
    const restarted = container({ startedAtMs: START - 3_600_000, restarts: 1 });
    expect(seen(restarted, restarted)).toMatchObject({ state: 'ready', trouble: undefined });
  });

  test('follows its health check', () => {
    const [well, young] = [container({ healthy: true }), container({ healthy: false })];
    const unwell = container({ healthy: false, unhealthy: 'connection refused' });
    expect(seen(young).state).toBe('starting');
    expect(seen(young, well).state).toBe('ready');
    expect(seen(unwell)).toMatchObject({ state: 'suspect', trouble: 'unhealthy' });
    expect(seen(young, unwell)).toMatchObject({ state: 'suspect', trouble: 'unhealthy' });
    expect(seen(unwell, well)).toMatchObject({ state: 'ready', trouble: undefined });
    expect(seen(well, unwell).state).toBe('suspect');
    expect(seen(well, unwell, well).state).toBe('ready');
  });

  test('can be paused and resumed', () => {
    const paused = container({ state: 'paused' });
    expect(seen(running, paused).state).toBe('paused');
    expect(seen(running, paused, running).state).toBe('ready');
  });
});

test.each([
  ['created', container({ state: 'created', startedAtMs: 0 })],
  ['replaced', container({ id: 'earlier', state: 'exited', exitCode: 0 })],
  ['run before', container({ state: 'exited', exitCode: 0 })],
])('a job that starts and crashes between two refreshes is reported as crashed: %s', (_, before) => {
  const crashed = container({ state: 'exited', exitCode: 4, startedAtMs: START + 1_000 });
  expect(seen(before, crashed).cause).toBe('crashed');
});
