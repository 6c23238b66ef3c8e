/**
 * Injects the instantaneous faults (kill, stop, restart) through the engine and the supervisor. Uses journal events to
 * measure how long each node takes to exit. For a restart, also measures how long it takes to be ready again.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { throwIfRefused } from '#protocol/errors.ts';
import type { FaultInjector } from '#core/shared/faults/fault-kind.ts';
import type { Measure } from '#core/shared/faults/fault.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import type { NodeOutcome } from '#contract/contract.ts';
import type { SystemServices } from '../system/open-system.ts';

const UP_AGAIN_LIMIT_MS = 60_000;
const PROBE_MS = 400;

type EndContext = Pick<SystemServices, 'journal' | 'clock'> & {
  /** Performs the kill, stop or restart on the nodes. */
  end(): Promise<NodeOutcome[]>;
  /** Whether a restart begins with SIGKILL. */
  kills?: boolean;
  /** Whether a restarted node is ready, before the engine reports it. */
  probe?: (node: string) => Promise<boolean>;
};

export function endInjector(
  nodes: readonly string[],
  action: 'kill' | 'stop' | 'restart',
  { journal, clock, end, kills, probe }: EndContext,
): FaultInjector {
  const exits = new Map<string, { tookMs: number; exitCode: number }>();
  const upAgainMs = new Map<string, number>();
  let requestedMs = 0;

  async function probeUntil(up: Promise<void>, isReady: (node: string) => Promise<boolean>): Promise<void> {
    while (await Promise.race([up.then(() => false), delay(PROBE_MS, true)])) {
      for (const node of nodes.filter((one) => !upAgainMs.has(one)))
        if (await isReady(node)) upAgainMs.set(node, clock.monotonicMs() - requestedMs);
      if (nodes.every((node) => upAgainMs.has(node))) return;
    }
  }

  return {
    async apply() {
      requestedMs = clock.monotonicMs();
      const up = Promise.withResolvers<void>();
      const unsubscribe = journal.onEvent(({ body }: JournalEvent) => {
        if (body.type === 'node-exited' && nodes.includes(body.node))
          exits.set(body.node, { tookMs: clock.monotonicMs() - requestedMs, exitCode: body.exitCode });
        if (body.type === 'node-ready' && exits.has(body.node))
          upAgainMs.set(body.node, clock.monotonicMs() - requestedMs);
        if (nodes.every((node) => upAgainMs.has(node))) up.resolve();
      });
      const timer = setTimeout(() => up.resolve(), UP_AGAIN_LIMIT_MS);
      try {
        throwIfRefused(await end());
        if (action === 'restart') await (probe ? probeUntil(up.promise, probe) : up.promise);
      } finally {
        clearTimeout(timer);
        unsubscribe();
      }
    },
    during() {
      const measures = nodes.flatMap((node): Measure[] => {
        const exit = exits.get(node);
        const durationMeasure = (quantity: 'down-ms' | 'up-ms', ms: number | undefined): Measure => ({
          subject: node,
          quantity,
          asked: null,
          found: ms ?? null,
          ok: ms !== undefined,
        });
        const asked = action === 'kill' || kills ? 137 : 0;
        return [
          durationMeasure('down-ms', exit?.tookMs),
          { subject: node, quantity: 'exit', asked, found: exit?.exitCode ?? null, ok: null },
          ...(action === 'restart' ? [durationMeasure('up-ms', upAgainMs.get(node))] : []),
        ];
      });
      return Promise.resolve(measures);
    },
  };
}
