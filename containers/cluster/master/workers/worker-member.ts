/**
 * The master's state for each worker, which extends `MonitoredNode`, and the health changes that a heartbeat causes.
 */
import type { WorkerInfo } from '../../protocol/compute-messages.ts';
import type { ExternalKind } from '../../../shared/protocol/external.ts';
import { functionNameOf, isChunkKind } from '../../../shared/protocol/functions.ts';
import type { MonitorEvent } from '../../../shared/protocol/stream.ts';
import {
  createMember,
  setHealth,
  takeHeartbeat,
  type Membership,
  type MonitoredNode,
} from '../../membership/membership.ts';
import { WorkerRecord } from './worker-record.ts';
import type { MasterSettings } from '../queue/settings.ts';

export type WorkerMember = MonitoredNode & {
  /** The protocol of a student's program; null for a built-in worker. */
  external: ExternalKind | null;
  capacity: number;
  kinds: ReadonlySet<string>;
  /** The function that the worker holds, if any. */
  pool: string | undefined;
  /** `host:port` of the worker's liveness probe. */
  probe: string;
  /** True when the worker gets no tasks until it is promoted. */
  standby: boolean;
  /** Latest time for a draining worker to leave; null when it is not draining. */
  drainUntilMs: number | null;
  /** Number of the worker's connection; null while it is disconnected. */
  link: number | null;
  /** Tasks that ran out of time on this worker since its last heartbeat. */
  timedOut: number;
  /** The balancer's statistics for this worker. */
  record: WorkerRecord;
};

export type Members = ReadonlyMap<string, WorkerMember>;
export type WorkerMembership = Membership<WorkerMember>;

export const poolOfWorker = ({ kinds }: WorkerInfo): string | undefined =>
  kinds.filter(isChunkKind).map(functionNameOf)[0];

export function createWorker(
  hello: { node: string; incarnation: number; link: number; info: WorkerInfo; standby?: boolean },
  nowMs: number,
  { phi }: MasterSettings,
  external: ExternalKind | null = null,
): WorkerMember {
  const { node, incarnation, link, info, standby = false } = hello;
  return {
    ...createMember({ node, incarnation, health: 'joining' }, nowMs, phi),
    external,
    capacity: info.capacity,
    kinds: new Set(info.kinds),
    pool: poolOfWorker(info),
    probe: info.probe,
    standby,
    drainUntilMs: null,
    link,
    timedOut: 0,
    record: new WorkerRecord(nowMs),
  };
}

/**
 * Records a heartbeat and updates the worker's health. Returns null if the heartbeat is stale. Otherwise returns the
 * time since the previous heartbeat and, if the health changed, an event to publish.
 */
export function beat(
  member: WorkerMember,
  heartbeat: { incarnation: number; seq: number },
  nowMs: number,
  { phi }: MasterSettings,
): { gapMs: number | null; event: MonitorEvent | null } | null {
  const recorded = takeHeartbeat(member, heartbeat, nowMs, phi);
  if (recorded === null) return null;
  member.timedOut = 0;
  const { node, incarnation, health, standby } = member;
  // A heartbeat does not end the `joining` state of a standby worker. Only the end of its warm-up does.
  const isTransition = health === 'suspect' || (health === 'joining' && !standby);
  if (!isTransition || member.link === null) return { ...recorded, event: null };
  setHealth(member, standby ? 'standby' : 'ready', nowMs);
  if (standby) return { ...recorded, event: { type: 'member-standby', node, incarnation, warmUpMs: null } };
  return { ...recorded, event: { type: health === 'joining' ? 'member-ready' : 'member-trusted', node, incarnation } };
}

/** True when the worker may get new tasks. */
export function acceptsTasks(member: WorkerMember): boolean {
  return member.health === 'ready' && member.link !== null;
}
