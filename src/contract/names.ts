/**
 * Constants shared by both ends of the RPC bridge. This file has no schemas, because the sandboxed preload script
 * imports it and cannot load them.
 */
import { NODES_MAX } from '#core/shared/doctor/preflight.ts';

export const BRIDGE_GLOBAL = 'orrery';
export const CONNECT_CHANNEL = 'orrery:connect';
export const PORT_MESSAGE = 'orrery:port';
export const SOCKET_PATH = '/bridge';
/** A page posts the one-time code from its URL to this path, and receives the key for its WebSocket. */
export const KEY_PATH = '/key';
/** The command line posts the running server's access token to this path, and receives a new one-time link. */
export const LINK_PATH = '/link';
/** The WebSocket subprotocol. A browser sends its key as a second subprotocol, `key.<key>`. */
export const SUBPROTOCOL = 'orrery';
export const KEY_PREFIX = 'key.';

/** Maximum node counts. Both the command line and the contract validate against them. */
export const WORKERS_MAX = NODES_MAX.worker;
export const DATANODES_MAX = NODES_MAX.datanode;
export const CLUSTER_NAME = /^[a-z0-9][a-z0-9-]{0,30}$/;

/** Generates a cluster name from the date, such as `orrery-20261126`. Appends a number if that name is taken. */
export function generateName(nowMs: number, taken: readonly string[]): string {
  // The Swedish locale formats dates as ISO 8601, in the user's time zone.
  const day = new Date(nowMs).toLocaleDateString('sv').replaceAll('-', '');
  for (let n = 1; ; n += 1) {
    const name = n === 1 ? `orrery-${day}` : `orrery-${day}-${n}`;
    if (!taken.includes(name)) return name;
  }
}

/** The runtimes that a user can choose. `auto` is Docker if it responds and processes otherwise, never Kubernetes. */
export const ENGINES = ['auto', 'docker', 'kubernetes', 'process'] as const;
