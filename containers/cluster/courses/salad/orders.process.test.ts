/**
 * Protocol B against a real master, with workers and orders like those that students write.
 * @module-tag python
 */
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import type { BatchView } from '../../../shared/protocol/tasks.ts';
import { ComputeProcesses } from '../../master/compute-processes.testing.ts';
import { startCourseProgram, type CourseProgram } from '#e2e/cluster/course-programs/course-program.ts';

let cluster: ComputeProcesses;

beforeEach(async () => {
  cluster = await ComputeProcesses.open();
});
afterEach(() => cluster.close());

function startWorker(name: string, ...args: (string | number)[]): CourseProgram {
  const program = startCourseProgram('pulling_worker.py', cluster.urlAt('salad'), name, '--pause', 0.05, ...args);
  onTestFinished(() => program.kill());
  return program;
}

async function order(...fruits: string[]): Promise<void> {
  const body = JSON.stringify(fruits.map((fruit) => ({ fruit })));
  const response = await fetch(`${cluster.urlAt('shared')}/create_task/`, { method: 'POST', body });
  expect([response.status, await response.json()]).toEqual([200, { message: 'Task created' }]);
}

async function command(): Promise<{ status: number; json: Record<string, unknown> }> {
  const response = await fetch(`${cluster.urlAt('salad')}/send_command`);
  return { status: response.status, json: (await response.json()) as Record<string, unknown> };
}

/** Polls for the next command; returns its preparation time. */
async function nextCommand(): Promise<number> {
  let json: Record<string, unknown> = {};
  await expect.poll(async () => (json = (await command()).json)).not.toEqual({ message: 'No command' });
  expect(json).toEqual({ message: 'The salad is ready! Enjoy!', preparation_time: expect.any(Number) });
  return Number(json['preparation_time']);
}

const seconds = (min: number, max: number) => cluster.request('/control/orders', { secondsMin: min, secondsMax: max });

test('each order is announced once, with two workers, both result formats and a master crash', async () => {
  let master = await cluster.startMaster();
  await seconds(1, 1);
  const workers = [startWorker('w1', '--scale', 0.1), startWorker('w2', '--scale', 0.1, '--flat')];
  await order('mango', 'kiwi', 'fig');
  await order('lime');
  await Promise.any(workers.map((worker) => worker.waitFor('preparing')));
  master.child.kill('SIGKILL');
  await master.ended;
  master = await cluster.startMaster();
  const times = [await nextCommand(), await nextCommand()];
  expect(Math.min(...times)).toBeGreaterThan(0);
  expect((await command()).status).toBe(202);
  const reports = () => workers.flatMap(({ lines }) => lines.filter((line) => line.includes(': 200')));
  await expect.poll(() => new Set(reports().map((line) => line.split(/[ :]/)[1]))).toEqual(new Set('1234'));
  const { json } = await cluster.request('/batches');
  const views = json as unknown as BatchView[];
  expect(views.map(({ state, done, order: said }) => [state, done, said])).toEqual([
    ['complete', 1, 'announced'],
    ['complete', 3, 'announced'],
  ]);
});

test('the task of a killed worker is reassigned, and a paused worker can report after resuming', async () => {
  await cluster.startMaster();
  // A lease of 10 s: no time for the work, plus the course's margin.
  await seconds(0, 0);
  const paused = startWorker('paused');
  await paused.waitFor('ready');
  await order('kiwi');
  await paused.waitFor('reported 1: 200');
  expect(await nextCommand()).toBeGreaterThanOrEqual(0);
  paused.child.kill('SIGSTOP');
  await seconds(1, 1);
  const doomed = startWorker('doomed', '--scale', 600);
  await order('mango', 'fig');
  await doomed.waitFor('preparing 2 mango');
  await doomed.kill();
  paused.child.kill('SIGCONT');
  await paused.waitFor('reported 3: 200');
  await paused.waitFor('reported 2: 200');
  await nextCommand();
});

test('an external master fetches orders and gets the responses that the course specifies', async () => {
  await cluster.startMaster();
  const fetchAll = () => fetch(`${cluster.urlAt('shared')}/get_tasks_to_do/`);
  await order('mango', 'kiwi');
  const full = await fetchAll();
  expect([full.status, await full.text()]).toEqual([200, '[{"fruit":"mango"},{"fruit":"kiwi"}]']);
  const empty = await fetchAll();
  expect([empty.status, await empty.text()]).toEqual([202, '[]']);
  expect(await cluster.request('/send_task', { nom_worker: 'w1' })).toMatchObject({
    status: 202,
    json: { message: 'No more tasks' },
  });
  const { json } = await cluster.request('/batches');
  expect(json).toMatchObject([{ state: 'handed-over', total: 2, done: 0 }]);
});
