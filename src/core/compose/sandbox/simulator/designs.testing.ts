/** Builds an application from the design of its write: what it stores, how it handles errors, and how it runs its job. */
import type { Cell, Row } from '#protocol/store-changes.ts';
import type { Process, Sql } from './process.testing.ts';
import type { Application } from './world.testing.ts';

export const STEPS = ['line', 'balance', 'state', 'renewal', 'import', 'option', 'profile', 'removal', 'fee'] as const;
export const EXTRAS = ['limiter', 'last-seen', 'cache', 'cart', 'credit', 'charge'] as const;
export const JOBS = ['outbox', 'swept', 'resumed'] as const;
export const DEFECTS = [
  'autocommit',
  'ignored-error',
  'stale-retry',
  'blind-retry',
  'lost-update',
  'early-removal',
  'resent-credit',
  'lost-job',
  'repeated-job',
] as const;

export type Design = {
  /** Statements of one transaction, each on a table of its own. */
  steps: readonly (typeof STEPS)[number][];
  extras?: readonly (typeof EXTRAS)[number][];
  /** Whether a failed transaction is tried again. */
  retries?: boolean;
  /** How its job survives a fault: a worker polls its row, a sweep finds it, or its service resumes it at a start. */
  job?: (typeof JOBS)[number] | undefined;
  /** It may not apply to the other choices. */
  defect?: (typeof DEFECTS)[number] | undefined;
  /** The name of each step's table, and of the column that it changes. */
  names?: Partial<Record<(typeof STEPS)[number], readonly [table: string, column: string]>>;
  times?: 'iso' | 'seconds' | 'milliseconds';
  amount?: number;
  /** How long a job waits after an error. */
  backoffMs?: number;
};

export const ROUTE = 'POST /checkout';
const [DAY_MS, SWEEP_MS, POLL_MS, ATTEMPTS_MAX] = [86_400_000, 60_000, 1_000, 3];
const SEEDED_MS = Date.UTC(2026, 5, 1);

const timeOf = ({ times = 'iso' }: Design, ms: number): Cell =>
  ({ iso: new Date(ms).toISOString(), seconds: Math.floor(ms / 1_000), milliseconds: ms })[times];

type Step = { seed: Row[]; run(sql: Sql, process: Process, amount: number): Promise<unknown> };

function stepOf(design: Design, name: Design['steps'][number]): [table: string, Step] {
  const [table, column] = design.names?.[name] ?? [`${name}s`, name];
  const time = ({ now }: Process, offsetMs = 0): Cell => timeOf(design, now() + offsetMs);
  const seeded = timeOf(design, SEEDED_MS);
  const edit = (from: Cell, to: (row: Row, process: Process, amount: number) => Cell): Step => ({
    seed: [{ id: 1, [column]: from, updated_at: seeded }],
    run: (sql, process, amount) =>
      sql.update(table, 1, (row) => ({ [column]: to(row, process, amount), updated_at: time(process) })),
  });
  const balance = edit(100, (row, _, amount) => Number(row[column]) + amount);
  const steps: Record<typeof name, Step> = {
    line: {
      seed: [],
      run: (sql, process, amount) => sql.insert(table, { [column]: amount, token: process.uuid(), at: time(process) }),
    },
    balance: {
      seed: balance.seed,
      async run(sql, process, amount) {
        if (design.defect !== 'lost-update') return balance.run(sql, process, amount);
        const [read] = await sql.select(table);
        return sql.update(table, 1, () => ({ [column]: Number(read?.[column]) + amount }));
      },
    },
    state: edit('open', () => 'paid'),
    renewal: edit(seeded, (_, process) => time(process, 30 * DAY_MS)),
    import: {
      seed: [],
      run: (sql, _, amount) =>
        sql.insert(table, ...Array.from({ length: 210 }, (__, index) => ({ [column]: 1_000 * amount + index }))),
    },
    option: {
      seed: [
        { id: 1, [column]: seeded },
        { id: 2, [column]: 'theme 0' },
      ],
      async run(sql, process, amount) {
        await sql.update(table, 1, () => ({ [column]: time(process) }));
        await sql.update(table, 2, () => ({ [column]: `theme ${amount}` }));
      },
    },
    profile: edit('{}', (_, process, amount) => JSON.stringify({ seats: amount, at: time(process) })),
    removal: { seed: [{ id: 1 }], run: (sql) => sql.delete(table, 1) },
    fee: edit(0, (_, __, amount) => amount),
  };
  return [table, steps[name]];
}

async function retrying<Result>(process: Process, backoffMs: number, work: () => Promise<Result>): Promise<Result> {
  for (;;)
    try {
      return await work();
    } catch {
      await process.sleep(backoffMs);
    }
}

/** Charges the provider for a pending job, and marks it as done. */
function runJob({ defect, backoffMs = 500 }: Design, process: Process, id: number): Promise<void> {
  const run = async (): Promise<void> => {
    const job = (await process.sql.select('shipments')).find((row) => row['id'] === id && row['status'] === 'pending');
    if (job === undefined) return;
    const finish = () => process.sql.update('shipments', id, () => ({ status: 'sent' }));
    if (defect === 'lost-job') await finish();
    await process.charge(Number(job['cents']), defect === 'repeated-job' ? undefined : String(job['token']));
    if (defect !== 'lost-job') await finish();
  };
  return retrying(process, backoffMs, run);
}

