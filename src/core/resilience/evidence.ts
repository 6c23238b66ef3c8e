/**
 * What was observed around one fault on one connection, and helpers to query it. A request's `askedUs` and `endedUs`
 * are its start and end; `endedUs` is null while it is in flight.
 */
import { hasFailed, type ObservedRequest } from '../compose/requests.ts';
import type { Origin } from './origins.ts';
import type { Flow, TrafficPattern } from './traffic-pattern.ts';

/** A connection: the traffic from a caller service (`from`) to one port of a callee service (`to`). */
export type ServiceEdge = { from: string; to: string; port: number };
/** A period of time on the container engine's clock, the same clock that timestamps the captured requests. */
export type TimeRange = { startMs: number; endMs: number };

/** A group of one-way messages (without responses) that were sent over a connection at about the same time. */
export type MessageBatch = ServiceEdge & { flow: Exclude<Flow, 'calls'>; atMs: number; count: number };

export type Evidence = {
  edge: ServiceEdge;
  /** What the connection carries in normal operation. */
  traffic: TrafficPattern;
  /**
   * The reference period: normal operation, with which the other periods are compared. Usually it ends just before the
   * fault. For a connection with rare traffic, it is the observation period at the start of the run.
   */
  before: TimeRange;
  /** The period in which the fault was in force. */
  during: TimeRange;
  /** From the end of the fault until the caller recovered, or the wait for recovery timed out. */
  after: TimeRange;
  /** The operations (kinds of root request, such as `GET /orders`) that normally use the connection. */
  origins: readonly Origin[];
  /**
   * All requests in the project that expect a response. Each appears once: from the caller's tap, or from the callee's
   * if the caller has no tap.
   */
  requests: readonly ObservedRequest[];
  /** All one-way messages in the project, meaning those that expect no response. */
  messages: readonly MessageBatch[];
  /** Containers that exited and stay down. */
  exits: readonly { service: string; exitCode: number; atMs: number }[];
  /** Whether the caller exited since the fault began and was restarted by its restart policy. */
  callerRestarted: boolean;
  /** Set if the fault restarted the callee. Responses during such a fault may be from before the callee stopped. */
  calleeRestarted?: boolean;
  /** Commands on this connection that wait for a long time in normal operation, such as long polls. */
  longPolls?: ReadonlySet<string | null>;
  /** Set if the check does not wait for recovery, because a later check of the same connection will show it. */
  defersRecovery?: boolean;
  /** Set if the containers had to wait for the CPU. In the traffic, such a wait looks like a backoff. */
  isMachineOverloaded?: boolean;
  /** By service: whether its health check passed during the fault. Null if the health checks could not run. */
  healthChecks: ReadonlyMap<string, boolean> | null;
};

export const startedMs = ({ askedUs }: ObservedRequest): number => askedUs / 1_000;
export const endedMs = ({ endedUs }: ObservedRequest): number | null => (endedUs === null ? null : endedUs / 1_000);
/** Duration of a request, counted up to `untilMs` at most. */
export const elapsedMs = (request: ObservedRequest, untilMs: number): number =>
  Math.max(0, Math.min(endedMs(request) ?? untilMs, untilMs) - startedMs(request));

/**
 * Whether the request had not ended by `atMs`. Uses the end time rather than the outcome, because a hung request
 * usually gets its response just after the fault ends.
 */
export const isInFlightAt = (request: ObservedRequest, atMs: number): boolean => (endedMs(request) ?? Infinity) > atMs;
export const hasFailedBy = (request: ObservedRequest, atMs: number): boolean =>
  hasFailed(request) && !isInFlightAt(request, atMs);

/** Redis commands that block until data arrives, so their latency says nothing about the service. */
const BLOCKING_COMMANDS = /^(B[LRZ]|XREAD)/;
export const isBlockingRead = ({ protocol, command }: ObservedRequest): boolean =>
  protocol === 'redis' && command !== null && BLOCKING_COMMANDS.test(command);

export const isOnEdge = ({ from, to, port }: ServiceEdge, other: ServiceEdge): boolean =>
  other.from === from && other.to === to && other.port === port;

export const connectionKey = ({ from, to, port }: ServiceEdge): string => `${from} → ${to}:${port}`;

export const startedIn = (requests: readonly ObservedRequest[], { startMs, endMs }: TimeRange): ObservedRequest[] =>
  requests.filter((request) => startedMs(request) >= startMs && startedMs(request) < endMs);

/** Requests that overlap the range, including those that began before it. */
export const inFlightIn = (requests: readonly ObservedRequest[], { startMs, endMs }: TimeRange): ObservedRequest[] =>
  requests.filter((request) => startedMs(request) < endMs && isInFlightAt(request, startMs));

export function failureRatio(requests: readonly ObservedRequest[]): number {
  return requests.length === 0 ? 0 : requests.filter(hasFailed).length / requests.length;
}
