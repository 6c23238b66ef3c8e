/** Tracks a server whose databases are open to different logins. */
import type { Tracker } from './tracker.ts';

/** Each of `others` tracks further databases. Locks and failures concern the whole server, so `first` alone handles them. */
export function combined(
  first: Required<Omit<Tracker, 'skipIds' | 'pause' | 'expire'>>,
  others: (typeof first)[],
): Tracker {
  const all = [first, ...others];
  /** In turn, and to the end: a restore that fails in one database must still take place in the others. */
  const each = async <Result>(work: (tracker: typeof first) => Promise<Result>): Promise<Result[]> => {
    const [results, errors]: [Result[], unknown[]] = [[], []];
    for (const tracker of all)
      await work(tracker).then(
        (result) => results.push(result),
        (error: unknown) => errors.push(error),
      );
    if (errors.length > 0) throw errors[0];
    return results;
  };
  return {
    changes: async () => (await each((one) => one.changes())).flat(),
    rows: async (table) => (await each((one) => one.rows(table))).flat(),
    save: (state) => each((one) => one.save(state)).then(() => undefined),
    restore: (state) => each((one) => one.restore(state)).then(() => undefined),
    add: (addition) => each((one) => one.add(addition)).then(() => undefined),
    spare: (table) => each((one) => one.spare(table)).then(() => undefined),
    fail: (ms) => first.fail(ms),
    lockWaits: (ports) => first.lockWaits(ports),
    writingFunctions: async () => (await each((one) => one.writingFunctions())).flat(),
    tables: () => all.flatMap((one) => one.tables()),
  };
}
