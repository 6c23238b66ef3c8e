/** Measures the engine's clock through a sidecar, which responds far faster than the engine's API. */
import type { EngineTime } from './engine-time.ts';

/** Round trips of a full measurement. The fastest one counts. */
const ROUND_TRIPS = 3;

export class SidecarClock {
  readonly #time: EngineTime;
  readonly #read: () => Promise<number>;
  #isFollowing = false;

  /** @param read requests the sidecar's `Date.now()`, and rejects if the sidecar has exited */
  constructor(time: EngineTime, read: () => Promise<number>) {
    this.#time = time;
    this.#read = read;
  }

  /** Never rejects: the sidecar's exit is reported by its client. */
  async measure(roundTrips = ROUND_TRIPS): Promise<void> {
    for (let trip = 0; trip < roundTrips; trip += 1) {
      const sentMs = Date.now();
      const engineMs = await this.#read().catch(() => null);
      if (engineMs === null) return;
      this.#time.record(engineMs, sentMs, Date.now());
    }
  }

  /** Resolves once the times in a message can be converted. One that seems late may be the first since a clock's step. */
  async check(stampedMs: number, arrivedMs: number): Promise<void> {
    if (this.#time.receive(stampedMs, arrivedMs)) return this.follow();
    // One round trip covers all messages that arrived before it ended, so a busy sidecar builds up no backlog.
    const { measuredAtMs } = this.#time;
    const isCovered = measuredAtMs !== null && measuredAtMs > arrivedMs && measuredAtMs <= Date.now();
    if (!isCovered) await this.measure(1);
  }

  /** Measures in the background if that is due. */
  follow(): void {
    if (this.#isFollowing || !this.#time.isMeasurementDue(Date.now())) return;
    this.#isFollowing = true;
    this.measure(1)
      .finally(() => (this.#isFollowing = false))
      .catch(() => undefined);
  }
}
