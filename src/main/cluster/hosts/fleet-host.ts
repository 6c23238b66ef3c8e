/** One remote host: its engine and its availability. */
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';

/**
 * If a request takes this many times its time limit, its connection is considered dead. The host is then marked as
 * lost, even if it responds to pings.
 */
const DEAD_CONNECTION_FACTOR = 10;

export type FleetHostOptions = {
  name: string;
  engine: ContainerEngine;
  /** Pings the engine on a new connection. */
  ping(): Promise<void>;
  /**
   * Verifies that the host's name still points to the expected engine, and rejects otherwise. Called before first use
   * and after each recovery.
   */
  identify?(): Promise<void>;
  /** Called when the host becomes unreachable. */
  onLost?(host: FleetHost): void;
  /** Called when the host is reachable again. */
  onRecovered?(host: FleetHost): void;
};

export class FleetHost {
  readonly name: string;
  readonly engine: ContainerEngine;
  /** The reason why the host is unavailable; null while the host is available. */
  trouble: string | null = null;
  readonly #options: FleetHostOptions;
  #probing: Promise<void> | null = null;
  #isIdentified: boolean;

  constructor(options: FleetHostOptions) {
    this.name = options.name;
    this.engine = options.engine;
    this.#options = options;
    this.#isIdentified = options.identify === undefined;
  }

  /**
   * Runs `work` on the engine, behind a circuit breaker. While the host is marked unavailable, rejects at once with
   * host-unavailable and triggers a probe. If `work` exceeds `limitMs`, the host is probed. The call fails only if that
   * probe fails, because the host may just be busy.
   */
  async call<T>(work: (engine: ContainerEngine) => Promise<T>, limitMs?: number): Promise<T> {
    if (this.trouble === null && !this.#isIdentified) await this.probe();
    if (this.trouble !== null) {
      this.probe().catch(() => undefined);
      throw this.#unavailable(this.trouble);
    }
    const timers = limitMs === undefined ? [] : this.#startTimers(limitMs);
    try {
      return await work(this.engine);
    } catch (error) {
      throw this.failure(error);
    } finally {
      for (const timer of timers) clearTimeout(timer);
    }
  }

  /**
   * Starts a call's two timers. One probes the host after `limitMs`. The other fires much later and marks the host as
   * lost.
   */
  #startTimers(limitMs: number): NodeJS.Timeout[] {
    const deadAfterMs = limitMs * DEAD_CONNECTION_FACTOR;
    return [
      setTimeout(() => void this.probe().catch(() => undefined), limitMs),
      setTimeout(() => this.markLost(`no answer within ${deadAfterMs} ms`), deadAfterMs),
    ];
  }

  /**
   * Returns the error to throw for a failed call to this host. On engine-unavailable, marks the host as lost and
   * returns host-unavailable instead, so that callers do not treat all hosts as down.
   */
  failure(cause: unknown): OrreryError {
    const error = toOrreryError(cause);
    if (error.code !== 'engine-unavailable') return error;
    this.markLost(String(error.details['reason']));
    return this.#unavailable(this.trouble ?? '');
  }

  /** Marks the host unavailable and aborts its requests in flight, which a dead link would leave hanging. */
  markLost(reason: string): void {
    if (this.trouble !== null) return;
    this.trouble = reason;
    this.engine.close().catch(() => undefined);
    this.#options.onLost?.(this);
  }

  /** Probes the host and updates its availability. Never rejects. */
  probe(): Promise<void> {
    this.#probing ??= this.#probe().finally(() => (this.#probing = null));
    return this.#probing;
  }

  async #probe(): Promise<void> {
    try {
      const { ping, identify, onRecovered } = this.#options;
      await ping();
      const needsIdentifying = this.trouble !== null || !this.#isIdentified;
      if (!needsIdentifying) return;
      await identify?.();
      this.#isIdentified = true;
      const wasLost = this.trouble !== null;
      if (!wasLost) return;
      this.trouble = null;
      onRecovered?.(this);
    } catch (error) {
      const reason = String(toOrreryError(error).details['reason']);
      if (this.trouble === null) this.markLost(reason);
      else this.trouble = reason;
    }
  }

  #unavailable(reason: string): OrreryError {
    return new OrreryError('host-unavailable', { host: this.name, reason });
  }
}
