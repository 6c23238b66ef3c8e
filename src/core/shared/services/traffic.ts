/** The traffic between a project's services, as the taps measured it. */
import type { TapProtocol, TapPurpose } from '#protocol/tap.ts';
import type { Heartbeats } from './heartbeats.ts';

/** Pseudo-node for all peers outside the project: browsers, host programs, remote servers. Not a valid service name. */
export const OUTSIDE = '(outside)';

/** Traffic between two nodes on one port of the callee. */
export type Connection = Rates & {
  from: string;
  to: string;
  port: number;
  transport: 'tcp' | 'udp';
  protocol: TapProtocol;
  /**
   * What the connection is used for. On a `replication` connection, data flows from `to` to `from`. Older recordings
   * lack this field; treat them as `calls`.
   */
  purpose?: TapPurpose;
  /** Number of sockets that are currently open. */
  open: number;
  /** Requests in flight. */
  waiting: number;
  /** Totals since the project was opened. `pushed` counts the messages that `to` sent without a request. */
  requests: number;
  pushed: number;
  failed: number;
  /** When the latest pushed message was reported, on the main process's clock. Absent if there has been none. */
  lastPushedAtMs?: number;
  /**
   * The name that the caller announced for its client library, such as `ioredis`. If the caller is a proxy, this may be
   * the library of the application behind it.
   */
  client?: string;
  /** The multicast or broadcast address that the messages were sent to; null for unicast. */
  group: string | null;
  heartbeats: Heartbeats | null;
};

/** The node with this address; null for one outside the project. */
export type AddressBook = (address: string) => string | null;

export type Rates = {
  requestsPerS: number;
  /** Messages per second that the server sent without a request. Absent in older recordings. */
  pushedPerS?: number;
  failedPerS: number;
  /** Rate of requests whose outcome could not be determined from the captured packets. */
  unclearPerS: number;
  /**
   * How much of the traffic was captured. A value of N means that the tap inspected one 100 ms interval out of every N.
   * A value of 1 means that it inspected everything.
   */
  sampledOneIn: number;
  /** True if packets arrived faster than the capture could read them, so that some were missed. */
  isIncomplete: boolean;
  bytesPerS: number;
  /** Latency of recent responses; null if there were none. */
  p50Ms: number | null;
  p99Ms: number | null;
  /** The most frequent commands, for protocols that name them. */
  commands: CommandStats[];
};

/** Rates and median latency of one kind of request, such as `find orders`. */
export type CommandStats = { name: string; requestsPerS: number; failedPerS: number; p50Ms: number | null };
