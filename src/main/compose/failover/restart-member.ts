/**
 * Restarts a killed leader without harming its replicas. A Redis primary without persistence restarts empty, and every
 * replica that still follows it then discards its own data.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { nodeNames, withoutReplaced } from '#core/shared/services/container.ts';
import { followersOf, leadersIn } from '#core/compose/failover/health.ts';
import type { GivenLogins } from '#core/compose/failover/launch.ts';
import type { ReplicatedStore } from '#core/compose/failover/store.ts';
import { hooksOfProject } from '../project/service-hooks.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { ProjectStores } from '../store-client/project-stores.ts';
import { readRoles } from './cluster-health.ts';

/**
 * What the watchdog needs to restart the killed member if Orrery dies during the trial. It is stored in the lease file,
 * so it must not contain credentials.
 */
export type KilledMember = {
  panelPid: number;
  project: string;
  node: string;
  store: ReplicatedStore;
  restartsEmpty: boolean;
};

/** Environment variable that passes the user's login to the watchdog, as JSON. */
export const LOGIN_VARIABLE = 'ORRERY_WATCHDOG_LOGIN';

/**
 * How long to wait for the replicas to stop following the killed leader. Longer than Sentinel's TILT mode, a protective
 * state in which it performs no failovers.
 */
export const DETACH_TIMEOUT_MS = 45_000;
const POLL_MS = 500;
/**
 * How long Sentinel gets to reconfigure the replicas by itself before a failover is forced. Also the interval between
 * forced attempts.
 */
const FORCE_INTERVAL_MS = 3_000;

/**
 * Waits until no member replicates from `killed`. Forces a failover if the store still has no leader. Returns the
 * members that still replicate from `killed` at the timeout.
 */
export async function detachFollowers(
  stores: ProjectStores,
  store: ReplicatedStore,
  killed: string,
): Promise<string[]> {
  const untilMs = Date.now() + DETACH_TIMEOUT_MS;
  let forceAtMs = Date.now() + FORCE_INTERVAL_MS;
  for (;;) {
    const members = await readRoles(stores, store);
    const followers = followersOf(members, killed);
    if (followers.length === 0 || Date.now() >= untilMs) return followers;
    if (leadersIn(members).length === 0 && Date.now() >= forceAtMs) {
      forceAtMs = Date.now() + FORCE_INTERVAL_MS;
      // Ignore errors and retry later. Sentinel rejects a forced failover while another is in progress or no replica is
      // suitable.
      await (
        await stores.observer(store)
      )
        .call('forceFailover', { target: stores.target(store) })
        .catch(() => undefined);
    }
    await delay(POLL_MS);
  }
}

/**
 * Called by the watchdog if the panel dies during a failover trial. Restarts the killed member, unless that would erase
 * the data on its replicas.
 */
export async function restartAbandoned(engine: ContainerEngine, killed: KilledMember): Promise<void> {
  const { project, node, store } = killed;
  const listed = withoutReplaced((await engine.projects?.containers(project)) ?? []);
  const names = nodeNames(listed);
  const containers = listed.map((container) => ({ node: names.get(container.id) ?? '', container }));
  const stopped = containers.find((entry) => entry.node === node && entry.container.state === 'exited');
  // If no container is running, the user has stopped the project, so leave the member stopped.
  if (stopped === undefined || !listed.some(({ state }) => state === 'running')) return;
  if (killed.restartsEmpty) {
    const endpoints = [...store.members, ...store.monitors];
    const listeningPorts = (owner: string) => endpoints.flatMap((entry) => (entry.node === owner ? entry.port : []));
    const stores = new ProjectStores({
      project: { name: project },
      engine,
      containers,
      taps: { listeningPorts, ignoreAddresses() {} },
    });
    try {
      // Run detection to recover the credentials, which are not stored in the lease.
      await stores.detect({
        includeSingle: true,
        login: JSON.parse(process.env[LOGIN_VARIABLE] ?? '{}') as GivenLogins,
      });
      if ((await detachFollowers(stores, store, node)).length > 0) return;
    } finally {
      await stores.close();
    }
  }
  if (engine.projects !== undefined)
    await hooksOfProject({ engine, docker: engine.projects }, project).act(node, stopped.container, 'start');
}
