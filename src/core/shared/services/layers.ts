/**
 * Arranges a project's services in layers, with callers before the services that they call. Services with similar names
 * form a family and share a layer. A family's layer is the length of the longest call path to it. Where traffic gives
 * no order, the service's name decides (see `TIERS`).
 */

/**
 * Patterns for common service names, ordered from user-facing to storage. The name decides the layer when a service has
 * no traffic, or when calls go both ways (datanodes report to a head node, which also calls them).
 */
const TIERS: readonly RegExp[] = [
  /client|user|visitor|load|browser|test/,
  /front|web|ui|nginx|proxy|gateway|balanc|haproxy|traefik|lb\b/,
  /head|master|leader|manager|coordinator|controller|name-?node|api|app|back|server|service/,
  /worker|slave|data-?node|node|replica|member|agent/,
  /db|database|postgres|mysql|maria|mongo|redis|cache|store|storage|queue|rabbit|kafka|broker|minio|etcd/,
];
const UNKNOWN_TIER = 2;
/**
 * Prefix that marks a group of services as a replicated store. It cannot collide with a service name, because those
 * contain no colon.
 */
const STORE_PREFIX = 'store:';

type Call = { from: string; to: string };

const tierOf = (service: string): number | null => {
  if (service.startsWith(STORE_PREFIX)) return TIERS.length - 1;
  const name = service.toLowerCase();
  // The first matching pattern wins. For example, `headnode` contains both `head` and `node`, and counts as a
  // coordinator.
  const index = TIERS.findIndex((tier) => tier.test(name));
  return index === -1 ? null : index;
};

const withoutNumbers = (service: string): string => service.replace(/\d+/g, '#');

/**
 * Returns the name of the service's family. A family is a group of services whose names differ only in a number
 * (`node1`, `node2`) or a final letter (`redis-a`, `redis-b`).
 */
export const familyOf = (service: string): string => withoutNumbers(service).replace(/([-_.])[a-z]$/i, '$1#');

/** The services that `start` calls, directly or through others. */
function downstreamOf(start: string, calls: readonly Call[]): Set<string> {
  const reached = new Set(calls.filter(({ from }) => from === start).map(({ to }) => to));
  // Iterating a Set also visits the entries that are added meanwhile.
  for (const caller of reached) for (const { from, to } of calls) if (from === caller) reached.add(to);
  return reached;
}

/**
 * Whether one of the services calls another, directly or indirectly, without being called back, as in a chain from
 * `service-a` to `service-b`.
 */
function isChain(services: readonly string[], calls: readonly Call[]): boolean {
  const downstream = new Map(services.map((service) => [service, downstreamOf(service, calls)]));
  const reaches = (from: string, to: string): boolean => downstream.get(from)?.has(to) ?? false;
  return services.some((a) => services.some((b) => reaches(a, b) && !reaches(b, a)));
}

/**
 * The layer of each service. The first layer is 0, no layer is empty, and a family or a store shares one layer.
 * @param calls a caller that is not in `services` represents external clients
 * @param stores the services of each replicated store
 */
export function layersOf(
  services: readonly string[],
  calls: readonly Call[],
  stores: readonly (readonly string[])[] = [],
): ReadonlyMap<string, number> {
  const families = new Map<string, string>();
  // Services with similar names normally share a layer, as one family. Split the family if its members form a call
  // chain, as when `service-a` calls `service-b`.
  for (const [family, members] of Map.groupBy(new Set(services), familyOf)) {
    const arePeers = !isChain(members, calls);
    for (const service of members) families.set(service, arePeers ? family : withoutNumbers(service));
  }
  for (const [index, members] of stores.entries())
    for (const service of members) families.set(service, `${STORE_PREFIX}${index}`);
  const familyIn = (service: string): string => families.get(service) ?? service;
  const familyCalls = calls.map(({ from, to }) => ({ from: familyIn(from), to: familyIn(to) }));
  const layers = layersOfFamilies(new Set(families.values()), familyCalls);
  return new Map(services.map((service) => [service, layers.get(familyIn(service)) ?? 0]));
}

