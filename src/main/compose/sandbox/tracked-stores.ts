/** Saves, restores and compares the state of a project's stores. This writes to them, so it is only for a disposable copy. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { Addition, RowChange, TrackedTable, TrackingAction, TrackingResult } from '#protocol/store-changes.ts';
import type { Login } from '#protocol/store-client.ts';
import type { ReadableSystem } from '#protocol/store-reading.ts';
import type { ReadableProject } from '../store-client/readable-servers.ts';
import { StoreDirectory, type Store } from '../store-client/store-directory.ts';

/** Calls other than `hasLockWait` run in turn. One that fails on some store rejects with `store-call-failed`, after it has ended on the others. */
export type TrackedStores = {
  stores: { name: string; system: ReadableSystem; nodes: string[] }[];
  /** The stores that were found but cannot be tracked, and why. */
  untracked: { service: string; cause: string }[];
  /** The tables and collections at the start. */
  tables: TrackedTable[];
  /** Names the present state. It is also allowed after a restore, so the states form a tree. */
  save(): Promise<number>;
  /** Returns to any saved state, with its sequences and auto-increments. */
  restore(state: number): Promise<void>;
  /** The net committed changes since the last save or restore. */
  changes(): Promise<RowChange[]>;
  /** The last rows of a table, each as an insertion. */
  rows(store: string, table: string): Promise<RowChange[]>;
  add(store: string, addition: Addition): Promise<void>;
  /** Tracks this table of MySQL without triggers, which makes each comparison read all of it. */
  spare(store: string, table: string): Promise<void>;
  /** Skips this many numbers of PostgreSQL's sequences, until the next restore. */
  skipIds(count: number): Promise<void>;
  /** Keeps each statement that writes to PostgreSQL from ending, for this long or until the next call. */
  pause(ms: number): Promise<void>;
  /** Makes each statement that changes a row of this SQL store fail, for this long or until the next call. */
  fail(store: string, ms: number): Promise<void>;
  /** Removes the Redis keys that would expire within this time. A restore brings them back. */
  expire(ms: number): Promise<void>;
  /** Whether a session of this store is waiting for a lock. Only PostgreSQL and MySQL can tell. */
  hasLockWait(name: string): Promise<boolean | undefined>;
  /** Leaves the triggers and change logs in the stores. */
  close(): Promise<void>;
};

function send(directory: StoreDirectory, store: Store, action: TrackingAction): Promise<TrackingResult> {
  const { name, home, primary } = store;
  return directory.onPrimary(store, (client, server) =>
    client.call('track', { system: primary.server.system, store: name, server, home, action }),
  );
}

/** A container that cannot be tapped never reports its ports. */
const FIRST_REPORT_TIMEOUT_MS = 10_000;
const POLL_MS = 100;

/** Only its tap knows the port of a store that does not use the default one, and stores are searched for only once. */
async function awaitListeningPorts(project: ReadableProject): Promise<void> {
  const deadlineMs = Date.now() + FIRST_REPORT_TIMEOUT_MS;
  const isKnown = ({ node, container }: ReadableProject['containers'][number]): boolean =>
    container.state !== 'running' || project.taps.listeningPorts(project.stores.networkOwner(node)) !== null;
  while (!project.containers.every(isKnown) && Date.now() < deadlineMs) await delay(POLL_MS);
}

async function startAll(
  directory: StoreDirectory,
): Promise<{ tracked: Store[] } & Pick<TrackedStores, 'untracked' | 'tables'>> {
  await directory.search();
  const untracked = [...directory.problems].map(([service, cause]) => ({ service, cause }));
  const started = directory.stores.map(async (store) => {
    const { logins } = store.primary.server;
    const result = await send(directory, store, { type: 'start', data: 'disposable', logins });
    if (result.status === 'done') return [{ store, tables: result.tables ?? [] }];
    untracked.push({ service: store.name, cause: result.cause });
    return [];
  });
  const all = (await Promise.all(started)).flat();
  return { tracked: all.map(({ store }) => store), tables: all.flatMap(({ tables }) => tables), untracked };
}

export async function trackStores(project: ReadableProject, login: Login): Promise<TrackedStores> {
  if (project.project.copy === undefined)
    throw new OrreryError('store-call-failed', { reason: `${project.project.name} is not a disposable copy` });
  await awaitListeningPorts(project);
  const directory = new StoreDirectory(project, login);
  const { tracked, untracked, tables } = await startAll(directory).catch(async (error: unknown) => {
    await directory.close();
    throw error;
  });
  const sendToAll = async (action: TrackingAction, stores: Store[]): Promise<RowChange[]> => {
    const results = await Promise.all(stores.map((store) => send(directory, store, action)));
    const causes = results.flatMap((result, index) =>
      result.status === 'done' ? [] : `${stores[index]?.name}: ${result.cause}`,
    );
    if (causes.length > 0) throw new OrreryError('store-call-failed', { reason: causes.join('; ') });
    return results.flatMap((result) => (result.status === 'done' ? result.changes : []));
  };
  let previous: Promise<unknown> = Promise.resolve();
  const inTurn = (action: TrackingAction, only?: string): Promise<RowChange[]> => {
    const stores = tracked.filter(({ name }) => name === (only ?? name));
    const result = previous.then(() => sendToAll(action, stores));
    previous = result.catch(() => undefined);
    return result;
  };
  let lastState = 0;
  return {
    stores: tracked.map(({ name, primary, members }) => ({
      name,
      system: primary.server.system,
      nodes: members.map(({ node }) => node),
    })),
    untracked,
    tables,
    async save() {
      const state = (lastState += 1);
      await inTurn({ type: 'save', state });
      return state;
    },
    restore: (state) => inTurn({ type: 'restore', state }).then(() => undefined),
    changes: () => inTurn({ type: 'changes' }),
    rows: (store, table) => inTurn({ type: 'rows', table }, store),
    add: (store, addition) => inTurn({ type: 'add', ...addition }, store).then(() => undefined),
    spare: (store, table) => inTurn({ type: 'spare', table }, store).then(() => undefined),
    skipIds: (count) => inTurn({ type: 'skip-ids', count }).then(() => undefined),
    pause: (ms) => inTurn({ type: 'pause', ms }).then(() => undefined),
    fail: (store, ms) => inTurn({ type: 'fail', ms }, store).then(() => undefined),
    expire: (ms) => inTurn({ type: 'expire', ms }).then(() => undefined),
    async hasLockWait(name) {
      const store = tracked.find((one) => one.name === name);
      const result = store && (await send(directory, store, { type: 'locks' }));
      return result?.status === 'done' ? result.hasLockWait : undefined;
    },
    close: () => directory.close(),
  };
}
