import { afterEach, expect, test } from 'vitest';
import { systemClock as clock } from '../kit/clock.ts';
import { FaultShim } from '../kit/fault-shim.ts';
import { serveFrames, type Self } from '../kit/frames/frame-server.ts';
import type { FrameConnection, FrameHead } from '../kit/ports.ts';
import type { RoleContext } from '../kit/role-main.ts';
import { HeadnodeLink } from './headnode-link.ts';
import type { DatanodeService } from './service.ts';

const shim = new FaultShim(clock, Math.random);
const headnode: Self = {
  node: 'headnode',
  role: 'headnode',
  cluster: 'c1',
  secret: '0123456789abcdef',
  incarnation: 1,
};
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean();
});

test('repeated corruption reports are resent as one after a reconnect', async () => {
  const heard: FrameHead[] = [];
  const peers: FrameConnection[] = [];
  let joined = Promise.withResolvers<void>();
  const server = await serveFrames({
    bind: '127.0.0.1',
    port: 0,
    self: headnode,
    shim,
    clock,
    onPeer(connection) {
      peers.push(connection);
      connection.onFrame(({ head }) => {
        heard.push(head);
        // The first heartbeat precedes the resent messages; the second follows them.
        if (head.t === 'heartbeat' && heard.filter(({ t }) => t === 'heartbeat').length % 2 === 0) joined.resolve();
      });
      return { heartbeatIntervalMs: 20 };
    },
    onRefused: () => {},
  });
  cleanups.push(() => server.close());
  const link = new HeadnodeLink({
    context: { clock, shim, random: Math.random, logMessage: () => {} } as unknown as RoleContext,
    self: { ...headnode, node: 'datanode-1', role: 'datanode' },
    address: `127.0.0.1:${server.port}`,
    info: () => ({ store: 's', epoch: 0, framesAddress: 'a:1', probeAddress: 'a:2' }),
    service: { inFlight: 0, beat: () => ({}) } as unknown as DatanodeService,
  });
  cleanups.push(() => link.close());
  await joined.promise;
  const damage = { shard: null, epoch: 0, key: null, place: 'disk', remedy: 'log-rewritten' } as const;
  for (let at = 0; at < 20; at += 1) link.report({ t: 'corrupt', node: 'datanode-1', ...damage, reason: `byte ${at}` });
  joined = Promise.withResolvers();
  heard.length = 0;
  peers[0]?.close();
  await joined.promise;
  expect(heard.filter(({ t }) => t === 'corrupt')).toMatchObject([{ reason: 'byte 19' }]);
});
