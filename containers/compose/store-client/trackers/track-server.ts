/** Serves the call `track`, whatever the system. */
import type { TrackingRequest, TrackingResult } from '../../../shared/protocol/store-changes.ts';
import type { Login, StoreServer } from '../../../shared/protocol/store-client.ts';
import type { ReadableSystem } from '../../../shared/protocol/store-reading.ts';
import { readerOf } from '../readers/read-server.ts';
import { explain, FORBIDDEN, LOCKED } from '../readers/reader.ts';
import {
  BUSY,
  NOT_PERMITTED,
  refusal,
  type TableChange,
  type Target,
  type TrackedSystem,
  type Tracker,
} from './tracker.ts';

const MODULES: Record<ReadableSystem, () => Promise<{ system: TrackedSystem }>> = {
  postgres: () => import('./postgres.ts'),
  mysql: () => import('./mysql.ts'),
  mongodb: () => import('./mongodb.ts'),
  redis: () => import('./redis.ts'),
};

type Done = Partial<Extract<TrackingResult, { status: 'done' }>>;

/** By system and store. `waits` are those from before the experiment, such as a standby's for its leader's lock. */
const started = new Map<string, { target: Target; tracker: Tracker; states: Set<number>; waits: string[] }>();

/** An administrator's login suffices. Without one, each service may have a login of its own for its database. */
async function loginsOf(system: TrackedSystem, server: StoreServer, logins: Login[]): Promise<Omit<Target, 'home'>> {
  const others: Login[] = [];
  for (const login of [server.login, ...logins]) {
    const isAdministrator = await system.isAdministrator({ ...server, login }).catch(() => null);
    if (isAdministrator) return { server: { ...server, login }, others: [] };
    if (isAdministrator === false && login.user !== server.login.user) others.push(login);
  }
  return { server, others };
}

async function perform(system: TrackedSystem, request: TrackingRequest): Promise<Done> {
  const { store, server, home, action } = request;
  const id = `${request.system} ${store}`;
  if (action.type === 'start') {
    const target = { ...(await loginsOf(system, server, action.logins)), home };
    const tracker = await system.start(target);
    started.set(id, { target, tracker, states: new Set(), waits: [] });
    const tables = tracker.tables?.().map((table) => ({ store, ...table })) ?? [];
    return { tables, writingFunctions: (await tracker.writingFunctions?.()) ?? [] };
  }
  const entry = started.get(id);
  if (entry === undefined) throw refusal("Orrery's store client was restarted, and has lost the saved states");
  const { target, tracker, states } = entry;
  target.server = { ...server, login: target.server.login };
  const named = (changes: TableChange[] = []): Done => ({ changes: changes.map((change) => ({ store, ...change })) });
  if (action.type === 'changes') return named(await tracker.changes());
  if (action.type === 'rows') return named(await tracker.rows?.(action.table));
  if (action.type === 'spare') return (await tracker.spare?.(action.table), {});
  if (action.type === 'skip-ids') return (await tracker.skipIds?.(action.count), {});
  if (action.type === 'add') return (await tracker.add?.(action), {});
  if (action.type === 'locks') {
    const waits = await tracker.lockWaits?.(action.ports);
    return waits ? { hasLockWait: waits.some((wait) => !entry.waits.includes(wait)) } : {};
  }
  if ('ms' in action) return (await tracker[action.type]?.(action.ms), {});
  if (action.type === 'restore' && !states.has(action.state)) throw refusal(`state ${action.state} was not saved`);
  if (action.type === 'restore')
    [entry.waits = []] = await Promise.all([tracker.lockWaits?.(), tracker.restore(action.state)]);
  // A save is repeated if its response was lost.
  else if (!states.has(action.state)) await tracker.save(action.state);
  states.add(action.state);
  return {};
}

export async function trackServer(request: TrackingRequest): Promise<TrackingResult> {
  const [{ system }, reader] = await Promise.all([MODULES[request.system](), readerOf(request.system)]);
  try {
    return { status: 'done', changes: [], ...(await perform(system, request)) };
  } catch (error) {
    const problem = explain(reader, error);
    const { reach, message } = problem === FORBIDDEN ? NOT_PERMITTED : problem === LOCKED ? BUSY : problem;
    // A former primary responds, but rejects writes.
    const isPrimary = () =>
      reader.role(request.server).then(
        ({ status }) => status === 'primary',
        () => false,
      );
    if (reach === 'place' && (await isPrimary())) return { status: 'refused', cause: message };
    // A pooled connection may predate a restart of the server.
    system.closeIdle();
    reader.closeIdle();
    return { status: 'failed', cause: message };
  }
}
