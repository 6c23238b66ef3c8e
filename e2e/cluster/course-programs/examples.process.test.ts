/**
 * Runs the examples of the Connect page verbatim, as separate programs against a real cluster.
 * @module-tag python
 * @module-tag curl
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'node:net';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { ProcessCluster } from '#containers/cluster/headnode/store-processes.testing.ts';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { ComputeProcesses } from '#containers/cluster/master/compute-processes.testing.ts';
import { exampleOf } from '#core/cluster/course/programs/program-kinds.ts';
import {
  PROGRAM_LANGUAGES,
  targetOf,
  type Program,
  type ProgramLanguage,
} from '#core/cluster/course/programs/program-kinds.ts';
import { startProgram, type CourseProgram } from './course-program.ts';
import { WAIT_TIMEOUT_MS } from '../../../scripts/test/timeouts.ts';

const JAVA = '/usr/bin/javac';
/** A JDK is large and not installed on every test machine; see docs/unverified.md. */
const languages = PROGRAM_LANGUAGES.filter((language) => language !== 'java' || existsSync(JAVA));
const scripts = languages.filter((language) => language !== 'curl');
/** The port on which the example webhook workers listen. */
const EXAMPLE_PORT = '6000';
const AWAIT = { timeout: WAIT_TIMEOUT_MS, interval: 100 };

let compute: ComputeProcesses;
let master: Awaited<ReturnType<ComputeProcesses['startMaster']>>;
let store: ProcessCluster;
let programs: CourseProgram[] = [];
let folders = 0;

beforeAll(async () => {
  compute = await ComputeProcesses.open();
  store = new ProcessCluster({ ORRERY_SHARDS: '4' });
  const startStore = async (): Promise<void> => {
    await store.start('headnode');
    await Promise.all(['datanode-1', 'datanode-2', 'datanode-3'].map((node) => store.start(node)));
    await store.replicated(3);
  };
  const startCompute = async (): Promise<void> => {
    await startMaster();
    await compute.startWorker('worker-1');
  };
  await Promise.all([startStore(), startCompute()]);
});
afterAll(() => Promise.all([compute.close(), store.stop()]));
afterEach(async () => {
  await Promise.all(programs.map((program) => program.kill()));
  programs = [];
});

async function startMaster(): Promise<void> {
  master = await compute.startMaster();
  // By default, a fruit takes a random time between 4 and 20 s.
  expect((await compute.request('/control/orders', { secondsMin: 0, secondsMax: 0 })).status).toBe(200);
}

/** Runs the example. `change` edits its source as a student would, for example to set a port or an id. */
async function run(
  program: Program,
  language: ProgramLanguage,
  change = (text: string): string => text,
): Promise<{ started: CourseProgram; folder: string }> {
  const addresses = {
    http: compute.url,
    salad: compute.urlAt('salad'),
    shared: compute.urlAt('shared'),
    lines: `127.0.0.1:${compute.linesPort}`,
    sockets: `127.0.0.1:${store.sockets}`,
  };
  const text = change(exampleOf(program, language, targetOf(program, addresses) ?? expect.fail('no address')));
  const folder = path.join(compute.folder, `${program}-${language}-${folders++}`);
  await mkdir(folder);
  const [file, ...words] = commandOf(language, text);
  await writeFile(path.join(folder, file), text);
  const started = startProgram([...words, file], folder);
  programs.push(started);
  return { started, folder };
}

/** The file name and the command that runs it. */
function commandOf(language: ProgramLanguage, text: string): [file: string, ...words: string[]] {
  switch (language) {
    case 'python':
      return ['program.py', '/usr/bin/python3', '-u'];
    case 'javascript':
      return ['program.mjs', process.execPath];
    case 'java':
      // Speeds up a short-lived JVM: no optimizing compiler, and a lightweight garbage collector.
      return [
        `${/public class (\w+)/.exec(text)?.[1] ?? expect.fail(text)}.java`,
        '/usr/bin/java',
        '-XX:TieredStopAtLevel=1',
        '-XX:+UseSerialGC',
      ];
    case 'curl':
      return ['program.sh', '/bin/sh'];
  }
}

