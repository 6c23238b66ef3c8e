/** Compares a tap's request counts with the requests that real programs sent. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import http2 from 'node:http2';
import https from 'node:https';
import { connect, type AddressInfo, type Server } from 'node:net';
import { Client } from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { SELF_SIGNED } from '../../shared/load/self-signed.testing.ts';
import { TestPostgres } from '#containers/cluster/mirror/postgres.testing.ts';
import { CaptureRelay } from './capture-relay.testing.ts';

async function overhear(port: number): Promise<CaptureRelay> {
  const overheard = await CaptureRelay.listen(port);
  onTestFinished(() => overheard.close());
  return overheard;
}

async function served(server: Server): Promise<CaptureRelay> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return overhear((server.address() as AddressInfo).port);
}

test('Redis: single and pipelined commands, errors, and blocking commands', { tags: ['redis'] }, async () => {
  const port = await freePort();
  const redis = spawn('redis-server', ['--port', `${port}`, '--bind', '127.0.0.1', '--save', '']);
  onTestFinished(() => void redis.kill());
  for await (const line of redis.stdout) if (`${line}`.includes('Ready to accept')) break;
  redis.stdout.resume();
  const overheard = await overhear(port);
  const socket = connect(overheard.port, '127.0.0.1').setEncoding('latin1');
  onTestFinished(() => void socket.destroy());
  const ask = async (commands: readonly string[], end: string) => {
    const words = commands.map((command) => command.split(' '));
    const texts = words.map(
      (one) => `*${one.length}\r\n${one.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
    );
    socket.write(texts.join(''));
    for (let response = ''; !response.endsWith(end);) response += String(await once(socket, 'data'));
    return overheard.take();
  };
  const none = { protocol: 'redis', requests: 0, failed: 0, timed: 0 };
  expect(await ask(['HELLO 3', 'CLIENT WHAT EVER'], 'HELP.\r\n')).toEqual([none]);
  expect(await ask(['SET a b'], 'OK\r\n')).toEqual([{ ...none, requests: 1, timed: 1 }]);
  expect(await ask(['INCR a', 'SET n 1', 'INCR a', 'INCR n'], ':2\r\n')).toEqual([
    { ...none, requests: 4, failed: 2, timed: 4 },
  ]);
  expect(await ask(['BLPOP nothing 0.01'], '_\r\n')).toEqual([{ ...none, requests: 1 }]);
});

test(
  'PostgreSQL: login, simple and extended queries, errors, and large responses',
  { tags: ['postgres'] },
  async () => {
    const postgres = await TestPostgres.create();
    onTestFinished(() => postgres.remove());
    await postgres.start();
    const overheard = await overhear(postgres.port);
    const client = new Client({ connectionString: postgres.url.replace(`${postgres.port}`, `${overheard.port}`) });
    const ask = async (times: number, text: string, values?: unknown[]) => {
      for (let count = 0; count < times; count += 1) await client.query(text, values).catch(() => undefined);
      return overheard.take();
    };
    const none = { protocol: 'postgres', requests: 0, failed: 0, timed: 0 };
    await client.connect();
    expect(overheard.take()).toEqual([none]);
    expect(await ask(1, 'CREATE TABLE a (id int PRIMARY KEY)')).toEqual([{ ...none, requests: 1, timed: 1 }]);
    expect(await ask(3, 'INSERT INTO a VALUES ($1)', [1])).toEqual([{ ...none, requests: 3, failed: 2, timed: 3 }]);
    expect(await ask(4, "SELECT repeat('E 12 3 Z', 50000)")).toEqual([{ ...none, requests: 4, timed: 4 }]);
    await client.end();
    expect(overheard.take()).toEqual([none]);
  },
);

test('gRPC: a call fails if its trailers report a server error', async () => {
  const server = http2.createServer();
  server.on('stream', (stream, headers) => {
    const status = String(headers[':path']).slice(1);
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status }));
    stream.end(status === '0' ? 'x'.repeat(40_000) : '');
  });
  const overheard = await served(server);
  const client = http2.connect(`http://127.0.0.1:${overheard.port}`);
  onTestFinished(() => client.destroy());
  const call = async (status: number) => {
    const request = client.request({ ':method': 'POST', ':path': `/${status}` }).resume();
    request.end('hello');
    await once(request, 'close');
  };
  for (let round = 0; round < 3; round += 1) for (const status of [0, 5, 13, 14]) await call(status);
  expect(overheard.take()).toEqual([{ protocol: 'http2', requests: 12, failed: 6, timed: 12 }]);
});

test.each(['TLSv1.2', 'TLSv1.3'] as const)('%s: requests on keep-alive and on new connections', async (maxVersion) => {
  const overheard = await served(
    https.createServer({ ...SELF_SIGNED, maxVersion }, (_, response) => void response.end('hi')),
  );
  const ask = async (agent: https.Agent | false) => {
    const request = https.get({
      port: overheard.port,
      host: '127.0.0.1',
      ca: SELF_SIGNED.cert,
      servername: 'localhost',
      agent,
    });
    const [answer] = await once(request, 'response');
    await once(answer.resume(), 'end');
  };
  const agent = new https.Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  for (let count = 0; count < 5; count += 1) await ask(agent);
  expect(overheard.take()).toEqual([{ protocol: 'tls', requests: 5, failed: 0, timed: 5 }]);
  for (let count = 0; count < 5; count += 1) await ask(false);
  expect(overheard.take()).toMatchObject([{ requests: 5, failed: 0, timed: 5 }]);
});
