/**
 * Finds the store to test in a project that may still be starting. Repeats the detection until the startup grace period
 * is over, waits for the store to become healthy, and detects once more to confirm that its members have not changed.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import { chooseStore, nodesOfStore, type StoreChoice } from '#core/compose/failover/choose-store.ts';
import { mentionsPatroni, type GivenLogins } from '#core/compose/failover/launch.ts';
import { postgresManagerIn } from '#core/compose/failover/programs.ts';
import type { Detection, ReplicatedStore } from '#core/compose/failover/store.ts';
import type { ProjectSession } from '../project/project-session.ts';
import { waitUntilHealthy, type Health } from './cluster-health.ts';
import type { FailoverHost } from './store-under-test.ts';

const RETRY_MS = 1_000;
/**
 * Startup grace period, measured from the start of the project's newest container. During it, missing or incomplete
 * servers are not an error, and detection is retried.
 */
const STARTUP_GRACE_MS = 30_000;
/** The startup grace period if no database program is running in the project at all. */
const NO_DATABASE_GRACE_MS = 15_000;
/** The startup grace period if servers are running but do not respond or have not joined a cluster. */
const UNRESPONSIVE_GRACE_MS = 90_000;
/** Timeout for a cluster to become healthy once all of its members have been found. */
const HEALTHY_TIMEOUT_MS = 60_000;
/** Overall timeout of the search, in case the detected members keep changing. */
const SEARCH_TIMEOUT_MS = 300_000;

/**
 * Calls `onFound` when a store has been detected and the wait for its health begins. The result's `health` has a
 * `problem` if the store did not become healthy.
 */
export async function findStore(
  { session, signal }: FailoverHost,
  { service, login }: { service: string | undefined; login: GivenLogins },
  onFound: () => void,
): Promise<{ store: ReplicatedStore; health: Health; detection: Detection }> {
  const choice: StoreChoice = {
    project: session.project.name,
    service: service === undefined ? null : { name: service, nodes: nodesNamed(session, service) },
    hasGivenPassword: (login.password ?? login.sentinel?.password) !== undefined,
  };
  const startedAtMs = Date.now();
  /** The store that the previous pass detected, with its health at the end of the wait. */
  let candidate: { store: ReplicatedStore; health: Health } | null = null;
  // Wait for the taps (the packet-capture sidecars), because detection needs the listening ports that they report.
  await session.taps.waitUntilStarted(signal);
  for (;;) {
    signal.throwIfAborted();
    const detection = await session.stores.detect({ login, includeSingle: true });
    const store = chooseStore(detection, { ...choice, expectsPatroni: await expectsPatroni(session, detection) });
    // The project's age is the time since its newest container started, but at least the time spent searching. Without
    // that minimum, a container that keeps restarting could extend the grace period forever.
    const searchedMs = Date.now() - startedAtMs;
    const containerAgesMs = session.containers.map(({ container }) => Date.now() - container.startedAtMs);
    const projectAgeMs = Math.max(searchedMs, Math.min(...containerAgesMs));
    if (projectAgeMs < startupGraceMs(detection, store, service === undefined ? session.containers.length : 0)) {
      await delay(RETRY_MS, undefined, { signal });
      continue;
    }
    if (store instanceof OrreryError) throw store;
    // Members may have joined during the wait, so accept the store only if a new detection finds it unchanged.
    if (candidate !== null && JSON.stringify(store) === JSON.stringify(candidate.store))
      return { ...candidate, detection };
    if (Date.now() - startedAtMs > SEARCH_TIMEOUT_MS)
      throw new OrreryError('store-not-ready', { reason: 'its members keep changing' });
    onFound();
    candidate = { store, health: await waitUntilHealthy(session.stores, store, HEALTHY_TIMEOUT_MS, signal) };
  }
}

/** Whether any container, running or not, is meant for Patroni. This matters only if there is an etcd to mistake for it. */
async function expectsPatroni({ containers, stores }: ProjectSession, detection: Detection): Promise<boolean> {
  if (![...detection.stores, ...detection.skipped].some(({ product }) => product === 'etcd')) return false;
  const matches = containers.map(
    async ({ node }) =>
      postgresManagerIn(await stores.processesOf(node)) === 'Patroni' ||
      (await stores.launchOf(node, { readsSecrets: false }).then(mentionsPatroni, () => false)),
  );
  return (await Promise.all(matches)).includes(true);
}

/**
 * Returns how long after the project's start to keep retrying, given this detection result. During that time, servers
 * may be missing only because they are still starting. `containers` is the number that the choice depends on.
 */
function startupGraceMs({ skipped }: Detection, chosen: ReplicatedStore | OrreryError, containers: number): number {
  if (chosen instanceof OrreryError) {
    // Waiting cannot fix these errors.
    if (chosen.code === 'bad-usage' || chosen.code === 'store-unsupported') return 0;
    if (chosen.code === 'store-not-ready') return UNRESPONSIVE_GRACE_MS;
    return skipped.length === 0 ? NO_DATABASE_GRACE_MS : STARTUP_GRACE_MS;
  }
  // An etcd is ready early, and may only hold the leader lock of a database whose start script is still waiting for it.
  const mayServeAnother = chosen.system === 'etcd' && containers > nodesOfStore(chosen).length;
  const mayGrow = mayServeAnother || skipped.some(({ cause }) => cause === 'starting');
  // The `monitors` of a Redis store are its Sentinels. With fewer than the usual three, more may still be starting.
  const lacksSentinels = chosen.system === 'redis' && chosen.monitors.length < 3;
  // A store's `manager`, such as Sentinel, elects its leaders. A missing manager may still be starting.
  return mayGrow || lacksSentinels || chosen.manager === null ? STARTUP_GRACE_MS : 0;
}

/** Returns the nodes whose node, service or container name is `name`. Throws `bad-usage` if there are none. */
function nodesNamed({ containers, project }: ProjectSession, name: string): string[] {
  const isNamed = (text: string) => text.toLowerCase() === name.trim().toLowerCase();
  const nodes = containers.flatMap(({ node, container }) =>
    [node, container.service, container.containerName].some(isNamed) ? node : [],
  );
  if (nodes.length > 0) return nodes;
  const services = [...new Set(containers.map(({ container }) => container.service))].sort().join(', ');
  throw new OrreryError('bad-usage', {
    reason: `${project.name} has no service ${name}; its services are ${services}`,
  });
}
