/** Marks the calls of a tree that an injected delay slowed down. Pure. */
import type { ClusterSnapshot } from '../../shared/state/cluster-snapshot.ts';
import { tapRulesOf, type TappedNodes } from '../project/tap-faults.ts';
import type { Call } from './call.ts';
import type { RequestTree } from './request-tree.ts';

/**
 * Pretends that every node has a tap (fault injection sidecar). Only the direction of each delay rule is needed here,
 * not which tap applies it.
 */
const ALL_TAPPED: TappedNodes = { addressesOf: (node) => [node], isTapped: () => true };

export function withInjectedDelays(
  tree: RequestTree,
  { faults, nodes }: Pick<ClusterSnapshot, 'faults' | 'nodes'>,
): RequestTree {
  // Collect the rules that the taps would apply (`held`) for each link fault. Each rule covers one direction of
  // traffic.
  const rules = faults.flatMap(({ fault, spec }) =>
    spec.kind === 'link' ? tapRulesOf(fault, spec, nodes, ALL_TAPPED, 0).rules : [],
  );
  if (rules.length === 0) return tree;

  const delayOf = (call: Call): number => {
    const applying = rules.filter(({ from, to, fault }) => {
      const delaysRequest = from === call.from && to === call.to;
      // Responses travel from callee to caller. A rule with `openedBy: 'sender'` never delays them, because it covers
      // only connections that `from` opened.
      const delaysResponse = from === call.to && to === call.from && fault.openedBy !== 'sender';
      return delaysRequest || delaysResponse;
    });
    const delays = applying.flatMap(({ fault }) => fault.effects.filter((effect) => effect.kind === 'delay'));
    const shortestMs = delays.reduce((sum, { delayMs, jitterMs }) => sum + delayMs - jitterMs, 0);
    // If the call was faster than the shortest possible delay, it was made before the fault began.
    return call.returnedMs - call.sentMs < shortestMs ? 0 : delays.reduce((sum, { delayMs }) => sum + delayMs, 0);
  };
  const mark = ({ call, children, ...rest }: RequestTree): RequestTree => {
    const injectedDelayMs = delayOf(call);
    return { call: injectedDelayMs === 0 ? call : { ...call, injectedDelayMs }, ...rest, children: children.map(mark) };
  };
  return mark(tree);
}
