/** Finds the tables of sessions and caches, by what the smoke test's reads do to them after a write. */
import { placeOf } from '../../resilience/experiments/model/places.ts';
import { isEntry, shortLivedAmong } from '../../resilience/experiments/noise/short-lived.ts';
import { message } from '../../resilience/message.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import { headerOf } from '../../workload/learned-requests.ts';
import { untilQuiet } from '../lab/bench.ts';
import type { Context } from '../lab/tester.ts';

/** The latest experiment must be a plain repeat of the write. `idle` shows the tables that change without any read. */
export async function findShortLived({ bench, experiments, record }: Context, idle: Experiment): Promise<void> {
  const { stores, writes, setting } = bench;
  const { template } = writes.learned[idle.write] ?? {};
  const cookies = template ? headerOf(template.noted.captured, 'cookie') : '';
  const known = [...(experiments.setting.shortLived ?? []), ...idle.changes.map(placeOf)];
  const entries = (await stores.changes()).filter(
    (row) => !setting.keyStores.includes(row.store) && !known.includes(placeOf(row)) && isEntry(row, cookies),
  );
  if (entries.length === 0) return;
  await stores.save();
  // This loads the page to which a form redirects, even if the smoke test does not.
  await writes.messages();
  for (const read of writes.ownReadsOf(idle.write)) await writes.fetch(read);
  await untilQuiet(bench, 0);
  const shortLived = shortLivedAmong(entries, await stores.changes(), bench.clock.now());
  if (shortLived.length === 0) return;
  record({ type: 'background', calls: [], shortLived });
  record({
    type: 'note',
    note: message('resilience.write.short-lived', { names: shortLived.join(', ') }),
  });
}
