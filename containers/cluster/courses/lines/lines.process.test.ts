/** Line mode of protocol D against a real master with real workers. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ComputeProcesses, SECRET } from '../../master/compute-processes.testing.ts';

let cluster: ComputeProcesses;
beforeAll(async () => {
  cluster = await ComputeProcesses.open();
  await cluster.startMaster();
  await cluster.startWorker('worker-1', 8);
});
afterAll(() => cluster.close());

async function dial(): Promise<Socket> {
  const socket = connect(cluster.linesPort, '127.0.0.1');
  // Ignores resets of connections that are closed while the client still sends.
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

/** Returns all lines until the master closes the connection. */
async function heard(socket: Socket): Promise<string[]> {
  let text = '';
  socket.setEncoding('utf8');
  for await (const chunk of socket) text += String(chunk);
  return text.split('\n').slice(0, -1);
}

async function openStream(): Promise<Readable> {
  const response = await fetch(`${cluster.url}/stream`, { headers: { Authorization: `Bearer ${SECRET}` } });
  return Readable.fromWeb(response.body ?? expect.fail('no stream'));
}

const ENDING = / (worker-\d+|-) \d+\.\d ms$/;
const results = (lines: readonly string[]): string[] => lines.map((line) => line.replace(ENDING, ''));

test('1,000 pipelined requests in arbitrary packets get one response each, in order, until quit', async () => {
  const socket = await dial();
  const lines = heard(socket);
  const text = Array.from({ length: 1_000 }, (_, n) => (n % 2 === 0 ? `${n} * 2` : `¿qué tal ${n}?`)).join('\n');
  const bytes = Buffer.from(`${text}\nquit\n1 + 1\n`);
  // Chunks of seven bytes split some multi-byte characters.
  for (let at = 0; at < 700; at += 7) socket.write(bytes.subarray(at, at + 7));
  socket.write(bytes.subarray(700));
  const responses = await lines;
  expect(responses).toHaveLength(1_000);
  for (const response of responses) expect(response).toMatch(/ worker-1 \d+\.\d ms$/);
  expect(results(responses).slice(0, 4)).toEqual(['0', '¿qué tal 1?', '4', '¿qué tal 3?']);
  expect(results(responses).at(-1)).toBe('¿qué tal 999?');
});

test('an invalid request gets an error, and the connection stays open', async () => {
  const socket = await dial();
  const lines = heard(socket);
  socket.write(
    Buffer.concat([Buffer.from([0xff, 0x01, 0x0a]), Buffer.alloc(40_000, 'x'), Buffer.from('\n1/0\n2 +\n')]),
  );
  // The client half-closes in the middle of a line and still gets its responses.
  socket.end('6 * 7');
  const responses = await lines;
  expect(results(responses)).toEqual([
    'error: The request is not valid: the line is no text.',
    'error: The body exceeds 32768 bytes.',
    'failed: division by zero',
    '2 +',
    '42',
  ]);
  expect(responses[0]).toMatch(/ - 0\.0 ms$/);
});

test('typographic operators are evaluated, and Latin-1 is echoed as Latin-1', async () => {
  const socket = await dial();
  const chunks: Buffer[] = [];
  socket.on('data', (chunk) => chunks.push(chunk));
  socket.end(Buffer.concat([Buffer.from('\ufeff2 × 3,5 =\n\0'), Buffer.from('año\n', 'latin1')]));
  await once(socket, 'close');
  const responses = Buffer.concat(chunks).toString('latin1').trimEnd().split('\n');
  expect(results(responses)).toEqual(['7', 'año']);
});

test('requests without a newline, including quit, are handled after a pause', async () => {
  const socket = await dial();
  socket.write('go');
  const [first] = (await once(socket, 'data')) as [Buffer];
  expect(results([first.toString().trimEnd()])).toEqual(['go']);
  socket.write('6 * 7');
  const [second] = (await once(socket, 'data')) as [Buffer];
  expect(results([second.toString().trimEnd()])).toEqual(['42']);
  const rest = heard(socket);
  socket.write('quit');
  expect(await rest).toEqual([]);
});

test('a client that sends newlines may pause within a line', async () => {
  const socket = await dial();
  const lines = heard(socket);
  const stream = await openStream();
  socket.write('1 + 1\n2 *');
  // The master reports an unfinished line long after the pause that would have ended it.
  for await (const line of createInterface({ input: stream })) if (line.includes('3 bytes without a line end')) break;
  stream.destroy();
  socket.end(' 3\n');
  expect(results(await lines)).toEqual(['2', '6']);
});

test('an HTTP request is rejected, including its body', async () => {
  const socket = await dial();
  const lines = heard(socket);
  socket.write('POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 11\r\n\r\n1 + 1\nquit\n');
  const response = await lines;
  expect(response[0]).toBe('HTTP/1.1 400 Bad Request\r');
  expect(response.at(-1)).toContain('not HTTP');
});

test.each([
  [
    'HTTP in pieces, with a first line beyond every limit',
    `GET /${'x'.repeat(40_000)} HTTP/1.1\r\n\r\n1 + 1\n`,
    'HTTP/1.1 400',
  ],
  ['TLS', '\u0016\u0003\u0001\n1 + 1\n', undefined],
])('%s is disconnected before any line is executed', async (_, bytes, response) => {
  const socket = await dial();
  const lines = heard(socket);
  socket.setNoDelay(true);
  for (const piece of [bytes.slice(0, 2), bytes.slice(2, 9), bytes.slice(9)]) {
    await new Promise((resolve) => socket.write(piece, resolve));
  }
  const [first] = await lines;
  expect(first?.slice(0, response?.length)).toBe(response);
  expect((await lines).join(' ')).not.toContain('worker-');
});

test('clients that do not read, reset or stay silent do not block others', async () => {
  const deaf = await dial();
  deaf.pause();
  const long = `${'y'.repeat(30_000)}\n`;
  for (let n = 0; n < 400; n++) deaf.write(long);
  const silent = await dial();
  const gone = await dial();
  gone.write('1+1\n'.repeat(50));
  gone.resetAndDestroy();
  const socket = await dial();
  const lines = heard(socket);
  socket.write('2 ** 3\n20 - 22\nquit\n');
  expect(results(await lines)).toEqual(['8', '-2']);
  deaf.destroy();
  silent.destroy();
});

test('quit stops the cluster only if quitStops is set', async () => {
  const quit = async (): Promise<void> => {
    const socket = await dial();
    const lines = heard(socket);
    socket.write('quit\n');
    expect(await lines).toEqual([]);
  };
  expect(await cluster.request('/control/lines', { quitStops: true })).toMatchObject({ json: { quitStops: true } });
  const stream = await openStream();
  await quit();
  const told: unknown[] = [];
  for await (const line of createInterface({ input: stream })) {
    const said = JSON.parse(line) as { kind: string; event?: { type: string } };
    if (said.event?.type !== 'stop-requested') continue;
    told.push(said.event);
    if (told.length === 1) {
      await cluster.request('/control/lines', { quitStops: false });
      await quit();
      await cluster.request('/control/lines', { quitStops: true });
      await quit();
    } else break;
  }
  stream.destroy();
  // The second of the three quits was ignored.
  expect(told).toEqual(Array(2).fill({ type: 'stop-requested', peer: '127.0.0.1' }));
  expect(await cluster.request('/control/lines', {})).toMatchObject({ status: 200, json: { quitStops: true } });
});
