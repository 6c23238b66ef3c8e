/** Tests what a real master reports about programs that only send requests, and about invalid requests. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { ExternalStep } from '../../../shared/protocol/external.ts';
import type { StreamLine } from '../../../shared/protocol/stream.ts';
import { LOAD_HEADER } from '../../../shared/protocol/balancing.ts';
import { ComputeProcesses, SECRET } from '../compute-processes.testing.ts';

let cluster: ComputeProcesses;
const gone = new AbortController();
const steps: ExternalStep[] = [];
let wake = (): void => {};

beforeAll(async () => {
  cluster = await ComputeProcesses.open();
  await cluster.startMaster();
  await cluster.startWorker('worker-1');
  const headers = { Authorization: `Bearer ${SECRET}` };
  const { body } = await fetch(`${cluster.url}/stream`, { headers, signal: gone.signal });
  hear(body ?? expect.fail('no stream')).catch(() => expect(gone.signal.aborted).toBe(true));
});
afterAll(async () => {
  gone.abort();
  await cluster.close();
});

async function hear(body: AsyncIterable<Uint8Array>): Promise<void> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    for (const text of lines) {
      const line = JSON.parse(text) as StreamLine;
      if (line.kind !== 'sample' || line.sample.externalSteps === undefined) continue;
      steps.push(...line.sample.externalSteps.steps);
      wake();
    }
  }
}

/** Resolves with the first matching step, past or future. */
async function told(isSo: (step: ExternalStep) => boolean): Promise<ExternalStep> {
  for (;;) {
    const found = steps.find(isSo);
    if (found !== undefined) return found;
    await new Promise<void>((resolve) => (wake = resolve));
  }
}

const send = (path: string, body: string, headers: Record<string, string> = {}, method = 'POST') =>
  fetch(`${cluster.url}${path}`, { method, headers, ...(method === 'POST' && { body }) });

test('a calculator client is identified by its user agent, and its successes and failures are reported', async () => {
  const headers = { 'User-Agent': 'python-requests/2.28.1 (of a test)' };
  const peer = '127.0.0.1 python-requests/2.28.1';
  const submitted = await send('/submit-task', '{"payload":"6 * 7"}', headers);
  const { taskId } = (await submitted.json()) as { taskId: string };
  expect(await told(({ step }) => step === 'submit')).toMatchObject({ external: 'calculator', peer, ok: true });
  expect((await send(`/tasks/${taskId}?wait=120s`, '', headers, 'GET')).status).toBe(200);
  expect(await told(({ step }) => step === 'outcome')).toMatchObject({ peer, ok: true });
  expect((await send('/submit-task?wait=120s', '{"payload":"1 / 0"}', headers)).status).toBe(200);
  expect(await told(({ step, ok }) => step === 'outcome' && !ok)).toMatchObject({ peer });
  for (const [body, code] of [
    ['{"payload":', 'bad-json'],
    ['{"payload":["é"]}', 'bad-request'],
    ['{"payload":"2 +"}', 'bad-expression'],
  ] as const) {
    expect((await send('/submit-task', body, headers)).status).toBe(400);
    expect(await told((step) => step.code === code)).toMatchObject({ peer, step: 'submit', ok: false });
  }
  expect((await send('/tasks/nobody', '', headers, 'GET')).status).toBe(404);
  expect(await told(({ code }) => code === 'not-found')).toMatchObject({ peer, step: 'outcome', ok: false });
});

test('load tests and the panel are not reported as external programs', async () => {
  await send('/submit-task', '{"payload":"1"}', { 'User-Agent': 'load/1', [LOAD_HEADER]: '1' });
  await send('/submit-task', '{"payload":"1"}', { 'User-Agent': 'orrery' });
  await send('/submit-task', '{"payload":"1"}', { 'User-Agent': 'last/1' });
  await told(({ peer }) => peer.endsWith('last/1'));
  expect(steps.map(({ peer }) => peer)).not.toContain('127.0.0.1 load/1');
  expect(steps.map(({ peer }) => peer)).not.toContain('127.0.0.1 orrery');
});

test.each([
  ['/register-slave', '{"url":"http://w"}', 400, 'webhook', 'register', /^.*webhook_url/],
  ['/complete-task/7', '{"result":{}}', 400, 'webhook', 'result', /result/],
  ['/send_task', '{"worker":"w1"}', 422, 'pulling', 'ask', /nom_worker/],
  ['/result', '{"id":7}', 422, 'pulling', 'result', /./],
  ['/create_task/', '{"fruit":"kiwi"}', 422, 'pulling', 'order', /must be a list/],
  ['/register_slave', '{}', 404, 'webhook', 'register', /^POST \/register_slave instead of POST \/register-slave$/],
  ['/send-task', '{}', 404, 'pulling', 'ask', /^POST \/send-task instead of POST \/send_task$/],
  ['/api/submitTask', '{}', 404, 'calculator', 'submit', /^POST \/api\/submitTask instead of/],
  ['/get_task', '{}', 404, 'pulling', 'ask', /^POST \/get_task instead of POST \/send_task$/],
  ['/compute', '{}', 404, 'calculator', 'submit', /^POST \/compute does not exist/],
  ['/send_command', '{}', 405, 'pulling', 'command', /^POST \/send_command instead of GET \/send_command$/],
])(
  '%s %s is rejected with %i, and reported as a step of its protocol',
  async (path, body, status, external, step, reason) => {
    const agent = `shape${path.replaceAll('/', '-')}`;
    expect((await send(path, body, { 'User-Agent': agent })).status).toBe(status);
    const seen = await told(({ peer }) => peer === `127.0.0.1 ${agent}`);
    expect(seen).toMatchObject({ external, step, ok: false, reason: expect.stringMatching(reason) });
  },
);

test("a line client's unterminated line, complete line and quit are reported", async () => {
  const socket = connect(cluster.linesPort, '127.0.0.1');
  await once(socket, 'connect');
  const line = (step: ExternalStep): boolean => step.external === 'lines' && step.step === 'line';
  socket.write('1 + 1\n2 + 3');
  const unended = await told((step) => line(step) && !step.ok);
  expect(unended).toMatchObject({ peer: '127.0.0.1', reason: '5 bytes without a line end: "2 + 3"' });
  socket.write('\n');
  await told((step) => line(step) && step.ok);
  socket.resume().write('quit\n');
  await Promise.all([once(socket, 'close'), told(({ step }) => step === 'quit')]);
});

test('a failed registration reports the last response, not the health check that its deadline cut short', async () => {
  let checks = 0;
  const worker = createServer((_, response) => {
    if (++checks === 1) response.writeHead(404).end();
  });
  onTestFinished(() => worker.close().closeAllConnections());
  await once(worker.listen(0, '127.0.0.1'), 'listening');
  const peer = `http://127.0.0.1:${(worker.address() as AddressInfo).port}`;
  expect((await send('/register-slave', JSON.stringify({ webhook_url: peer }))).status).toBe(503);
  expect((await told((step) => step.peer === peer)).reason).toContain('it answered 404');
});
