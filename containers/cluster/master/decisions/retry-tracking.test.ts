import { expect, test } from 'vitest';
import { MasterRig } from '../master.testing.ts';

/** A master whose worker-1 holds `tasks` tasks, with the setup events already consumed. */
function busyWorker(tasks: number, settings = {}): MasterRig {
  const rig = new MasterRig(() => 0.5, settings);
  rig.boot();
  rig.join('worker-1', { info: { capacity: 8 } });
  for (let request = 1; request <= tasks; request++) rig.submit(request);
  rig.performed = [];
  return rig;
}

const kill = (rig: MasterRig): void => {
  rig.feed({ kind: 'engine-event', node: 'worker-1', type: 'exited', atMs: rig.nowMs });
};

test('a dead worker’s task is reported when it is requeued, dispatched again and done', () => {
  const rig = busyWorker(1);
  rig.advance(200);
  kill(rig);
  expect(rig.takeEvents()).toMatchObject([
    { type: 'member-dead', inFlight: 1 },
    { type: 'leases-lost', node: 'worker-1', requeued: 1, failed: 0, followed: [{ task: 't1', heldMs: 200 }] },
  ]);
  rig.join('worker-2', { link: 2 });
  const { token } = rig.state.queue.rows.get('t1')?.lease ?? expect.fail('the task was not dispatched');
  const result = { task: 't1', token, serviceMs: 1, outcome: { ok: true, result: 'x' } as const };
  rig.feed({ kind: 'results', link: 2, node: 'worker-2', reply: 1, results: [result] });
  expect(rig.takeEvents().filter(({ type }) => type.startsWith('task-'))).toEqual([
    { type: 'task-retried', node: 'worker-1', task: 't1', worker: 'worker-2', attempt: 2 },
    { type: 'task-retry-ended', node: 'worker-1', task: 't1', worker: 'worker-2' },
  ]);
  expect(rig.state.followedRetries.size).toBe(0);
});

test('all lost tasks are counted, but only three are followed', () => {
  const rig = busyWorker(5);
  kill(rig);
  const followed = [{ task: 't1' }, { task: 't2' }, { task: 't3' }];
  expect(rig.takeEvents()).toMatchObject([{ inFlight: 5 }, { requeued: 5, followed }]);
});

test('a task without attempts left is reported as failed, not as requeued', () => {
  const rig = busyWorker(1, { attemptsMax: 1 });
  kill(rig);
  expect(rig.takeEvents()).toMatchObject([{ type: 'member-dead' }, { requeued: 0, failed: 1, followed: [] }]);
});

test('an idle worker loses no leases', () => {
  const rig = busyWorker(0);
  kill(rig);
  expect(rig.takeEvents()).toMatchObject([{ type: 'member-dead', inFlight: 0 }]);
});

test.each([
  ['after', 1],
  ['before', undefined],
])('a request that timed out %s the last heartbeat of a dead worker counts as %s', (when, timedOut) => {
  const rig = busyWorker(0);
  rig.submit(1, {}, { wait: true, deadlineMs: 100 });
  rig.nowMs += 100;
  rig.feed({ kind: 'wait-ended', request: 1 });
  if (when === 'before') rig.beat('worker-1', 2);
  kill(rig);
  const death = rig.takeEvents().find((event) => event.type === 'member-dead');
  expect([death?.inFlight, death?.timedOut]).toEqual([0, timedOut]);
});
