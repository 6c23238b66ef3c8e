/**
 * Protocol A against a real master, with workers as the course's students write them.
 * @module-tag python
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { ComputeProcesses } from '../../master/compute-processes.testing.ts';
import { startCourseProgram, type CourseProgram } from '#e2e/cluster/course-programs/course-program.ts';

let cluster: ComputeProcesses;

/** Resolves with the program and its id once it has registered. */
async function startWebhook(...args: (string | number)[]): Promise<{ program: CourseProgram; id: string }> {
  const program = startCourseProgram('webhook_worker.py', cluster.url, ...args);
  onTestFinished(() => program.kill());
  const line = await program.waitFor('registered ');
  expect(line).toContain('registered 200');
  return { program, id: /slave-[0-9a-f]{8}/.exec(line)?.[0] ?? expect.fail(line) };
}

/** Lets a worker that was started with `--hold` finish one task. */
const finishTask = ({ child }: CourseProgram): boolean => child.kill('SIGUSR1');

async function submit(payload: string): Promise<string> {
  const { status, json } = await cluster.request('/submit-task', { payload });
  expect(status).toBe(201);
  return String(json['taskId']);
}

const healthOf = async (id: string): Promise<string | undefined> => {
  const { json } = await cluster.request('/slaves');
  return (json[id] as { status: string } | undefined)?.status;
};

describe('a student’s worker', () => {
  beforeEach(async () => {
    cluster = await ComputeProcesses.open();
  });
  afterEach(() => cluster.close());

  test('registers and gets tasks before built-in workers', async () => {
    await cluster.startMaster();
    await cluster.startWorker('worker-1');
    const { program, id } = await startWebhook('--hold');
    const { json: slaves } = await cluster.request('/slaves');
    const port = /:(\d+)/.exec(await program.waitFor('ready at'))?.[1];
    expect(slaves[id]).toEqual({ id, webhook: `http://localhost:${port}`, status: 'free' });
    const task = await submit('4 * (2 + 3)');
    await program.waitFor(
      `working on ${task}: ['assigned_to', 'created_at', 'id', 'payload', 'result', 'status', 'updated_at']`,
    );
    const busy = await cluster.request('/slaves');
    expect(busy.json[id]).toMatchObject({ status: 'busy' });
    finishTask(program);
    const done = await cluster.outcomeOf(task);
    expect(done).toMatchObject({ id: task, status: 'done', result: '20', assigned_to: id });
    await program.waitFor(`reported ${task}: 200`);
  });

  test('loses its task when killed, and gets it again under a new id after a restart', async () => {
    await cluster.startMaster();
    const doomed = await startWebhook('--hold');
    const task = await submit('6 * 7');
    await doomed.program.waitFor(`working on ${task}`);
    const port = /:(\d+)/.exec(await doomed.program.waitFor('ready at'))?.[1] ?? '';
    await doomed.program.kill();
    // Before the next health check: the master itself detects that another process is responding.
    const again = await startWebhook('--seconds', 0.1, '--port', port);
    expect(again.id).not.toBe(doomed.id);
    expect(await cluster.outcomeOf(task)).toMatchObject({ result: '42', assigned_to: again.id });
    expect(await healthOf(doomed.id)).toBeUndefined();
  });

  test('gets a new id if it was restarted before the master’s first health check', async () => {
    const master = await cluster.startMaster();
    const first = await startWebhook();
    const port = /:(\d+)/.exec(await first.program.waitFor('ready at'))?.[1] ?? '';
    master.child.kill('SIGKILL');
    await Promise.all([master.ended, first.program.kill()]);
    const restarted = await fakeWorker({ '/health': [200, '{"id":null}'], '/register-slave-api': [200, ''] }, port);
    onTestFinished(() => restarted.close());
    await cluster.startMaster();
    const { status, json } = await cluster.request('/register-slave', { webhook_url: `http://localhost:${port}` });
    expect(status).toBe(200);
    expect(json['slave_id']).not.toBe(first.id);
  });

  test('loses its task when paused, then rejoins, and its late result gets status 200', async () => {
    await cluster.startMaster();
    const paused = await startWebhook('--hold');
    const task = await submit('6 * 7');
    await paused.program.waitFor(`working on ${task}`);
    paused.program.child.kill('SIGSTOP');
    await cluster.until('/slaves', (json) => json[paused.id] === undefined);
    await cluster.startWorker('worker-1');
    expect(await cluster.outcomeOf(task)).toMatchObject({ result: '42', assigned_to: 'worker-1' });
    paused.program.child.kill('SIGCONT');
    finishTask(paused.program);
    await paused.program.waitFor(`reported ${task}: 200`);
    await cluster.until('/slaves', (json) => json[paused.id] !== undefined);
    const next = await submit('1 + 1');
    await paused.program.waitFor(`working on ${next}`);
  });

  test('stays registered when the master is killed mid-task, and its result counts', async () => {
    const master = await cluster.startMaster();
    const { program, id } = await startWebhook('--hold');
    const tasks = [await submit('6 * 7'), await submit('7 * 7')];
    await program.waitFor(`working on ${tasks[0]}`);
    master.child.kill('SIGKILL');
    await master.ended;
    await cluster.startMaster();
    finishTask(program);
    await program.waitFor(`reported ${tasks[0]}: 200`);
    finishTask(program);
    expect(await cluster.outcomeOf(tasks[1] ?? '')).toMatchObject({ result: '49', assigned_to: id });
    expect((await cluster.request(`/tasks/${tasks[0]}`)).json).toMatchObject({ result: '42', attempts: 1 });
  });
});

