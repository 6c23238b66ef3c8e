/** Collects the headnode's measurements, for the periodic telemetry samples and for /metrics. */
import { readPhi } from '../algorithms/phi-accrual.ts';
import { sumEdges } from '../gateway/edge-counts.ts';
import type { RoleContext } from '../kit/role-main.ts';
import type { DatanodeBeat } from '../protocol/store-messages.ts';
import type { EdgeCount, RecoveryProgress, Suspicion } from '../../shared/protocol/stream.ts';
import { isGone } from '../membership/membership.ts';
import type { HeadnodeService } from './service.ts';
import type { HeadnodeState } from './types.ts';

export class HeadnodeTelemetry {
  readonly #service: HeadnodeService;
  /** Last heartbeat of each datanode's current incarnation. */
  readonly #reported = new Map<string, DatanodeBeat>();
  /** Record count and value bytes of each shard, as last reported by its primary. */
  readonly #shardSizes = new Map<number, { records: number; bytes: number }>();
  /** Accumulated request counts of datanode processes that have exited. */
  #pastEdges: EdgeCount[] = [];

  constructor(service: HeadnodeService, context: RoleContext) {
    this.#service = service;
    this.#registerGauges(context);
  }

  /** Records the counters in a datanode's heartbeat. */
  recordHeartbeat(node: string, beat: DatanodeBeat): void {
    const before = this.#reported.get(node);
    // A different start time means that the process restarted, and its counters with it.
    if (before !== undefined && before.startedMs !== beat.startedMs) this.#accumulate(before.edges);
    this.#reported.set(node, beat);
    for (const [shard, records, bytes] of beat.led) this.#shardSizes.set(shard, { records, bytes });
  }

  /** Returns the measurements since the last sample. */
  sample(nowMs: number) {
    return {
      suspicions: this.#suspicions(nowMs),
      edges: this.#edges(),
      ...this.#service.gateway.take(),
      detector: this.#service.state.settings.phi,
      ...this.#recovery(),
    };
  }

  #suspicions(nowMs: number): Suspicion[] {
    const { members, settings } = this.#service.state;
    return [...members.values()]
      .filter((member) => !isGone(member))
      .map(({ node, detector }) => ({ node, ...readPhi(detector, nowMs, settings.phi) }));
  }

  #edges(): EdgeCount[] {
    const currentEdges = [...this.#reported.values()].flatMap(({ edges }) => edges);
    return sumEdges([...this.#service.gateway.edges(), ...this.#pastEdges, ...currentEdges]);
  }

  /** Accumulates the counts of an exited process. Its in-flight requests count as failed. */
  #accumulate(edges: readonly EdgeCount[]): void {
    const ended = edges.map((edge) => ({ ...edge, failed: edge.failed + edge.inFlight, inFlight: 0 }));
    this.#pastEdges = sumEdges([...this.#pastEdges, ...ended]);
  }

  #registerGauges({ metrics, clock }: RoleContext): void {
    const stateGauge = (name: string, help: string, read: (state: HeadnodeState) => number): void =>
      metrics.gauge(name, help, () => read(this.#service.state));
    stateGauge(
      'datanodes_ready',
      'Datanodes that may hold copies',
      ({ members }) => [...members.values()].filter(({ health }) => health === 'ready').length,
    );
    stateGauge('shards', 'Shards', ({ views }) => views.size);
    stateGauge(
      'shards_short',
      'Shards with fewer copies than wanted',
      ({ views, settings }) => [...views.values()].filter(({ members }) => members.length < settings.replicas).length,
    );
    stateGauge(
      'shards_without_primary',
      'Shards that nobody serves',
      ({ views }) => [...views.values()].filter(({ primary }) => primary === null).length,
    );
    stateGauge('repairs_running', 'Copies on their way', ({ joins }) => joins.size);
    stateGauge('repair_bytes_remaining', 'Bytes of values still to be copied', (state) => this.#bytesLeft(state) ?? 0);
    stateGauge(
      'exposure_seconds',
      'How long the shard that waits longest has had too few copies',
      ({ underReplicatedSinceMs }) =>
        underReplicatedSinceMs.size === 0
          ? 0
          : Math.max(0, clock.nowMs() - Math.min(...underReplicatedSinceMs.values())) / 1_000,
    );
    stateGauge(
      'shards_lost',
      'Shards of which nobody has a copy',
      ({ views }) => [...views.values()].filter(({ members }) => members.length === 0).length,
    );
    stateGauge('views_lost', 'Whether the headnode lost its disk and waits for block reports', ({ isLogLost }) =>
      isLogLost ? 1 : 0,
    );
    metrics.gauge('records', 'Live records, each counted once', () =>
      sumOf(this.#shardSizes, ({ records }) => records),
    );
    metrics.gauge('record_bytes', 'Bytes of their values', () => sumOf(this.#shardSizes, ({ bytes }) => bytes));
    metrics.gauge('replica_records', 'Live records, each copy counted', () => this.#sumLive(({ records }) => records));
    metrics.gauge('replica_bytes', 'Bytes of their values', () => this.#sumLive(({ valueBytes }) => valueBytes));
  }

  /** Returns the progress of the running replica transfers (`joins`); null if there is nothing to repair. */
  #recovery(): { recovery: RecoveryProgress } | null {
    const state = this.#service.state;
    if (state.joins.size === 0 && state.underReplicatedSinceMs.size === 0) return null;
    const running: RecoveryProgress['running'] = [...state.joins.values()].map((join) => [
      join.repair,
      join.sentBytes,
      join.totalBytes,
    ]);
    return { recovery: { bytesRemaining: this.#bytesLeft(state), running } };
  }

  /**
   * Returns the bytes left to transfer: the size of all missing replicas minus the bytes already sent. Returns null if
   * the size of an affected shard is unknown.
   */
  #bytesLeft({ views, settings, joins }: HeadnodeState): number | null {
    let bytes = 0;
    for (const { shard, members } of views.values()) {
      const join = joins.get(shard);
      const missing = Math.max(join === undefined ? 0 : 1, settings.replicas - members.length);
      if (missing === 0) continue;
      const size = join?.totalBytes ?? this.#shardSizes.get(shard)?.bytes;
      if (size === undefined) return null;
      bytes += Math.max(0, missing * size - (join?.sentBytes ?? 0));
    }
    return bytes;
  }

  #sumLive(read: (reported: DatanodeBeat) => number): number {
    const { members } = this.#service.state;
    let sum = 0;
    for (const [node, reported] of this.#reported) {
      const member = members.get(node);
      if (member !== undefined && !isGone(member)) sum += read(reported);
    }
    return sum;
  }
}

function sumOf<Value>(values: ReadonlyMap<number, Value>, read: (value: Value) => number): number {
  let sum = 0;
  for (const value of values.values()) sum += read(value);
  return sum;
}
