/**
 * The interface of replication stream decoders. Once a replica has subscribed, its connection carries no more requests
 * and responses: the callee streams changes, and the caller acknowledges them. Each protocol has its own file and is
 * listed in streams.ts.
 */
import type { TapProtocol } from '../../../shared/protocol/tap.ts';
import type { Segment } from '../decoders/decoder.ts';

/** What one segment of a replication stream contains. */
export type StreamEvents = {
  /** One name for each replicated change. */
  changes?: readonly string[];
  /** Whether the segment contains a periodic heartbeat message. */
  hasHeartbeat?: boolean;
  /**
   * Whether the segment counts as a health check instead of replication. Only Raft streams set this: it is true unless
   * the segment holds something that only a leader sends.
   */
  isMonitoring?: boolean;
};

export type StreamReader = {
  read(isOfCaller: boolean, ...segment: Segment): StreamEvents;
  /** Discards the parser state, after segments were missed. */
  miss?(): void;
};

export type ReplicationStream = {
  protocol: TapProtocol;
  /**
   * Whether the segment identifies its connection as this type of replication stream. Must also work mid-connection.
   */
  matches(isOfCaller: boolean, ...segment: Segment): boolean;
  reader(): StreamReader;
  /**
   * The longest silence expected on a working stream. If the stream is silent for longer, and the two servers also
   * exchange health checks on this port, their traffic counts as monitoring instead of replication.
   */
  silenceMaxUs?: number;
  /** Overrides the minimum heartbeat interval, for protocols with unusually frequent heartbeats. */
  heartbeatIntervalUsMin?: number;
};

export const repeated = (name: string, count: number): string[] => Array.from({ length: count }, () => name);
