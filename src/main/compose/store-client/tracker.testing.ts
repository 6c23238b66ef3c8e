/** For tests: runs the store client's trackers in this process, against a server on loopback. */
import { expect } from 'vitest';
import { trackServer } from '#containers/compose/store-client/trackers/track-server.ts';
import type { RowChange, TrackingAction } from '#protocol/store-changes.ts';
import type { Login } from '#protocol/store-client.ts';
import type { ReadableSystem } from '#protocol/store-reading.ts';
import type { TrackedStores } from '../sandbox/host/tracked-stores.ts';

export type Tracked = Pick<
  TrackedStores,
  | 'save'
  | 'restore'
  | 'changes'
  | 'pause'
  | 'fail'
  | 'expire'
  | 'spare'
  | 'skipIds'
  | 'rows'
  | 'add'
  | 'tables'
  | 'writingFunctions'
> & {
  hasLockWait(ports?: number[]): Promise<boolean | undefined>;
};

/** The first login is the accepted one. Like the panel, it repeats a call that has `failed`. */
export async function track(
  { system, port }: { system: ReadableSystem; port: number },
  [login = {}, ...logins]: Login[],
  home: string | null,
): Promise<Tracked> {
  const server = { node: 'db', addresses: ['127.0.0.1'], port, login };
  const send = async (action: TrackingAction) => {
    const attempt = () => trackServer({ system, store: 'db', server, home, action });
    const result = await attempt().then((first) => (first.status === 'failed' ? attempt() : first));
    if (result.status !== 'done') throw new Error(result.cause);
    return result;
  };
  const { tables = [], writingFunctions = [] } = await send({ type: 'start', data: 'disposable', logins });
  let lastState = 0;
  return {
    save: () => send({ type: 'save', state: (lastState += 1) }).then(() => lastState),
    restore: (state) => send({ type: 'restore', state }).then(() => undefined),
    tables,
    writingFunctions,
    hasLockWait: (ports) => send({ type: 'locks', ...(ports && { ports }) }).then(({ hasLockWait }) => hasLockWait),
    fail: (_, ms) => send({ type: 'fail', ms }).then(() => undefined),
    changes: () => send({ type: 'changes' }).then(({ changes }) => changes),
    rows: (_, table) => send({ type: 'rows', table }).then(({ changes }) => changes),
    add: (_, addition) => send({ type: 'add', ...addition }).then(() => undefined),
    expire: (ms) => send({ type: 'expire', ms }).then(() => undefined),
    spare: (_, table) => send({ type: 'spare', table }).then(() => undefined),
    skipIds: (count) => send({ type: 'skip-ids', count }).then(() => undefined),
    pause: (ms) => send({ type: 'pause', ms }).then(() => undefined),
  };
}

/** Returns an integer from 0 to below `limit`. */
export type Draw = (limit: number) => number;

/** Mixes random writes with saves and restores. `dump` reads the whole store without the tracker. */
export async function expectExactRestores(
  tracked: Tracked,
  { write, dump, rounds }: { write(draw: Draw): Promise<unknown>; dump(): Promise<unknown>; rounds: number },
): Promise<void> {
  let seed = Number(process.env['SEED'] ?? 1);
  const draw: Draw = (limit) => (seed = (seed * 48_271) % 2_147_483_647) % limit;
  const saved = [{ state: await tracked.save(), content: await dump() }];
  for (let round = 0; round < rounds; round += 1) {
    for (let left = draw(12); left >= 0; left -= 1) {
      await write(draw);
      if (draw(4) === 0) await tracked.changes();
    }
    const target = draw(5) < 2 ? undefined : saved[draw(saved.length)];
    if (target === undefined) saved.push({ state: await tracked.save(), content: await dump() });
    else {
      await tracked.restore(target.state);
      expect(await dump(), `round ${round}`).toEqual(target.content);
    }
    expect(await tracked.changes(), `round ${round}`).toEqual([]);
  }
}

/** `coupons` must have two rows, the last with 100 `uses` and the other with 7. */
export async function expectTrackedAddition(tracked: Tracked): Promise<void> {
  const uses = async () => (await tracked.rows('db', 'coupons')).map(({ after }) => after?.['uses']);
  const before = await tracked.save();
  const [last] = await tracked.rows('db', 'coupons');
  const key = Object.fromEntries(last?.key.map((name) => [name, last.after?.[name] ?? null]) ?? []);
  await tracked.add('db', { table: 'coupons', key, amounts: { uses: -99 } });
  const lowered = await tracked.save();
  await tracked.restore(before);
  expect(await uses()).toEqual([100, 7]);
  await tracked.restore(lowered);
  expect(await uses()).toEqual([1, 7]);
  expect(await tracked.rows('db', 'unknown')).toEqual([]);
}

/** Such as `orders: 1,a → 1,b`, sorted. */
export const summaryOf = (changes: readonly RowChange[]): string[] =>
  changes
    .map(
      ({ table, before, after }) =>
        `${table}: ${[before, after].map((row) => (row ? Object.values(row).join() : '∅')).join(' → ')}`,
    )
    .toSorted();

/** `write` adds one row. */
export async function expectFailingWrites(
  tracked: Tracked,
  write: () => Promise<unknown>,
  code: string,
): Promise<void> {
  await tracked.save();
  await tracked.fail('db', 60_000);
  await expect(write()).rejects.toMatchObject({ code });
  await tracked.fail('db', 0);
  await write();
  expect(await tracked.changes()).toHaveLength(1);
  await tracked.fail('db', 20);
  await expect.poll(() => write().then(() => true)).toBe(true);
}
