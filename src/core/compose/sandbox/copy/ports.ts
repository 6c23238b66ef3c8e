/** Decides which ports lead into a copy. Its containers publish none, and are reached through a relay. Pure. */
import type { OriginalContainer } from '../../../shared/services/original.ts';
import type { CopiedService } from './services.ts';

/** A TCP port of one of the copy's containers. */
export type CopyPort = {
  service: string;
  /** The number of the replica, from 1. */
  replica: number;
  container: string;
  target: number;
  /** The host's address on which the original publishes it; empty for all of them. */
  address: string;
  /** The original's host port; null if Docker would choose one, and has not. */
  original: number | null;
};

/** A running container has the ports that Docker chose for it, and may come from a file that its labels no longer name. */
function portsOf({ model }: CopiedService, container: OriginalContainer | undefined, isAsRunning: boolean) {
  const running = (container?.ports ?? [])
    .filter(({ protocol }) => protocol === 'tcp')
    .map(({ target, address, published }) => ({ target, address, original: Number(published) }));
  if (isAsRunning && container) return running;
  return (model.ports ?? [])
    .filter(({ protocol = 'tcp' }) => protocol === 'tcp')
    .map(({ target, host_ip: address = '', published = '' }) => {
      const chosen = running.find((port) => port.target === target)?.original ?? null;
      return { target, address, original: /^[1-9]\d*$/.test(published) ? Number(published) : chosen };
    });
}

export const copyPorts = (copy: string, services: readonly CopiedService[], isAsRunning: boolean): CopyPort[] =>
  services.flatMap((service) =>
    Array.from({ length: service.replicas }, (_, index) => index + 1).flatMap((replica) =>
      portsOf(service, service.containers[replica - 1], isAsRunning).map((port) => ({
        ...port,
        service: service.name,
        replica,
        container: `${copy}-${service.name}-${replica}`,
      })),
    ),
  );
