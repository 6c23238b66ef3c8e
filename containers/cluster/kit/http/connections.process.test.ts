/** Several requests on one connection, over real sockets. */
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { serveHttp, type Route } from './http-server.ts';

let port = 0;
let close = async (): Promise<void> => {};
let gone: string[];
/** Releases the requests blocked under /held. */
let release: Map<string, () => void>;
/** Number of /long requests started. */
let longs: number;

const routes: Route[] = [
  { method: 'GET', path: '/now/:id', summary: 'At once', handle: ({ params }) => ({ status: 200, json: params }) },
  {
    method: 'GET',
    path: '/held/:id',
    summary: 'When it is let go',
    handle: ({ params: { id = '' }, onGone }) =>
      new Promise((resolve) => {
        onGone(() => gone.push(id));
        release.set(id, () => resolve({ status: 200, json: { id } }));
      }),
  },
  {
    method: 'POST',
    path: '/slow',
    summary: 'Reads its body, and answers when it is let go',
    handle: async (request) => {
      await request.readBody(70_000);
      return new Promise((resolve) => release.set('slow', () => resolve({ status: 200, json: { id: 'slow' } })));
    },
  },
  {
    method: 'POST',
    path: '/length',
    summary: 'Length of the body',
    handle: async (request) => ({ status: 200, json: { length: (await request.readBody(70_000)).length } }),
  },
  { method: 'GET', path: '/text', summary: 'Text', handle: () => ({ status: 200, body: 'é€' }) },
  {
    method: 'GET',
    path: '/long',
    summary: 'Much',
    handle() {
      longs += 1;
      return { status: 200, body: 'x'.repeat(1_000_000) };
    },
  },
];

async function serve(limits: { headersTimeoutMs?: number } = {}): Promise<void> {
  ({ port, close } = await serveHttp({ bind: '127.0.0.1', port: 0, node: 'master', secret: 'x', routes, ...limits }));
}
beforeEach(async () => {
  gone = [];
  release = new Map();
  longs = 0;
  await serve();
});
afterEach(() => close());

/** A client that collects what it receives. */
function dial() {
  const socket: Socket = connect({ port, host: '127.0.0.1', noDelay: true });
  let heard = '';
  const closed = new Promise<void>((resolve) => socket.on('close', () => resolve()));
  socket.on('error', () => {});
  socket.on('data', (chunk) => (heard += chunk.toString()));
  const until = (isThere: (text: string) => boolean): Promise<string> =>
    new Promise((resolve, reject) => {
      const look = (): void => {
        if (isThere(heard)) resolve(heard);
      };
      socket.on('data', look);
      socket.on('close', () => reject(new Error(`closed after ${heard}`)));
      look();
    });
  return { socket, until, closed, heard: () => heard };
}

function get(path: string, headers = ''): string {
  return `GET ${path} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n`;
}

/** The ids in the responses, in order. */
function ids(heard: string): string[] {
  return [...heard.matchAll(/"id":"(\w+)"/g)].map(([, id = '']) => id);
}

/** Writes, and resolves when the other side had a turn to read it. */
function send(socket: Socket, bytes: string): Promise<void> {
  return new Promise((resolve) => socket.write(bytes, () => setImmediate(resolve)));
}

