import { expect, test } from 'vitest';
import { hostMountsOf, hostServicesOf, portOf } from './host-app.ts';

const FACTS = {
  image: 'orrery',
  node: '/usr/bin/node',
  servers: [],
  user: '1000:1000',
  topFolders: { '/bin': '/usr/bin', '/home': '/home' },
  fileSystems: ['/', '/home'],
};

test('the first command gets the port, and a worker reaches it there', () => {
  const env = { DEBUG: '1', SSH_AUTH_SOCK: '/tmp/agent' };
  const app = { commands: ['serve -p {port}', 'work'], port: 3000, folder: '/home/shop', env };
  const services = hostServicesOf(app, FACTS, [], true);
  expect(services.map(({ name, model }) => [name, JSON.parse(String(model.command))])).toMatchObject([
    ['app', { command: 'serve -p 3000', port: 3000, routes: [] }],
    ['app-2', { port: null, routes: [{ listen: 3000, host: 'app' }] }],
  ]);
  expect(services[0]?.model.environment).toMatchObject({ DEBUG: '1', PORT: '3000' });
  expect(services[0]?.model.environment).not.toHaveProperty('SSH_AUTH_SOCK');
});

test('each folder of the host comes from the overlay of its own file system', () => {
  expect(
    hostMountsOf('copy', FACTS).map(({ kind, source, subpath, target }) => [kind, source, subpath, target]),
  ).toEqual([
    ['volume', 'copy-host-2', undefined, '/home'],
    ['volume', 'copy-host-1', 'usr/bin', '/bin'],
  ]);
});

test('a port as it is typed', () => {
  expect([' 3000 ', '', '0', '65536', '3e3', ':80'].map(portOf)).toEqual([3000, null, null, null, null, null]);
});

test('the other servers of the host become unreachable, and a socket below /run gets its folder', () => {
  const app = { commands: ['npm start'], port: 3000, folder: '/home/ada/shop', env: {} };
  const socket = '/run/postgresql/.s.PGSQL.5433';
  const [service] = hostServicesOf(app, { ...FACTS, servers: [3000, 5433, socket] }, [], true);
  expect(service?.model).toMatchObject({
    command: [expect.stringContaining(`"unreachable":[5433,"${socket}"]`)],
    tmpfs: ['/run/postgresql:mode=1777'],
  });
});
