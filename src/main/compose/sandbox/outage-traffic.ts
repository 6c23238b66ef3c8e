/** Chooses the learned requests that run continuously during a sandbox's outages. */
import type { Experiments } from '#core/compose/resilience/experiments/judge/experiments.ts';
import { connectionKey } from '#core/compose/resilience/edge.ts';
import type { SandboxOptions } from './sandbox-service.ts';

/** Each write that is tried takes seconds, and each that is chosen slows every check. */
const TRIED_MAX = 6;
export const CHOSEN_MAX = 3;

/**
 * Chooses the reads as any run does, and the few writes that reach the most connections.
 * `labels` has the learned request of each write that may run. Without `experiments`, the first ones are chosen.
 */
export async function chooseTraffic(
  { client, signal, rate, sandbox: { preferred = [] } }: SandboxOptions,
  experiments: Experiments | null,
  labels: readonly (string | undefined)[],
): Promise<void> {
  const learned = await client.call('learning.propose', { preferred, rate }, { signal });
  const steps = learned.requests.flatMap(({ label, isWrite }) => (isWrite ? label : []));
  const candidates = labels
    .flatMap((label, write) => {
      if (label === undefined || !steps.includes(label) || experiments?.untested.has(write)) return [];
      const reach = new Set(experiments?.normalOf(write).calls.map(connectionKey) ?? [label]);
      return { label, reach, appends: experiments?.setting.writes[write]?.appended.length ?? 0 };
    })
    // A write that adds rows is the likeliest to accept fresh copies.
    .toSorted((a, b) => b.reach.size - a.reach.size || b.appends - a.appends);
  const [reached, tried] = [new Set<string>(), new Set<string>()];
  let chosen = 0;
  for (const { label, reach } of candidates) {
    if (tried.size >= TRIED_MAX || chosen >= CHOSEN_MAX) return;
    if (tried.has(label) || (chosen > 0 && [...reach].every((connection) => reached.has(connection)))) continue;
    tried.add(label);
    const { requests } = await client.call('learning.choose', { label, isChosen: true, steps, rate }, { signal });
    if (!requests.some((request) => request.label === label && request.isChosen)) continue;
    chosen += 1;
    for (const connection of reach) reached.add(connection);
  }
}
