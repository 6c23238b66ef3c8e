/** A real master's API for batches, dead letters and the failure detector, including its errors. */
import { connect } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { encodeFrame, FrameDecoder } from '../../kit/frames/frames.ts';
import type { Frame } from '../../kit/ports.ts';
import type { NodeProcess } from '../../node-process.testing.ts';
import { ComputeProcesses, SECRET } from '../compute-processes.testing.ts';

let cluster: ComputeProcesses;

/** Sends bytes and returns the frames received until the peer disconnects. */
function exchange(port: number, bytes: Uint8Array): Promise<Frame[]> {
  return new Promise((resolve, reject) => {
    const decoder = new FrameDecoder();
    const frames: Frame[] = [];
    const socket = connect(port, '127.0.0.1', () => socket.write(bytes));
    socket.on('data', (chunk) => frames.push(...decoder.push(chunk)));
    socket.on('error', reject);
    socket.on('close', () => resolve(frames));
  });
}

describe('a master that a worker joins later', () => {
  let master: NodeProcess;
  beforeAll(async () => {
    cluster = await ComputeProcesses.open();
    master = await cluster.startMaster();
  });
  afterAll(() => cluster.close());

  test('a page may call the API only while its origin is allowed', async () => {
    const origin = 'http://localhost:5173';
    const call = async () => {
      const response = await fetch(`${cluster.url}/tasks`, { headers: { Origin: origin } });
      return [response.status, response.headers.get('access-control-allow-origin')];
    };
    expect(await call()).toEqual([403, null]);
    expect((await cluster.request('/control/origins', { origins: [origin] })).status).toBe(204);
    expect(await call()).toEqual([200, origin]);
    expect((await cluster.request('/control/origins', { origins: ['null'] })).status).toBe(422);
    expect((await cluster.request('/control/origins', { origins: [] })).status).toBe(204);
    expect(await call()).toEqual([403, null]);
  });

  test('a worker with another protocol version is rejected with protocol-mismatch', async () => {
    const hello = {
      t: 'hello',
      protocol: 999,
      cluster: 'test',
      secret: SECRET,
      node: 'old',
      role: 'worker',
      incarnation: 1,
    };
    const [answer] = await exchange(cluster.framesPort, encodeFrame({ ...hello, info: {} }));
    expect(answer?.head).toMatchObject({ t: 'refused', code: 'protocol-mismatch' });
    expect(await master.waitFor('refused a peer')).toContain('peer=old code=protocol-mismatch');
  });

  test('GET of a task with wait returns its outcome, or its current state on timeout', async () => {
    const { json } = await cluster.request('/submit-task', { payload: '6*7' });
    const path = `/tasks/${String(json['taskId'])}`;
    expect(await cluster.request(`${path}?wait=50ms`)).toMatchObject({ status: 200, json: { status: 'pending' } });
    const outcome = cluster.request(`${path}?wait=120s`);
    await cluster.startWorker('worker-1');
    expect(await outcome).toMatchObject({ status: 200, json: { status: 'done', result: '42' } });
    expect(await cluster.request(`${path}?wait=soon`)).toMatchObject({ status: 400 });
    expect(await cluster.request('/tasks/none?wait=120s')).toMatchObject({ status: 404 });
  });

  test('a batch with a failed task is partial; the task can be searched, previewed, redriven and its attempts listed', async () => {
    const tasks = [
      { payload: '1+1' },
      { payload: '1/0' },
      { kind: 'fruit', payload: { fruit: 'kiwi', execution_time: 0 } },
    ];
    const body = { batch_id: 'salad', name: 'Lunch', tasks };
    const first = await cluster.request('/tasks/batch', body);
    expect(first).toMatchObject({
      status: 201,
      json: { batch: { id: 'salad', total: 3 }, ids: ['salad.1', 'salad.2', 'salad.3'] },
    });
    expect(await cluster.request('/tasks/batch', body)).toMatchObject({
      status: 201,
      json: { ids: first.json['ids'] },
    });
    expect(await cluster.request('/tasks/batch', { ...body, name: 'Dinner' })).toMatchObject({ status: 409 });
    expect(await cluster.until('/batches/salad', ({ state }) => state === 'partial')).toMatchObject({
      done: 2,
      failed: 1,
    });

    expect(await cluster.request('/tasks?status=failed&batch=salad&search=1/0')).toMatchObject({
      json: [{ id: 'salad.2', error: 'division by zero', batch: 'salad' }],
    });
    expect(await cluster.request('/tasks?batch=salad&limit=1&after=salad.2')).toMatchObject({
      json: [{ id: 'salad.1' }],
    });
    expect(await cluster.request('/tasks?after=none')).toMatchObject({ status: 404 });
    const preview = await cluster.request('/tasks/redrive', { filter: { batch: 'salad' }, preview: true });
    expect(preview).toMatchObject({ status: 200, json: { preview: true, count: 1, sample: [{ id: 'salad.2' }] } });
    expect((await cluster.request('/batches/salad')).json).toMatchObject({ state: 'partial', round: 1 });
    expect(await cluster.request('/tasks/redrive', { ids: ['salad.2', 'salad.1'] })).toMatchObject({
      json: { count: 1, skipped: ['salad.1'] },
    });
    await cluster.until('/batches/salad', ({ state, round }) => state === 'partial' && round === 2);
    const { json } = await cluster.request('/tasks/salad.2/attempts');
    expect((json['history'] as { what: string }[]).map(({ what }) => what)).toEqual([
      'queued',
      'leased',
      'failed',
      'redriven',
      'leased',
      'failed',
    ]);
    expect((await cluster.request('/batch-events?after=1')).json).toMatchObject([
      { number: 2, batch: 'salad', round: 2 },
    ]);
    const { paths } = (await cluster.request('/openapi.json')).json as { paths: object };
    expect(Object.keys(paths)).toEqual(
      expect.arrayContaining([
        '/tasks/batch',
        '/tasks/redrive',
        '/tasks/{id}/attempts',
        '/batches',
        '/control/detector',
      ]),
    );
  });
});

