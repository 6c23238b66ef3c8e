/** Delays traffic between containers for the time of one experiment. */
import { randomUUID } from 'node:crypto';
import { toOrreryError } from '#protocol/errors.ts';
import type { TapFault } from '#protocol/tap.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import type { Tap } from '../../tap/tap.ts';

/** The delay expires by itself, in case an experiment never ends. */
const LEASE_MS = 120_000;

/** `peers` are containers too. */
export type Link = { node: string; direction: TapFault['direction']; peers: readonly string[] };

/**
 * The fault goes straight to the taps, because `faults.inject` waits seconds for traffic by which to measure it.
 * `work` is told whether every link is delayed.
 */
export async function withDelay<Result>(
  session: ProjectSession,
  links: readonly Link[],
  delayMs: number,
  work: (isComplete: boolean) => Promise<Result>,
): Promise<Result> {
  const id = `sandbox-delay-${randomUUID()}`;
  const effects = [{ kind: 'delay', delayMs, jitterMs: 0 } as const];
  const delayed: Tap[] = [];
  let applied = 0;
  const apply = async ({ node, direction, peers }: Link): Promise<void> => {
    const tap = await session.taps.tapOf(node);
    if (tap === null && session.find(node)?.state !== 'running') return;
    if (tap === null) throw new Error(`the traffic of ${node} cannot be delayed`);
    const addresses = peers.flatMap((peer) => session.find(peer)?.addresses ?? []);
    delayed.push(tap);
    await tap.apply({ id, direction, peers: addresses, effects, forMs: LEASE_MS });
    applied += 1;
  };
  try {
    // An earlier fault may have crashed a worker, which then has no traffic to delay.
    for (const link of links)
      await apply(link).catch((error: unknown) => {
        if (toOrreryError(error).code !== 'container-gone') throw error;
      });
    return await work(applied === links.length);
  } finally {
    await Promise.allSettled(delayed.map((tap) => tap.heal(id)));
  }
}
