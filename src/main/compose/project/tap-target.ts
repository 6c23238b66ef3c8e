/** The addresses and ports by which the taps know a container. */
import type { TapListener } from '#protocol/tap.ts';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import type { ServicePort } from '#core/shared/services/project.ts';

/** Approximate start of the ephemeral port range, where a bound UDP socket is probably a client's. */
const EPHEMERAL_PORTS_FROM = 32_768;

/** A running container to attach a tap to. A restart keeps `id` but changes `startedAtMs`, and needs a new tap. */
export type TapTarget = {
  node: string;
  id: string;
  startedAtMs: number;
  addresses: readonly string[];
  /** Whether the container uses the host network. All such containers share one tap. */
  hostNetwork: boolean;
  /** The container's ports that are published on the host. */
  ports: readonly ServicePort[];
};

export function tapTargetOf({ node, container }: { node: string; container: ProjectContainer }): TapTarget {
  const { id, startedAtMs, addresses, facts } = container;
  return { node, id, startedAtMs, addresses, hostNetwork: facts.hostNetwork, ports: facts.ports };
}

/** The ports of a host-network container. */
export const hostPortsOf = (listeners: readonly TapListener[]): ServicePort[] =>
  listeners
    .filter(({ transport, port }) => transport === 'tcp' || port < EPHEMERAL_PORTS_FROM)
    .map(({ transport, port }): ServicePort => ({ container: port, protocol: transport, host: port }));
