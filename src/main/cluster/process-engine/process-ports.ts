/** Ports for nodes that run as processes. */
import { OrreryError } from '#protocol/errors.ts';
import { ROLE_PORTS } from '#protocol/roles.ts';
import type { Role } from '#protocol/roles.ts';
import { isFree } from '../../shared/engine/host-port.ts';
import type { ProcessPorts, ProcessRecord } from './process-registry.ts';

/**
 * Start of the nodes' port range. The range lies below the ephemeral ports, so that no outgoing connection takes a
 * node's port while the node is down.
 */
const FIRST_PORT = 21_000;
const LAST_PORT = 31_999;

/** Returns every port that a node's record reserves, both internal and published. */
export const portsIn = ({ ports, published }: ProcessRecord): number[] => [
  ...Object.values(ports),
  ...Object.values(published),
];

/** Returns the ports on which a node listens. A published port replaces the internal port of the same name. */
export function listeningPorts({ ports, published }: ProcessRecord): ProcessPorts {
  return { ...ports, ...published };
}

/**
 * Chooses a free loopback port for each port of the role. They are not reserved: the caller must record them before
 * calling again.
 * @param taken ports reserved by other nodes
 * @param home the data folder; its path determines the first port tried, so that two panels seldom collide
 */
export async function choosePorts(role: Role, taken: ReadonlySet<number>, home: string): Promise<ProcessPorts> {
  const size = LAST_PORT - FIRST_PORT + 1;
  const startAt = hashOfPath(home);
  const names = ROLE_PORTS[role];
  const chosen: number[] = [];
  for (let tried = 0; tried < size && chosen.length < names.length; tried++) {
    const port = FIRST_PORT + ((startAt + tried) % size);
    if (!taken.has(port) && (await isFree(port))) chosen.push(port);
  }
  if (chosen.length < names.length) throw new OrreryError('ports-exhausted', { from: FIRST_PORT, to: LAST_PORT });
  return Object.fromEntries(names.map((name, index) => [name, chosen[index]]));
}

/**
 * Throws if another program took one of the node's ports. The node cannot move to another port, because its peers
 * already know this one.
 */
export async function checkFree(record: ProcessRecord): Promise<void> {
  const { node, published } = record;
  for (const port of Object.values(listeningPorts(record))) {
    if (await isFree(port)) continue;
    if (Object.values(published).includes(port)) throw new OrreryError('port-taken', { port });
    throw new OrreryError('engine-failed', {
      reason: `port ${port} of ${node} is taken by another program; remove the node and spawn a new one`,
    });
  }
}

function hashOfPath(home: string): number {
  let sum = 0;
  for (const character of home) sum = (sum * 31 + (character.codePointAt(0) ?? 0)) % 1_000_003;
  return sum;
}