function loopsOf(design: Design): NonNullable<Application['loops']> {
  const sweep = async (process: Process): Promise<void> => {
    const rows = await retrying(process, POLL_MS, () => process.sql.select('shipments'));
    for (const { id, status } of rows) if (status === 'pending') await runJob(design, process, Number(id));
  };
  const every = (periodMs: number) => async (process: Process) => {
    for (;;) await process.sleep(periodMs).then(() => sweep(process));
  };
  const consume = async (process: Process): Promise<void> => {
    for (;;) await runJob(design, process, Number(await retrying(process, POLL_MS, () => process.pop('jobs'))));
  };
  const loops = {
    outbox: { worker: [every(POLL_MS)] },
    swept: { worker: [consume, every(SWEEP_MS)] },
    resumed: { web: [sweep] },
  };
  return design.job === undefined ? {} : loops[design.job];
}

/** Runs the steps, and returns the amount with which they have ended, and the id of the job. */
async function store(design: Design, process: Process, steps: readonly Step[]): Promise<[number, number | undefined]> {
  const { defect, amount: given = 7 } = design;
  const [token, last] = [process.uuid(), defect === 'ignored-error' ? steps.at(-1) : undefined];
  const retries = design.retries === true || defect === 'stale-retry' || defect === 'blind-retry';
  let [amount, job] = [0, undefined as number | undefined];
  const work = async (sql: Sql): Promise<void> => {
    amount = (defect === 'stale-retry' ? amount : 0) + given;
    for (const step of steps) if (step !== last) await step.run(sql, process, amount);
    if (design.job) job = await sql.insert('shipments', { status: 'pending', cents: amount, token });
    if (retries) await sql.insert('requests', { token });
  };
  for (let attempt = 1; ; attempt += 1) {
    const commit = { isSent: false };
    try {
      await (defect === 'autocommit' ? work(process.sql) : process.transaction(work, () => (commit.isSent = true)));
      break;
    } catch (error) {
      if (!retries || attempt === ATTEMPTS_MAX) throw error;
      const isInDoubt = commit.isSent && defect !== 'blind-retry';
      if (isInDoubt && (await process.sql.select('requests')).some((row) => row['token'] === token)) break;
    }
  }
  await last?.run(process.sql, process, amount).catch(() => undefined);
  return [amount, job];
}

export function applicationOf(design: Design): Application {
  const { extras = [], defect } = design;
  const steps = design.steps.map((name) => stepOf(design, name));
  const [HOUR_MS, ignore] = [3_600_000, (): undefined => undefined];
  const checkout = async (process: Process): Promise<number | undefined> => {
    const insist = (work: () => Promise<unknown>) => retrying(process, 50, work);
    const add = (key: string, by: number, ttlMs?: number) => (redis: Parameters<Parameters<Process['redis']>[2]>[0]) =>
      redis.set(key, Number(redis.get(key)) + by, ttlMs);
    const emptyCart = () => insist(() => process.redis('DEL', 'cart', (redis) => redis.delete('cart:7')));
    if (extras.includes('limiter')) await process.redis('INCR', 'limit', add('limit:7', 1, HOUR_MS)).catch(ignore);
    if (extras.includes('last-seen'))
      await process.sql.update('users', 1, () => ({ seen_at: timeOf(design, process.now()) })).catch(ignore);
    if (extras.includes('cart') && (await process.redis('GET', 'cart', (redis) => redis.get('cart:7'))) === null)
      return 409;
    if (extras.includes('cart') && defect === 'early-removal') await emptyCart();
    const [amount, job] = await store(
      design,
      process,
      steps.map(([, step]) => step),
    );
    if (extras.includes('cart') && defect !== 'early-removal') await emptyCart();
    if (extras.includes('cache')) await process.redis('DEL', 'page', (redis) => redis.delete('page:7')).catch(ignore);
    const id = process.uuid();
    if (extras.includes('credit'))
      await insist(() =>
        defect === 'resent-credit'
          ? process.redis('INCRBY', 'credits', add('credits:7', amount))
          : process.redis('EVAL', 'seen', (redis) => {
              if (redis.get(`seen:${id}`) === null) add('credits:7', amount)(redis);
              redis.set(`seen:${id}`, 1, HOUR_MS);
            }),
      );
    if (extras.includes('charge')) await insist(() => process.charge(amount, id));
    if (design.job === 'swept')
      await process.redis('LPUSH', 'jobs', (redis) => redis.push('jobs', job ?? 0)).catch(ignore);
    if (design.job === 'resumed') process.spawn(runJob(design, process, job ?? 0));
    return undefined;
  };
  return {
    tables: {
      ...Object.fromEntries(steps.map(([table, { seed }]) => [table, seed])),
      users: [{ id: 1, seen_at: timeOf(design, SEEDED_MS) }],
      requests: [],
      shipments: [],
    },
    keys: [
      ['cart:7', 'lamp', DAY_MS],
      ['page:7', 'cached', DAY_MS],
      ...(design.steps.length > 1 ? [['credits:7', 500] as [string, Cell]] : []),
    ],
    routes: { [ROUTE]: checkout },
    loops: loopsOf(design),
  };
}
