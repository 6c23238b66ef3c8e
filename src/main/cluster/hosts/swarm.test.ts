import http from 'node:http';
import { afterEach, expect, test } from 'vitest';
import { connectDocker } from '../../shared/engine/docker/docker-engine-client.ts';
import { leaveSwarm } from './swarm.ts';

const servers: http.Server[] = [];
afterEach(() => servers.splice(0).forEach((server) => server.close()));

/** An engine in a Swarm, with one running container on one network; records the changes made. */
async function engine(network: { Attachable: boolean }) {
  const changes: string[] = [];
  const responses: Record<string, unknown> = {
    '/info': { Swarm: { LocalNodeState: 'active' } },
    '/networks': [{ Id: 'n1', ...network }],
    '/containers/json': [
      { Id: 'c1', Names: ['/shop_web_1'], NetworkSettings: { Networks: { shop: { NetworkID: 'n1' } } } },
    ],
  };
  const server = http.createServer(({ method, url = '' }, response) => {
    const route = url.replace(/\?.*$/, '');
    if (method !== 'GET') changes.push(`${method} ${route}`);
    response.setHeader('Content-Type', 'application/json');
    response.end(JSON.stringify(responses[route] ?? {}));
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return { changes, client: connectDocker({ host: '127.0.0.1', port: address.port, tls: null }) };
}

test('leaves a Swarm that no container depends on', async () => {
  const { client, changes } = await engine({ Attachable: false });
  expect(await leaveSwarm(client)).toEqual([]);
  expect(changes).toEqual(['POST /swarm/leave', 'DELETE /networks/docker_gwbridge']);
  client.close();
});

test('stays in a Swarm if leaving would disconnect other containers', async () => {
  const { client, changes } = await engine({ Attachable: true });
  expect(await leaveSwarm(client)).toEqual(['shop_web_1']);
  expect(changes).toEqual([]);
  client.close();
});
