/**
 * Injects faults into the built-in cluster, through the engine and through the fault injection layer (shim) inside each
 * node.
 */
import type { FaultSite } from '#core/shared/faults/fault-kind.ts';
import type { NodeWithRole } from '#core/shared/faults/fault-rules.ts';
import type { Actor } from '#core/shared/state/journal.ts';
import type { HeartbeatHistory } from '../../shared/system/heartbeat-history.ts';
import { endNodes } from '../supervisor/node-requests.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';
import type { ClusterSession } from '../supervisor/session.ts';
import type { Journal } from '../../shared/store/journal.ts';
import { diskInjector } from './disk-injector.ts';
import { endInjector } from '../../shared/faults/end-injector.ts';
import { MessageInjector } from './message-injector.ts';
import { pauseInjector } from './pause-injector.ts';
import type { LeaseHolder } from '../../shared/faults/pause-lease.ts';

export type FaultContext = {
  session: ClusterSession;
  journal: Journal;
  clock: PanelClock;
  /** The data folder, passed to the watchdog in each lease. */
  home: string;
  leases: LeaseHolder;
  beats: HeartbeatHistory;
  nodes: readonly NodeWithRole[];
  actor: Actor;
};

const INTENTS = { kill: 'killed', stop: 'stopped', restart: 'restarting' } as const;

export const clusterFaultSite = (fault: string, context: FaultContext): FaultSite => ({
  end: (nodes, action) =>
    endInjector(nodes, action, { ...context, end: () => endNodes(context, nodes, INTENTS[action]) }),
  freeze: (nodes, forMs) => pauseInjector(fault, nodes, forMs, context),
  injectNetworkFault: (spec) => new MessageInjector(fault, spec, context),
  injectDiskFault: (nodes, disk) => diskInjector(fault, nodes, disk, context),
});
