/** The relay: forwards TCP connections into a sandbox's copy, whose networks lead nowhere. It ends with its stdin. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { RelayDecision, RelayJob, RelayMessage, RelayRoute } from '../../shared/protocol/relay.ts';
import { DNS_PORT } from '../tap/decoders/dns.ts';
import { Resolver } from './resolver.ts';

const { routes, asks = false, resolver: settings } = JSON.parse(process.argv[2] ?? '') as RelayJob;
const send = (message: RelayMessage): void => void process.stdout.write(`${JSON.stringify(message)}\n`);
const undecided = new Map<number, (isAdmitted: boolean) => void>();
let lastId = 0;

/** Like Docker's own port proxy, it closes the client's connection if the server refuses or resets its own. */
function forward(client: Socket, { host, port }: RelayRoute): void {
  const server = connect({ host, port, family: 4, allowHalfOpen: true, noDelay: true });
  server.on('error', () => client.end().resume());
  client.on('close', () => server.destroySoon());
  client.pipe(server).pipe(client);
}

function accept(client: Socket, route: RelayRoute): void {
  client.on('error', () => undefined);
  if (!asks) return forward(client, route);
  undecided.set((lastId += 1), (isAdmitted) =>
    isAdmitted && !client.destroyed ? forward(client, route) : client.destroy(),
  );
  send({ type: 'connection', id: lastId, listen: route.listen });
}

function serveNames(resolver: Resolver): Promise<unknown> {
  const socket = createSocket('udp4', (query, { address, port }) => {
    const { response, host } = resolver.answer(query);
    if (host !== null) send({ type: 'lookup', host, from: address });
    if (response !== null) socket.send(response, port, address, () => undefined);
  });
  return once(socket.bind(DNS_PORT), 'listening');
}

// The relay is in the copy's networks and in one that leads out, so it must not be a router.
if (readFileSync('/proc/sys/net/ipv4/ip_forward', 'utf8').trim() !== '0') throw new Error('IP forwarding is on');
await Promise.all([
  ...routes.map((route) => {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => accept(client, route));
    return once(server.listen(route.listen, '0.0.0.0'), 'listening');
  }),
  ...(settings === undefined ? [] : [serveNames(new Resolver(settings))]),
]);
send({ type: 'ready' });
for await (const line of createInterface({ input: process.stdin })) {
  const { id, isAdmitted } = JSON.parse(line) as RelayDecision;
  undecided.get(id)?.(isAdmitted);
  undecided.delete(id);
}
process.exit();
