/** The engine's side of a tap: starting the sidecar, and the channel to it. */
import type { EngineTime } from './engine-time.ts';

/** A running tap, as a line-based channel provided by the engine adapter. */
export type TapProcess = {
  /** The lines of the tap's stdout. The iteration ends when the tap exits. */
  lines: AsyncIterable<string>;
  write(line: string): void;
  /** The sidecar's clock, if it can differ from the panel's. */
  time?: EngineTime;
  /** Closes the tap's stdin, which makes it remove its faults and exit. Resolves when its container is gone. */
  close(): Promise<void>;
  /** Returns the last lines of the tap's stderr, which explain why it exited. */
  errors(): string;
};

/** Implemented by engines that can run taps (`ContainerEngine.taps`). */
export interface TapHost {
  /**
   * Starts a tap in the network namespace of a running container, which is neither changed nor restarted.
   * @param container id or name; null: on the loopback device of the engine's machine
   * @throws no-own-network (`network_mode: host`), container-gone, tap-refused, engine-unavailable
   */
  startTap(container: string | null): Promise<TapProcess>;
  /** Starts a tap in an empty network namespace of its own. */
  startIsolatedTap(): Promise<TapProcess>;
  /**
   * Reserves free IP addresses in a network. Starts idle containers until each address is assigned to one of them.
   * Resolves with a function that releases the addresses.
   */
  takeAddresses(network: string, addresses: readonly string[]): Promise<() => Promise<void>>;
}
