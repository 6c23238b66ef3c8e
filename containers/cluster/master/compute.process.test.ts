/** A real master and workers as child processes on loopback: tasks, crashes and recovery. */
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { faultResponse, type FaultResponse, type NodeFaultCommand } from '../../shared/protocol/faults.ts';
import type { TaskView } from '../../shared/protocol/tasks.ts';
import { STREAM_VERSION } from '../protocol/version.ts';
import { ComputeProcesses, SECRET } from './compute-processes.testing.ts';
import { TOLERANT_DETECTOR, type NodeProcess } from '../node-process.testing.ts';
import { LONG_TASK_MS } from '../../../scripts/test/timeouts.ts';

let cluster: ComputeProcesses;

const startMaster = (): Promise<NodeProcess> => cluster.startMaster();

/** Starts a worker and resolves when the master marks it ready. */
async function startWorker(node: string, master: NodeProcess): Promise<NodeProcess> {
  const worker = await cluster.startWorker(node, 1);
  await master.waitFor(`member-ready node=${node}`);
  return worker;
}

async function ask(path: string, options: { body?: unknown; raw?: string; secret?: string; method?: string } = {}) {
  const body = options.raw ?? (options.body === undefined ? undefined : JSON.stringify(options.body));
  const response = await fetch(`${cluster.url}${path}`, {
    method: options.method ?? (body === undefined ? 'GET' : 'POST'),
    ...(body !== undefined && { body }),
    ...(options.secret !== undefined && { headers: { Authorization: `Bearer ${options.secret}` } }),
  });
  const text = await response.text();
  return {
    status: response.status,
    json: text.startsWith('{') || text.startsWith('[') ? JSON.parse(text) : null,
    text,
  };
}

const submit = (body: unknown, query = '') => ask(`/submit-task${query}`, { body });

const outcomeOf = (task: string): Promise<Record<string, unknown>> => cluster.outcomeOf(task);

