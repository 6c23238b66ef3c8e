/** A bounded pool of loopback ports for publishing nodes. */
import { createSocket } from 'node:dgram';
import { connect, createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import { courseConflict, courseHostPorts, type CoursePort } from '#core/cluster/course/course-ports.ts';

export type PortRange = { from: number; to: number };

const DEFAULT_PORTS: PortRange = { from: 41_200, to: 41_299 };

/** Reads ORRERY_PORTS (`from-to`); throws `bad-usage` for anything else. */
export function portRange(text: string | undefined): PortRange {
  if (text === undefined || text === '') return DEFAULT_PORTS;
  const match = /^(\d{1,5})-(\d{1,5})$/.exec(text);
  const from = Number(match?.[1]);
  const to = Number(match?.[2]);
  if (match === null || from < 1 || to > 65_535 || from > to)
    throw new OrreryError('bad-usage', { reason: `ORRERY_PORTS must be like 41200-41299, it is ${text}` });
  return { from, to };
}

export type PortPool = ReturnType<typeof createPortPool>;

/**
 * Creates a pool of the ports in `range`. `isFree` probes a port by binding it; `hold` reserves a port so that other
 * panels do not take it.
 */
export function createPortPool(
  range: PortRange,
  isFree: (port: number) => Promise<boolean> = canBind,
  hold: (port: number) => Promise<Hold | null> = holdPort,
) {
  const taken = new Set<number>();
  const holds = new Map<number, Hold>();
  /** Returns a port to the pool. */
  const give = (port: number): boolean => {
    holds.get(port)?.close();
    holds.delete(port);
    return taken.delete(port);
  };
  return {
    isFree,
    /** Allocates the lowest port that is neither allocated nor in use. Rejects with `ports-exhausted`. */
    async take(): Promise<number> {
      for (let port = range.from; port <= range.to; port++) {
        if (taken.has(port)) continue;
        taken.add(port);
        const reservation = await hold(port);
        if (reservation !== null) holds.set(port, reservation);
        if (reservation !== null && (await isFree(port))) return port;
        give(port);
      }
      throw new OrreryError('ports-exhausted', range);
    },
    /** Marks ports as allocated, for a running cluster that was taken over from a crashed panel. */
    keep(ports: readonly number[]) {
      for (const port of ports) taken.add(port);
    },
    give,
    /** Releases all reservations, so that another panel in the same process can use the ports. */
    close() {
      for (const hold of holds.values()) hold.close();
      holds.clear();
    },
  };
}

type Hold = { close(): void };

/**
 * Reserves a TCP port so that no other panel takes it before a node binds it. The lock is a UDP socket on the same port
 * number; nodes never use that UDP port. Returns null if another panel holds the lock. The lock is released when this
 * process exits.
 */
function holdPort(port: number): Promise<Hold | null> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    socket.once('error', ({ code }: NodeJS.ErrnoException) => {
      socket.close();
      // EADDRINUSE means that the port is reserved. On any other error, continue without a lock, although two panels
      // that start simultaneously may then pick the same port.
      resolve(code === 'EADDRINUSE' ? null : { close: () => undefined });
    });
    socket.bind({ port, address: '127.0.0.1', exclusive: true }, () => resolve(socket.unref()));
  });
}

/** Whether a loopback port can be bound now. */
export function canBind(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)));
  });
}

const POLL_MS = 50;

/**
 * Resolves to true if a busy port is freed within `limitMs`. The port may only be in brief use as the source port of an
 * outgoing connection. Gives up at once if a program is listening on the port.
 */
export async function isSoonFree(port: number, limitMs: number): Promise<boolean> {
  const giveUpAt = performance.now() + limitMs;
  while (!(await canBind(port))) {
    if (performance.now() > giveUpAt || (await isListening(port))) return false;
    await delay(POLL_MS);
  }
  return true;
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ port, host: '127.0.0.1' }, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

/**
 * Checks that the fixed ports of the `requested` courses are free. Skips the courses in `currentPorts`, because the
 * cluster already holds their ports. Throws `conflict` if two courses need the same port, and `port-taken` if another
 * program uses one.
 */
export async function checkCoursePorts(
  ports: PortPool,
  requested: readonly CoursePort[],
  currentPorts: readonly CoursePort[],
): Promise<void> {
  const clash = courseConflict(requested);
  if (clash !== null) {
    throw new OrreryError('conflict', {
      reason: `Two of ${requested.join(', ')} use port ${clash}; choose one of them`,
    });
  }
  const heldPorts = new Set(courseHostPorts(currentPorts));
  for (const port of courseHostPorts(requested))
    if (!heldPorts.has(port) && !(await ports.isFree(port))) throw new OrreryError('port-taken', { port });
}
