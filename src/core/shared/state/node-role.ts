/** Node roles and their capabilities. Code should test a capability rather than a role. */
import type { Role } from '#protocol/roles.ts';

/** One of the cluster's roles, or a container of an opened Compose project. */
export type NodeRole = Role | 'service';

type Capabilities = {
  /** Whether any number of nodes with this role can be started with `nodes.spawn`. */
  spawnable: boolean;
  /** Whether the panel restarts a node with this role after a kill, unless it is held down. */
  restartsAutomatically: boolean;
  /** Whether a node with this role has a disk that the slow-disk fault can act on. */
  hasDisk: boolean;
};

const CAPABILITIES: Record<NodeRole, Capabilities> = {
  master: { spawnable: false, restartsAutomatically: true, hasDisk: true },
  worker: { spawnable: true, restartsAutomatically: false, hasDisk: false },
  headnode: { spawnable: false, restartsAutomatically: true, hasDisk: true },
  datanode: { spawnable: true, restartsAutomatically: false, hasDisk: true },
  service: { spawnable: false, restartsAutomatically: false, hasDisk: false },
};

export const capabilitiesOf = (role: NodeRole): Capabilities => CAPABILITIES[role];
