import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { HostCall, WebhookResponse } from '../../../shared/protocol/external.ts';
import { ProgramCalls } from './program-calls.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';

/** A worker that listens only on loopback, as most frameworks do by default. */
const worker = createServer((received, response) => {
  received.resume();
  calls.push(`${received.method} ${received.url}`);
  response.end('{"state":"idle"}');
});
let calls: string[];
let url: string;

beforeEach(async () => {
  calls = [];
  await new Promise<void>((resolve) => worker.listen(0, '127.0.0.1', resolve));
  url = `http://localhost:${(worker.address() as AddressInfo).port}`;
});
afterEach(() => worker.close());

/** Calls from inside a container; `hostGateway` is the apparent address of the host. */
function callsFrom(hostGateway: string, panel: { asked: HostCall[]; isThere: boolean }): ProgramCalls {
  const programs: ProgramCalls = new ProgramCalls({
    hostGateway,
    isAllowed: () => true,
    callHost(call) {
      panel.asked.push(call);
      if (!panel.isThere) return false;
      const sent = request({ host: '127.0.0.1', port: call.port, path: call.path, method: call.method }, (response) => {
        response.resume();
        response.on('end', () =>
          programs.settle(call.id, { reached: true, status: response.statusCode ?? 0, text: '' }),
        );
      });
      sent.end();
      return true;
    },
  });
  return programs;
}

const ask = (programs: ProgramCalls, method: 'GET' | 'POST', path: string): Promise<WebhookResponse> =>
  programs.call({ method, url, path, timeoutMs: WAIT_TIMEOUT_MS });

test('a worker on the host’s loopback is called through the panel, once per call', async () => {
  const panel = { asked: [], isThere: true };
  const programs = callsFrom('127.0.0.2', panel);
  expect(await ask(programs, 'GET', '/health')).toMatchObject({ reached: true, status: 200 });
  expect(await ask(programs, 'POST', '/receive-task')).toMatchObject({ reached: true });
  expect(calls).toEqual(['GET /health', 'POST /receive-task']);
});

test('after a master restart, a health check selects the transport and the task is sent once', async () => {
  const programs = callsFrom('127.0.0.2', { asked: [], isThere: true });
  expect(await ask(programs, 'POST', '/receive-task')).toMatchObject({ reached: true });
  expect(calls).toEqual(['GET /health', 'POST /receive-task']);
});

test('a worker that the container can reach is called directly', async () => {
  const panel = { asked: [], isThere: true };
  const programs = callsFrom('127.0.0.1', panel);
  await ask(programs, 'GET', '/health');
  await ask(programs, 'POST', '/receive-task');
  expect(panel.asked).toEqual([]);
  expect(calls).toEqual(['GET /health', 'POST /receive-task']);
});

test('without a panel, the error of the direct call is reported', async () => {
  const programs = callsFrom('127.0.0.2', { asked: [], isThere: false });
  expect(await ask(programs, 'GET', '/health')).toEqual({
    reached: false,
    reason: expect.stringMatching(/^it cannot be reached/),
  });
});
