/** Saves, restores and compares the state of a project's stores. This writes to them, so it is only for a disposable copy. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { RowChange, TrackingAction, TrackingResult } from '#protocol/store-changes.ts';
import type { Login } from '#protocol/store-client.ts';
import type { ReadableProject } from '../../store-client/readable-servers.ts';
import { StoreDirectory, type Store } from '../../store-client/store-directory.ts';
import { FileStores } from './file-stores.ts';
import { FILES } from '#protocol/file-client.ts';
import type { Stores } from '#core/compose/sandbox/host.ts';

export type TrackedStores = Stores & {
  files: FileStores;
  /** The SQL functions that may change rows, at the start. */
  writingFunctions: string[];
  /** How the store's own client logs in to its primary. */
  accessOf(name: string): (Login & { service: string; port: number; home: string | null }) | undefined;
  /** Leaves the triggers and change logs in the stores. */
  close(): Promise<void>;
};

function send(directory: StoreDirectory, store: Store, action: TrackingAction): Promise<TrackingResult> {
  const { name, home, primary } = store;
  return directory.onPrimary(store, (client, server) =>
    client.call('track', { system: primary.server.system, store: name, server, home, action }),
  );
}

const accessOf = ({ home, primary: { server, access } }: Store): ReturnType<TrackedStores['accessOf']> => ({
  ...access.login,
  service: server.service,
  port: access.port,
  home,
});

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
): Promise<{ tracked: Store[] } & Pick<TrackedStores, 'untracked' | 'tables' | 'writingFunctions'>> {
  await directory.search();
  const untracked = [...directory.problems].map(([service, cause]) => ({ service, cause }));
  const started = directory.stores.map(async (store) => {
    const { logins } = store.primary.server;
    const result = await send(directory, store, { type: 'start', data: 'disposable', logins });
    if (result.status === 'done')
      return [{ store, tables: result.tables ?? [], functions: result.writingFunctions ?? [] }];
    untracked.push({ service: store.name, cause: result.cause });
    return [];
  });
  const all = (await Promise.all(started)).flat();
  return {
    tracked: all.map(({ store }) => store),
    tables: all.flatMap(({ tables }) => tables),
    writingFunctions: all.flatMap(({ functions }) => functions),
    untracked,
  };
}

/** Sends an action to all stores, or to the `only` one, once the action before has ended. `onFiles` does the same in the volumes. */
function queueFor(directory: StoreDirectory, tracked: readonly Store[], files: FileStores) {
  const sendToAll = async (action: TrackingAction, stores: Store[]): Promise<RowChange[]> => {
    const results = await Promise.all(stores.map((store) => send(directory, store, action)));
    const causes = results.flatMap((result, index) =>
      result.status === 'done' ? [] : `${stores[index]?.name}: ${result.cause}`,
    );
    if (causes.length > 0) throw new OrreryError('store-call-failed', { reason: causes.join('; ') });
    return results.flatMap((result) => (result.status === 'done' ? result.changes : []));
  };
  let previous: Promise<unknown> = Promise.resolve();
  return (action: TrackingAction, only?: string, onFiles?: () => Promise<RowChange[] | void>): Promise<RowChange[]> => {
    const stores = tracked.filter(({ name }) => name === (only ?? name));
    const result = previous.then(async () => {
      const parts = [
        sendToAll(action, stores),
        only === undefined || files.names.includes(only) ? onFiles?.() : undefined,
      ].map((part) => Promise.resolve(part));
      await Promise.allSettled(parts);
      return (await Promise.all(parts)).flatMap((changes) => changes ?? []);
    });
    previous = result.catch(() => undefined);
    return result;
  };
}

/** `starting` are the stores in its volumes. */
export async function trackStores(
  project: ReadableProject,
  login: Login,
  starting = Promise.resolve(new FileStores()),
): Promise<TrackedStores> {
  if (project.project.copy === undefined)
    throw new OrreryError('store-call-failed', { reason: `${project.project.name} is not a disposable copy` });
  await awaitListeningPorts(project);
  const directory = new StoreDirectory(project, login);
  const { tracked, ...found } = await startAll(directory).catch(async (error: unknown) => {
    await Promise.all([directory.close(), starting.then((files) => files.close())]);
    throw error;
  });
  const files = await starting;
  const inTurn = queueFor(directory, tracked, files);
  let lastState = 0;
  const servers = tracked.map(({ name, primary, members }) => ({
    name,
    system: primary.server.system,
    nodes: members.map(({ node }) => node),
  }));
  return {
    ...found,
    files,
    // A database file may appear at any save.
    get stores() {
      return [...servers, ...files.names.map((name) => ({ name, system: 'files' as const, nodes: [] }))];
    },
    get tables() {
      return [...found.tables, ...files.listing.tables];
    },
    get untracked() {
      return [...found.untracked, ...files.listing.untracked];
    },
    accessOf: (name) => tracked.filter((store) => store.name === name).map(accessOf)[0],
    async save() {
      const state = (lastState += 1);
      await inTurn({ type: 'save', state }, undefined, () => files.save(state));
      return state;
    },
    restore: (state) =>
      inTurn({ type: 'restore', state }, undefined, () => files.call('restore', { state })).then(() => undefined),
    changes: () => inTurn({ type: 'changes' }, undefined, () => files.call('changes', {})),
    rows: async (store, table) =>
      store === FILES ? [] : inTurn({ type: 'rows', table }, store, () => files.call('rows', { store, table })),
    add: (store, addition) =>
      inTurn({ type: 'add', ...addition }, store, () => files.call('add', { store, addition })).then(() => undefined),
    spare: (store, table) => inTurn({ type: 'spare', table }, store).then(() => undefined),
    skipIds: (count) => inTurn({ type: 'skip-ids', count }).then(() => undefined),
    pause: (ms) => inTurn({ type: 'pause', ms }).then(() => undefined),
    fail: (store, ms) => inTurn({ type: 'fail', ms }, store).then(() => undefined),
    expire: (ms) => inTurn({ type: 'expire', ms }).then(() => undefined),
    async hasLockWait(name, ports) {
      const store = tracked.find((candidate) => candidate.name === name);
      const result = store && (await send(directory, store, { type: 'locks', ...(ports && { ports }) }));
      return result?.status === 'done' ? result.hasLockWait : undefined;
    },
    close: () => Promise.all([directory.close(), files.close()]).then(() => undefined),
  };
}
