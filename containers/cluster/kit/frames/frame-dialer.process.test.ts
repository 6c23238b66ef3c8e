import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { systemClock as clock } from '../clock.ts';
import { FaultShim } from '../fault-shim.ts';
import { FrameDialer, type DialerOptions } from './frame-dialer.ts';
import { serveFrames, type Self } from './frame-server.ts';
import { encodeFrame } from './frames.ts';
import { ManualClock } from '../manual-clock.testing.ts';

const shim = new FaultShim(clock, Math.random);
const master: Self = { node: 'master', role: 'master', cluster: 'c1', secret: '0123456789abcdef', incarnation: 1 };
const datanode: Self = { ...master, node: 'datanode-3', role: 'datanode' };
const worker: Self = { ...master, node: 'worker-1', role: 'worker' };
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean();
});

/** Serves as `self`; `ended` resolves when a peer that sent its hello disconnects. */
async function serve(self: Self, port = 0) {
  const ended = Promise.withResolvers<void>();
  const server = await serveFrames({
    bind: '127.0.0.1',
    port,
    self,
    shim,
    clock,
    onPeer(connection) {
      connection.onClose(() => ended.resolve());
      return {};
    },
    onRefused: () => {},
  });
  cleanups.push(() => server.close());
  return { ...server, ended: ended.promise };
}

/** Resolves with the node that the dialer accepted as its peer. */
function dial(port: number, peer: DialerOptions['peer']): Promise<unknown> {
  return new Promise((resolve) => {
    const dialer = new FrameDialer({
      address: `127.0.0.1:${port}`,
      peer,
      self: worker,
      info: () => ({}),
      shim,
      clock,
      random: Math.random,
      onOpen: (_, welcome) => resolve(welcome['node']),
      onClosed: () => {},
      onRefused: () => {},
    });
    cleanups.push(() => dialer.close());
  });
}

test.each([
  ['of another role', { role: 'master' } as const, datanode, master],
  ['of another name', { role: 'datanode', node: 'datanode-1' } as const, datanode, { ...datanode, node: 'datanode-1' }],
])(
  'the dialer disconnects from a node %s, and later finds the right node at the same address',
  async (_, peer, wrong, right) => {
    const first = await serve(wrong);
    const found = dial(first.port, peer);
    await Promise.race([first.ended, found]);
    await first.close();
    await serve(right, first.port);
    expect(await found).toBe(right.node);
  },
);

test('the dialer reconnects to a peer that went silent without closing the connection', async () => {
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', () => socket.write(encodeFrame({ t: 'welcome', node: 'master', role: 'master' })));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  cleanups.push(() => server.close());
  const manual = new ManualClock();
  const opened = Promise.withResolvers<void>();
  const closed: { atMs: number; reason: string }[] = [];
  const dialer = new FrameDialer({
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    peer: { role: 'master' },
    self: worker,
    info: () => ({}),
    shim,
    clock: manual,
    random: Math.random,
    onOpen: () => opened.resolve(),
    onClosed: (reason) => closed.push({ atMs: manual.nowMs(), reason }),
    onRefused: () => {},
  });
  cleanups.push(() => dialer.close());
  await opened.promise;
  manual.advance(20_000);
  expect(closed).toEqual([]);
  const again = once(server, 'connection');
  manual.advance(3_000);
  expect(closed).toEqual([{ atMs: 22_000, reason: 'the peer is silent' }]);
  await again;
});
