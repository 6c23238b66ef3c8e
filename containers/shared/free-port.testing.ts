/**
 * Each test process owns a block of loopback ports. The blocks lie below the ephemeral range, where an outgoing
 * connection could take the port of a restarting node.
 */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

const BLOCKS = { from: 12_000, count: 50, size: 400 };
const POOL_SIZE = 100;

/** The lock is a UDP socket on the block's first port, so it ends with the process. */
async function lockBlock(): Promise<number> {
  const first = BLOCKS.from + randomInt(BLOCKS.count) * BLOCKS.size;
  const lock = createSocket('udp4').bind({ port: first, address: '127.0.0.1', exclusive: true }).unref();
  try {
    await once(lock, 'listening');
    return first;
  } catch (error) {
    lock.close();
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    return lockBlock();
  }
}

const block = await lockBlock();

/** The port pool of this process's panels. */
export const POOL = { from: block + 1, to: block + POOL_SIZE };
/** The same, as a value of ORRERY_PORTS. */
export const POOL_PORTS = `${POOL.from}-${POOL.to}`;

let issued = 0;

/** Returns an unused port outside the pool. */
export async function freePort(): Promise<number> {
  const port = POOL.to + 1 + (issued++ % (BLOCKS.size - POOL_SIZE - 1));
  return (await canListen(port)) ? port : freePort();
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
