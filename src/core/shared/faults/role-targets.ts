/**
 * Resolves role names, such as `leader`, to the members of a replicated store that currently have that role. In a
 * project with several stores, a suffix selects the store by system or member name: `leader.etcd`, `leader.pg-a`.
 */
import { OrreryError } from '#protocol/errors.ts';
import type { FaultSpec } from './fault.ts';
import type { ClusterSnapshot } from '../state/cluster-snapshot.ts';
import type { ReplicatedStore, StoreSystem } from '../state/replicated-store.ts';

export type StoresSnapshot = Pick<ClusterSnapshot, 'nodes' | 'project' | 'replicatedStores'>;

/** Each store's leader before the latest fault on that store, by store id. Only scenarios track this. */
export type OldLeaders = ReadonlyMap<string, string>;

const ROLE_TARGET = /^(leader|old-leader|followers?)(?:\.([\w-]+))?$/i;
/** The name `rest` in a fault selects all running nodes that the fault does not name explicitly. */
const REST = 'rest';

export const isRoleName = (name: string): boolean => ROLE_TARGET.test(name);

/**
 * Whether a name is a node or service name rather than a role. A service named `leader` takes precedence over the role.
 */
export const isLiteralName = ({ project, nodes }: StoresSnapshot, name: string): boolean =>
  project === null || nodes.some(({ node, service }) => node === name || service?.service === name);

/** The error for a role that no node has at the moment. */
export const unresolved = (reason: string): OrreryError => new OrreryError('role-unresolved', { reason });

/**
 * Returns the store that `selector` names by system, product or member. Without a selector, returns the project's only
 * store. Throws `role-unresolved` if none or several match.
 */
export function selectStore(
  snapshot: StoresSnapshot,
  selector: string | undefined,
  system?: StoreSystem,
): ReplicatedStore {
  const stores = (snapshot.replicatedStores ?? []).filter((store) => store.system === (system ?? store.system));
  const namesOf = (store: ReplicatedStore) => [store.system, store.product, ...store.members.map(({ node }) => node)];
  // Patroni uses etcd only for its leader lock. In a project with Patroni, skip etcd unless the selector names it.
  const hasPatroni = stores.some(({ manager }) => manager === 'Patroni');
  const [store, ...others] = stores.filter((candidate) =>
    selector === undefined
      ? !(hasPatroni && candidate.system === 'etcd')
      : namesOf(candidate).some((name) => name.toLowerCase() === selector.toLowerCase()),
  );
  if (store === undefined) {
    const which = selector ?? system;
    throw unresolved(`No replicated store${which === undefined ? '' : ` for ${which}`} has been detected`);
  }
  if (others.length === 0) return store;
  const choices = [store, ...others].map(({ id }) => `leader.${id}`).join(' or ');
  throw unresolved(`The project has several replicated stores; name one by a member, as in ${choices}`);
}

const isRunning = ({ nodes }: StoresSnapshot, name: string): boolean =>
  nodes.some(({ node, engineState }) => node === name && engineState === 'running');

/**
 * Returns the running leaders, most recently elected first. A leader that was killed or paused since the last role poll
 * is left out.
 */
export const activeLeaders = (snapshot: StoresSnapshot, store: ReplicatedStore): string[] =>
  store.leaders.filter((node) => isRunning(snapshot, node));

type RoleOptions = { system?: StoreSystem; oldLeaders?: OldLeaders | undefined };

/** The store and members that a role name stands for; null for any other name. Throws `role-unresolved`. */
export function resolveRole(
  snapshot: StoresSnapshot,
  name: string,
  { system, oldLeaders }: RoleOptions = {},
): { store: ReplicatedStore; role: string; nodes: string[] } | null {
  const [, typedRole, selector] = ROLE_TARGET.exec(name) ?? [];
  if (typedRole === undefined || isLiteralName(snapshot, name)) return null;
  const role = typedRole.toLowerCase();
  const store = selectStore(snapshot, selector, system);
  if (role === 'old-leader') return { store, role, nodes: [oldLeaderOf(store, oldLeaders)] };
  const followers = store.members.filter((member) => member.role === 'follower' && isRunning(snapshot, member.node));
  const candidates = role === 'leader' ? activeLeaders(snapshot, store) : followers.map(({ node }) => node);
  if (candidates.length === 0) throw unresolved(`${store.product} has no ${role} at the moment`);
  return { store, role, nodes: role === 'followers' ? candidates : candidates.slice(0, 1) };
}

export function oldLeaderOf(store: ReplicatedStore, oldLeaders: OldLeaders | undefined): string {
  const node = oldLeaders?.get(store.id);
  if (node === undefined) throw unresolved(`${store.product} has no old leader: that needs an earlier fault step`);
  return node;
}

/** Replaces role names by node names. Throws `role-unresolved`. */
export const resolveNames = (snapshot: StoresSnapshot, names: readonly string[], oldLeaders?: OldLeaders): string[] => [
  ...new Set(names.flatMap((name) => resolveRole(snapshot, name, { oldLeaders })?.nodes ?? name)),
];

/** Replaces role names and `rest` in a fault by node names. Throws `role-unresolved`. */
export function resolveFault(snapshot: StoresSnapshot, spec: FaultSpec, oldLeaders?: OldLeaders): FaultSpec {
  const named = new Set<string>();
  const withRoles = mapNodeLists(spec, (names) => {
    const nodes = resolveNames(snapshot, names, oldLeaders);
    for (const node of nodes) named.add(node);
    return nodes;
  });
  if (isLiteralName(snapshot, REST)) return withRoles;
  const rest = snapshot.nodes
    .filter(({ node, engineState }) => !named.has(node) && (engineState === 'running' || engineState === 'paused'))
    .map(({ node }) => node);
  return mapNodeLists(withRoles, (names) => names.flatMap((name) => (name === REST ? rest : name)));
}

function mapNodeLists(spec: FaultSpec, map: (names: readonly string[]) => string[]): FaultSpec {
  if (spec.kind === 'partition') return { ...spec, sideA: map(spec.sideA), sideB: map(spec.sideB) };
  if (spec.kind === 'link') return { ...spec, from: map(spec.from), to: spec.to === 'all' ? 'all' : map(spec.to) };
  return { ...spec, nodes: map(spec.nodes) };
}
