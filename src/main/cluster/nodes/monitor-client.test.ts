import { createServer, type Server, type ServerResponse } from 'node:http';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { STREAM_VERSION } from '#containers/cluster/protocol/version.ts';
import { IDLE_TIMEOUT_MS, MonitorClient } from './monitor-client.ts';

let server: Server;
let port: number;
let streams: ServerResponse[] = [];
let secrets: (string | undefined)[] = [];
let client: MonitorClient;
let heard: string[] = [];
let waiting: { text: string; resolve: () => void }[] = [];

const hello = (more: object = {}) =>
  `${JSON.stringify({ kind: 'hello', node: 'master', role: 'master', incarnation: 1, protocol: STREAM_VERSION, atMs: 0, ...more })}\n`;
const event = (node: string) =>
  `${JSON.stringify({ kind: 'event', hlc: 'h', atMs: 0, event: { type: 'member-ready', node, incarnation: 1 } })}\n`;

function say(text: string): void {
  heard.push(text);
  for (const one of waiting.filter((known) => heard.includes(known.text))) one.resolve();
}
const hears = (text: string) =>
  new Promise<void>((resolve) => (heard.includes(text) ? resolve() : waiting.push({ text, resolve })));

let connected: (stream: ServerResponse) => void;
const nextStream = () => new Promise<ServerResponse>((resolve) => (connected = resolve));

beforeEach(async () => {
  [streams, secrets, heard, waiting] = [[], [], [], []];
  connected = () => undefined;
  server = createServer((request, response) => {
    secrets.push(request.headers.authorization);
    streams.push(response);
    connected(response);
  });
  port = await new Promise((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve((server.address() as { port: number }).port)),
  );
  client = new MonitorClient(
    { monitor: 'master', base: `http://127.0.0.1:${port}`, secret: 's3cret' },
    {
      onHello: ({ incarnation }) => say(`hello ${incarnation}`),
      onLine: (line) => say(line.kind === 'event' && 'node' in line.event ? `event ${line.event.node}` : line.kind),
      onLost: () => say('lost'),
    },
  );
});
afterEach(async () => {
  client.disconnect('the test is over');
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

describe('monitor client', () => {
  test('sends its secret and forwards the lines it receives, however they are chunked', async () => {
    const stream = nextStream();
    client.open();
    const response = await stream;
    const bytes = Buffer.from(hello() + event('worker-ü'));
    for (const byte of bytes) response.write(Buffer.of(byte));
    await hears('event worker-ü');
    expect(heard).toEqual(['hello 1', 'event worker-ü']);
    expect(secrets).toEqual(['Bearer s3cret']);
    expect(client.connected).toBe(true);
  });

  test('reports a lost stream and reconnects', async () => {
    let stream = nextStream();
    client.open();
    const first = await stream;
    first.write(hello());
    await hears('hello 1');
    stream = nextStream();
    first.destroy();
    await hears('lost');
    (await stream).write(hello({ incarnation: 2 }));
    await hears('hello 2');
    expect(heard).toEqual(['hello 1', 'lost', 'hello 2']);
  });

  test(
    'a stall of its own process is not silence, but a monitor that sends nothing is lost',
    { tags: ['slow'] },
    async () => {
      const stream = nextStream();
      client.open();
      const response = await stream;
      response.write(hello());
      await hears('hello 1');
      await new Promise((resolve) => response.write(event('worker-1'), resolve));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, IDLE_TIMEOUT_MS + 100);
      await hears('lost');
      expect(heard).toEqual(['hello 1', 'event worker-1', 'lost']);
    },
  );

  test.each([
    ['another protocol', hello({ protocol: 99 })],
    ['another node', hello({ node: 'headnode' })],
    ['nonsense', 'nonsense\n'],
    ['an event before the hello', `nonsense\n${event('worker-1')}`],
  ])('rejects %s as the start of a stream, and retries', async (_, text) => {
    let stream = nextStream();
    client.open();
    const first = await stream;
    stream = nextStream();
    first.write(text);
    (await stream).write(hello());
    await hears('hello 1');
    expect(heard).toEqual(['hello 1']);
  });

  test('retries after an error status without reporting a stream', async () => {
    let stream = nextStream();
    client.open();
    const first = await stream;
    stream = nextStream();
    first.writeHead(503).end();
    await stream;
    expect(heard).toEqual([]);
  });

  test('reports a disconnect once, and does not reconnect until it is opened', async () => {
    let stream = nextStream();
    client.open();
    client.open();
    (await stream).write(hello());
    await hears('hello 1');
    client.disconnect('enough');
    client.disconnect('enough');
    expect(heard).toEqual(['hello 1', 'lost']);
    expect(streams).toHaveLength(1);
    stream = nextStream();
    client.open();
    await stream;
    expect(streams).toHaveLength(2);
  });
});
