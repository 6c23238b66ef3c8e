/** Floods that exceed a master's memory are rejected or throttled, and never crash it. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ComputeProcesses } from './compute-processes.testing.ts';

const heap = (mebibytes: number): string[] => ['env', `NODE_OPTIONS=--max-old-space-size=${mebibytes}`];
const TASKS = 60;
/** This many batches exceed what a 30 MiB heap holds in addition to the program. */
const LOGGED = 12;
/** Two megabytes of work that a client sends in one request. */
const batch = (mark: number) => ({
  batch_id: `flood-${mark}`,
  tasks: Array.from({ length: TASKS }, (_, at) => ({ kind: 'echo', payload: `${mark}.${at} `.padEnd(32_000, 'x') })),
});

let cluster: ComputeProcesses;
beforeEach(async () => {
  cluster = await ComputeProcesses.open();
});
afterEach(() => cluster.close());

test('large batches that exceed memory are rejected, and succeed on a later retry', async () => {
  const master = await cluster.startMaster(heap(30));
  const batches = Array.from({ length: 8 }, (_, mark) => batch(mark));
  const first = await Promise.all(batches.map((body) => cluster.request('/tasks/batch', body)));
  const refused = first.filter(({ status }) => status !== 201);
  expect(refused.length).toBeGreaterThan(0);
  for (const { status, json, headers } of refused) {
    expect([429, 503]).toContain(status);
    expect(json).toMatchObject({ definite: true });
    expect(Number(headers.get('Retry-After'))).toBeGreaterThan(0);
  }
  await cluster.startWorker('worker-1', 16);
  for (const body of batches) {
    while (![200, 201].includes((await cluster.request('/tasks/batch', body)).status));
  }
  await cluster.until('/batches/flood-7', ({ state }) => state === 'complete');
  expect(master.child.exitCode).toBeNull();
});

test('a log larger than memory is replayed, and all of its tasks complete', async () => {
  const large = await cluster.startMaster();
  for (let mark = 0; mark < LOGGED; mark++)
    expect((await cluster.request('/tasks/batch', batch(mark))).status).toBe(201);
  large.child.kill('SIGKILL');
  await large.ended;
  const small = await cluster.startMaster(heap(30));
  await cluster.startWorker('worker-1', 16);
  for (let mark = 0; mark < LOGGED; mark++) {
    const ended = await cluster.until(`/batches/flood-${mark}`, ({ state }) => state === 'complete');
    expect(ended).toMatchObject({ done: TASKS, failed: 0 });
  }
  expect(small.child.exitCode).toBeNull();
});

test('a log write failure gives the waiting client an unknown outcome', async () => {
  // No file may grow beyond half a megabyte: the write fails in the middle.
  const master = await cluster.startMaster(['sh', '-c', 'ulimit -f 1000; exec "$0" "$@"']);
  const response = await cluster.request('/tasks/batch', batch(0));
  expect(response).toMatchObject({ status: 503, json: { code: 'outcome-unknown', definite: false } });
  await master.ended;
});
