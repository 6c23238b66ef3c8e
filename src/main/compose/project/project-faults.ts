/**
 * Injects faults into a Compose project: container faults through the engine, and network faults through each
 * container's tap (its network sidecar). Each fault gets a `FaultInjector`, which applies it, measures its effect and
 * undoes it.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { NodeOutcome } from '#contract/contract.ts';
import { tapRulesOf, evaluateTapRules, type Direction, type TapRule } from '#core/compose/project/tap-faults.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import { nodesOf } from '#core/shared/faults/fault-kinds.ts';
import { edgeName, type MessageFault } from '#core/shared/faults/fault-rules.ts';
import type { FaultInjector, FaultSite } from '#core/shared/faults/fault-kind.ts';
import type { Measure } from '#core/shared/faults/fault.ts';
import { measureLeftOut } from '#core/shared/faults/link-ends.ts';
import type { Actor } from '#core/shared/state/journal.ts';
import type { PanelClock } from '../../shared/panel-clock.ts';
import { settleAll } from '../../shared/engine/concurrency.ts';
import { endInjector } from '../../shared/faults/end-injector.ts';
import type { LeaseHolder } from '../../shared/faults/pause-lease.ts';
import { measurePauseState } from '../../shared/faults/verify-cleanup.ts';
import type { Journal } from '../../shared/store/journal.ts';
import type { ProjectSession } from './project-session.ts';
import { hasHooks, restartAfter, restartNode, restartWithNewAddress, restartWithout } from './staged-restart.ts';

export type ProjectFaultContext = {
  project: ProjectSession;
  journal: Journal;
  clock: PanelClock;
  home: string;
  leases: LeaseHolder;
  actor: Actor;
};

/**
 * How long to wait for traffic that confirms a network fault's effect. If none arrives, the effect is not evaluated.
 */
const TRAFFIC_LIMIT_MS = 3_000;
const POLL_MS = 100;
/** Once a fault rule has matched this many packets, its effect is evaluated without waiting for `TRAFFIC_LIMIT_MS`. */
const PACKETS_MIN = 5;
/**
 * A placeholder duration for fault rules that are computed only for inspection. Such rules are never applied, so any
 * value would do.
 */
const PLACEHOLDER_DURATION_MS = 1_000;
/** Longer than any usual `stop_grace_period`. */
const START_LEASE_MS = 600_000;

export function projectFaultSite(fault: string, context: ProjectFaultContext): FaultSite {
  const { project, actor } = context;
  return {
    end(nodes, how, { newAddress, without, downForMs, kills = false, probesHealth } = {}) {
      async function end(): Promise<NodeOutcome[]> {
        if (how !== 'restart') return project.act(nodes, how, actor);
        // The runtime completes a plain restart by itself, but not the hooks around it.
        const hooked = await nodesWithHooks(project, nodes);
        if (without)
          return withStartLease(fault, [...without, ...hooked], context, () =>
            restartWithout(project, nodes, without, actor, { kills }),
          );
        if (downForMs !== undefined)
          return withStartLease(fault, nodes, context, () => restartAfter(project, nodes, downForMs, actor, { kills }));
        if (!newAddress && hooked.length === 0) return project.act(nodes, how, actor, { kills });
        const restart = newAddress ? restartWithNewAddress : restartNode;
        return withStartLease(fault, nodes, context, () =>
          project.each(nodes, (node) => restart(project, node, actor, { kills })),
        );
      }
      const probe = async (node: string): Promise<boolean> =>
        (await project.docker.checkHealth(node, project.container(node).id).catch(() => false)) === true;
      return endInjector(nodes, how, { ...context, end, kills, ...(probesHealth && { probe }) });
    },
    freeze: (nodes) => pauseInjector(fault, nodes, context),
    injectNetworkFault: (spec) => new ConnectionInjector(fault, spec, context),
    injectDiskFault() {
      throw new OrreryError('bad-fault', { reason: 'disk faults are not supported for Compose projects' });
    },
  };
}

