/** Types that describe the replicated stores detected in a Compose project. They contain no credentials. */
import type { StoreSystem } from '#protocol/store-client.ts';

export type StoreEndpoint = { node: string; port: number };

export type ReplicatedStore = {
  /** The alphabetically first member name. Unlike the leader's name, it does not change at a failover. */
  id: string;
  system: StoreSystem;
  /** `Redis`, `Valkey`, `etcd`, `PostgreSQL` or `MongoDB`. */
  product: string;
  version: string;
  /** What elects a new leader: `Sentinel`, `Patroni`, `Raft`, `replica set`, `repmgr`, …; null if nothing does. */
  manager: string | null;
  /** Sentinel's name for the primary, or the name of the replica set. */
  group: string | null;
  /** The servers that hold data, sorted by node. At least two. */
  members: StoreEndpoint[];
  /** Sentinels, arbiters, or Patroni's REST endpoints. A monitor may be in the same container as a member. */
  monitors: StoreEndpoint[];
  /** Endpoints that the servers announce, but that belong to no running container of the project. */
  unknownPeers: string[];
};

/** Servers that were found but are not part of a store that Orrery can use. */
export type SkippedServers = {
  nodes: string[];
  product: string;
  /**
   * Why the servers were skipped. `single` means that the server has no replica, and `denied` that no password was
   * accepted. `starting` means that the server or its peers are not responding yet.
   */
  cause: 'single' | 'denied' | 'unsupported' | 'starting';
  /** For `unsupported`: what is not supported, such as `TLS`. */
  reason?: string;
};

export type Detection = { stores: ReplicatedStore[]; skipped: SkippedServers[] };

/** The `product` of skipped Sentinels, which may need another login than the data servers. */
export const SENTINEL = 'Redis Sentinel';