describe('a fresh master per test', () => {
  beforeEach(async () => {
    cluster = await ComputeProcesses.open();
  });
  afterEach(() => cluster.close());

  test('idempotency keys, an invalid batch and a full queue', async () => {
    await cluster.startMaster();
    const key = { 'Idempotency-Key': 'once' };
    const first = await cluster.request('/submit-task', { payload: '1' }, key);
    expect(first.status).toBe(201);
    expect((await cluster.request('/submit-task', { payload: '1' }, key)).json).toEqual(first.json);
    expect(await cluster.request('/submit-task', { payload: '2' }, key)).toMatchObject({ status: 409 });
    const labelled = await cluster.request('/submit-task', { payload: '1', priority: 5 }, { 'Orrery-Tenant': 'a' });
    expect(labelled).toMatchObject({ status: 201, json: { no_effect: ['priority', 'tenant'] } });
    expect(labelled.headers.get('Orrery-No-Effect')).toBe('priority, tenant');
    expect((await cluster.request('/tenants')).json).toMatchObject([
      { tenant: 'default' },
      { tenant: 'a', waiting: 1 },
    ]);
    expect(await cluster.request('/tasks?owner=a')).toMatchObject({ status: 400, json: { code: 'bad-request' } });
    const wrong = await cluster.request('/tasks/batch', { tasks: [{ payload: '1' }, { payload: '1+' }] });
    expect(wrong).toMatchObject({ status: 400, json: { code: 'bad-expression', definite: true } });
    expect(wrong.json['error']).toContain('task 2');
    const tasks = Array.from({ length: 1_000 }, () => ({ payload: '1' }));
    for (let n = 0; n < 9; n++) expect((await cluster.request('/tasks/batch', { tasks })).status).toBe(201);
    // The two tasks submitted earlier are still queued, so this batch fills the queue.
    expect((await cluster.request('/tasks/batch', { tasks: tasks.slice(2) })).status).toBe(201);
    const full = await cluster.request('/submit-task', { payload: '1' });
    expect(full).toMatchObject({ status: 429, json: { code: 'too-many', definite: true } });
    expect(full.headers.get('Retry-After')).toBe('1');
    expect((await cluster.request('/health')).json).toMatchObject({ status: 'healthy' });
  });

  test('detector parameters change at runtime, apply to workers, and survive a restart', async () => {
    const master = await cluster.startMaster();
    const worker = await cluster.startWorker('worker-1');
    const wanted = { heartbeatIntervalMs: 50, thresholdRoute: 3, thresholdDead: 5, pauseMs: 100, windowSize: 20 };
    expect(await cluster.request('/control/detector', { windowSize: 1 })).toMatchObject({ status: 422 });
    expect(await cluster.request('/control/detector', wanted)).toMatchObject({ status: 200, json: wanted });
    worker.child.kill('SIGKILL');
    // The previous parameters would take 2 s longer. The 200 ms floor on sigma rules out faster detection.
    expect(await master.waitFor('member-suspect node=worker-1')).toContain('threshold');
    master.child.kill('SIGKILL');
    await master.ended;
    await cluster.startMaster();
    expect((await cluster.request('/control/detector')).json).toMatchObject(wanted);
  });

  test('a worker receives and reports more tasks at once than fit into one frame', async () => {
    const master = await cluster.startMaster();
    const tasks = Array.from({ length: 150 }, () => ({ kind: 'echo', payload: 'é'.repeat(30_000) }));
    for (let first = 0; first < tasks.length; first += 50) {
      const batch = { batch_id: `long-${first}`, tasks: tasks.slice(first, first + 50) };
      expect(await cluster.request('/tasks/batch', batch)).toMatchObject({ status: 201 });
    }
    await cluster.startWorker('worker-1', 200);
    for (let first = 0; first < tasks.length; first += 50) {
      const { done } = await cluster.until(`/batches/long-${first}`, ({ state }) => state === 'complete');
      expect(done).toBe(50);
    }
    expect(master.child.exitCode).toBeNull();
  });
});