async function nodesWithHooks(project: ProjectSession, nodes: readonly string[]): Promise<string[]> {
  const isHooked = await Promise.all(nodes.map((node) => hasHooks(project, node)));
  return nodes.filter((_, index) => isHooked[index]);
}

/** Runs `work`, which stops the nodes and starts them again. A watchdog starts them if Orrery is killed meanwhile. */
async function withStartLease(
  fault: string,
  nodes: readonly string[],
  { project, home, leases, clock }: ProjectFaultContext,
  work: () => Promise<NodeOutcome[]>,
): Promise<NodeOutcome[]> {
  const containers = nodes.map((node) => project.container(node).id);
  const stopped = { panelPid: process.pid, project: project.composeName, containers };
  await leases.hold(fault, { engine: 'docker', home, nodes: [], stopped });
  leases.setEnd(fault, clock.nowMs() + START_LEASE_MS);
  return work().finally(() => leases.release(fault));
}

function pauseInjector(fault: string, nodes: readonly string[], context: ProjectFaultContext): FaultInjector {
  const { project, home, leases, actor } = context;
  const measurePaused = (asked: 0 | 1): Promise<Measure[]> =>
    Promise.resolve(nodes.map((node) => measurePauseState(node, project.container(node).state, asked)));
  async function act(action: 'pause' | 'unpause', targets: readonly string[]): Promise<void> {
    await settleAll(targets.map((node) => project.do(node, action, actor)));
    await project.refresh();
  }
  return {
    async before() {
      const containers = nodes.map((node) => project.container(node).id);
      await leases.hold(fault, { engine: 'docker', home, nodes: [], containers });
      return [];
    },
    async apply(endsAtMs) {
      leases.setEnd(fault, endsAtMs);
      await act('pause', nodes);
    },
    during: () => measurePaused(1),
    async lift() {
      await project.refresh();
      await act(
        'unpause',
        nodes.filter((node) => project.find(node)?.state === 'paused'),
      );
      leases.release(fault);
    },
    after: () => measurePaused(0),
    async renew(node) {
      await project.refresh();
      if (nodes.includes(node) && project.find(node)?.state === 'running') await act('pause', [node]);
    },
  };
}

class ConnectionInjector implements FaultInjector {
  readonly #fault: string;
  readonly #spec: MessageFault;
  readonly #context: ProjectFaultContext;
  /** All tap rules installed for this fault, including those on containers that have since stopped. */
  #installedRules: TapRule[] = [];
  /** The sender and receiver pairs on which no tap can apply the fault, although both containers are running. */
  #uncovered: Direction[] = [];

  constructor(fault: string, spec: MessageFault, context: ProjectFaultContext) {
    this.#fault = fault;
    this.#spec = spec;
    this.#context = context;
  }

