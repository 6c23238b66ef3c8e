/** The places that the audit of revision 1 left out, mostly by name. These lists describe that release, and decide no verdict. Pure. */
import type { Weakness } from '../claims/cell.ts';
import type { ResilienceReport } from '../result/report.ts';

const BEST_EFFORT = /(?:^|[^a-z])(?:caches?|sessions?|logs?|metrics|stats|transients?)(?:[^a-z]|$)/i;
const QUEUE = /(?:^|[^a-z])(?:jobs?|queues?|outbox|bull|rq|celery|pgboss)(?:[^a-z]|$)/i;
/** A `--read` request was counted whatever its name. */
const REQUEST = /^[A-Z]+ \//;

const isNamed = (pattern: RegExp, name: string): boolean => pattern.test(name) && !REQUEST.test(name);

/** Whether the counts show nothing of this weak spot in the places that revision 1 audited. */
export function isOnlyInExcusedPlaces(
  { kind, said, proof, shownBy, isCountedOnly }: Weakness,
  { rows, audit }: ResilienceReport,
): boolean {
  if (proof === undefined || !isCountedOnly) return false;
  // A place had to get every write, which a shard does not either.
  const uneven = (shownBy?.destinations ?? []).flatMap(({ name, isUneven }) => (isUneven ? name : []));
  // One removed row made it a cache.
  const pruned = (audit?.requests ?? []).flatMap(({ destinations }) =>
    destinations.flatMap(({ name, hasRemovals }) => (hasRemovals ? name : [])),
  );
  const all = [...proof.destinations, ...proof.totals].filter(
    ({ store, name }) => !name.includes(' + ') && ![...uneven, ...pruned].includes(`${store}: ${name}`),
  );
  const isRedisCounter = (place: (typeof all)[number]): boolean =>
    'stored' in place && rows.some(({ to, protocol }) => to === place.store && protocol === 'redis');
  const promised = all.filter((place) => !isNamed(BEST_EFFORT, place.name) && !isRedisCounter(place));
  // Beside another destination, one that lost its data was taken for a cache.
  if (said.text === 'resilience.weak.lost-work.restart') return new Set(promised.map(({ store }) => store)).size > 1;
  const final = promised.filter(({ name }) => !isNamed(QUEUE, name));
  // Stuck rows were seen only if a write had nothing but queues. Beside another destination, a queue could hold it twice.
  if (said.text === 'resilience.weak.lost-work.stuck') return final.length > 0 || promised.length === 0;
  const audited = [kind === 'repeated-write' ? final : [], promised].find((some) => some.length > 0) ?? all;
  if (audited.length === proof.destinations.length + proof.totals.length) return false;
  if (said.text.endsWith('.total'))
    return !audited.some(({ store, name }) =>
      String(said.values?.['places']).split(', ').includes(`${store}: ${name}`),
    );
  return !proof.writes.some(({ stored, isAcknowledged }) => {
    const ratios = proof.destinations.flatMap((one, index) =>
      audited.includes(one) ? (stored[index] ?? 0) / one.copies : [],
    );
    if (kind === 'repeated-write') return ratios.some((ratio) => ratio > 1);
    const isDue = kind === 'partial-write' ? !isAcknowledged && ratios.some((ratio) => ratio > 0) : isAcknowledged;
    return isDue && ratios.some((ratio) => ratio < 1);
  });
}
