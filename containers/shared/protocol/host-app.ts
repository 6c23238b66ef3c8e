/** The argument of the program that runs a command of the host inside a copy. */
import type { RelayRoute } from './relay.ts';

export type HostAppJob = {
  command: string;
  /** Where the command listens; null for a worker. */
  port: number | null;
  /** The project's published ports, at which the command expects its stores. It starts once the awaited ones accept connections. */
  routes: (RelayRoute & { isAwaited: boolean })[];
  /** The ports and sockets of the host's other servers. A call to one fails as a call to the outside, and is counted as such. */
  unreachable: (number | string)[];
};
