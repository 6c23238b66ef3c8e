import { once } from 'node:events';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { expect, test } from 'vitest';
import type { HostInfo } from '#contract/contract.ts';
import { portChannel, type PortLike } from '#contract/rpc/channel.ts';
import { createClient } from '#contract/rpc/client.ts';
import { fakeHandlers } from '#contract/rpc/bridge.testing.ts';
import { serveChannel } from '#contract/rpc/server.ts';

const info: HostInfo = { host: 'electron', version: '1', platform: 'test', dataFolder: '/tmp' };

const channelOf = (port: MessagePort) => portChannel(port as unknown as PortLike);

test('RPC works over a pair of ports, and detects when the other end closes', async () => {
  const { port1, port2 } = new MessageChannel();
  let dialled = 0;
  serveChannel(channelOf(port1), fakeHandlers({ 'host.info': () => Promise.resolve(info) }));
  const client = createClient(() => {
    dialled += 1;
    return dialled === 1 ? Promise.resolve(channelOf(port2)) : Promise.reject(new Error('gone'));
  });
  expect(await client.call('host.info', undefined)).toEqual(info);
  const states: boolean[] = [];
  client.onConnection((connected) => states.push(connected));
  port1.close();
  await once(port2, 'close');
  expect(states).toEqual([true, false]);
  client.close();
});

test('a non-text message closes the port', async () => {
  const { port1, port2 } = new MessageChannel();
  serveChannel(channelOf(port1), fakeHandlers());
  port2.postMessage({ t: 'call' });
  await once(port2, 'close');
});
