/** Lowers a limit in the copy's data that no number of repeats would reach, such as the 1,000 uses of a coupon. */
import type { RowChange } from '#protocol/store-changes.ts';
import { columnOf } from '../../resilience/experiments/model/differences.ts';
import { tableOf } from '../../resilience/experiments/model/places.ts';
import { isInsert } from '../../resilience/experiments/model/calls.ts';
import {
  additionFor,
  capsOf,
  fittingIn,
  storedLimitsOf,
  type StoredLimit,
} from '../../resilience/experiments/cases/stored-limits.ts';
import { restore } from '../lab/bench.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { inState, type Pair } from './variants.ts';

/** Each costs at least one experiment. */
const LIMITS_MAX = 6;

/** `repeats` are the changes of two clients that have sent the write in turn. */
export async function findLimits(
  { bench, experiments }: Context,
  write: number,
  repeats: readonly RowChange[][],
): Promise<StoredLimit[]> {
  const { stores, setting, writes } = bench;
  const reads = experiments.normalOf(write).calls.filter((call) => !isInsert(call) || call.readsToo);
  const read = stores.tables.filter(({ store, table }) =>
    reads.some((call) => call.to === store && (tableOf(call) === table || call.joins?.includes(table))),
  );
  await restore(bench, writes.stateOf(write));
  const rows = await Promise.all(read.map(({ store, table }) => stores.rows(store, table)));
  return storedLimitsOf(repeats, rows.flat(), stores.tables)
    .filter(({ store }) => !setting.keyStores.includes(store))
    .slice(0, LIMITS_MAX);
}

/**
 * Searches for a state in which the second write is refused after the first. Otherwise the numbers are `idle` if both writes fit
 * at any value, `fixed` if the store has rejected a value, and else `refusing`.
 */
async function lower(
  context: Context,
  tester: Tester,
  pair: Pair,
  limit: StoredLimit,
): Promise<Pair | 'idle' | 'fixed' | 'refusing'> {
  const { bench, experiments } = context;
  const lowered = Object.keys(limit.values).map((name) => columnOf(limit, name));
  const caps = capsOf(limit);
  let obstacle: 'fixed' | 'refusing' | undefined;
  for (let cap = caps.next(); !cap.done;) {
    await restore(bench, bench.writes.stateOf(pair[0]));
    // A constraint may forbid a limit below what has been used.
    const state = await bench.stores.add(limit.store, additionFor(limit, cap.value)).then(
      () => bench.stores.save(),
      () => null,
    );
    let fitting = 0;
    if (state !== null) {
      const write = inState(context, pair[0], state, { lowered, setup: 'last-item' });
      const second = inState(context, pair[1], state);
      fitting = fittingIn(experiments.normalOf(write), await tester.refer({ write, sent: [second, write] }));
      if (fitting === 1) return [write, second];
    }
    if (fitting === 0) obstacle = state === null ? 'fixed' : 'refusing';
    cap = caps.next(fitting);
  }
  return obstacle ?? 'idle';
}

/**
 * The two writes in each state in which only one of them fits, and null for a number that cannot be lowered. One number of a row,
 * such as a coupon's largest order, may refuse both writes before another is low enough, so each is then lowered alone.
 */
export async function* atLastItem(
  context: Context,
  tester: Tester,
  pair: Pair,
  limit: StoredLimit,
): AsyncGenerator<Pair | null> {
  const [result, numbers] = [await lower(context, tester, pair, limit), Object.entries(limit.values)];
  if (typeof result !== 'string') yield result;
  else if (result !== 'idle' && numbers.length > 1)
    for (const [name, value] of numbers)
      yield* atLastItem(context, tester, pair, { ...limit, values: { [name]: value } });
  else if (result === 'fixed') yield null;
}
