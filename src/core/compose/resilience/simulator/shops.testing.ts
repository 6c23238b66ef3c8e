/** Builds the simulated shops whose writes are audited. */
import { checksOf, type ResilienceReport } from '../result/report.ts';
import { joinMessages } from '../texts/texts.ts';
import type { Action } from '../runner/run.ts';
import type { AuditModel, ProjectModel, QueueConsumer, Step } from './model.testing.ts';
import type { World } from './world.testing.ts';

export const DB = { to: 'db', timeoutMs: 1_000 };
export const RETRIES = { attempts: 3, backoffMs: 100, retriesResets: true };
export const IGNORES = { onError: 'ignore' } as const;

export const insert = (table: string, row: Partial<Step['stores']> = {}, more: Partial<Step> = {}): Step => ({
  ...DB,
  command: `INSERT ${table}`,
  stores: { table, ...row },
  ...more,
});
export const update = (table: string, state: string | null, more: Partial<Step> = {}): Step => ({
  ...DB,
  command: `UPDATE ${table}`,
  updates: { table, state },
  ...more,
});
export const add = (table: string, by: number, more: Partial<Step> = {}, row = ''): Step => ({
  ...DB,
  command: `UPDATE ${table}`,
  adds: { table, field: 'amount', by, row },
  ...more,
});

export const BOOK_ONCE = insert('entries', { isUnique: true }, { to: 'books' });

export const shop = (
  steps: Step[],
  consumer?: Partial<QueueConsumer>,
  audit: Partial<AuditModel> = {},
): ProjectModel => ({
  services: {
    api: { routes: { 'POST /orders': steps } },
    db: { protocol: 'postgres' },
    books: { protocol: 'postgres' },
    ...(consumer && { worker: { consumer: { to: 'db', queue: 'todo', steps: [BOOK_ONCE], ...consumer } } }),
  },
  requests: [{ to: 'api', command: 'POST /orders', everyMs: 200 }],
  audit: { isMarked: true, ...audit },
});

/** One statement with the changes of all these steps. */
export const atomically = (...includes: Step[]): Step => ({ ...DB, command: 'CALL checkout', includes });

export const verdictsIn = (report: ResilienceReport): string[] =>
  checksOf(report).flatMap(({ cell: { state, said, weaknesses } }) =>
    state === 'weak'
      ? weaknesses.map((one) => `${one.kind}: ${joinMessages([one.said])}`)
      : `${state === 'unclear' ? state : 'passes'}: ${joinMessages(said)}`,
  );

/** The effects that prepare copies, for `onEffect`. */
export function prepareCopies(action: Action, { stores }: World): void {
  if (action.type === 'prepare-rounds') stores.prepare(action.count);
  if (action.type === 'prepare-writes') stores.prepare(action.forMs / 200);
}
