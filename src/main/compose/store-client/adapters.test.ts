/** The store client's adapters against small servers on loopback, for responses that a healthy cluster never gives. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { createServer as createTcpServer, type AddressInfo, type Server } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { adapterOf } from '#containers/compose/store-client/adapters.ts';
import { NotSent } from '#containers/compose/store-client/connections.ts';
import type { StoreServer, StoreSystem, StoreTarget } from '#protocol/store-client.ts';
import { SELF_SIGNED } from '../../shared/load/self-signed.testing.ts';

async function listen(server: Server): Promise<StoreServer> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { node: 'a', addresses: ['127.0.0.1'], port: (server.address() as AddressInfo).port, login: {} };
}

const serve =
  (bodies: Record<string, object>): RequestListener =>
  ({ url = '' }, response) =>
    response.writeHead(url in bodies ? 200 : 404, { connection: 'close' }).end(JSON.stringify(bodies[url]));

const targetOf = (system: StoreSystem, server: StoreServer): StoreTarget => ({
  system,
  group: 'main',
  manager: null,
  members: [server],
  monitors: [server],
});

test('an etcd without its JSON gateway is refused with the cause, but its peer port is not', async () => {
  const etcd = await adapterOf('etcd');
  const peerPaths = { '/version': { etcdserver: '3.4.23' } };
  const clientPort = await listen(createServer(serve({ ...peerPaths, '/health': { health: 'true' } })));
  expect(await etcd.identify(clientPort, [])).toMatchObject({ reason: expect.stringContaining('enable-grpc-gateway') });
  await expect(etcd.identify(await listen(createServer(serve(peerPaths))), [])).rejects.toThrow('HTTP 404');
});

test('Patroni’s API is read over HTTPS, and a member that Orrery did not find is an obstacle', async () => {
  const members = [{ role: 'leader', state: 'running' }];
  const api = await listen(createTlsServer(SELF_SIGNED, serve({ '/cluster': { members }, '/config': {} })));
  const obstacle = async () =>
    (await adapterOf('postgres')).obstacle({ target: targetOf('postgres', api), leader: 'a' });
  expect(await obstacle()).toBeNull();
  members.push({ role: 'replica', state: 'creating replica' });
  expect(await obstacle()).toBe('Patroni does not list every member as running');
});

test('a MongoDB write for which no server was found was not sent', async () => {
  const target = targetOf('mongodb', await listen(createTcpServer((socket) => socket.destroy())));
  const writer = (await adapterOf('mongodb')).openWriter({
    target,
    leader: 'a',
    key: '',
    prefix: '',
    home: 'a',
    options: {},
  });
  onTestFinished(() => writer.close());
  await expect(writer.write('v', () => undefined)).rejects.toBeInstanceOf(NotSent);
});