describe('a master and two workers', () => {
  let workers: NodeProcess[];
  beforeAll(async () => {
    cluster = await ComputeProcesses.open();
    const master = await startMaster();
    expect(await cluster.request('/control/detector', TOLERANT_DETECTOR)).toMatchObject({ status: 200 });
    workers = await Promise.all(['worker-1', 'worker-2'].map((node) => startWorker(node, master)));
  });
  afterAll(() => cluster.close());

  test('compute tasks, report the worker, and reject invalid requests', { tags: ['quick'] }, async () => {
    const finished = await submit({ payload: '4 * (2 + 3)' }, '?wait=120s');
    expect(finished).toMatchObject({ status: 200, json: { status: 'done', result: '20' } });
    expect(['worker-1', 'worker-2']).toContain(finished.json.assigned_to);
    expect(finished.json.took_ms).toBeGreaterThan(0);

    const accepted = await submit({ payload: '1/0' });
    expect(accepted).toMatchObject({ status: 201, json: { taskId: expect.any(String), message: expect.any(String) } });
    expect(await outcomeOf(accepted.json.taskId)).toMatchObject({ status: 'failed', error: 'division by zero' });

    const operation = { task_id: '12345', payload: { operation: 'suma', operands: [5, 3] } };
    expect(await submit(operation, '?wait=120s')).toMatchObject({ status: 200 });
    expect((await ask('/tasks/12345')).json).toMatchObject({ task_id: '12345', result: 8, status: 'completed' });
    expect(await submit(operation)).toMatchObject({ status: 201, json: { taskId: '12345' } });
    const other = { ...operation, payload: { operation: 'suma', operands: [5, 4] } };
    expect(await submit(other)).toMatchObject({ status: 409, json: { code: 'conflict', definite: true } });

    for (const { child } of workers) child.kill('SIGSTOP');
    const standing = await submit({ kind: 'work', payload: { serviceMs: 300, as: 'cpu' } }, '?wait=50ms');
    for (const { child } of workers) child.kill('SIGCONT');
    expect(standing).toMatchObject({ status: 202, json: { status: 'assigned' } });
    expect(await outcomeOf(standing.json.id)).toMatchObject({ status: 'done', result: 300 });

    expect(await submit({ payload: '2 +' })).toMatchObject({ status: 400, json: { code: 'bad-expression' } });
    expect(await submit({ wrong: 1 })).toMatchObject({ status: 400, json: { code: 'bad-request' } });
    expect(await ask('/submit-task', { raw: '{' })).toMatchObject({ status: 400, json: { code: 'bad-json' } });
    expect(await submit({ payload: '1' }, '?wait=soon')).toMatchObject({ status: 400 });
    expect(await submit({ payload: '1'.repeat(70_000) })).toMatchObject({ status: 413, json: { code: 'too-large' } });
    expect(await ask('/submit-task')).toMatchObject({ status: 405 });
    expect(await ask('/tasks/none')).toMatchObject({ status: 404, json: { code: 'not-found' } });
    expect(await ask('/tasks?limit=0')).toMatchObject({ status: 400 });
    expect(await ask('/tasks?limit=2&status=done')).toMatchObject({
      status: 200,
      json: [{ status: 'done' }, { status: 'done' }],
    });
    expect(await ask('/slaves')).toMatchObject({ json: { 'worker-1': { id: 'worker-1', status: 'free' } } });
    expect(await ask('/health')).toMatchObject({ status: 200, json: { status: 'healthy', members: { ready: 2 } } });
    expect((await ask('/metrics')).text).toContain('orrery_tasks_accepted_total 4');
    expect(await ask('/control/drain', { body: { node: 'worker-1' } })).toMatchObject({ status: 401 });
    expect(await ask('/control/drain', { body: { node: 'none' }, secret: SECRET })).toMatchObject({ status: 404 });
  });

  test('the stream reports heartbeats and latencies', async () => {
    const response = await fetch(`${cluster.url}/stream`, {
      headers: { Authorization: `Bearer ${SECRET}` },
    });
    await submit({ payload: '1+1' }, '?wait=120s');
    const seen: string[] = [];
    const stream = Readable.fromWeb(response.body ?? expect.fail('no stream'));
    for await (const line of createInterface({ input: stream })) {
      seen.push(line);
      const text = seen.join('\n');
      if (text.includes('"task-sync"') && /"beats":\[\{/.test(text)) break;
    }
    stream.destroy();
    const [hello, picture] = seen.map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(hello).toMatchObject({ kind: 'hello', node: 'master', protocol: STREAM_VERSION });
    expect(picture).toMatchObject({ kind: 'picture', members: [{ health: 'ready' }, { health: 'ready' }] });
  });

  test('fault commands reach the master and its workers, and their effect is measured', async () => {
    const order = async (node: string, asked: NodeFaultCommand): Promise<FaultResponse> => {
      const response = await ask('/control/faults', { body: { node, order: asked }, secret: SECRET });
      expect(response.status).toBe(200);
      return faultResponse.parse(response.json);
    };
    const ping: NodeFaultCommand = {
      do: 'ping',
      peers: ['worker-1', 'worker-9'],
      count: 3,
      spacingMs: 10,
      timeoutMs: 2_000,
    };
    const effect = { kind: 'delay', delayMs: 200, jitterMs: 0 } as const;
    const rules = [{ fault: 'f1', peer: 'worker-1', direction: 'both', effect, forMs: 60_000 } as const];
    expect((await order('master', { do: 'set', rules })).rules).toMatchObject([{ fault: 'f1', peer: 'worker-1' }]);
    const [slow, stranger] = (await order('master', ping)).pings;
    expect(slow).toMatchObject({ connected: true, sent: 3 });
    expect(Math.min(...(slow?.roundTripsMs ?? []))).toBeGreaterThanOrEqual(400);
    expect(stranger).toMatchObject({ connected: false, sent: 0 });
    // The rule also matched the worker's regular traffic, so the count may exceed the three pings.
    const healed = await order('master', { do: 'heal', fault: 'f1' });
    expect(healed.rules).toEqual([]);
    expect(healed.past[0]?.out.passed).toBeGreaterThanOrEqual(3);
    expect((await order('worker-1', { do: 'list' })).rules).toEqual([]);
    expect((await order('worker-1', { do: 'list' })).heard).toMatchObject([{ peer: 'master', pings: 3 }]);
    expect((await order('worker-1', { do: 'sync', count: 2 })).syncsMs).toEqual([]);
    expect((await order('master', { do: 'sync', count: 2 })).syncsMs).toHaveLength(2);
    const unknown = { node: 'worker-9', order: { do: 'list' } };
    expect(await ask('/control/faults', { body: unknown, secret: SECRET })).toMatchObject({ status: 404 });
    expect(await ask('/control/faults', { body: unknown })).toMatchObject({ status: 401 });
  });

  test('an exit reported by the engine marks a worker dead at once', async () => {
    const [worker] = workers;
    worker?.child.kill('SIGKILL');
    await worker?.ended;
    const word = { node: 'worker-1', type: 'exited', atMs: Date.now() };
    expect(await ask('/control/engine-event', { body: word, secret: SECRET })).toMatchObject({ status: 204 });
    expect(await ask('/health')).toMatchObject({ json: { members: { ready: 1, dead: 1 } } });
  });
});

describe('nodes that exit', () => {
  beforeEach(async () => {
    cluster = await ComputeProcesses.open();
  });
  afterEach(() => cluster.close());

  test("another worker takes over a killed worker's task, without a report from the engine", async () => {
    const master = await startMaster();
    const worker = await startWorker('worker-1', master);
    const { json } = await submit({ kind: 'work', payload: { serviceMs: LONG_TASK_MS } });
    await expect.poll(async () => (await ask(`/tasks/${json.taskId}`)).json).toMatchObject({ status: 'assigned' });
    worker.child.kill('SIGKILL');
    await master.waitFor('member-dead node=worker-1');
    await startWorker('worker-2', master);
    expect(await outcomeOf(json.taskId)).toMatchObject({ status: 'done', assigned_to: 'worker-2', attempts: 2 });
  });

  test('tasks acknowledged with 201 survive a kill of the master and complete', { tags: ['quick'] }, async () => {
    const master = await startMaster();
    const ids: string[] = [];
    for (let n = 0; n < 20; n++) ids.push((await submit({ payload: `${n} * 2` })).json.taskId as string);
    master.child.kill('SIGKILL');
    await master.ended;
    const again = await startMaster();
    expect((await ask('/tasks')).json).toHaveLength(20);
    await startWorker('worker-1', again);
    const results = await Promise.all(ids.map(outcomeOf));
    expect(results.map(({ result }) => result)).toEqual(ids.map((_, n) => String(n * 2)));
  });

  test('a worker keeps its task across a kill and restart of the master, and runs it once', async () => {
    const master = await startMaster();
    await startWorker('worker-1', master);
    const { json } = await submit({ kind: 'work', payload: { serviceMs: 1_500 } });
    await ask(`/tasks/${json.taskId}`);
    master.child.kill('SIGKILL');
    await master.ended;
    const again = await startMaster();
    await again.waitFor('member-ready node=worker-1');
    expect(await outcomeOf(json.taskId)).toMatchObject({ status: 'done', assigned_to: 'worker-1', attempts: 1 });
  });

  test('SIGTERM: a worker finishes its running task, and all nodes exit with 0', async () => {
    const master = await startMaster();
    const worker = await startWorker('worker-1', master);
    const { json } = await submit({ kind: 'work', payload: { serviceMs: 500 } });
    worker.child.kill('SIGTERM');
    expect(await worker.ended).toBe(0);
    expect(await outcomeOf(json.taskId)).toMatchObject({ status: 'done', attempts: 1 });
    await master.waitFor('member-left node=worker-1');
    master.child.kill('SIGTERM');
    expect(await master.ended).toBe(0);
  });

  test('SIGTERM: a worker gets no new tasks, so no attempt is wasted', async () => {
    const master = await startMaster();
    const worker = await startWorker('worker-1', master);
    const tasks = Array.from({ length: 40 }, () => ({ kind: 'work', payload: { serviceMs: 300 } }));
    const { json: batch } = await ask('/tasks/batch', { body: { tasks } });
    await outcomeOf(batch.ids[0]);
    worker.child.kill('SIGTERM');
    expect(await worker.ended).toBe(0);
    const { json } = await ask('/tasks?limit=100');
    const inVain = (json as TaskView[]).filter(({ status, attempts }) => status !== 'done' && attempts > 0);
    expect(inVain).toEqual([]);
  });
});
