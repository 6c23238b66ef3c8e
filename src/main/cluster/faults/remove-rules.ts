/** Removes a fault's rules from the fault injection layer (shim) inside each cluster node. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { FaultContext } from './cluster-fault-site.ts';
import { nullIfUnreachable } from './edge-pings.ts';

/**
 * Number of attempts to remove the rules. An attempt can fail if the node or its monitor is still frozen by a pause
 * fault that is being healed concurrently.
 */
const ATTEMPTS = 4;
const BACKOFF_MS = 250;

/** Throws `engine-failed` if a running node does not confirm the removal. Its rules then stay until they expire. */
export async function removeRules(
  fault: string,
  nodes: readonly string[],
  { session, journal, clock }: Pick<FaultContext, 'session' | 'journal' | 'clock'>,
): Promise<void> {
  let unconfirmed = nodes;
  for (let attempt = 1; ; attempt += 1) {
    const responses = await Promise.all(
      unconfirmed.map((node) => nullIfUnreachable(session.sendFaultCommand(node, { do: 'heal', fault }))),
    );
    if (!responses.includes(null)) return;
    const { nodes: current, faults } = journal.snapshot();
    // Retry only on nodes that have not exited. Stop retrying if the rules are about to expire anyway.
    const up = current.filter(({ engineState }) => engineState === 'running' || engineState === 'paused');
    unconfirmed = unconfirmed.filter((name, at) => responses[at] === null && up.some(({ node }) => node === name));
    const endsAtMs = faults.find((active) => active.fault === fault)?.endsAtMs ?? 0;
    if (unconfirmed.length === 0 || endsAtMs <= clock.nowMs() + BACKOFF_MS) return;
    if (attempt === ATTEMPTS)
      throw new OrreryError('engine-failed', {
        reason: `${unconfirmed.join(', ')} did not confirm the end of the fault`,
      });
    await delay(BACKOFF_MS);
  }
}
