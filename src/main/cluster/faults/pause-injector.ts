/**
 * Pauses nodes through the engine: their processes freeze while their connections stay open. The fault is measured by
 * reading the engine's state and by counting heartbeats.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { desiredNode } from '#core/cluster/reconcile/desired.ts';
import type { FaultInjector } from '#core/shared/faults/fault-kind.ts';
import type { Measure } from '#core/shared/faults/fault.ts';
import { nodesOf } from '#core/shared/faults/fault-kinds.ts';
import { settleAll } from '../../shared/engine/concurrency.ts';
import type { Journal } from '../../shared/store/journal.ts';
import type { FaultContext } from './cluster-fault-site.ts';
import { measurePauseState } from '../../shared/faults/verify-cleanup.ts';

/** How long to observe a paused node to confirm that its heartbeats have stopped: several heartbeat intervals. */
const SILENCE_MS = 2_500;
/** Grace period in which heartbeats that were sent just before the pause may still arrive. */
const IN_FLIGHT_MS = 100;
const HEARTBEAT_TIMEOUT_MS = 10_000;

export function pauseInjector(
  fault: string,
  nodes: readonly string[],
  forMs: number,
  context: FaultContext,
): FaultInjector {
  const { session, journal, home, beats, leases, clock } = context;
  const { engine } = session;
  // Skip nodes that no longer exist. If an earlier panel injected the fault, some may have been removed since.
  const refs = nodes.filter((node) => desiredNode(session.state.desired, node)).map((node) => session.ref(node));
  /** When the nodes were paused; null if an earlier panel paused them. */
  let pausedAtMs: number | null = null;
  let resumedAtMs = clock.nowMs();
  const silenceMs = Math.min(SILENCE_MS, forMs / 2);

  const measureHeartbeats = (fromMs: number, toMs: number, asked: 0 | null): Measure[] =>
    refs.map(({ node }) => {
      const found = beats.count(node, fromMs, toMs);
      const ok = asked === null ? null : found === asked;
      return { subject: node, quantity: 'beats', asked, found, ok, overMs: toMs - fromMs };
    });

  async function states() {
    const list = await engine.list();
    return refs.map((ref) => ({
      ref,
      state: list.find(({ run, node }) => run === ref.run && node === ref.node)?.state,
    }));
  }
  const measurePauseStates = async (asked: 0 | 1) =>
    (await states()).map(({ ref, state }) => measurePauseState(ref.node, state, asked));

  return {
    async before() {
      if (engine.kind !== 'fake') await leases.hold(fault, { engine: engine.kind, home, nodes: refs });
      return measureHeartbeats(clock.nowMs() - silenceMs, clock.nowMs(), null);
    },
    async apply(endsAtMs) {
      if (engine.kind !== 'fake') leases.setEnd(fault, endsAtMs);
      pausedAtMs = clock.nowMs();
      await settleAll(refs.map((ref) => engine.pause(ref)));
    },
    async during() {
      const observed = await measurePauseStates(1);
      const fromMs = clock.nowMs() + IN_FLIGHT_MS;
      await delay(silenceMs + IN_FLIGHT_MS);
      return [...observed, ...measureHeartbeats(fromMs, fromMs + silenceMs, 0)];
    },
    async whole() {
      // The result is unknown if an earlier panel injected the fault, because no heartbeats were counted while no panel
      // was running.
      if (pausedAtMs === null)
        return refs.map(({ node }) => ({ subject: node, quantity: 'beats', asked: 0, found: null, ok: null }));
      return measureHeartbeats(pausedAtMs + IN_FLIGHT_MS, clock.nowMs(), 0);
    },
    async lift() {
      const paused = (await states()).filter(({ state }) => state === 'paused');
      await Promise.all(paused.map(({ ref }) => engine.unpause(ref)));
      leases.release(fault);
      resumedAtMs = clock.nowMs();
    },
    async after() {
      const observed = await measurePauseStates(0);
      const stillPaused = pausedByOtherFaults(fault, journal);
      const awake = observed.flatMap(({ subject, found }) => (found === 0 && !stillPaused.has(subject) ? subject : []));
      await beats.waitForHeartbeats(awake, resumedAtMs, HEARTBEAT_TIMEOUT_MS);
      return [...observed, ...measureHeartbeats(resumedAtMs, clock.nowMs(), null)];
    },
    async renew(node) {
      await settleAll(refs.filter((ref) => ref.node === node).map((ref) => engine.pause(ref)));
    },
  };
}

/** Nodes that another pause fault also covers. */
function pausedByOtherFaults(fault: string, journal: Journal): Set<string> {
  const others = journal.snapshot().faults.filter((other) => other.fault !== fault && other.spec.kind === 'pause');
  return new Set(others.flatMap(({ spec }) => nodesOf(spec)));
}