function layersOfFamilies(families: ReadonlySet<string>, calls: readonly Call[]): ReadonlyMap<string, number> {
  const callees = new Map([...families].map((name) => [name, new Set<string>()]));
  const callPairs = new Set(calls.map(({ from, to }) => `${from} ${to}`));
  for (const call of calls) {
    if (call.from === call.to || !families.has(call.from) || !families.has(call.to)) continue;
    const isMutual = callPairs.has(`${call.to} ${call.from}`);
    const ordered = orient(call, isMutual);
    if (ordered !== null) callees.get(ordered.from)?.add(ordered.to);
  }
  // The order in which families are visited decides where cycles are broken. Start with those that external clients
  // call, and sort the rest by tier.
  const entryPoints = new Set(calls.flatMap(({ from, to }) => (families.has(from) ? [] : [to])));
  const visitOrder = (name: string) => (entryPoints.has(name) ? -1 : (tierOf(name) ?? UNKNOWN_TIER));
  const names = [...families].sort(
    (a, b) => visitOrder(a) - visitOrder(b) || a.localeCompare(b, 'en', { numeric: true }),
  );
  const depths = depthsOf(names, callees);
  const linked = new Set(
    [...callees].flatMap(([name, downstream]) => (downstream.size === 0 ? [] : [name, ...downstream])),
  );
  // A service without traffic is placed by its name alone, but no deeper than the last layer that has traffic.
  const deepest = linked.size === 0 ? Infinity : Math.max(...depths.values());
  for (const name of names) if (!linked.has(name)) depths.set(name, Math.min(deepest, tierOf(name) ?? UNKNOWN_TIER));
  return compact(depths);
}

/**
 * Turns a call into an edge that points from the earlier layer to the later one. For example, a call from a worker to
 * its master is reversed. Returns null if the services call each other and their names suggest no order.
 */
function orient({ from, to }: Call, isMutual: boolean): Call | null {
  const callerTier = tierOf(from);
  const calleeTier = tierOf(to);
  if (callerTier === null || calleeTier === null || callerTier === calleeTier) return isMutual ? null : { from, to };
  // Reverse a call to an earlier tier, such as from a worker to its master. Do not reverse a call to a client (tier 0),
  // unless the client also calls this service.
  const reportsBack = calleeTier < callerTier && (calleeTier !== 0 || isMutual);
  return reportsBack ? { from: to, to: from } : { from, to };
}

/** Longest-path layering. Cycles are broken by ignoring the back edges of a depth-first search. */
function depthsOf(names: readonly string[], callees: ReadonlyMap<string, ReadonlySet<string>>): Map<string, number> {
  const entered = new Set<string>();
  const done = new Map<string, string[]>();
  const visit = (name: string): void => {
    entered.add(name);
    const downstream = [...(callees.get(name) ?? [])].filter((next) => {
      if (!entered.has(next)) visit(next);
      // Drop a call that closes a cycle. Its callee was entered but is not done yet.
      return done.has(next);
    });
    done.set(name, downstream);
  };
  for (const name of names) if (!entered.has(name)) visit(name);
  const depths = new Map(names.map((name) => [name, 0]));
  // A search finishes callees before their callers. So in reverse order, every caller comes before its callees.
  for (const [name, downstream] of [...done].reverse())
    for (const next of downstream) depths.set(next, Math.max(depths.get(next) ?? 0, (depths.get(name) ?? 0) + 1));
  return depths;
}

/** Renumbers the layers so that none is empty. */
function compact(depths: ReadonlyMap<string, number>): Map<string, number> {
  const used = [...new Set(depths.values())].sort((a, b) => a - b);
  return new Map([...depths].map(([name, depth]) => [name, used.indexOf(depth)]));
}
