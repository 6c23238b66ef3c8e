/**
 * Records the traffic between a client and a server, for the tests of the tap's decoders:
 *   node scripts/generate/record-conversation.ts 5672 containers/compose/tap/recorded/rabbitmq.json
 * Connect the client to the printed port. Ctrl-C writes the file.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

const [port, file] = process.argv.slice(2);
if (port === undefined || file === undefined) throw new Error('usage: record-conversation.ts <port> <file>');

/** Connection, sender, milliseconds since the start, and payload in base64. */
const segments: [connection: number, from: 'caller' | 'callee', atMs: number, content: string][] = [];
const beganMs = performance.now();
let connections = 0;

function pass(from: Socket, to: Socket, connection: number, speaker: 'caller' | 'callee'): void {
  from.setNoDelay(true);
  from.on('data', (content) => {
    segments.push([connection, speaker, Math.round(performance.now() - beganMs), content.toString('base64')]);
    to.write(content);
  });
  from.on('end', () => to.end());
  from.on('error', () => to.destroy());
}

const server = createServer((caller) => {
  const callee = connect(Number(port), '127.0.0.1');
  connections += 1;
  pass(caller, callee, connections, 'caller');
  pass(callee, caller, connections, 'callee');
}).listen(0, '127.0.0.1');
await once(server, 'listening');
process.stdout.write(`${(server.address() as AddressInfo).port}\n`);
await once(process, 'SIGINT');
writeFileSync(file, `[\n${segments.map((segment) => `  ${JSON.stringify(segment)}`).join(',\n')}\n]\n`);
process.exit(0);
