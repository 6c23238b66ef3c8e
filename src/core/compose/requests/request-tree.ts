/**
 * Builds call trees: each request with the calls that it caused. Pure.
 *
 * A call lasts from `sentMs` to `returnedMs` at the caller, and from `receivedMs` to `repliedMs` at the callee.
 */
import type { Certainty, Gap } from '#protocol/traces.ts';
import { OUTSIDE } from '../../shared/services/traffic.ts';
import type { Call } from './call.ts';
import { linkCalls } from './link-calls.ts';

/**
 * A call with the calls that it caused. `certainty` says how reliable the link to its parent is. `gap` says why
 * children may be missing.
 */
export type RequestTree = { call: Call; certainty: Certainty; gap: Gap | null; children: RequestTree[] };

/** Describes what the packet capture (taps) could observe, so that gaps in a call tree can be explained. */
export type TapCoverage = {
  isTapped(node: string): boolean;
  /** The node and time of each tap report that had to omit requests. */
  leftOut: readonly { node: string; atMs: number }[];
};
const FULL_COVERAGE: TapCoverage = { isTapped: () => true, leftOut: [] };

/** One tree per root request, oldest first. */
export function requestTrees(calls: readonly Call[], coverage: TapCoverage = FULL_COVERAGE): RequestTree[] {
  const links = linkCalls(calls);
  const nodes = new Map(
    calls.map((call): [number, RequestTree] => [
      call.id,
      { call, certainty: 'certain', gap: gapOf(call, coverage), children: [] },
    ]),
  );
  const roots = new Set(nodes.keys());
  for (const { call, parent, certainty } of links) {
    const [node, parentNode] = [nodes.get(call), parent === null ? undefined : nodes.get(parent)];
    if (node === undefined || parentNode === undefined) continue;
    node.certainty = certainty;
    parentNode.children.push(node);
    roots.delete(call);
  }
  for (const { children } of nodes.values()) children.sort((a, b) => a.call.sentMs - b.call.sentMs);
  return [...roots].flatMap((id) => nodes.get(id) ?? []).toSorted((a, b) => a.call.sentMs - b.call.sentMs);
}

const REPORT_INTERVAL_MS = 250;

function gapOf(call: Call, { isTapped, leftOut }: TapCoverage): Gap | null {
  const { to, protocol, receivedMs, repliedMs } = call;
  if (protocol === 'tls') return 'encrypted';
  // Report a gap if the callee's traffic is not captured. Skip external servers, which never have a tap.
  if (to !== OUTSIDE && !isTapped(to)) return 'untapped';
  // Whether the callee's tap dropped requests around the time at which the callee handled this call.
  const isLeftOut = leftOut.some(
    ({ node, atMs }) =>
      node === to && atMs >= receivedMs && atMs - REPORT_INTERVAL_MS <= repliedMs + REPORT_INTERVAL_MS,
  );
  return isLeftOut ? 'left-out' : null;
}

/** Whether any call in the tree may belong to another request. */
export const isDoubtful = ({ certainty, children }: RequestTree): boolean =>
  certainty === 'doubtful' || children.some(isDoubtful);

/** The duration of a call minus the time covered by its children, up to the response. */
export function selfTimeMs({ call, children }: RequestTree): number {
  let remainingMs = call.returnedMs - call.sentMs;
  let untilMs = -Infinity;
  for (const { call: child } of children) {
    remainingMs -= Math.max(0, Math.min(child.returnedMs, call.repliedMs) - Math.max(child.sentMs, untilMs));
    untilMs = Math.max(untilMs, child.returnedMs);
  }
  return Math.max(0, remainingMs);
}
