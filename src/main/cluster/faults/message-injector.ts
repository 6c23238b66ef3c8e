/**
 * Injects partitions and link faults through the fault injection layer (shim) inside each node, and measures them with
 * pings. This works the same on every engine. An edge is a directed link between two nodes, and its `host` is the node
 * whose shim applies the rule.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { RuleReport } from '#protocol/faults.ts';
import type { FaultInjector } from '#core/shared/faults/fault-kind.ts';
import type { EdgeSample, Measure } from '#core/shared/faults/fault.ts';
import {
  edgeName,
  edgesOf,
  effectsOf,
  rulesOf,
  type FaultEdge,
  type MessageFault,
} from '#core/shared/faults/fault-rules.ts';
import {
  evaluatePartition,
  evaluateLink,
  roundTrips,
  sampleEdges,
  type PingsByEdge,
} from '#core/shared/faults/evaluate-edges.ts';
import { settleAll } from '../../shared/engine/concurrency.ts';
import { pingEdges, nullIfUnreachable, type PingPace } from './edge-pings.ts';
import type { FaultContext } from './cluster-fault-site.ts';
import { removeRules } from './remove-rules.ts';

const ROUND_TRIP_PINGS: PingPace = { count: 5, spacingMs: 20, timeoutMs: 1_000 };
const PARTITION_PINGS: PingPace = { count: 10, spacingMs: 20, timeoutMs: 300 };
/** Ping schedule for effects that are measured as a ratio, such as loss, which need a large sample. */
const RATIO_PINGS = { count: 200, spacingMs: 5 };
const DELAY_PINGS = { count: 10, spacingMs: 20 };
const RECONNECT_TIMEOUT_MS = 10_000;
const RECONNECT_POLL_MS = 250;

export class MessageInjector implements FaultInjector {
  readonly #fault: string;
  readonly #spec: MessageFault;
  readonly #context: FaultContext;
  /** All edges that the fault affects. Only `#sampledEdges` are measured. */
  #edges: FaultEdge[];
  readonly #sampledEdges: FaultEdge[];
  readonly sample?: EdgeSample;
  #before: PingsByEdge = new Map();
  #appliedAtMs: number | null = null;

