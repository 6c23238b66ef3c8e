/** State shared by the steps of a failover run. */
import type { ClientOptions } from '#protocol/store-client.ts';
import type { Client } from '#contract/contract.ts';
import type { GivenLogins } from '#core/compose/failover/launch.ts';
import type { FailoverClient } from '#core/compose/failover/report.ts';
import type { ReplicatedStore } from '#core/compose/failover/store.ts';
import type { ProjectSession } from '../project/project-session.ts';
import type { LeaseHolder } from '../../shared/faults/pause-lease.ts';
import type { StoreClient } from '../store-client/store-client.ts';

export type FailoverHost = {
  session: ProjectSession;
  /** An in-process client of the panel. Faults go through it, so that they are in the journal. */
  panel: Client;
  leases: LeaseHolder;
  /** The data folder. */
  home: string;
  /** Aborts when the user stops the run. Restoring the cluster continues regardless. */
  signal: AbortSignal;
};

export type StoreUnderTest = FailoverHost & {
  store: ReplicatedStore;
  writers: Record<FailoverClient, StoreClient>;
  options: ClientOptions;
  login: GivenLogins;
};
