import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { expect, test } from 'vitest';
import { RedisConnection, ReplyError } from './redis-connection.ts';

const REPLIES: [wire: string, value: unknown][] = [
  ['+OK\r\n', 'OK'],
  [':-12\r\n', -12],
  ['$-1\r\n', null],
  ['$0\r\n\r\n', ''],
  ['-NOPERM no\r\n', new ReplyError('NOPERM no')],
  ['$11\r\n\u00ff\u0000\r\n*2\r\nabc\r\n', '\u00ff\u0000\r\n*2\r\nabc'],
  ['*3\r\n*0\r\n*-1\r\n*2\r\n:1\r\n*1\r\n$1\r\na\r\n', [[], null, [1, ['a']]]],
];

function connect() {
  const [socket, server] = duplexPair();
  return { send: new RedisConnection(socket).send, socket, server };
}

test('replies are the same in chunks of any size', async () => {
  const wire = Buffer.from(REPLIES.map(([text]) => text).join(''), 'latin1');
  for (let size = 1; size <= wire.length; size += 1) {
    const { send, socket } = connect();
    const replies = REPLIES.map(() => send('PING').catch((error: unknown) => error));
    for (let at = 0; at < wire.length; at += size) socket.emit('data', wire.subarray(at, at + size));
    expect(await Promise.all(replies)).toEqual(REPLIES.map(([, value]) => value));
  }
});

test('a key is sent byte for byte, and cannot add a command', async () => {
  const { send, server } = connect();
  const reply = send('HSCAN', '\u00ff\r\nDEL a', 0);
  const [sent] = (await once(server, 'data')) as [Buffer];
  expect(sent.toString('latin1')).toBe('*3\r\n$5\r\nHSCAN\r\n$8\r\n\u00ff\r\nDEL a\r\n$1\r\n0\r\n');
  server.write('+OK\r\n');
  expect(await reply).toBe('OK');
});

test.each([
  ['*2\r\n$1\r\na\r\n', 'was closed'],
  ['HTTP/1.1 400 Bad Request\r\n', 'another protocol'],
])('%j and then a close fails this command and the next', async (wire, cause) => {
  const { send, socket } = connect();
  const reply = send('PING');
  socket.emit('data', Buffer.from(wire));
  socket.destroy();
  await expect(reply).rejects.toThrow(cause);
  await expect(send('PING')).rejects.toThrow(cause);
});
