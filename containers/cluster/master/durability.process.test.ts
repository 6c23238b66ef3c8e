/** Verifies a real master's durability, by its system calls and by its data after kill -9. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BatchEvent, BatchView, TaskView } from '../../shared/protocol/tasks.ts';
import { ComputeProcesses } from './compute-processes.testing.ts';
import type { NodeProcess } from '../node-process.testing.ts';
import { firstUnsynced } from './syscall-trace.testing.ts';

let cluster: ComputeProcesses;

beforeEach(async () => {
  cluster = await ComputeProcesses.open();
});
afterEach(() => cluster.close());

test('no 2xx is sent before the fdatasync that covers its entry has returned', { tags: ['strace'] }, async () => {
  const trace = join(cluster.folder, 'trace.txt');
  const calls = 'trace=fdatasync,write,writev,pwrite64,sendto,sendmsg';
  const master = await cluster.startMaster(['strace', '-f', '-tt', '-s', '65536', '-e', calls, '-o', trace]);
  const ids: string[] = [];
  const submit = async (n: number): Promise<void> => {
    const { status, json } = await cluster.request('/submit-task', { payload: `${n} + 1` });
    expect(status).toBe(201);
    ids.push(String(json['taskId']));
  };
  for (let n = 0; n < 20; n++) await submit(n);
  for (let round = 0; round < 5; round++) await Promise.all(Array.from({ length: 10 }, (_, n) => submit(n)));
  const { status, json } = await cluster.request('/tasks/batch', { tasks: [{ payload: '1' }, { payload: '2' }] });
  expect(status).toBe(201);
  ids.push((json['ids'] as string[])[0] ?? '');
  // The child is strace, which exits with the traced process.
  const pid = /pid=(\d+)/.exec(await master.waitFor('starting'))?.[1] ?? expect.fail('the master says no pid');
  process.kill(Number(pid), 'SIGTERM');
  await master.ended;
  const lines = (await readFile(trace, 'utf8')).split('\n');
  const batch = ids.at(-1)?.replace(/\.1$/, '') ?? '';
  for (const id of [...ids.slice(0, -1), batch]) expect(firstUnsynced(lines, id), `of ${id}`).toBeNull();
});

/** Responses that clients received, across all restarts of the master. */
type Told = { tasks: string[]; batches: string[]; keyed: Map<string, string>; failures: number };

/** Enqueues until stopped; a failed request is retried with its idempotency key until it gets a response. */
async function enqueue(told: Told, client: number, isOver: () => boolean): Promise<void> {
  for (let n = 0; !isOver(); n++) {
    const key = `${client}-${n}`;
    const isBatch = n % 3 === 0;
    const tasks = Array.from({ length: 5 }, (_, at) => ({ payload: `${n} + ${at}` }));
    const [path, body] = isBatch ? ['/tasks/batch', { tasks }] : ['/submit-task', { payload: `${n} * 2` }];
    for (;;) {
      try {
        const { status, json } = await cluster.request(path, body, { 'Idempotency-Key': key });
        expect(status).toBe(201);
        const ids = isBatch ? (json['ids'] as string[]) : [String(json['taskId'])];
        told.tasks.push(...ids);
        if (isBatch) told.batches.push((json['batch'] as BatchView).id);
        told.keyed.set(key, ids[0] ?? '');
        break;
      } catch (error) {
        if (!(error instanceof TypeError)) throw error;
        told.failures++;
        await expect.poll(() => cluster.request('/health')).toMatchObject({ status: 200 });
      }
    }
    // Real time: paces the load, so that the queue does not fill up.
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

test('with repeated master kills under load, no acknowledged task is lost and every batch ends once', async () => {
  const KILLS = 4;
  let master: NodeProcess = await cluster.startMaster();
  await Promise.all([cluster.startWorker('worker-1'), cluster.startWorker('worker-2')]);
  const told: Told = { tasks: [], batches: [], keyed: new Map(), failures: 0 };
  let over = false;
  const clients = Array.from({ length: 8 }, (_, client) => enqueue(told, client, () => over));
  for (let kill = 0; kill < KILLS; kill++) {
    const enough = told.tasks.length + 100 + 37 * kill;
    await expect.poll(() => told.tasks.length, { interval: 5 }).toBeGreaterThanOrEqual(enough);
    const failuresBefore = told.failures;
    master.child.kill('SIGKILL');
    await master.ended;
    await expect.poll(() => told.failures).toBeGreaterThan(failuresBefore);
    master = await cluster.startMaster();
  }
  over = true;
  await Promise.all(clients);
  for (const status of ['pending', 'assigned']) {
    await cluster.until(`/tasks?status=${status}&limit=1`, (json) => Object.keys(json).length === 0);
  }
  const done = new Set<string>();
  for (let after: string | undefined = ''; after !== undefined;) {
    const { json } = await cluster.request(`/tasks?status=done&limit=1000${after && `&after=${after}`}`);
    const page = json as unknown as TaskView[];
    for (const { id } of page) done.add(id);
    after = page.at(-1)?.id;
  }
  expect(told.tasks.filter((id) => !done.has(id))).toEqual([]);
  const { json: list } = await cluster.request('/batch-events?limit=1000');
  const events = list as unknown as BatchEvent[];
  expect(events.map(({ number }) => number)).toEqual(events.map((_, at) => at + 1));
  const ended = events.map(({ batch, round }) => `${batch} ${round}`);
  expect(new Set(ended).size).toBe(ended.length);
  expect([...ended].sort()).toEqual(told.batches.map((id) => `${id} 1`).sort());
  for (const [key, id] of [...told.keyed].slice(0, 5)) {
    const n = Number(key.split('-')[1]);
    if (n % 3 === 0) continue;
    const again = await cluster.request('/submit-task', { payload: `${n} * 2` }, { 'Idempotency-Key': key });
    expect(again.json['taskId']).toBe(id);
  }
});

test('a master killed after a snapshot recovers both the snapshot and later entries', async () => {
  const BATCHES = 51;
  const master = await cluster.startMaster();
  await cluster.startWorker('worker-1', 64);
  const tasks = Array.from({ length: 1_000 }, () => ({ kind: 'echo', payload: 'x' }));
  for (let n = 1; n <= BATCHES; n++) {
    const { status } = await cluster.request('/tasks/batch', { batch_id: `b${n}`, tasks });
    expect(status).toBe(201);
    await cluster.until(`/batches/b${n}`, ({ state }) => state === 'complete');
  }
  await master.waitFor('snapshot stored');
  await cluster.request('/tasks/batch', { batch_id: 'after', tasks: [{ payload: '1+1' }] });
  master.child.kill('SIGKILL');
  await master.ended;
  const again = await cluster.startMaster();
  const restored = await again.waitFor('queue restored');
  expect(Number(/entries=(\d+)/.exec(restored)?.[1])).toBeLessThan(100_000);
  const { json } = await cluster.request('/batches?limit=100');
  const views = json as unknown as BatchView[];
  expect(views.filter(({ state, done }) => state === 'complete' && done === 1_000)).toHaveLength(BATCHES);
  await cluster.until('/batches/after', ({ state }) => state === 'complete');
  const { json: events } = await cluster.request('/batch-events?limit=1000');
  expect((events as unknown as BatchEvent[]).map(({ number }) => number)).toEqual(
    Array.from({ length: BATCHES + 1 }, (_, at) => at + 1),
  );
});