/** A worker with canned responses. */
async function fakeWorker(
  responses: Record<string, [status: number, body: string]>,
  atPort = '0',
): Promise<{ url: string; close(): void }> {
  const server = createServer((request, response) => {
    const path = (request.url ?? '').replace(/\/slave-[0-9a-f]{8}$/, '');
    const [status, body] = responses[path] ?? [404, ''];
    response.writeHead(status).end(body);
  });
  await new Promise<void>((resolve) => server.listen(Number(atPort), '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}`, close: () => server.close() };
}

const HUGE = 'x'.repeat(3_000_000);
const DEEP = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;
/** Routes that take a body, and the status with which each rejects a malformed one. */
const ROUTES: [path: string, wrongShape: number][] = [
  ['/register-slave', 400],
  ['/complete-task/no-such-task', 400],
  ['/submit-task', 400],
  ['/create_task/', 422],
  ['/send_task', 422],
  ['/result', 422],
];

describe('a master without workers', () => {
  beforeAll(async () => {
    cluster = await ComputeProcesses.open();
    await cluster.startMaster();
  });
  afterAll(() => cluster.close());

  test('registration returns the specified response for each outcome', async () => {
    const ask = (webhook_url: unknown) => cluster.request('/register-slave', { webhook_url });
    const good = await fakeWorker({ '/health': [200, 'fine'], '/register-slave-api': [200, ''] });
    const refusing = await fakeWorker({ '/health': [200, '{}'], '/register-slave-api': [500, ''] });
    const sick = await fakeWorker({ '/health': [500, '{}'] });
    const [first, second] = [await ask(good.url), await ask(`${good.url}/`)];
    expect(first).toMatchObject({ status: 200, json: { message: expect.any(String) } });
    const { slave_id } = first.json;
    expect(slave_id).toMatch(/^slave-[0-9a-f]{8}$/);
    expect(second).toMatchObject({ status: 400, json: { error: expect.any(String), slave_id } });
    expect(await ask(refusing.url)).toMatchObject({ status: 500, json: { error: expect.any(String) } });
    // Open, closed and missing ports give the same message and timing, which prevents port scanning.
    const startedMs = performance.now();
    // Real time: the minimum duration is the property under test; a slow machine only lengthens it.
    const timed = async (url: string) => ({ url, ...(await ask(url)), tookMs: performance.now() - startedMs });
    // A label of 64 characters cannot be put into a DNS query, so the lookup fails on this machine.
    const unresolvable = `http://${'x'.repeat(64)}.invalid`;
    const failures = await Promise.all([sick.url, 'http://127.0.0.1:1', unresolvable].map(timed));
    for (const { url, status, json, tookMs } of failures) {
      expect([status, String(json['error']).replace(url, '')]).toEqual([
        503,
        expect.stringMatching(/^GET \/health did/),
      ]);
      expect(tookMs, url).toBeGreaterThan(4_900);
    }
    // This address is forbidden, but would only reach loopback if the check failed. webhook-address.test.ts covers the
    // other forbidden addresses.
    expect(await ask(good.url.replace(/\/\/[^:]+/, '//[::ffff:0:0]'))).toMatchObject({
      status: 400,
      json: { code: 'bad-request' },
    });
    for (const url of [undefined, null, 7, '', 'x', 'ftp://h', 'x'.repeat(10_000), { a: 1 }]) {
      expect(await ask(url), String(url)).toMatchObject({ status: 400, json: { error: expect.any(String) } });
    }
    for (const { close } of [good, refusing, sick]) close();
  });

  test('every route rejects bad input with the right status and an error body', async () => {
    const post = async (path: string, body: string | Uint8Array<ArrayBuffer>) => {
      const response = await fetch(`${cluster.url}${path}`, { method: 'POST', body });
      return { status: response.status, json: (await response.json()) as Record<string, unknown> };
    };
    for (const [path, wrongShape] of ROUTES) {
      const noJson = path === '/create_task/' ? 422 : 400;
      const cases: [body: string | Uint8Array<ArrayBuffer>, statuses: number[]][] = [
        ['', [noJson]],
        ['{', [noJson]],
        [new Uint8Array([0x22, 0xff, 0x22]), [noJson]],
        ['null', [wrongShape]],
        ['7', [wrongShape]],
        ['"text"', [wrongShape]],
        ['{"a":1}', [wrongShape]],
        ['[{"fruit":7}]', [wrongShape]],
        ['{"nom_worker":7,"webhook_url":7,"payload":[],"task":[],"result":{}}', [wrongShape]],
        [DEEP, [wrongShape, 413]],
        [HUGE, [413]],
      ];
      for (const [body, statuses] of cases) {
        const { status, json } = await post(path, body);
        const text = typeof body === 'string' ? body.slice(0, 40) : 'bytes';
        expect(statuses, `${path} of ${text}: ${status}`).toContain(status);
        expect(json, `${path} of ${text}`).toMatchObject({ error: expect.any(String), code: expect.any(String) });
      }
      const wrongMethod = await fetch(`${cluster.url}${path}`, { method: 'DELETE' });
      expect([wrongMethod.status, wrongMethod.headers.get('allow')], path).toEqual([
        405,
        expect.stringContaining('POST'),
      ]);
    }
    for (const path of ['/tasks/nothing', '/slaves/nothing', '/complete-task']) {
      const response = await fetch(`${cluster.url}${path}`);
      expect(response.status, path).toBe(404);
      expect(await response.json()).toMatchObject({ error: expect.any(String) });
    }
    const shapes: [path: string, body: unknown, status: number][] = [
      ['/complete-task/no-such-task', { result: '1' }, 404],
      ['/result', { task: { id: 1, fruit: 'mango', execution_time: 1, nom_worker: 'w' }, result: 'x' }, 404],
      ['/result', { id: 1.5, fruit: 'mango', execution_time: 1, nom_worker: 'w', result: 'x' }, 422],
      ['/send_task', { nom_worker: 'x'.repeat(200) }, 422],
      ['/create_task/', Array.from({ length: 1_001 }, () => ({ fruit: 'mango' })), 422],
      ['/create_task/', [], 200],
      ['/create_task', [{ fruit: 'mango' }], 200],
      ['/create_task/', [{ fruit: 'mango', more: 1 }], 200],
    ];
    for (const [path, body, status] of shapes) {
      expect((await cluster.request(path, body)).status, `${path} ${JSON.stringify(body).slice(0, 60)}`).toBe(status);
    }
    expect((await cluster.request('/health')).status).toBe(200);
  });

  test('each port documents the protocol routes that it serves', async () => {
    const pathsAt = async (url: string): Promise<string[]> => {
      expect((await fetch(`${url}/docs`)).status).toBe(200);
      const { paths } = (await (await fetch(`${url}/openapi.json`)).json()) as { paths: object };
      return Object.keys(paths).sort();
    };
    const salad = ['/result', '/send_command', '/send_task'];
    const shared = ['/create_task', '/create_task/', '/get_tasks_to_do', '/get_tasks_to_do/'];
    expect(await pathsAt(cluster.urlAt('salad'))).toEqual(salad);
    expect(await pathsAt(cluster.urlAt('shared'))).toEqual(shared);
    const calculator = ['/register-slave', '/complete-task/{id}', '/submit-task', '/tasks', '/tasks/{id}', '/slaves'];
    expect(await pathsAt(cluster.url)).toEqual(expect.arrayContaining([...salad, ...shared, ...calculator]));
  });
});
