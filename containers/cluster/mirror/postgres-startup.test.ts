import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { PostgresDatabase } from './postgres-database.ts';

/** Startup parameters that PgBouncer accepts by default (see its option ignore_startup_parameters). */
const ACCEPTED_BY_POOLERS = ['user', 'database', 'client_encoding', 'application_name', 'datestyle', 'timezone'];

test('a connection sends only startup parameters that a pooler accepts', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const opened = PostgresDatabase.open(`postgres://ann@127.0.0.1:${port}/weather`, () => {});
  const refused = expect(opened).rejects.toThrow();
  const hear = async (): Promise<{ socket: Socket; message: Buffer }> => {
    const [socket] = (await once(server, 'connection')) as [Socket];
    const [message] = (await once(socket, 'data')) as [Buffer];
    return { socket, message };
  };
  // The client requests TLS first, which this server declines, and then connects without it.
  const encrypted = await hear();
  encrypted.socket.write('N');
  const { socket, message } = await hear();
  socket.destroy();
  await refused;
  server.close();
  // Length and protocol version, then names and values, each ended by a zero byte.
  const words = message.subarray(8).toString().split('\0');
  const names = words.filter((word, at) => at % 2 === 0 && word !== '');
  expect(names).toContain('user');
  expect(ACCEPTED_BY_POOLERS).toEqual(expect.arrayContaining(names));
});
