/** Looks for clients other than the smoke test. They would write to the copy and lose that, or wait and then write to the original. */
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { isStorePort } from '#core/compose/sandbox/copy/refusals.ts';
import { mayBeStore } from '#core/compose/workload/found-requests.ts';
import type { OriginalContainer } from '#core/shared/services/original.ts';
import type { CopyEngine } from '../copy-engine.ts';
import { canInspectProcesses, processesOf, processIds, type Command } from './command-processes.ts';
import { ownerOf, socketsOf, socketsTo } from './host-clients.ts';

export const isStore = (service: string, port: number): boolean => isStorePort(port) || mayBeStore(port, [service]);

const refusal = (name: string | undefined, service: string, port: number): ResilienceMessage =>
  message('resilience.copy.client', { name: name ?? 'unknown', target: `${service}:${port}` });

/**
 * The clients that are connected to the original now. A browser's idle connection is none if the user is about to use
 * that browser, or if `Admission` will notice its next request.
 */
export async function connectedClients(
  { originals, copier }: CopyEngine,
  project: string,
  { hasCommand, signal }: { hasCommand: boolean; signal: AbortSignal },
): Promise<ResilienceMessage[]> {
  const [containers, owners] = await Promise.all([originals.containers(project), originals.addressOwners()]);
  const inside = containers.flatMap(({ addresses }) => addresses);
  const clientsOf = async ({ id, service, ports }: OriginalContainer): Promise<ResilienceMessage[]> => {
    // The container may be crashing.
    const { clients } = await copier({ kind: 'sockets' }, { beside: id, signal }).catch(() => ({ clients: [] }));
    return clients.flatMap(({ peer, port }) => {
      const container = owners.get(peer);
      if (inside.includes(peer) || container === null) return [];
      if (container !== undefined) return refusal(container, service, port);
      if (!isStore(service, port) && (canInspectProcesses || !hasCommand)) return [];
      const published = ports.filter(({ target }) => target === port && canInspectProcesses);
      const [inode] = published.flatMap((mapping) => socketsTo(Number(mapping.published)));
      return refusal(inode === undefined ? undefined : ownerOf(inode)?.name, service, port);
    });
  };
  const running = containers.filter(({ state, addresses }) => state === 'running' && addresses.length > 0);
  return (await Promise.all(running.map(clientsOf))).flat();
}

/** Tells the smoke test's connections from others. The engine's proxy hides which client is which, so all of a port's must be its. */
export class Admission {
  readonly #command: () => Command;
  readonly #hasContainers: () => Promise<boolean>;
  /** These ran before the command, and so need not be read for each connection. */
  readonly #earlier = new Set(processIds());
  readonly #admitted = new Set<number>();

  /** `hasContainers`: whether the command has started a container, whose sockets cannot be told from those of others. */
  constructor(command: () => Command, hasContainers: () => Promise<boolean>) {
    [this.#command, this.#hasContainers] = [command, hasContainers];
  }

  /** Returns whether a new connection may be forwarded, or else the refusal that ends the run. */
  async decide(hostPort: number, service: string, port: number): Promise<boolean | ResilienceMessage> {
    const sockets = socketsTo(hostPort);
    // The client has left already, or is on another machine or in a container.
    if (sockets.length === 0) return this.#hasContainers();
    const candidates = processIds().filter((pid) => !this.#earlier.has(pid));
    const processes = processesOf(this.#command(), candidates);
    // Before and after the command, a client loses nothing but its connection, and cannot spoil what is learned.
    if (processes.length === 0) return false;
    const commandSockets = new Set(processes.flatMap(socketsOf));
    let hasLeft = false;
    for (const inode of sockets.filter((socket) => !this.#admitted.has(socket))) {
      const owner = commandSockets.has(inode) ? null : ownerOf(inode);
      if (commandSockets.has(inode) || (owner?.isInContainer !== false && (await this.#hasContainers())))
        this.#admitted.add(inode);
      else if (socketsTo(hostPort).includes(inode)) return refusal(owner?.name, service, port);
      else hasLeft = true;
    }
    return !hasLeft || sockets.some((inode) => this.#admitted.has(inode));
  }
}
