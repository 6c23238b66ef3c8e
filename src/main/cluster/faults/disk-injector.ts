/**
 * Injects disk faults through the fault injection layer (shim) inside each node, and measures them with a few small
 * test writes. Only measurements taken during the fault have an expected value and a verdict.
 */
import type { FaultRequest } from '#protocol/faults.ts';
import type { DiskFault, DiskProbeResult, FaultInjector } from '#core/shared/faults/fault-kind.ts';
import type { Measure } from '#core/shared/faults/fault.ts';
import { median } from '#core/shared/statistics.ts';
import { settleAll } from '../../shared/engine/concurrency.ts';
import type { FaultContext } from './cluster-fault-site.ts';
import { nullIfUnreachable } from './edge-pings.ts';
import { removeRules } from './remove-rules.ts';

const PROBE_WRITES = 3;
const UNKNOWN: DiskProbeResult = { syncMs: null, refused: null };

export function diskInjector(
  fault: string,
  nodes: readonly string[],
  { effect, evaluate: evaluateEffect }: DiskFault,
  context: FaultContext,
): FaultInjector {
  const { session, clock } = context;
  const probesBefore = new Map<string, DiskProbeResult>();

  const ruleOf = (endsAtMs: number): FaultRequest => ({
    fault,
    peer: '*',
    direction: 'both',
    effect,
    forMs: endsAtMs - clock.nowMs(),
  });
  const installRule = (node: string, endsAtMs: number) =>
    session.sendFaultCommand(node, { do: 'set', rules: [ruleOf(endsAtMs)] });
  async function probeDisk(node: string, count: number): Promise<DiskProbeResult> {
    const response = await nullIfUnreachable(session.sendFaultCommand(node, { do: 'sync', count }));
    if (response === null) return UNKNOWN;
    return { syncMs: median(response.syncsMs), refused: (response.refusedWrites ?? 0) / count };
  }
  const evaluated = (node: string, probe: DiskProbeResult): Measure => ({
    subject: node,
    ...evaluateEffect(probe, probesBefore.get(node) ?? UNKNOWN),
  });
  const unevaluated = (node: string, probe: DiskProbeResult): Measure => ({
    ...evaluated(node, probe),
    asked: null,
    ok: null,
  });

  return {
    before: () =>
      Promise.all(
        nodes.map(async (node) => {
          const probe = await probeDisk(node, PROBE_WRITES);
          probesBefore.set(node, probe);
          return unevaluated(node, probe);
        }),
      ),
    async apply(endsAtMs) {
      await settleAll(nodes.map((node) => installRule(node, endsAtMs)));
    },
    // Probe with a single write, which is enough to show the effect. Under the fault, each write may take a minute.
    during: () => Promise.all(nodes.map(async (node) => evaluated(node, await probeDisk(node, 1)))),
    lift: () => removeRules(fault, nodes, context),
    after: () => Promise.all(nodes.map(async (node) => unevaluated(node, await probeDisk(node, PROBE_WRITES)))),
    async renew(node, endsAtMs) {
      if (nodes.includes(node)) await installRule(node, endsAtMs);
    },
  };
}