  /** Rejects a fault that no tap can apply, then measures the normal round-trip times. */
  async before(): Promise<Measure[]> {
    const targets = nodesOf(this.#spec);
    this.#rejectPublishedPort(targets);
    const { rules, untapped } = this.#plan(PLACEHOLDER_DURATION_MS);
    for (const node of targets) {
      // A node that shares another container's network has no tap. The fault can reach the node only if the fault also
      // targets that other container.
      const owner = this.#networkOwner(node);
      if (owner === null) continue;
      const isCoveredByOwner = rules.length > 0 && targets.includes(owner);
      if (isCoveredByOwner) continue;
      const reason = `${node} shares the network of ${owner}; put the fault on ${owner}, which affects both`;
      throw new OrreryError('bad-fault', { reason });
    }
    if (rules.length === 0) {
      const reason = `no tap can reach ${untapped.map(edgeName).join(', ')}: both ends must be running, in a Docker network`;
      throw new OrreryError('bad-fault', { reason });
    }
    const { project } = this.#context;
    const ownsNetwork = (node: string) =>
      node === OUTSIDE || (project.find(node)?.state === 'running' && this.#networkOwner(node) === null);
    this.#uncovered = untapped.filter(({ from, to }) => ownsNetwork(from) && ownsNetwork(to));
    return [...(await this.#measureRoundTrips()), ...this.#measureLeftOut()];
  }

  /** A tap sees the container's port, so a fault on the host's port would affect nothing. */
  #rejectPublishedPort(targets: readonly string[]): void {
    const { project } = this.#context;
    const port = this.#port;
    if (port === undefined || project.taps.connections.some((connection) => connection.port === port)) return;
    const ports = targets.flatMap((node) =>
      (project.find(node)?.facts.ports ?? []).map((mapping) => ({ node, ...mapping })),
    );
    const published = ports.find(({ host }) => host === port);
    const isServed = targets.some((node) => project.taps.listeningPorts(node)?.includes(port));
    if (published === undefined || published.container === port || isServed) return;
    const reason = `${port} is a port of the host; name the container's port, as in ${published.node}:${published.container}`;
    throw new OrreryError('bad-fault', { reason });
  }

  get #port(): number | undefined {
    return this.#spec.kind === 'link' ? this.#spec.port : undefined;
  }

  #measureLeftOut(): Measure[] {
    return measureLeftOut(this.#spec, this.#context.project.taps.connections);
  }

  after(): Promise<Measure[]> {
    return this.#measureRoundTrips();
  }

  /**
   * Measures the median latency between the pairs of nodes that the fault targets. Pairs without a connection are
   * skipped.
   */
  #measureRoundTrips(): Promise<Measure[]> {
    const { connections } = this.#context.project.taps;
    const { rules } = this.#plan(PLACEHOLDER_DURATION_MS);
    const pairs = new Set(rules.flatMap(({ from, to }) => [edgeName({ from, to }), edgeName({ from: to, to: from })]));
    const used = Map.groupBy(
      connections.filter(
        (connection) => pairs.has(edgeName(connection)) && connection.port === (this.#port ?? connection.port),
      ),
      edgeName,
    );
    return Promise.resolve(
      [...used].map(([subject, [connection]]) => {
        return { subject, quantity: 'round-trip-ms', asked: null, found: connection?.p50Ms ?? null, ok: null };
      }),
    );
  }

  async apply(endsAtMs: number): Promise<void> {
    const { rules } = this.#plan(endsAtMs - this.#context.clock.nowMs());
    const ids = new Set(rules.map(({ fault }) => fault.id));
    this.#installedRules = [...this.#installedRules.filter(({ fault }) => !ids.has(fault.id)), ...rules];
    await settleAll(rules.map(async ({ node, fault }) => (await this.#tap(node)).apply(fault)));
  }

  async during(): Promise<Measure[]> {
    const delayMs = this.#spec.kind === 'link' ? (this.#spec.delayMs ?? 0) : 0;
    // Extend the timeout for a delay fault, because delayed packets are counted only when they are released.
    const untilMs = this.#context.clock.monotonicMs() + TRAFFIC_LIMIT_MS + 2 * delayMs;
    const isMeasured = () => {
      const states = this.#installedRules.flatMap((rule) => this.#stateOf(rule) ?? []);
      // True if a delay fault has matched packets, but the latency that it added is not known yet.
      const isDelayPending = this.#evaluate().some(
        ({ found, of, quantity }) => quantity === 'added-ms' && found === null && of !== 0,
      );
      return states.some(({ packets, calls }) => (calls ? calls.of > 0 : packets >= PACKETS_MIN)) && !isDelayPending;
    };
    while (!isMeasured() && this.#context.clock.monotonicMs() < untilMs) await delay(POLL_MS);
    return this.#evaluate();
  }

  whole(): Promise<Measure[]> {
    return Promise.resolve([...this.#evaluate(), ...this.#measureLeftOut()]);
  }

  async lift(): Promise<void> {
    await settleAll(
      this.#installedRules.map(async ({ node, fault }) => {
        // Ignore a missing tap: a container that has exited has no rules left to remove.
        const tap = await this.#context.project.taps.tapOf(node)?.catch(() => null);
        await tap?.heal(fault.id).catch((error: unknown) => {
          if (toOrreryError(error).code !== 'container-gone') throw error;
        });
      }),
    );
  }

  /** Reapplies the fault after an affected container restarts, since it has a new tap and possibly a new address. */
  async renew(node: string, endsAtMs: number): Promise<void> {
    await this.#context.project.refresh();
    const { rules } = this.#plan(PLACEHOLDER_DURATION_MS);
    // A new address of any container must not count as outside.
    if (rules.some(({ from, to, fault }) => from === node || to === node || fault.isInverted))
      await this.apply(endsAtMs);
  }

  /**
   * Computes the fault's tap rules for the running containers. In the result, `rules` lists the rules, and `untapped`
   * lists the sender and receiver pairs for which no tap can apply the fault.
   */
  #plan(forMs: number): ReturnType<typeof tapRulesOf> {
    const { project, journal } = this.#context;
    const { taps } = project;
    const nodes = journal.snapshot().nodes;
    const isTapped = (node: string) => taps.tapOf(node) !== null;
    const inside = () => [
      ...project.containers.flatMap(({ container }) => container.addresses),
      ...taps.ignoredAddresses,
    ];
    const addressesOf = (node: string) => (node === OUTSIDE ? inside() : (project.find(node)?.addresses ?? []));
    return tapRulesOf(this.#fault, this.#spec, nodes, { isTapped, addressesOf }, forMs);
  }

  async #tap(node: string) {
    const tap = await this.#context.project.taps.tapOf(node);
    if (tap === null) throw new OrreryError('container-gone', { container: node });
    return tap;
  }

  /** The node whose network namespace `node` shares (`network_mode: service:…`), or null. */
  #networkOwner(node: string): string | null {
    const { project } = this.#context;
    const id = project.find(node)?.networkOf ?? null;
    return id === null ? null : (project.containers.find(({ container }) => container.id === id)?.node ?? null);
  }

  #stateOf({ node, fault }: TapRule) {
    return this.#context.project.taps.faultState(node, fault.id);
  }

  #evaluate(): Measure[] {
    const measures = evaluateTapRules(this.#spec, this.#installedRules, (rule) => this.#stateOf(rule));
    // Omit the result for a direction without traffic if the reverse direction has traffic. For example, a server whose
    // inbound requests are blocked has nothing to send, so its silence adds no information.
    const isRedundant = ({ subject, quantity, of }: Measure) => {
      const reverse = subject.split('→').reverse().join('→');
      const hasTraffic = (other: Measure) => other.subject === reverse && other.quantity === quantity && other.of !== 0;
      return of === 0 && quantity !== 'added-ms' && measures.some(hasTraffic);
    };
    const uncovered = this.#uncovered.map((edge): Measure => {
      return { subject: edgeName(edge), quantity: 'rules', asked: 1, found: 0, ok: null };
    });
    return [...uncovered, ...measures.filter((measure) => !isRedundant(measure))];
  }
}

/** Checks that no container is paused, and that the kernel has no fault rule in any container's network. */
export async function projectResidue(project: ProjectSession): Promise<Measure[]> {
  // The block of the outside has rules of its own, and pauses the containers that start.
  if (project.taps.reachable) return [{ subject: OUTSIDE, quantity: 'rules', asked: 0, found: null, ok: null }];
  await project.refresh();
  const rules = (await project.taps.ruleCounts()).flatMap(({ node: subject, rules: counts }): Measure[] => {
    if (counts === null) return [{ subject, quantity: 'rules', asked: 0, found: null, ok: null }];
    const ownRules: Measure = { subject, quantity: 'rules', asked: 0, found: counts.own, ok: counts.own === 0 };
    if (counts.others === 0) return [ownRules];
    return [ownRules, { subject, quantity: 'other-rules', asked: null, found: counts.others, ok: null }];
  });
  return [...project.containers.map(({ node, container: { state } }) => measurePauseState(node, state, 0)), ...rules];
}
