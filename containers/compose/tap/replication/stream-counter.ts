/**
 * Records a replication stream's traffic in the statistics of its flow (the traffic between one caller and one server
 * port). Counts changes as pushed messages, tracks heartbeats and marks the flow as replication or monitoring. Pure.
 */
import type { ConnectionHeartbeats } from '../connection-heartbeats.ts';
import type { FlowCounts } from '../flow-counts.ts';
import type { Packet } from '../packet.ts';
import type { ReplicationStream, StreamReader } from './replication-stream.ts';

export class StreamCounter {
  readonly #stream: ReplicationStream;
  readonly #reader: StreamReader;
  readonly #flow: FlowCounts;
  readonly #heartbeats: ConnectionHeartbeats;
  #hasHeartbeats = false;

  constructor(stream: ReplicationStream, flow: FlowCounts, heartbeats: ConnectionHeartbeats) {
    this.#stream = stream;
    this.#reader = stream.reader();
    this.#flow = flow;
    this.#heartbeats = heartbeats;
    flow.protocol = stream.protocol;
    flow.purpose.noteStreamStart();
  }

  /** Counts one packet. `weight` scales the counts when only a sample of the traffic is captured. */
  add(isOfCaller: boolean, { bytes, payloadStart, payloadEnd, payloadBytes, atUs }: Packet, weight: number): void {
    const {
      changes = [],
      hasHeartbeat = false,
      isMonitoring = false,
    } = this.#reader.read(isOfCaller, bytes, payloadStart, payloadEnd, payloadBytes);
    this.#flow.addPushed(changes.length, changes, weight);
    if (isMonitoring) this.#flow.purpose.noteMonitoring('member', atUs);
    else this.#flow.purpose.noteReplication(atUs, this.#stream.silenceMaxUs);
    if (hasHeartbeat)
      this.#heartbeats.addHeartbeat(isOfCaller ? 'caller' : 'callee', atUs, this.#stream.heartbeatIntervalUsMin);
    this.#hasHeartbeats ||= hasHeartbeat;
  }

  miss(): void {
    this.#reader.miss?.();
  }

  /**
   * Handles the end of the stream by forgetting its heartbeats, so that they are not reported as missing. It is normal
   * for a replica to close its stream when it switches to another source.
   */
  close(): void {
    if (this.#hasHeartbeats) this.#flow.beats.revoke();
  }
}
