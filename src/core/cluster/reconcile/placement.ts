/** Distributes nodes over several machines. */
import type { Role } from '#protocol/roles.ts';
import { HOME_HOST } from '../../shared/state/node-names.ts';
import type { DesiredCluster } from './desired.ts';

/**
 * Picks the host with the fewest nodes of this role, so that one host's failure takes out as few replicas or workers as
 * possible. Ties go to the host with the fewest nodes overall, then to the first.
 * @param hosts reachable hosts other than `HOME_HOST`
 */
export function hostFor(role: Role, desired: DesiredCluster, hosts: readonly string[]): string {
  if (isAtHome(role)) return HOME_HOST;
  const load = (host: string) => {
    const nodesOnHost = desired.nodes.filter(
      (node) => (node.host ?? (isAtHome(node.role) ? HOME_HOST : null)) === host,
    );
    return [nodesOnHost.filter((node) => node.role === role).length, nodesOnHost.length] as const;
  };
  const [best] = [HOME_HOST, ...hosts]
    .map((host) => ({ host, load: load(host) }))
    .sort((a, b) => a.load[0] - b.load[0] || a.load[1] - b.load[1]);
  return best?.host ?? HOME_HOST;
}

const isAtHome = (role: Role) => role === 'master' || role === 'headnode';
