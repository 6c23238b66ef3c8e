/** What the panel and a relay exchange, as lines of JSON. The relay's argument is its `RelayJob`. */

/** Connections to the relay's port `listen` are forwarded to `host:port`. */
export type RelayRoute = { listen: number; host: string; port: number };

/** The names that only Docker may resolve, and whether any other name without a dot could lead outside the project. */
export type ResolverSettings = { ownNames: string[]; hasNeighbours: boolean };

export type RelayJob = {
  routes: RelayRoute[];
  /** If set, a connection is forwarded only after its `RelayDecision`. */
  asks?: boolean;
  /** If set, the relay is the name server of the copy's containers. */
  resolver?: ResolverSettings;
};

export type RelayMessage =
  | { type: 'ready' }
  | { type: 'connection'; id: number; listen: number }
  /** The container at the address `from` has looked up a host outside the project. */
  | { type: 'lookup'; host: string; from: string };

export type RelayDecision = { id: number; isAdmitted: boolean };
