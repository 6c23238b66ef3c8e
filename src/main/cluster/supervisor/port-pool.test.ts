import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { POOL } from '#containers/shared/free-port.testing.ts';
import { canBind, createPortPool, isSoonFree, portRange } from './port-pool.ts';

const range = { from: 100, to: 102 };
const unheld = async () => ({ close: () => undefined });

test('allocates the lowest free port, and reuses returned ports', async () => {
  const pool = createPortPool(range, (port) => Promise.resolve(port !== 100), unheld);
  expect([await pool.take(), await pool.take()]).toEqual([101, 102]);
  await expect(pool.take()).rejects.toMatchObject({ code: 'ports-exhausted', details: range });
  pool.give(101);
  expect(await pool.take()).toBe(101);
});

test('never allocates a port twice, even for concurrent requests', async () => {
  const pool = createPortPool(range, () => Promise.resolve(true), unheld);
  expect((await Promise.all([pool.take(), pool.take(), pool.take()])).sort()).toEqual([100, 101, 102]);
});

test('skips the ports of an adopted cluster', async () => {
  const pool = createPortPool(range, () => Promise.resolve(true), unheld);
  pool.keep([100, 101]);
  expect(await pool.take()).toBe(102);
});

test('detects a port that another program has bound', async () => {
  const server = createServer();
  const port = await new Promise<number>((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve((server.address() as { port: number }).port)),
  );
  expect(await canBind(port)).toBe(false);
  await new Promise((resolve) => server.close(resolve));
  expect(await canBind(port)).toBe(true);
});

test('waits for a port used by an outgoing connection, but not for a listening port', async () => {
  const server = createServer((socket) => socket.on('error', () => undefined));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const port = Number(Reflect.get(server.address() ?? {}, 'port'));
  const passing = connect({ port, host: '127.0.0.1' });
  await once(passing, 'connect');
  const taken = passing.localPort ?? 0;
  const isFree = isSoonFree(taken, 60_000);
  passing.resetAndDestroy();
  expect([await isFree, await isSoonFree(port, 60_000)]).toEqual([true, false]);
  server.close();
});

test('two panels that start at the same time get different ports', async () => {
  const pools = [createPortPool(POOL), createPortPool(POOL)];
  onTestFinished(() => pools.forEach((pool) => pool.close()));
  const taken = await Promise.all([...pools, ...pools].map((pool) => pool.take()));
  expect(new Set(taken).size).toBe(4);
  for (const [index, port] of taken.entries()) pools[index % 2]?.give(port);
  pools.push(createPortPool(POOL));
  expect(await pools[2]?.take()).toBe(Math.min(...taken));
});

test('parses ORRERY_PORTS, and rejects invalid ranges', () => {
  expect(portRange(undefined)).toEqual({ from: 41_200, to: 41_299 });
  expect(portRange('5000-5001')).toEqual({ from: 5_000, to: 5_001 });
  for (const text of ['5000', '5001-5000', 'a-b', '1-70000', '0-5'])
    expect(() => portRange(text)).toThrow(expect.objectContaining({ code: 'bad-usage' }));
});
