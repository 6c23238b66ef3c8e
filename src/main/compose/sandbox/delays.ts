/** Delays traffic between containers for the time of one experiment. */
import { randomUUID } from 'node:crypto';
import type { TapFault } from '#protocol/tap.ts';
import type { ProjectSession } from '../project/project-session.ts';

/** The delay expires by itself, in case an experiment never ends. */
const LEASE_MS = 120_000;

/** `peers` are containers too. */
export type Link = { node: string; direction: TapFault['direction']; peers: readonly string[] };

/** The fault goes straight to the taps, because `faults.inject` waits seconds for traffic by which to measure it. */
export async function withDelay<Result>(
  session: ProjectSession,
  links: readonly Link[],
  delayMs: number,
  work: () => Promise<Result>,
): Promise<Result> {
  const tapped = await Promise.all(
    links.map(async ({ node, direction, peers }) => {
      const tap = await session.taps.tapOf(node);
      if (tap === null) throw new Error(`the traffic of ${node} cannot be delayed`);
      return { tap, direction, peers: peers.flatMap((peer) => session.find(peer)?.addresses ?? []) };
    }),
  );
  const id = `sandbox-delay-${randomUUID()}`;
  const effects = [{ kind: 'delay', delayMs, jitterMs: 0 } as const];
  try {
    for (const { tap, ...scope } of tapped) await tap.apply({ id, ...scope, effects, forMs: LEASE_MS });
    return await work();
  } finally {
    await Promise.allSettled(tapped.map(({ tap }) => tap.heal(id)));
  }
}
