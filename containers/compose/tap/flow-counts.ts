/**
 * Accumulates the counts of one flow (the traffic with one peer on one server port) between reports. `weight` is the
 * sampling weight: the number of messages that a captured one represents. Pure.
 */
import { bucketOf } from '../../shared/algorithms/histogram.ts';
import type { TapFlow, TapProtocol, TapPurpose } from '../../shared/protocol/tap.ts';
import { HeartbeatDetector } from './heartbeats.ts';
import { CommandCounts } from './commands.ts';
import { FlowPurpose } from './flow-purpose.ts';

/** Smoothing factor of the moving average. */
const SMOOTHING = 0.25;
const ZERO_COUNTS = {
  opened: 0,
  refused: 0,
  reset: 0,
  requestBytes: 0,
  responseBytes: 0,
  requests: 0,
  /** Messages that the callee sent unrequested. They are also included in `requests`. */
  pushed: 0,
  errors: 0,
  /** Requests with an unknown outcome. */
  unclear: 0,
};

export type FlowName = Pick<TapFlow, 'direction' | 'transport' | 'peer' | 'port' | 'group'>;

export class FlowCounts {
  readonly name: FlowName;
  readonly beats = new HeartbeatDetector();
  readonly commands = new CommandCounts();
  readonly purpose = new FlowPurpose();
  protocol: TapProtocol;
  /** Name of the caller's client library, or null if unknown. */
  client: string | null = null;
  /** Time of the last attempt to detect the client library. */
  clientSearchedUs = 0;
  /** Whether the callee has ever responded. */
  hasResponded = false;
  /** Whether the callee sends a greeting that new connections wait for, as a MySQL server does. */
  hasGreeting = false;
  /** Open connections. */
  open = 0;
  /** Requests in flight. */
  waiting = 0;
  counts = { ...ZERO_COUNTS };
  lastSeenUs = 0;
  /** Moving average of the fraction of requests that were proxied for an upstream caller. */
  #relayedRatio = 0;
  #reportedPurpose: TapPurpose | null = null;
  #latency = new Map<number, number>();

  constructor(name: FlowName) {
    this.name = name;
    this.protocol = name.transport;
  }

  noteRelayed(isRelayed: boolean): void {
    this.#relayedRatio += ((isRelayed ? 1 : 0) - this.#relayedRatio) * SMOOTHING;
  }

  /** Counts `count` requests. `commands` holds their command names, if the protocol has named commands. */
  addRequests(count: number, commands: readonly string[] | undefined, weight: number): void {
    this.counts.requests += count * weight;
    for (const command of commands ?? []) this.commands.addRequest(command, weight);
  }

  addPushed(count: number, names: readonly string[] | undefined, weight: number): void {
    this.counts.pushed += count * weight;
    this.addRequests(count, names, weight);
  }

  /** Adds one error to each command's own count. The flow's total errors are counted separately. */
  addFailures(commands: readonly string[] | undefined, weight: number): void {
    for (const command of commands ?? [])
      this.commands.addResponse(command, { latencyUs: null, isError: true }, weight);
  }

  addLatency(latencyUs: number, weight: number): void {
    const bucket = bucketOf(latencyUs);
    this.#latency.set(bucket, (this.#latency.get(bucket) ?? 0) + weight);
  }

  /** Whether there is nothing to report: no counts, and no heartbeat that was just revoked. */
  get isQuiet(): boolean {
    return !this.beats.isRevoked && Object.values(this.counts).every((count) => count === 0);
  }

  /** Returns and resets the counts. */
  take(nowUs: number): TapFlow {
    const purpose = this.purpose.current;
    // If the traffic changes from replication to health checks, the sender is no longer the leader. The heartbeat that
    // it sent as leader will stop, so discard it rather than report it as missing.
    if (this.#reportedPurpose === 'replication' && purpose === 'monitoring') this.beats.revoke();
    this.#reportedPurpose = purpose;
    const beat = this.beats.find(nowUs);
    const flow: TapFlow = {
      ...this.name,
      protocol: this.protocol,
      ...(purpose !== null && { purpose }),
      ...(this.client !== null && { client: this.client }),
      open: this.open,
      waiting: this.waiting,
      ...this.counts,
      latency: [...this.#latency],
      commands: this.commands.take(),
      beat: this.#relayedRatio > 0.5 && purpose !== 'replication' ? 'relayed' : beat,
    };
    this.counts = { ...ZERO_COUNTS };
    this.#latency.clear();
    return flow;
  }
}