  constructor(fault: string, spec: MessageFault, context: FaultContext) {
    this.#fault = fault;
    this.#spec = spec;
    this.#context = context;
    this.#edges = edgesOf(spec, context.nodes);
    this.#sampledEdges = sampleEdges(this.#edges);
    if (this.#sampledEdges.length < this.#edges.length)
      this.sample = { edges: this.#sampledEdges.length, of: this.#edges.length };
  }

  async before(): Promise<Measure[]> {
    this.#before = await this.#ping(this.#sampledEdges, ROUND_TRIP_PINGS);
    return roundTrips(this.#sampledEdges, this.#before);
  }

  async apply(endsAtMs: number): Promise<void> {
    await this.#installRules(this.#edges, endsAtMs);
    this.#appliedAtMs = this.#context.clock.nowMs();
  }

  async during(): Promise<Measure[]> {
    const spec = this.#spec;
    if (spec.kind === 'link') {
      const { delayMs = 0, jitterMs = 0 } = spec;
      const isRatio = effectsOf(spec).some(({ kind }) => kind !== 'delay');
      const pace = { ...(isRatio ? RATIO_PINGS : DELAY_PINGS), timeoutMs: 500 + 2 * (delayMs + jitterMs) };
      return evaluateLink(spec, this.#sampledEdges, {
        before: this.#before,
        during: await this.#ping(this.#sampledEdges, pace),
      });
    }
    // A one-way partition must leave the reverse direction open, so ping that too.
    const reverseEdges = spec.oneWay
      ? this.#sampledEdges.map(({ from, to, host }) => ({ from: to, to: from, host }))
      : [];
    return evaluatePartition(
      this.#sampledEdges,
      reverseEdges,
      await this.#ping([...this.#sampledEdges, ...reverseEdges], PARTITION_PINGS),
    );
  }

  /**
   * Measures the fault over its whole duration. Reads the counters of the fault's rules, which cover all messages and
   * not only pings.
   */
  async whole(): Promise<Measure[]> {
    const { session, clock } = this.#context;
    const hosts = [...new Set(this.#sampledEdges.map(({ host }) => host))];
    const responses = await Promise.all(
      hosts.map(
        async (host) => [host, await nullIfUnreachable(session.sendFaultCommand(host, { do: 'list' }))] as const,
      ),
    );
    const reports = new Map(
      responses.map(([host, response]) => [host, response && [...response.past, ...response.rules]]),
    );
    const overMs = this.#appliedAtMs === null ? {} : { overMs: clock.nowMs() - this.#appliedAtMs };
    return this.#sampledEdges.flatMap((edge): Measure[] => {
      const counted = countsOf(edge, this.#fault, reports.get(edge.host) ?? null);
      const subject = edgeName(edge);
      const isPartition = this.#spec.kind === 'partition';
      return [
        {
          subject,
          quantity: 'passed',
          asked: isPartition ? 0 : null,
          found: counted?.passed ?? null,
          ok: isPartition && counted !== null ? counted.passed === 0 : null,
          ...overMs,
        },
        { subject, quantity: 'dropped', asked: null, found: counted?.dropped ?? null, ok: null, ...overMs },
      ];
    });
  }

  lift(): Promise<void> {
    return removeRules(this.#fault, [...new Set(this.#edges.map(({ host }) => host))], this.#context);
  }

  /** Waits until nodes that were reachable before are reachable again; they reconnect within two seconds. */
  async after(): Promise<Measure[]> {
    const deadlineMs = this.#context.clock.monotonicMs() + RECONNECT_TIMEOUT_MS;
    const expected = this.#sampledEdges.filter((edge) => this.#before.has(edgeName(edge)));
    for (;;) {
      const pings = await this.#ping(this.#sampledEdges, ROUND_TRIP_PINGS);
      const isBack = expected.every((edge) => (pings.get(edgeName(edge))?.roundTripsMs.length ?? 0) > 0);
      if (isBack || this.#context.clock.monotonicMs() > deadlineMs) return roundTrips(this.#sampledEdges, pings);
      await delay(RECONNECT_POLL_MS);
    }
  }

  /**
   * Installs the rules on a restarted or new node. A fault between one node and all its peers also applies to peers
   * that join later.
   */
  async renew(node: string, endsAtMs: number): Promise<void> {
    const existing = new Set(this.#edges.map(edgeName));
    const current = edgesOf(this.#spec, this.#context.journal.snapshot().nodes);
    const added = current.filter((edge) => !existing.has(edgeName(edge)) && (edge.from === node || edge.to === node));
    this.#edges = [...this.#edges, ...added];
    await this.#installRules(
      this.#edges.filter(({ host }) => host === node),
      endsAtMs,
    );
    // Skip unreachable nodes. Each gets its rules when it is ready again.
    const elsewhere = added.filter(({ host }) => host !== node);
    await nullIfUnreachable(this.#installRules(elsewhere, endsAtMs));
  }

  async #installRules(edges: readonly FaultEdge[], endsAtMs: number): Promise<void> {
    const rules = rulesOf(this.#fault, this.#spec, edges, endsAtMs - this.#context.clock.nowMs());
    await settleAll(
      [...rules].map(([host, hostRules]) =>
        this.#context.session.sendFaultCommand(host, { do: 'set', rules: hostRules }),
      ),
    );
  }

  #ping(edges: readonly FaultEdge[], pace: PingPace): Promise<PingsByEdge> {
    return pingEdges(edges, pace, (node, command) => this.#context.session.sendFaultCommand(node, command));
  }
}

/** Returns how many frames the fault's rules passed and dropped on an edge; null if its host reported no such rule. */
function countsOf({ from, to, host }: FaultEdge, fault: string, reports: RuleReport[] | null) {
  const [peer, direction] = host === from ? ([to, 'out'] as const) : ([from, 'in'] as const);
  const counted = reports?.filter((rule) => rule.fault === fault && rule.peer === peer && rule.direction === direction);
  if (counted === undefined || counted.length === 0) return null;
  // Take the maximum, not the sum. Each effect on an edge is a separate rule, and all of those rules count the same
  // frames.
  const maxCount = (kind: 'passed' | 'dropped') => Math.max(...counted.map((rule) => rule[direction][kind]));
  return { passed: maxCount('passed'), dropped: maxCount('dropped') };
}
