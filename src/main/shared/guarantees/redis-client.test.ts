import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import type { RequestDescription } from '#core/shared/guarantees/guarantee.ts';
import { WAIT_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { hostConnection } from './connection.ts';
import { sendRedisCommand } from './redis-client.ts';

/** Queries a server that sends `reply` byte by byte; returns the request and the parsed reply. */
async function converse(
  reply: string,
  login = '',
  send = (url: URL) => sendRedisCommand(url, ['GET', 'schlüssel'], WAIT_TIMEOUT_MS),
): Promise<{ asked: string; answer: unknown }> {
  let asked = '';
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.once('data', (bytes) => {
      asked = bytes.toString();
      for (const byte of Buffer.from(reply)) socket.write(Buffer.of(byte));
      if (reply === '') socket.end();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = new URL(`redis://${login}127.0.0.1:${(server.address() as AddressInfo).port}`);
  const answer = await send(url);
  server.close();
  return { asked, answer };
}
const done = (...values: string[]) => ({ outcome: { kind: 'done', values } });

test.each([
  ['+OK\r\n', done('OK')],
  [':42\r\n', done('42')],
  ['$7\r\ngrün\r\n\r\n', done('grün\r\n')],
  ['$-1\r\n', done()],
  ['*-1\r\n', done()],
  ['*3\r\n$1\r\na\r\n:2\r\n$1\r\nc\r\n', done('a', '2', 'c')],
  ['-READONLY no writes here\r\n', { outcome: { kind: 'refused' }, note: 'READONLY no writes here' }],
  ['', { outcome: { kind: 'unknown' }, note: null }],
])('parses %j', async (reply, expected) => {
  const { asked, answer } = await converse(reply);
  expect(asked).toBe('*2\r\n$3\r\nGET\r\n$10\r\nschlüssel\r\n');
  expect(answer).toMatchObject(expected);
});

test("authenticates with the URL's user and password", async () => {
  const { asked, answer } = await converse('+OK\r\n$1\r\n5\r\n', 'lab:se%20cret@');
  expect(asked).toMatch(/^\*3\r\n\$4\r\nAUTH\r\n\$3\r\nlab\r\n\$7\r\nse cret\r\n\*2/);
  expect(answer).toMatchObject(done('5'));
  expect((await converse('-WRONGPASS\r\n-NOAUTH\r\n', ':x@')).answer).toMatchObject({ note: 'WRONGPASS' });
});

test('a `value` path selects from the reply, as it does inside a project', async () => {
  const take = (url: URL) =>
    hostConnection(url.href).send({
      command: { system: 'redis', words: ['BRPOP', 'k', '1'] },
      text: 'BRPOP k 1',
      description: { request: 'BRPOP {key} 1', value: '1' } as RequestDescription,
      role: 'queue',
      timeoutMs: WAIT_TIMEOUT_MS,
    });
  expect((await converse('*2\r\n$1\r\nk\r\n$2\r\n17\r\n', '', take)).answer).toMatchObject(done('17'));
  expect((await converse('*-1\r\n', '', take)).answer).toMatchObject(done());
});
