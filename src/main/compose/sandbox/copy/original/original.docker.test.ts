/** What the original keeps through a capture, and what the last line says if it has lost something. */
import { expect, test } from 'vitest';
import { startProject } from '../small-project.testing.ts';

/** Responds with its interfaces and the address of its own name, and closes its port on `/close`. */
const SERVER = `const server = http.createServer(async ({ url }, response) => {
  if (url === '/close') server.close();
  const describe = ([name, [{ address, mac }]]) => [name, address, process.env.SHOWS_MAC && mac].join(' ');
  response.end(Object.entries(os.networkInterfaces()).map(describe).sort().join() + (await dns.promises.lookup(os.hostname())).address);
}).listen(8000);
setInterval(Date, 1e9)`;

const projectWith = (settings: object) =>
  startProject((port) => ({
    'compose.yaml': JSON.stringify({
      services: {
        web: {
          image: '${ORRERY_IMAGE}',
          init: true,
          command: ['-e', SERVER],
          ports: [`127.0.0.1:${port}:8000`],
          ...settings,
        },
      },
      networks: { back: {}, front: {}, middle: {} },
    }),
  }));

test('its interfaces keep their names and addresses', async () => {
  const project = await projectWith({ networks: { middle: { priority: 2 }, front: { priority: 1 }, back: {} } });
  const before = await project.get();
  await project.lendPorts();
  expect(await project.deleteCopy()).toEqual([expect.stringContaining('runs as before')]);
  expect(await project.get()).toBe(before);
});

test('it is stopped to keep a configured MAC address', async () => {
  const mac = '02:42:ac:11:65:43';
  const project = await projectWith({ environment: { SHOWS_MAC: '1' }, mac_address: mac });
  expect(await project.lendPorts()).toContainEqual(expect.stringContaining('would lose a configured MAC address'));
  expect(await project.deleteCopy()).toEqual([expect.stringContaining('was started again')]);
  expect(await project.get()).toContain(mac);
});

test('a port that no longer responds is named', async () => {
  const project = await projectWith({});
  await project.lendPorts();
  await project.client.call('learning.end', undefined);
  await project.get('/close');
  expect(await project.deleteCopy()).toEqual([
    expect.stringMatching(/^Port 8000 of \S+ no longer responds/),
    expect.stringContaining('is not quite as it was'),
  ]);
});
