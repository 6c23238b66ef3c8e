/** Round-robin load balancer over all containers of the service `server`. `/stats` has its counts by address. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

const served = {};
let servers = [];
let turn = 0;

const HEALTH_CHECKS = {
  async connect(address) {
    const socket = connect(8000, address);
    await once(socket, 'connect', { signal: AbortSignal.timeout(1_000) }).finally(() => socket.destroy());
  },
  async request(address) {
    await (await fetch(`http://${address}:8000/health`, { signal: AbortSignal.timeout(1_000) })).text();
  },
};

async function respond(path) {
  if (path === '/stats') return JSON.stringify(served);
  const address = servers[turn++ % servers.length];
  if (address === undefined) throw new Error('no server is healthy');
  const text = await (await fetch(`http://${address}:8000${path}`, { signal: AbortSignal.timeout(1_500) })).text();
  served[address] = (served[address] ?? 0) + 1;
  return text;
}

createServer((request, response) => {
  respond(request.url).then(
    (text) => response.end(text),
    (error) => response.writeHead(502).end(error.message),
  );
}).listen(8000);

for (;;) {
  const found = await lookup('server', { all: true, family: 4 }).catch(() => []);
  const addresses = found.map(({ address }) => address).sort();
  const checks = await Promise.allSettled(addresses.map(HEALTH_CHECKS[process.argv[2]]));
  servers = addresses.filter((_, at) => checks[at].status === 'fulfilled');
  await delay(1_000);
}
