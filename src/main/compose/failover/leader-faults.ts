/**
 * Kills, pauses or isolates a store's leader during a failover trial, in which `client-1` and `client-2` write to the
 * store. Each fault ends by itself if Orrery dies: a watchdog process restarts a killed leader, and the other faults
 * expire.
 */
import { randomBytes } from 'node:crypto';
import { OrreryError } from '#protocol/errors.ts';
import type { TapFault } from '#protocol/tap.ts';
import { nodesOfStore } from '#core/compose/failover/choose-store.ts';
import type { FailoverFault } from '#core/compose/failover/report.ts';
import { settleAll } from '../../shared/engine/concurrency.ts';
import { DETACH_TIMEOUT_MS, detachFollowers, LOGIN_VARIABLE, type KilledMember } from './restart-member.ts';
import type { StoreUnderTest } from './store-under-test.ts';

export type LeaderFault = {
  /** The nodes and clients that the fault killed, paused or cut off. */
  affected: string[];
  /**
   * `startMs`: when the fault was requested. `inForceMs`: the time from which it was certainly active. Both are in
   * milliseconds since the epoch.
   */
  startMs: number;
  inForceMs: number;
  /** The fault's id in the list of active faults; null for a kill, which is not listed. */
  id: string | null;
  /** Undoes the fault. Resolves with a warning if that was not possible. */
  heal(): Promise<string | null>;
};

/** `forMs`: the longest that the fault may last. `restartsEmpty`: the leader loses its data when it restarts. */
type LeaderFaultOptions = { leader: string; forMs: number; restartsEmpty: boolean };

export const LEADER_FAULTS: Record<
  FailoverFault,
  (test: StoreUnderTest, options: LeaderFaultOptions) => Promise<LeaderFault>
> = {
  kill,
  pause,
  partition,
};

async function kill(test: StoreUnderTest, { leader, forMs, restartsEmpty }: LeaderFaultOptions): Promise<LeaderFault> {
  const { session, panel, leases, home, store, login } = test;
  const lease = `kill-${randomBytes(3).toString('hex')}`;
  const killed: KilledMember = {
    panelPid: process.pid,
    project: session.project.name,
    node: leader,
    store,
    restartsEmpty,
  };
  await leases.hold(lease, { engine: 'docker', home, nodes: [], killed }, { [LOGIN_VARIABLE]: JSON.stringify(login) });
  leases.setEnd(lease, Date.now() + forMs + 2 * DETACH_TIMEOUT_MS);

  /**
   * Restarts the killed leader, unless it would restart without its data and wipe the replicas that still follow it. If
   * this function rejects, the lease is kept, so that the watchdog can retry the restart.
   */
  async function heal(isKillConfirmed = true): Promise<string | null> {
    await session.refresh();
    const isDown = session.find(leader)?.state === 'exited';
    const stillFollowing = isDown && restartsEmpty ? await detachFollowers(session.stores, store, leader) : [];
    const wouldWipeReplicas = stillFollowing.length > 0;
    const [outcome] = isDown && !wouldWipeReplicas ? await panel.call('nodes.respawn', { nodes: [leader] }) : [];
    // Keep the watchdog's lease if the kill request failed and the leader is still up. A request that timed out may
    // still kill the leader later, and the watchdog must then restart it.
    if (isDown || isKillConfirmed) leases.release(lease);
    if (wouldWipeReplicas)
      return `${leader} was left stopped: it has no persistence, and would wipe the replicas that still follow it (${stillFollowing.join(', ')}). Promote a replica and point Sentinel at it before you start ${leader}.`;
    return outcome?.ok === false ? `${leader} could not be started again: ${outcome.error}` : null;
  }

  const startMs = Date.now();
  await panel.call('faults.inject', { kind: 'kill', nodes: [leader] }).catch(async (error: unknown) => {
    await heal(false);
    throw error;
  });
  return { affected: [leader], startMs, inForceMs: Date.now(), id: null, heal: () => heal() };
}

