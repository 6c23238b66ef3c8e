import { expect, test } from 'vitest';
import { DEMO_TENANT } from '../../../shared/protocol/tasks.ts';
import { pageOf } from '../api/task-list-routes.ts';
import { MasterRig } from '../master.testing.ts';
import type { TaskSpec } from '../queue/task-row.ts';

/** Runs one synchronous task to completion, and returns what the master has recorded about it. */
function run(spec: Partial<TaskSpec>, outcome: object = { ok: true, result: 'x' }) {
  const rig = new MasterRig(() => 0.5);
  rig.boot();
  rig.join('worker-1', { link: 1 });
  rig.submit(1, spec, { wait: true });
  const { queue, scaling } = rig.state;
  const listed = pageOf(queue.rows, { limit: 10 })?.length;
  const [{ task, token } = expect.fail('nothing was dispatched')] = rig.takeOrders();
  rig.nowMs += 50;
  const results = [{ task, token, serviceMs: 50, outcome: outcome as never }];
  rig.feed({ kind: 'results', link: 1, node: 'worker-1', reply: 1, results });
  return {
    response: rig.responses.get(1)?.kind,
    listed,
    retained: queue.rows.size,
    toLog: queue.unlogged.length,
    arrivals: scaling.window.rate(rig.nowMs, 2_000),
    serviceTimes: scaling.served.size,
    hasLatency: scaling.window.p95Ms(rig.nowMs, 2_000) !== null,
  };
}

test.each([
  ['succeeds', { ok: true, result: 'x' }],
  ['fails', { ok: false, error: 'broke', retry: false }],
])('a demo task that %s gets its response, but is not listed, stored or seen by the autoscaler', (_, outcome) => {
  expect(run({ tenant: DEMO_TENANT }, outcome)).toEqual({
    response: 'task',
    listed: 0,
    retained: 0,
    toLog: 0,
    arrivals: 0,
    serviceTimes: 0,
    hasLatency: false,
  });
});

test.each([
  ['another tenant', { tenant: 'lab' }],
  ['a client-chosen id', { tenant: DEMO_TENANT, keyed: true }],
])('a task with %s is listed, stored and measured', (_, spec) => {
  expect(run(spec)).toMatchObject({ listed: 1, retained: 1, arrivals: 1, serviceTimes: 1, hasLatency: true });
});
