/** Sends heartbeats to the master or headnode, at the interval that the receiver sets. */
import type { Heartbeat } from '../../shared/protocol/heartbeat.ts';
import type { Clock, FrameConnection } from './ports.ts';

/** Default heartbeat interval, used when the master or headnode does not specify one. */
const INTERVAL_MS = 1_000;

export type HeartbeatOptions = {
  clock: Clock;
  /** Returns the node's current incarnation. Called for every heartbeat. */
  incarnation: () => number;
  inFlight: () => number;
  /** Additional heartbeat fields, read at each beat. */
  extra?: () => Record<string, unknown>;
};

/** Sends a node's heartbeats. Create one instance per process, so that `seq` continues across reconnections. */
export class HeartbeatSender {
  readonly #options: HeartbeatOptions;
  #seq = 0;
  #activeSchedule: { connection: FrameConnection; intervalMs: number } | null = null;
  #cancel = (): void => {};

  constructor(options: HeartbeatOptions) {
    this.#options = options;
  }

  /**
   * Sends heartbeats over `connection`, starting immediately, until it closes. The receiver sets the interval:
   * `intervalMs` comes from its welcome frame, and each reply may change it.
   */
  start(connection: FrameConnection, intervalMs: unknown): void {
    this.#begin(connection, typeof intervalMs === 'number' ? intervalMs : INTERVAL_MS);
    connection.onClose(() => {
      if (this.#activeSchedule?.connection === connection) this.stop();
    });
  }

  stop(): void {
    this.#cancel();
    this.#activeSchedule = null;
  }

  #begin(connection: FrameConnection, intervalMs: number): void {
    this.#cancel();
    this.#activeSchedule = { connection, intervalMs };
    this.#beat(connection, intervalMs, 0);
    this.#cancel = this.#options.clock.every(intervalMs, (lateMs) =>
      this.#beat(connection, intervalMs, Math.round(lateMs * 10) / 10),
    );
  }

  #beat(connection: FrameConnection, intervalMs: number, eventLoopLagMs: number): void {
    const { incarnation, inFlight, extra } = this.#options;
    const heartbeat: Heartbeat = {
      incarnation: incarnation(),
      seq: ++this.#seq,
      inFlight: inFlight(),
      eventLoopLagMs,
      rssBytes: process.memoryUsage.rss(),
    };
    const head = { ...extra?.(), t: 'heartbeat', ...heartbeat };
    connection.request(head, { timeoutMs: Math.max(1_000, 2 * intervalMs) }).then(
      (reply) => {
        const requestedMs = reply.head['heartbeatIntervalMs'];
        // Switch to the interval that the reply requests. Ignore a late reply from a connection that has closed.
        const shouldSwitch =
          this.#activeSchedule?.connection === connection && this.#activeSchedule.intervalMs !== requestedMs;
        if (typeof requestedMs === 'number' && shouldSwitch) this.#begin(connection, requestedMs);
      },
      // Do not retry a failed heartbeat, because the receiver's failure detector has to notice that it is missing.
      () => {},
    );
  }
}