/** The id under which a webhook is registered. */
async function idAt(port: number): Promise<string> {
  const found = (json: Record<string, unknown>) =>
    Object.values(json).find((one) => (one as { webhook: string | null }).webhook?.endsWith(`:${port}`) === true);
  const slave = found(await compute.until('/slaves', (json) => found(json) !== undefined));
  return (slave as { id: string }).id;
}

const submit = (payload: string) => compute.request('/submit-task?wait=120s', { payload });

const order = (fruit: string) =>
  fetch(`${compute.urlAt('shared')}/create_task/`, { method: 'POST', body: JSON.stringify([{ fruit }]) });
/** Polls the order until a worker has reported its fruit. */
const delivered = (worker: CourseProgram): Promise<void> =>
  vi.waitFor(async () => {
    const response = await fetch(`${compute.urlAt('salad')}/send_command`);
    expect(response.status, worker.lines.join('\n')).toBe(200);
  }, AWAIT);

test('the curl example of a pulling worker fetches an order’s fruit and reports it', async () => {
  await order('mango');
  await delivered((await run('pulling-worker', 'curl')).started);
});

/** Listens in place of the killed master until a worker has tried to report a result, and resets that connection. */
async function dropNextResult(): Promise<void> {
  const server = createServer(({ url, socket }) => {
    socket.destroy();
    if (url?.startsWith('/complete-task') === true) server.close().closeAllConnections();
  });
  await once(server.listen(Number(new URL(compute.url).port), '127.0.0.1'), 'close');
}

test.each(scripts)('workers in %s receive tasks and keep their results across a master restart', async (language) => {
  const port = await freePort();
  // The worker holds its task until the file `go` exists.
  const held = (text: string): string =>
    text
      .replaceAll(EXAMPLE_PORT, String(port))
      .replace(
        'def work(task):',
        "$&\n    print('holding')\n    while not __import__('os').path.exists('go'): time.sleep(0.05)",
      )
      .replace(
        'async function work(task) {',
        "$&\n  console.log('holding');\n  while (!process.getBuiltinModule('fs').existsSync('go')) await process.getBuiltinModule('timers/promises').scheduler.wait(50);",
      )
      .replace(
        'static void work(String task) {',
        '$&\n    System.out.println("holding");\n    try { while (!new java.io.File("go").exists()) Thread.sleep(50); } catch (InterruptedException e) {}',
      );
  const { started: webhook, folder } = await run('webhook-worker', language, held);
  await order('mango');
  const { started: pulling } = await run('pulling-worker', language);
  const id = await Promise.race([idAt(port), webhook.ended.then(() => expect.fail(webhook.lines.join('\n')))]);
  await delivered(pulling);
  const { json } = await compute.request('/submit-task', { payload: '4 * (2 + 3)' });
  // The master lists the assignment before it calls the worker, so only the worker can tell that it has the task.
  await webhook.waitFor('holding');
  master.child.kill('SIGKILL');
  await master.ended;
  await Promise.all([dropNextResult(), writeFile(path.join(folder, 'go'), '')]);
  await startMaster();
  const done = await compute.until(`/tasks/${String(json['taskId'])}`, ({ status }) => status === 'done');
  expect(done).toMatchObject({ assigned_to: id, result: '20' });
  await order('kiwi');
  await delivered(pulling);
});

/** Messages by their record's key. */
async function messages(): Promise<Map<string, string>> {
  const response = await store.request('/records?prefix=messages/&limit=1000&values=true');
  const { records } = (await response.json()) as { records: { key: string; value: string }[] };
  return new Map(records.map(({ key, value }) => [key, value]));
}

