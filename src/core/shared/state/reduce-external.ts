/**
 * Reducer for external programs. These are cluster members that the master or headnode reports, but that Orrery's
 * engine does not run.
 */
import type { ExternalKind } from '#protocol/external.ts';
import type { Role } from '#protocol/roles.ts';
import type { MemberHealth, MonitorEvent } from '#protocol/stream.ts';
import type { NodeSnapshot } from './cluster-snapshot.ts';
import { updateNode, healthIn, applyHealth, newNodeSnapshot } from './reduce-node.ts';
import type { JournalBody } from './journal.ts';
import { compareNodes, monitorOf } from './node-names.ts';

type MonitorSnapshotBody = Extract<JournalBody, { type: 'monitor-picture' }>;
type External = { node: string; role: Role; external: ExternalKind; incarnation: number; health: MemberHealth };

/** Applies a monitor event; returns the same array if the event concerns no external program. */
export function externalsAfter(externals: NodeSnapshot[], event: MonitorEvent, atMs: number): NodeSnapshot[] {
  if (event.type === 'member-joined') {
    const { external, node, role, incarnation } = event;
    if (external === undefined) return externals;
    const others = externals.filter((existing) => existing.node !== node);
    return [...others, newExternal({ node, role, incarnation, external, health: 'joining' }, atMs)].sort(compareNodes);
  }
  const report = healthIn(event);
  const at = externals.findIndex(({ node }) => node === report?.node);
  const before = externals[at];
  if (report === null || before === undefined) return externals;
  if (report.health === 'left') return externals.toSpliced(at, 1);
  const after = applyHealth(before, report.health, report.incarnation, atMs);
  return after === before ? externals : externals.with(at, after);
}

/**
 * Applies a full member list from the master or the headnode. It replaces the external programs that this monitor
 * watches, and keeps those of the other monitor.
 */
export function externalsFromSnapshot(
  externals: NodeSnapshot[],
  { monitor, members }: MonitorSnapshotBody,
  atMs: number,
): NodeSnapshot[] {
  const others = externals.filter(({ role }) => monitorOf(role) !== monitor);
  const reported = members.flatMap(({ node, role, external, incarnation, health }): NodeSnapshot[] => {
    if (external === undefined || role === undefined || health === 'left') return [];
    const before = externals.find((existing) => existing.node === node && existing.incarnation === incarnation);
    if (before !== undefined) return [applyHealth(before, health, incarnation, atMs)];
    return [newExternal({ node, role, external, incarnation, health }, atMs)];
  });
  if (reported.length === 0 && others.length === externals.length) return externals;
  return [...others, ...reported].sort(compareNodes);
}

/** Creates the snapshot of an external program. No engine reports on it, so only its monitor determines its state. */
function newExternal({ node, role, external, incarnation, health }: External, atMs: number): NodeSnapshot {
  const initial: NodeSnapshot = { ...newNodeSnapshot(node, role, atMs), external, engineState: 'running', incarnation };
  // `updateNode` keeps the tombstone only if the program is dead.
  const tombstone = { cause: 'silent', atMs, exitCode: null, by: null } as const;
  return updateNode(initial, { monitorState: health, tombstone }, atMs);
}
