/** Chooses the learned requests that run continuously during a sandbox's outages. */
import type { Experiments } from '#core/compose/resilience/experiments/experiments.ts';
import { connectionKey } from '#core/compose/resilience/edge.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import { withoutShortIds } from './learned-writes.ts';

/** Each write that is tried takes seconds, and each that is chosen slows every check. */
const [TRIED_MAX, CHOSEN_MAX] = [6, 3];

/** A row's name also masks the names that the smoke test has chosen, which a learned label may show. */
export function learnedLabelOf(row: string, labels: readonly string[], rows: readonly string[]): string | undefined {
  const wanted = row.split('/');
  const isMasked = (label: string): boolean => {
    const parts = label.split('/');
    const fits = parts.length === wanted.length && wanted.every((part, index) => part === '*' || part === parts[index]);
    return fits && !rows.includes(label);
  };
  return (
    labels.findLast((label) => withoutShortIds(label) === row) ??
    labels.findLast((label) => isMasked(withoutShortIds(label)))
  );
}

/**
 * Chooses the reads as any run does, and the few writes that reach the most connections.
 * `expiring` would fail from some moment on, as if the project had not recovered.
 */
export async function chooseTraffic(
  { client, signal, rate, storeLogin }: ResilienceOptions,
  experiments: Experiments | null,
  expiring: readonly string[],
): Promise<void> {
  const learned = await client.call('learning.propose', { preferred: [], rate }, { signal });
  const steps = learned.requests.flatMap(({ label, isWrite }) => (isWrite ? label : []));
  const rows = experiments?.setting.writes.map(({ request }) => request) ?? [];
  const candidates = (experiments?.setting.writes ?? [])
    .flatMap(({ request, appended }, write) => {
      const label = learnedLabelOf(request, steps, rows);
      if (label === undefined || experiments?.untested.has(write) !== false || expiring.includes(request)) return [];
      const reach = new Set(experiments.normalOf(write).calls.map(connectionKey));
      return { label, reach, appends: appended.length };
    })
    // A write that adds rows is the likeliest to accept fresh copies.
    .toSorted((a, b) => b.reach.size - a.reach.size || b.appends - a.appends);
  const [reached, counts] = [new Set<string>(), { tried: 0, chosen: 0 }];
  for (const { label, reach } of candidates) {
    if (counts.tried >= TRIED_MAX || counts.chosen >= CHOSEN_MAX) return;
    if (counts.chosen > 0 && [...reach].every((connection) => reached.has(connection))) continue;
    counts.tried += 1;
    const { requests } = await client.call(
      'learning.choose',
      { label, isChosen: true, steps, storeLogin, rate },
      { signal },
    );
    if (!requests.some((one) => one.label === label && one.isChosen)) continue;
    counts.chosen += 1;
    for (const connection of reach) reached.add(connection);
  }
}