async function pause({ panel }: StoreUnderTest, { leader, forMs }: LeaderFaultOptions): Promise<LeaderFault> {
  const startMs = Date.now();
  const { fault: id } = await panel.call('faults.inject', { kind: 'pause', nodes: [leader], forMs });

  return { affected: [leader], startMs, inForceMs: Date.now(), id, heal: () => healListed(panel, id) };
}

/**
 * Creates a partition with the leader and `client-1` on one side, and all other containers and `client-2` on the other.
 */
async function partition(test: StoreUnderTest, { leader, forMs }: LeaderFaultOptions): Promise<LeaderFault> {
  const { session, panel, store, writers } = test;
  // Several containers can share one network namespace. A network fault must target the container that owns the
  // namespace.
  const ownerOf = (node: string) => session.stores.networkOwner(node);
  const isolated = ownerOf(leader);
  const storeOwners = new Set(nodesOfStore(store).map(ownerOf));
  const taps = await startedTaps(test, storeOwners);
  // A partition fault affects only nodes, not the two clients. So add tap rules that cut off each store node from the
  // client on the other side.
  const rules = [...taps].flatMap(([node, tap]) => {
    const oppositeClient = node === isolated ? 'client-2' : 'client-1';
    const peers = writers[oppositeClient].addresses;
    const blockedDirections = storeOwners.has(node) ? (['in', 'out'] as const) : [];
    return blockedDirections.map((direction) => {
      const rule: TapFault = {
        id: `store-client/${direction}`,
        direction,
        peers,
        effects: [{ kind: 'loss', share: 1 }],
        forMs,
      };
      return { tap, rule };
    });
  });
  const sideB = [...taps.keys()].filter((node) => node !== isolated);
  const startMs = Date.now();
  const injecting = panel.call('faults.inject', { kind: 'partition', sideA: [isolated], sideB, oneWay: false, forMs });

  async function heal(): Promise<string | null> {
    const injected = await injecting.catch(() => null);
    // Ignore failures: if a tap has exited, its rules are gone too.
    const healingClients = Promise.allSettled(rules.map(async ({ tap, rule }) => tap.heal(rule.id)));
    return Promise.all([injected && healListed(panel, injected.fault), healingClients]).then(([warning]) => warning);
  }

  try {
    const applying = settleAll(rules.map(async ({ tap, rule }) => tap.apply(rule)));
    await settleAll([injecting, applying]);
    const { fault: id, measured } = await injecting;
    const hasDroppedPackets = measured.some(
      ({ phase, measures }) => phase === 'during' && measures.some(({ ok }) => ok === true),
    );
    if (!hasDroppedPackets)
      throw new OrreryError('fault-not-seen', { reason: `no packet between ${leader} and the others was dropped` });
    const isolatedNodes = session.containers.flatMap(({ node }) => (ownerOf(node) === isolated ? node : []));

    return { affected: [...isolatedNodes, 'client-1'], startMs, inForceMs: Date.now(), id, heal };
  } catch (error) {
    await heal();
    throw error;
  }
}

/** Returns each node's running tap (the sidecar that injects network faults). Throws if a `required` node has none. */
async function startedTaps({ session }: StoreUnderTest, required: ReadonlySet<string>) {
  const entries = session.containers.map(async ({ node }) => {
    const tap = await session.taps
      .tapOf(node)
      ?.catch((error: unknown) => (required.has(node) ? Promise.reject(error) : null));
    if (!tap && required.has(node)) throw new OrreryError('container-gone', { container: node });
    return tap ? [[node, tap] as const] : [];
  });
  return new Map((await Promise.all(entries)).flat());
}

/** Heals the fault if it is still active. Resolves with a warning if that failed; otherwise null. */
async function healListed(panel: StoreUnderTest['panel'], id: string): Promise<string | null> {
  if (!(await panel.call('faults.list', undefined)).some(({ fault }) => fault === id)) return null;
  const { healed } = await panel.call('faults.heal', { fault: id });
  return healed.some(({ reason }) => reason === 'failed')
    ? `The fault ${id} could not be healed. It expires by itself.`
    : null;
}
