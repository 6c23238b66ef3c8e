/** Chooses the store to test, or explains why there is none. */
import { OrreryError } from '#protocol/errors.ts';
import { STORE_PROGRAMS } from './programs.ts';
import { SENTINEL, type Detection, type ReplicatedStore, type SkippedServers } from './store.ts';

export type StoreChoice = {
  project: string;
  /** The value of the `--service` option and the nodes that it selects. Null if the option was not given. */
  service: { name: string; nodes: readonly string[] } | null;
  hasGivenPassword: boolean;
  /** Whether a container runs Patroni or is set up to, even if no PostgreSQL server was found. */
  expectsPatroni?: boolean;
};

export const nodesOfStore = ({ members, monitors }: ReplicatedStore): string[] => [
  ...new Set([...members, ...monitors].map(({ node }) => node)),
];

/**
 * Returns the replicated store to test. If there is not exactly one usable store, returns an error instead of throwing,
 * because the caller retries while the project is starting. A store that could not be detected, or only in part, is an
 * error too: testing what remains would give a verdict on another system than the user's.
 */
export function chooseStore(detection: Detection, choice: StoreChoice): ReplicatedStore | OrreryError {
  const { service } = choice;
  const isSelected = (nodes: readonly string[]) =>
    service === null || nodes.some((node) => service.nodes.includes(node));
  const selected = detection.stores.filter((store) => isSelected(nodesOfStore(store)));
  // Skip etcd if Patroni is present: it then only holds Patroni's leader lock, and is not the application's store.
  const hasPatroni =
    selected.some(({ manager }) => manager === 'Patroni') || (service === null && choice.expectsPatroni === true);
  const stores = selected.filter(({ system }) => !(hasPatroni && system === 'etcd'));
  const [store, another] = stores;
  if (another !== undefined) {
    const options = stores.map(({ id, product }) => `--service ${id} (${product})`).join(' or ');
    return new OrreryError('bad-usage', {
      reason: `${choice.project} has ${stores.length} replicated stores: choose ${options}`,
    });
  }
  const skipped = detection.skipped.filter(
    ({ nodes, product }) =>
      !(hasPatroni && product === 'etcd') &&
      // `--service` names a data server, so it does not select the Sentinels that its store lacks.
      (isSelected(nodes) || (product === SENTINEL && store?.system === 'redis' && store.monitors.length === 0)),
  );
  if (store === undefined) {
    const postgres = skipped.filter(({ product }) => product === STORE_PROGRAMS.postgres.product);
    if (!hasPatroni || postgres.length > 0) return explain(hasPatroni ? postgres : skipped, choice);
    const reason =
      'the project is set up for Patroni, but no PostgreSQL server is running. To test its etcd, name it with --service';
    return new OrreryError('store-not-ready', { reason });
  }
  const undetected = skipped.filter((servers) => mayBeReplicated(servers, skipped, store));
  if (undetected.length > 0) return explain(undetected, choice, service === null ? store : undefined);
  if (store.unknownPeers.length === 0) return store;
  const reason = `it announces ${store.unknownPeers.join(', ')}, where no server of this project responds. Members must be running, and reach each other at their container names or addresses`;
  return new OrreryError('store-not-ready', { reason });
}

/** The product under which a system's servers are listed until they respond. */
const familyOf = (product: string): string => (product === 'Valkey' || product === SENTINEL ? 'Redis' : product);

/** Whether skipped servers may be members of `store`, or of a second store that Orrery could test. */
function mayBeReplicated(servers: SkippedServers, all: readonly SkippedServers[], store: ReplicatedStore): boolean {
  const family = familyOf(servers.product);
  if (servers.cause === 'single') return false;
  if (family === familyOf(store.product)) return true;
  const relatives = new Set(all.flatMap(({ product, nodes }) => (familyOf(product) === family ? nodes : [])));
  return relatives.size > 1 && Object.values(STORE_PROGRAMS).some(({ product }) => product === family);
}

/**
 * Builds the error for the most actionable cause: a denied login, an unsupported setup, a start in progress, or no
 * replica. `usable` is a store that the user could test without these servers.
 */
function explain(
  skipped: readonly SkippedServers[],
  { project, service, hasGivenPassword }: StoreChoice,
  usable?: ReplicatedStore,
): OrreryError {
  const otherwise =
    usable === undefined || skipped.some(({ product }) => product === SENTINEL)
      ? ''
      : `; --service ${usable.id} tests ${usable.product} without it`;
  const dataServersFirst = skipped.toSorted((a, b) => Number(a.product === SENTINEL) - Number(b.product === SENTINEL));
  const [denied, unsupported, starting] = (['denied', 'unsupported', 'starting'] as const).map((cause) =>
    dataServersFirst.find((servers) => servers.cause === cause),
  );
  if (denied !== undefined) {
    const tried = hasGivenPassword ? 'the given password' : "any password in the containers' variables and commands";
    return new OrreryError('store-login-failed', {
      product: denied.product,
      nodes: denied.nodes.join(', '),
      tried: tried + otherwise,
    });
  }
  if (unsupported !== undefined) {
    const { product, reason, nodes } = unsupported;
    return new OrreryError('store-unsupported', {
      what: reason === undefined ? product : `${product} with ${reason}`,
      nodes: nodes.join(', ') + otherwise,
    });
  }
  if (starting !== undefined) {
    const reason = `${starting.product} in ${starting.nodes.join(', ')} does not respond to clients, or lacks the other members of its cluster${otherwise}`;
    return new OrreryError('store-not-ready', { reason });
  }
  const singles = skipped.map(
    ({ product, nodes }) => `${product} in ${nodes.join(', ')} is a single server without a running replica`,
  );
  const noDatabase =
    service === null ? 'no container runs a supported database' : `${service.name} runs no supported database`;
  return new OrreryError('no-replicated-store', { project, reason: singles.join('; ') || noDatabase });
}
