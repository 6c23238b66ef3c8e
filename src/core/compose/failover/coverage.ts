/** Compares what a failover test covers with the user's project, so that nothing is left out silently. */
import { nodesOfStore } from './choose-store.ts';
import type { Detection, ReplicatedStore, SkippedServers } from './store.ts';

export type ContainerFacts = {
  node: string;
  service: string;
  state: string;
  image: string;
  command: readonly string[];
  /** The proxy that the container runs, such as `HAProxy`. */
  proxy: string | null;
};

/** `downPeers`: the endpoints that the failover manager knows, but sees as down. */
export type TestScope = {
  store: ReplicatedStore;
  detection: Detection;
  downPeers: readonly string[];
  containers: readonly ContainerFacts[];
};

const SKIPPED: Record<SkippedServers['cause'], string> = {
  single: 'no replica',
  denied: 'no password was accepted',
  unsupported: 'not supported',
  starting: 'no response',
};

const listOf = (containers: readonly ContainerFacts[]): string => containers.map(({ node }) => node).join(', ');

/** Members often differ only in their own name, which is left out. */
const commandOf = ({ command, service }: ContainerFacts): string => command.join(' ').replaceAll(service, '');

/**
 * Names the stopped or paused containers that are evidently members; null if there are none. Such a container cannot be
 * asked. It counts if it has a member's image, and either a member's command or the failover manager misses a peer.
 * @param isChosen the user chose the store, so a container with the same command may belong to another one
 */
export function missingMembers({ store, downPeers, containers }: TestScope, isChosen: boolean): string | null {
  const members = containers.filter(({ node }) => nodesOfStore(store).includes(node));
  const isLike = (absent: ContainerFacts, member: ContainerFacts): boolean =>
    absent.image === member.image &&
    (downPeers.length > 0 ||
      absent.service === member.service ||
      (!isChosen && commandOf(absent) === commandOf(member)));
  const missing = containers.filter(
    (container) => container.state !== 'running' && members.some((member) => isLike(container, member)),
  );
  if (missing.length === 0) return null;
  const evidence =
    downPeers.length > 0 ? `Sentinel sees ${downPeers.join(', ')} as down` : 'it is set up like a member';
  return `${listOf(missing)} is stopped or paused, and ${evidence}. Start it, or remove its container to test the cluster without it`;
}

/** Names the stores, servers and proxies that the test leaves out. */
export function scopeNotes({ store, detection, downPeers, containers }: TestScope): string[] {
  const otherStores = detection.stores.filter(({ id }) => id !== store.id);
  const servers = [...detection.stores.flatMap(nodesOfStore), ...detection.skipped.flatMap(({ nodes }) => nodes)];
  const others = containers.filter(({ node }) => !servers.includes(node));
  const absent = others.filter(({ state }) => state !== 'running');
  const proxies = others.flatMap(({ node, proxy }) => (proxy === null ? [] : `${node} (${proxy})`));
  const untested = [
    ...otherStores.map((other) => `${other.product} in ${nodesOfStore(other).join(', ')} (--service ${other.id})`),
    ...detection.skipped.map(({ product, nodes, cause }) => `${product} in ${nodes.join(', ')} (${SKIPPED[cause]})`),
    ...(absent.length > 0 ? [`${listOf(absent)} (not running)`] : []),
    ...(downPeers.length > 0 ? [`${downPeers.join(', ')} (down, according to Sentinel)`] : []),
  ];
  const bypassed =
    proxies.length > 0
      ? `not through ${proxies.join(' or ')}. A proxy can lengthen the outage, or keep sending writes to the old leader.`
      : 'so a proxy in front of them, if the project has one, was not tested.';
  return [
    ...(untested.length > 0 ? [`Not tested: ${untested.join('; ')}.`] : []),
    ...(others.length > absent.length ? [`The clients connect to the members directly, ${bypassed}`] : []),
  ];
}

/** Says how a kill that lost nothing was milder than a real crash. */
export function faultNotes({ restartsEmpty, restart }: { restartsEmpty: boolean; restart: string }): string[] {
  if (restartsEmpty)
    return [
      'The killed primary may have no persistence, so Orrery restarted it only after its replicas had left it. An earlier restart would wipe them.',
    ];
  return [
    'A kill is not a power loss: data that was written but not yet synced to disk survives it.',
    ...(restart === 'no'
      ? []
      : [`The killed member stayed down. After a real crash, restart: ${restart} starts it at once.`]),
  ];
}
