/** Invariants of membership, for the master and its workers. */
import { invariantOfProcess, masterInvariant } from './master-invariant.ts';

/** Checks that incarnations and heartbeat numbers never decrease, and that a dead incarnation stays dead. */
export const membersOnlyGrow = invariantOfProcess('dead is final', () => {
  const previous = new Map<string, { incarnation: number; seq: number; isDead: boolean }>();
  return ({ state }) => {
    for (const { node, incarnation, health, detector } of state.membership.members.values()) {
      const before = previous.get(node);
      previous.set(node, { incarnation, seq: detector.lastSeq, isDead: health === 'dead' });
      if (before === undefined || incarnation > before.incarnation) continue;
      if (incarnation < before.incarnation)
        return `${node}'s incarnation decreased from ${before.incarnation} to ${incarnation}`;
      if (detector.lastSeq < before.seq)
        return `${node}'s heartbeat number decreased from ${before.seq} to ${detector.lastSeq}`;
      if (before.isDead && health !== 'dead') return `dead incarnation ${incarnation} of ${node} became ${health}`;
    }
    return null;
  };
});

/**
 * Checks that pausing the master causes no false positives. A node that the failure detector declares dead must have
 * been silent for at least `pauseMs` while the master was running.
 */
export const stalledMonitorDeclaresNoDeath = masterInvariant('a paused monitor declares no node dead', () => {
  /**
   * Total time for which the master has been running, excluding pauses. If two ticks are more than `tickMs` plus 1 s
   * apart, the excess counts as a pause.
   */
  let awakeMs = 0;
  let previousTickAtMs: number | null = null;
  /** The value of `awakeMs` at each node's last hello or heartbeat. */
  const lastSeenAwakeMs = new Map<string, number>();
  return {
    started() {
      previousTickAtMs = null;
      lastSeenAwakeMs.clear();
    },
    step({ event, effects, state: { settings, membership } }) {
      if (event.kind === 'tick' || previousTickAtMs === null) {
        const tickAtMs = membership.lastTickMs ?? previousTickAtMs;
        if (tickAtMs !== null && previousTickAtMs !== null)
          awakeMs += Math.min(Math.max(0, tickAtMs - previousTickAtMs), settings.tickMs + 1_000);
        previousTickAtMs = tickAtMs;
      }
      if (event.kind === 'hello' || event.kind === 'heartbeat') lastSeenAwakeMs.set(event.node, awakeMs);
      for (const effect of effects) {
        if (effect.kind !== 'publish' || effect.event.type !== 'member-dead') continue;
        if (effect.event.cause !== 'phi-and-probe') continue;
        const silentMs = awakeMs - (lastSeenAwakeMs.get(effect.event.node) ?? awakeMs);
        // Add one tick as a margin, because `awakeMs` does not yet include the time since the last tick.
        if (silentMs + settings.tickMs < settings.phi.pauseMs) {
          return `${effect.event.node} was declared dead after only ${silentMs} ms of silence, excluding pauses`;
        }
      }
      return null;
    },
  };
});