test.each(languages)('a socket client in %s has its messages stored', async (language) => {
  const before = await messages();
  const { started } = await run('socket-client', language);
  await started.ended;
  expect(started.lines.join('\n')).toContain('Hola, este es el servidor');
  expect(started.lines.join('\n')).toMatch(/127\.0\.0\.1:\d+/);
  const stored = [...(await messages())].filter(([key]) => !before.has(key)).map(([, value]) => value);
  const sent = ['message 1', 'message 2', 'message 3'];
  expect(stored.toSorted()).toEqual(language === 'curl' ? sent.slice(0, 2) : sent);
});

test('a socket datanode in each language joins and receives a replica of a message', async () => {
  const nodes = await Promise.all(languages.map((language) => run('socket-datanode', language)));
  await store.follow((_, seen) => {
    const members = seen.flatMap((one) => {
      if (one.kind === 'picture')
        return one.members.filter(({ external }) => external === 'socket').map(({ node }) => node);
      if (one.kind !== 'event' || one.event.type !== 'member-joined' || one.event.external !== 'socket') return [];
      return [one.event.node];
    });
    return new Set(members).size >= languages.length;
  });
  const client = connect(store.sockets, '127.0.0.1').setEncoding('utf8');
  let heard = '';
  client.on('data', (text: string) => (heard += text));
  await vi.waitFor(() => expect(heard).toContain('servidor'), AWAIT);
  client.write('Cliente');
  client.write('¿qué tal?');
  for (const { folder } of nodes) {
    const copy = async (): Promise<void> =>
      expect(await readFile(path.join(folder, 'datanode.txt'), 'utf8')).toContain('¿qué tal?');
    await vi.waitFor(copy, AWAIT);
  }
  client.destroy();
});

test.each(languages)('a calculator client in %s reads its result', async (language) => {
  const { started } = await run('calculator-client', language);
  await started.ended;
  expect(started.lines.join('\n')).toMatch(/result'?"?: ?["']20["']/);
});

test.each(languages)('a line client in %s gets one response per line and quits', async (language) => {
  // The example sends a thousand lines; lines.process.test.ts covers that volume.
  const { started } = await run('line-client', language, (text) => text.replace(/\b1000\b/, '50'));
  await started.ended;
  const numbers = language === 'curl' ? [1, 2, 3] : Array.from({ length: 50 }, (_, n) => n);
  const response = /^(\d+) worker-1 \d+\.\d ms$/;
  expect(started.lines.map((line) => Number(response.exec(line)?.[1]))).toEqual(numbers.map((n) => n * 2));
});

// Last, because the master keeps assigning tasks to a departed worker for a while.
test('the curl example of a webhook worker gets 200 for every call', async () => {
  const given: string[] = [];
  let id = '';
  const worker = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      const { url = '' } = request;
      if (url.startsWith('/register-slave-api/')) id = url.split('/').at(-1) ?? '';
      if (url === '/receive-task') given.push((JSON.parse(body) as { id: string }).id);
      response.end(JSON.stringify({ id, status: 'idle', state: 'idle' }));
    });
  });
  await new Promise<void>((resolve) => worker.listen(0, resolve));
  try {
    const { port } = worker.address() as AddressInfo;
    const known = (text: string): string => text.replaceAll(EXAMPLE_PORT, String(port));
    const upToLast = (text: string): string => known(text).slice(0, known(text).indexOf('# What it sends'));
    const { started } = await run('webhook-worker', 'curl', upToLast);
    await started.ended;
    expect(started.lines.join('\n').match(/HTTP\/1\.1 \d+/g)).toEqual(Array(4).fill('HTTP/1.1 200'));
    const task = submit('6 * 7');
    const taskId = await vi.waitFor(() => given[0] ?? expect.fail('no task'), AWAIT);
    const lastCall = (text: string): string =>
      text.slice(text.indexOf('# What it sends')).replace('TASK_ID', String(taskId));
    await (
      await run('webhook-worker', 'curl', lastCall)
    ).started.ended;
    expect((await task).json).toMatchObject({ id: taskId, status: 'done', result: '20', assigned_to: id });
  } finally {
    worker.closeAllConnections();
    worker.close();
  }
});
