/** An outcome must not depend on the number of replicas, so the normal one is that of a single replica. Pure. */
import { EPSILON } from './counters.ts';
import type { Ledger, Write } from './ledger.ts';
import { MIN_WRITES } from './places.ts';

type Usual = { key: string; counter: object | null; amount: number };

/** What each of these writes left in a destination with one replica, if that is less than with all. Otherwise null. */
export function withOneReplica(
  ledger: Ledger,
  { key, counter, amount: usual }: Usual,
  acknowledged: readonly Write[],
): { amount: number; multipliedBy: string[] } | null {
  const period = ledger.periods.find(({ alone, writes }) => alone?.length && writes[0]?.own === acknowledged[0]?.own);
  const writes = period?.writes.filter((write) => acknowledged.includes(write)) ?? [];
  if (period?.alone === undefined || writes.length < MIN_WRITES) return null;
  const amount =
    counter === null
      ? Math.max(...writes.map(({ serial }) => ledger.holdings.get(key)?.counts.get(serial) ?? 0))
      : (ledger.movement(key, period) ?? 0) / writes.length;
  const factor = usual / amount;
  // A number holds no marks, so only a whole multiple shows that no write is missing from it.
  const isMultiple = counter === null || Math.abs(factor - Math.round(factor)) < EPSILON;
  return amount !== 0 && factor > 1 + EPSILON && isMultiple ? { amount, multipliedBy: period.alone } : null;
}