describe('a connection', () => {
  test('gives the same responses wherever the request bytes are split', async () => {
    const bytes = `POST /length HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\nhello${get('/now/a')}`;
    for (let at = 1; at < bytes.length; at += 3) {
      const { socket, until } = dial();
      await send(socket, bytes.slice(0, at));
      await send(socket, bytes.slice(at));
      expect(await until((heard) => heard.includes('"id":"a"'))).toMatch(/200 OK[^]*"length":5[^]*200 OK/);
      socket.destroy();
    }
  });

  test('accepts unencoded non-ASCII characters in the URL, as curl sends them', async () => {
    const { socket, until } = dial();
    socket.write(get('/now/a') + get('/now/Málaga?city=München'));
    expect(await until((heard) => heard.includes('laga'))).toContain('"id":"Málaga"');
    socket.destroy();
  });

  test('does not apply the header timeout to a slow response for a non-ASCII URL', async () => {
    await close();
    await serve({ headersTimeoutMs: 100 });
    const { socket, until } = dial();
    socket.write(get('/held/Málaga'));
    await expect.poll(() => [...release.keys()]).toEqual(['Málaga']);
    // Once the server closes this idle connection, the header timeout has elapsed.
    const silent = dial();
    await silent.closed;
    release.get('Málaga')?.();
    expect(await until((heard) => heard.includes('laga'))).toMatch(/^HTTP\/1\.1 200 OK/);
    socket.destroy();
  });

  test('responds to pipelined requests in order, including slow ones', async () => {
    const { socket, until, heard } = dial();
    socket.write(get('/now/a') + get('/held/b') + get('/now/c') + get('/held/d') + get('/now/e'));
    await expect.poll(() => [...release.keys()]).toContain('b');
    socket.write(get('/now/f'));
    expect(ids(heard())).not.toContain('c');
    release.get('b')?.();
    await expect.poll(() => [...release.keys()]).toContain('d');
    release.get('d')?.();
    expect(ids(await until((text) => text.includes('"f"')))).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
    socket.destroy();
  });

  test.each([
    ['chunked', `POST /slow HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n`],
    ['large', `POST /slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 66000\r\n\r\n${'x'.repeat(66_000)}`],
  ])('starts a request only after responding to the previous one: %s', async (_, first) => {
    const { socket, until } = dial();
    socket.write(first + get('/now/b'));
    await expect.poll(() => [...release.keys()]).toContain('slow');
    socket.write(get('/held/c'));
    await send(socket, '');
    expect([...release.keys()]).toEqual(['slow']);
    release.get('slow')?.();
    await expect.poll(() => [...release.keys()]).toContain('c');
    release.get('c')?.();
    expect(ids(await until((text) => text.includes('"c"')))).toEqual(['slow', 'b', 'c']);
    socket.destroy();
  });

  test('responds to thousands of pipelined requests', async () => {
    const { socket, until } = dial();
    socket.write(Array.from({ length: 5_000 }, (_, n) => get(`/now/n${n}`)).join(''));
    expect(ids(await until((heard) => heard.includes('"n4999"')))).toHaveLength(5_000);
    socket.destroy();
  });

  test.each([
    ['HEAD', 'HEAD /now/b HTTP/1.1\r\nHost: localhost\r\n\r\n', /200 OK/],
    [
      'Expect',
      'POST /length HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\nhi',
      /100 Continue/,
    ],
    [
      'Transfer-Encoding',
      'POST /length HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n',
      /"length":2/,
    ],
    [
      'a long body',
      `POST /length HTTP/1.1\r\nHost: localhost\r\nContent-Length: 70000\r\n\r\n${'x'.repeat(70_000)}`,
      /"length":70000/,
    ],
    ['an unknown path', get('/nothing'), /404 Not Found/],
    ['what is no HTTP', 'nonsense\r\n\r\n', /400 Bad Request/],
  ])('handles a pipeline that contains %s', async (what, bytes, response) => {
    const { socket, until, closed, heard } = dial();
    socket.write(get('/now/a'));
    await until((text) => ids(text).includes('a'));
    socket.write(get('/now/b') + bytes + get('/now/c'));
    if (what === 'what is no HTTP') await closed;
    else await until((text) => ids(text).includes('c'));
    expect(heard()).toMatch(response);
    expect(ids(heard()).slice(0, 2)).toEqual(['a', 'b']);
    socket.destroy();
  });

  test('sets Content-Length in bytes for non-ASCII text', async () => {
    const response = await fetch(`http://127.0.0.1:${port}/text`);
    expect([response.headers.get('content-length'), await response.text()]).toEqual(['5', 'é€']);
  });

  test('pauses its pipeline while the client is not reading', async () => {
    const { socket, until } = dial();
    socket.pause();
    socket.write(get('/long').repeat(20) + get('/now/z'));
    await send(socket, get('/held/last'));
    expect([...release.keys()]).toEqual([]);
    socket.resume();
    // Scanning the whole buffer on every chunk would be slow.
    await expect.poll(() => socket.bytesRead).toBeGreaterThan(20_000_000);
    await until((heard) => heard.endsWith('{"id":"z"}'));
    socket.destroy();
  });
});

