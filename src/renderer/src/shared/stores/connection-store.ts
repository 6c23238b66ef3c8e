/** State of the connection to the main process. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';

/**
 * `hasConnected` stays true after the first successful connection. `refused` means that the process is reachable but
 * rejects this browser's access key.
 */
export type ConnectionState = { connected: boolean; hasConnected: boolean; lostAtMs: number | null; refused: boolean };

export const connectionStore = createStore<ConnectionState>(() => ({
  connected: false,
  hasConnected: false,
  lostAtMs: null,
  refused: false,
}));

/**
 * Records whether the connection is up. `silentMs` is the time since data last arrived, and a lost connection is
 * backdated by that amount.
 */
export function noteConnection(connected: boolean, silentMs = 0): void {
  connectionStore.setState((state) =>
    connected
      ? { connected: true, hasConnected: true, lostAtMs: null, refused: false }
      : { connected: false, lostAtMs: state.lostAtMs ?? Date.now() - silentMs },
  );
}

export const setUnauthorised = (refused: boolean): void => connectionStore.setState({ refused });

export const useConnection = (): ConnectionState => useStore(connectionStore);
