/** A real master and headnode disconnect slow, flooding and vanishing peers with the right error and no leaks. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { ProcessCluster } from '#containers/cluster/headnode/store-processes.testing.ts';
import { ComputeProcesses } from '#containers/cluster/master/compute-processes.testing.ts';
import { inspectPort, openFiles, usedHeapBytes } from './footprint.ts';
import { WAIT_TIMEOUT_MS } from '../../../scripts/test/timeouts.ts';

const AWAIT = { timeout: WAIT_TIMEOUT_MS, interval: 100 };
/** Number of peers per round. */
const PEERS = 400;
/**
 * Detects a leak of 2 KiB per peer (a socket holds more). The slack covers temporary state, such as datanodes
 * that died within the last minute.
 */
const HEAP_SLACK_BYTES = 2 * PEERS * 2_048;

const through = (port: number): string[] => ['/usr/bin/env', `NODE_OPTIONS=--inspect=127.0.0.1:${port}`];
let compute: ComputeProcesses;
let masterPid = 0;
let masterInspector = 0;

beforeAll(async () => {
  masterInspector = await inspectPort();
  compute = await ComputeProcesses.open();
  const { child } = await compute.startMaster(through(masterInspector));
  masterPid = child.pid ?? 0;
});
afterAll(() => compute.close());

async function dial(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

const httpPort = (): number => Number(new URL(compute.url).port);

/** Returns everything received until the peer closes. */
async function heard(socket: Socket): Promise<string> {
  let text = '';
  socket.on('data', (bytes: Buffer) => (text += bytes.toString()));
  await Promise.race([once(socket, 'end'), once(socket, 'close')]);
  socket.destroy();
  return text;
}

/** Sends one byte at a time while the connection is open. */
async function drip(socket: Socket, head: string): Promise<string> {
  socket.write(head);
  const timer = setInterval(() => socket.write('x'), 400);
  try {
    return await heard(socket);
  } finally {
    clearInterval(timer);
  }
}

test('slow senders get a 408 and are disconnected', async () => {
  const port = httpPort();
  const lineEnd = '\r\n';
  const head = ['POST /submit-task HTTP/1.1', 'Host: localhost', 'Content-Length: 50000'].join(lineEnd);
  const beginnings = ['POST /submit-ta', `${head}${lineEnd}X-Slow: `, `${head}${lineEnd}${lineEnd}{"payload":"`];
  const told = await Promise.all([
    dial(port).then(heard),
    ...beginnings.map(async (beginning) => drip(await dial(port), beginning)),
  ]);
  for (const text of told) {
    expect(text).toMatch(/^HTTP\/1\.1 408 Request Timeout/);
    expect(JSON.parse(text.split(`${lineEnd}${lineEnd}`)[1] ?? '')).toMatchObject({ code: 'bad-request' });
  }
});

/**
 * Runs the same round three times; the first is a warm-up. Fails if the number of open files or the used heap grows.
 */
async function leavesNothing(pid: number, inspector: number, round: () => Promise<void>): Promise<void> {
  const filesBefore = await openFiles(pid);
  const settled = async (): Promise<number> => {
    await vi.waitFor(async () => expect(await openFiles(pid)).toBeLessThanOrEqual(filesBefore), AWAIT);
    return usedHeapBytes(inspector);
  };
  await round();
  const firstBytes = await settled();
  await round();
  await round();
  await vi.waitFor(async () => expect((await settled()) - firstBytes).toBeLessThan(HEAP_SLACK_BYTES), AWAIT);
}

const times = <T>(count: number, act: (n: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, n) => act(n)));

const REQUESTS = [
  'GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n',
  'POST /submit-task HTTP/1.1\r\nHost: localhost\r\nContent-Length: 19\r\n\r\n{"payload":"2 + +"}',
  'POST /register-slave HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}',
  'POST /send_task HTTP/1.1\r\nHost: localhost\r\nContent-Length: 500\r\n\r\n{"nom_w',
  'POST /result HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n{"tas',
  'PUT /submit-task HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n',
  '\u0016\u0003\u0001 no HTTP at all\r\n\r\n',
  'POST /create_task/ HTTP/1.1\r\nHo',
];

test('the master leaks nothing after floods, resets and half-closed connections', async () => {
  const port = httpPort();
  await leavesNothing(masterPid, masterInspector, async () => {
    await times(PEERS, async (n) => {
      const socket = await dial(port);
      socket.write(REQUESTS[n % REQUESTS.length] ?? '');
      // Half of them reset the connection; the others half-close and wait for the response.
      if (n % 2 === 0) socket.resetAndDestroy();
      else {
        socket.end();
        await heard(socket);
      }
    });
    const unread = await dial(port);
    unread.pause();
    unread.write((REQUESTS[1] ?? '').repeat(20_000));
    const other = await dial(port);
    other.write('GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n');
    expect(await heard(other)).toContain('"healthy"');
    unread.destroy();
    await times(PEERS / 4, async (n) => {
      const line = await dial(compute.linesPort);
      line.write(n % 2 === 0 ? '1 + 1' : '\n\n\u0000\nquit\n');
      line.resetAndDestroy();
    });
  });
});

describe('the headnode’s sockets', () => {
  let store: ProcessCluster;
  let inspector = 0;
  beforeAll(async () => {
    inspector = await inspectPort();
    store = new ProcessCluster({ ORRERY_SHARDS: '4' }, (node) => (node === 'headnode' ? through(inspector) : []));
    await store.start('headnode');
    await Promise.all(['datanode-1', 'datanode-2', 'datanode-3'].map((node) => store.start(node)));
    await store.replicated(3);
  });
  afterAll(() => store.stop());

  test('leak nothing after floods, idle peers and half-open connections', async () => {
    await leavesNothing(store.pid('headnode'), inspector, async () => {
      const silent = await times(PEERS / 4, () => dial(store.sockets));
      await times(PEERS, async (n) => {
        const socket = await dial(store.sockets);
        socket.write(['Cliente', 'Datanode', 'Cli', 'Hola servidor', 'GET / HTTP/1.1\r\n\r\n'][n % 5] ?? '');
        if (n % 3 === 0) socket.resetAndDestroy();
        else {
          socket.end(n % 5 === 0 ? 'adiós' : '');
          await heard(socket);
        }
      });
      const flood = await dial(store.sockets);
      flood.pause();
      flood.write(`Datanode${'Alive'.repeat(200_000)}`);
      const client = await dial(store.sockets);
      client.write(`Cliente${'x'.repeat(20_000)}`);
      let answers = '';
      client.on('data', (bytes: Buffer) => (answers += bytes.toString()));
      await vi.waitFor(() => expect(answers.split('127.0.0.1:')).toHaveLength(11), AWAIT);
      for (const socket of [...silent, flood, client]) socket.destroy();
    });
  });

  test('reject connections beyond the limit with an error', async () => {
    const sockets = await times(510, () => dial(store.sockets));
    const words = await Promise.all(sockets.slice(-10).map((socket) => heard(socket)));
    expect(words.filter((word) => word === 'Error: too many connections').length).toBeGreaterThan(0);
    for (const socket of sockets) socket.destroy();
    const client = await dial(store.sockets);
    client.write('Hola servidor');
    await vi.waitFor(async () => {
      const again = await dial(store.sockets);
      again.write('Hola servidor');
      again.write('quit');
      expect(await heard(again)).toContain('Te has desconectado');
    }, AWAIT);
    client.destroy();
  });
});