test('responses are not generated while a client is not reading, and all arrive once it reads', async () => {
  const { socket } = dial();
  socket.pause();
  socket.write(`HEAD /now/a HTTP/1.1\r\nHost: localhost\r\n\r\n${get('/long').repeat(40)}`);
  await expect.poll(() => longs).toBeGreaterThan(0);
  await send(socket, '');
  // Some responses fit into the two sockets' buffers.
  expect(longs).toBeLessThan(20);
  socket.resume();
  await expect.poll(() => socket.bytesRead).toBeGreaterThan(40_000_000);
  expect(longs).toBe(40);
  socket.destroy();
});

test('a client that pipelines too many requests behind a slow one is disconnected', async () => {
  const { socket, closed } = dial();
  socket.write(`HEAD /now/a HTTP/1.1\r\nHost: localhost\r\n\r\n${get('/held/b')}`);
  await expect.poll(() => [...release.keys()]).toEqual(['b']);
  socket.write(get('/now/c').repeat(30_000));
  await closed;
  expect(gone).toEqual(['b']);
});

describe('clients that', () => {
  test.each([
    ['say nothing', ''],
    ['stop in the head', 'GET /now/a HTTP/1.1\r\nHo'],
  ])('%s get 408 Request Timeout', async (_, bytes) => {
    await close();
    await serve({ headersTimeoutMs: 200 });
    const { socket, closed, heard } = dial();
    socket.write(bytes);
    await closed;
    expect(heard()).toMatch(/^HTTP\/1\.1 408 Request Timeout/);
  });

  test('disconnect trigger onGone only for their pending request', async () => {
    const { socket, until } = dial();
    socket.write(get('/held/a'));
    await expect.poll(() => [...release.keys()]).toEqual(['a']);
    release.get('a')?.();
    await until((heard) => ids(heard).includes('a'));
    socket.write(get('/held/b'));
    await expect.poll(() => [...release.keys()]).toEqual(['a', 'b']);
    socket.destroy();
    await expect.poll(() => gone).toEqual(['b']);
    release.get('b')?.();
    expect((await fetch(`http://127.0.0.1:${port}/text`)).status).toBe(200);
  });

  test('are waiting when the server closes still get their response', async () => {
    const { socket, closed, heard } = dial();
    socket.write(get('/held/a'));
    await expect.poll(() => [...release.keys()]).toEqual(['a']);
    const ended = close();
    close = async () => {};
    release.get('a')?.();
    await Promise.all([ended, closed]);
    expect(ids(heard())).toEqual(['a']);
  });
});

const statusesIn = (text: string) => [...text.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => Number(status));

test.each([
  ['a body that is longer than announced', '', [200, 400]],
  ['more on a connection that was to end', 'Connection: close\r\n', [200]],
])('a handled request gets its response despite %s', async (_, header, statuses) => {
  const { socket, closed, heard } = dial();
  socket.write(`POST /length HTTP/1.1\r\nHost: localhost\r\n${header}Content-Length: 4\r\n\r\nhello, and more`);
  await closed;
  expect(statusesIn(heard())).toEqual(statuses);
  expect(heard()).toContain('{"length":4}');
});

test('requests pipelined behind an error that closes the connection are not handled', async () => {
  const { socket, closed, heard } = dial();
  const refused = `POST /length HTTP/1.1\r\nHost: localhost\r\nContent-Length: 80000\r\n\r\n${'x'.repeat(80_000)}`;
  socket.write(`${refused}GET /long HTTP/1.1\r\nHost: localhost\r\n\r\n`);
  await closed;
  expect(statusesIn(heard())).toEqual([413]);
  expect(longs).toBe(0);
});
