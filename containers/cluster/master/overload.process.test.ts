/** A real master with workers that fail every other task, and with load beyond their capacity. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createRandom } from '../../shared/algorithms/seeded-random.ts';
import { systemClock } from '../kit/clock.ts';
import { FaultShim } from '../kit/fault-shim.ts';
import { FrameDialer } from '../kit/frames/frame-dialer.ts';
import { HeartbeatSender } from '../kit/heartbeat-sender.ts';
import { TOLERANT_DETECTOR } from '../node-process.testing.ts';
import { decodeAssignments, encodeResults } from '../protocol/compute-frames.ts';
import type { TaskOutcome } from '../protocol/compute-messages.ts';
import { ComputeProcesses, SECRET } from './compute-processes.testing.ts';
import { LONG_TASK_MS, WAIT_TIMEOUT_MS } from '../../../scripts/test/timeouts.ts';

let cluster: ComputeProcesses;
let ends: (() => void)[];
beforeEach(async () => {
  cluster = await ComputeProcesses.open();
  ends = [];
});
afterEach(async () => {
  for (const end of ends) end();
  await cluster.close();
});

/** An in-process worker that fails half of its tasks. Resolves when it has joined. */
function startFlaky(node: string, onOrder: () => void): Promise<void> {
  const { next: random } = createRandom(node);
  const incarnation = systemClock.nowMs();
  const clock = systemClock;
  const extra = () => ({ holding: [] });
  const beats = new HeartbeatSender({ clock, incarnation: () => incarnation, inFlight: () => 0, extra });
  return new Promise((resolve, reject) => {
    const link = new FrameDialer({
      address: `127.0.0.1:${cluster.framesPort}`,
      peer: { role: 'master' },
      self: { node, role: 'worker', cluster: 'test', secret: SECRET, incarnation },
      info: () => ({ capacity: 4, kinds: ['echo'], probe: '127.0.0.1:1', standby: false, holding: [] }),
      shim: new FaultShim(clock, random),
      clock,
      random,
      onOpen(connection) {
        connection.onFrame(({ head }) => {
          if (head.t !== 'tasks') return;
          const results = decodeAssignments(head['tasks']).map(({ task, token }) => {
            onOrder();
            const failed: TaskOutcome = { ok: false, error: 'broke', retry: true };
            const done: TaskOutcome = { ok: true, result: 'x' };
            return { task, token, serviceMs: 0, outcome: random() < 0.5 ? failed : done };
          });
          connection
            .request({ t: 'results', results: encodeResults(results) }, { timeoutMs: WAIT_TIMEOUT_MS })
            .catch(() => undefined);
        });
        beats.start(connection, 200);
        resolve();
      },
      onClosed: () => undefined,
      onRefused: (code, reason) => reject(new Error(`${node} was refused: ${code} ${reason}`)),
    });
    ends.push(() => {
      beats.stop();
      link.close();
    });
  });
}

test('when half of all executions fail, retries add at most 25 percent more executions', async () => {
  await cluster.startMaster();
  let executions = 0;
  const count = (): void => {
    executions += 1;
  };
  await Promise.all(['a', 'b', 'c'].map((node) => startFlaky(node, count)));
  await cluster.until('/health', (json) => JSON.stringify(json).includes('"ready":3'));
  const requests = 200;
  const responses = await Promise.all(
    Array.from({ length: requests }, () => cluster.request('/submit-task?wait=120s', { kind: 'echo', payload: 'x' })),
  );
  expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([200]));
  const { length: done } = responses.filter(({ json }) => json['status'] === 'done');
  expect(executions).toBeLessThanOrEqual(1.25 * requests);
  // The permitted retries do recover some failures.
  expect(executions).toBeGreaterThan(1.1 * requests);
  expect(done).toBeGreaterThan(0.5 * requests);
});

test('a request that cannot meet its deadline is rejected with Retry-After, and accepted after the backlog', async () => {
  await cluster.startMaster();
  await cluster.request('/control/detector', TOLERANT_DETECTOR);
  await cluster.startWorker('worker-1', 1);
  const submit = (serviceMs: number, deadlineMs?: number, query = '?wait=120s') =>
    cluster.request(
      `/submit-task${query}`,
      { kind: 'work', payload: { serviceMs, as: 'sleep' } },
      deadlineMs === undefined ? {} : { 'Orrery-Deadline-Ms': String(deadlineMs) },
    );
  // The master now expects at least 200 ms per task; a busy machine only raises that.
  expect(await submit(200)).toMatchObject({ status: 200 });
  const blocker = submit(LONG_TASK_MS);
  await cluster.until('/slaves', (json) => JSON.stringify(json).includes('"busy"'));
  const backlog = Array.from({ length: 20 }, () => submit(1));
  await cluster.until('/tasks?status=pending&limit=100', (json) => Object.keys(json).length === backlog.length);

  const refused = await Promise.all(Array.from({ length: 130 }, () => submit(200, 3_000)));
  expect(new Set(refused.map(({ status }) => status))).toEqual(new Set([503]));
  for (const { headers } of refused) expect(Number(headers.get('Retry-After'))).toBeGreaterThanOrEqual(4);
  const accepted = await Promise.all([blocker, ...backlog]);
  expect(new Set(accepted.map(({ status }) => status))).toEqual(new Set([200]));

  expect(await submit(200, WAIT_TIMEOUT_MS)).toMatchObject({ status: 200 });
  expect(await submit(LONG_TASK_MS, 50)).toMatchObject({ status: 504, json: { code: 'deadline-exceeded' } });
  expect(await submit(200, 3_000, '')).toMatchObject({ status: 400 });
});
