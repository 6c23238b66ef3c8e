/**
 * Translates a network fault into rules for the nodes' fault injection shims. Exactly one node applies the rule for
 * each edge, so that 10% loss stays 10% and frames are counted once. That node is the headnode or master if either is
 * on the edge, and otherwise the node that the fault names first. Rules apply to both outbound and inbound frames, so
 * the choice of node does not affect delivery.
 */
import type { FaultRequest } from '#protocol/faults.ts';
import { effectsOfLink, type MessageEffect } from '#protocol/message-effects.ts';
import { OUTSIDE } from '../services/traffic.ts';
import type { NodeRole } from '../state/node-role.ts';
import type { LinkSpec } from './kinds/link.ts';
import type { PartitionSpec } from './kinds/partition.ts';

export type MessageFault = PartitionSpec | LinkSpec;
export type NodeWithRole = { node: string; role: NodeRole };
/** A directed link between two nodes. `host` is the node whose fault injection shim applies the rule for this link. */
export type FaultEdge = { from: string; to: string; host: string };

export const edgeName = ({ from, to }: { from: string; to: string }): string => `${from}→${to}`;

/** Whether nodes of these roles exchange messages (see the diagram in ARCHITECTURE.md). */
export function areConnected(a: NodeRole, b: NodeRole): boolean {
  if (a === 'service' || b === 'service') return a === b;
  const pair = [a, b];
  if (pair.includes('worker')) return pair.includes('master');
  // The remaining roles are master, headnode and datanode. Any two different ones exchange messages. Datanodes also
  // replicate to each other.
  return a !== b || a === 'datanode';
}

/** The directed edges that a fault acts on, whether or not they carry traffic. */
export function edgesOf(spec: MessageFault, nodes: readonly NodeWithRole[]): FaultEdge[] {
  const roles = new Map(nodes.map(({ node, role }) => [node, role]));
  if (spec.kind === 'link' && nodes.some(({ role }) => role === 'service')) roles.set(OUTSIDE, 'service');
  const isTwoWay = spec.kind === 'partition' ? !spec.oneWay : spec.bothWays;
  const edges = new Map<string, FaultEdge>();
  for (const [a, b] of pairsOf(spec, nodes)) {
    const [roleA, roleB] = [roles.get(a), roles.get(b)];
    if (roleA === undefined || roleB === undefined || a === b || !areConnected(roleA, roleB)) continue;
    // The same node (`host`) applies the rules for both directions.
    const host = edges.get(edgeName({ from: b, to: a }))?.host ?? hostOf(a, b);
    edges.set(edgeName({ from: a, to: b }), { from: a, to: b, host });
    if (isTwoWay) edges.set(edgeName({ from: b, to: a }), { from: b, to: a, host });
  }
  return [...edges.values()];
}

function pairsOf(spec: MessageFault, nodes: readonly NodeWithRole[]): [string, string][] {
  const [sources, destinations] =
    spec.kind === 'partition'
      ? [spec.sideA, spec.sideB]
      : [spec.from, spec.to === 'all' ? nodes.map(({ node }) => node) : spec.to];
  return sources.flatMap((from) => destinations.map((to): [string, string] => [from, to]));
}

function hostOf(a: string, b: string): string {
  return ['headnode', 'master'].find((monitor) => monitor === a || monitor === b) ?? a;
}

/** Builds the rules for the fault injection shims, grouped by the node that applies them. */
export function rulesOf(fault: string, spec: MessageFault, edges: readonly FaultEdge[], forMs: number) {
  const rules = new Map<string, FaultRequest[]>();
  for (const { from, to, host } of edges) {
    const [peer, direction] = host === from ? ([to, 'out'] as const) : ([from, 'in'] as const);
    const existing = rules.get(host) ?? [];
    rules.set(host, [...existing, ...effectsOf(spec).map((effect) => ({ fault, peer, direction, effect, forMs }))]);
  }
  return rules;
}

/** A fault's effects on messages; a partition is 100% loss. */
export function effectsOf(spec: MessageFault): MessageEffect[] {
  return spec.kind === 'partition' ? [{ kind: 'loss', share: 1 }] : effectsOfLink(spec);
}
