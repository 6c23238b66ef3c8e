/** What the store client needs from each system. A new system is one file that implements `StoreAdapter`. */
import type {
  Identification,
  MemberStatus,
  StoreCommand,
  StoreInput,
  StoreLeader,
  StoreServer,
  StoreSettings,
  StoreTarget,
  WriterSpec,
} from '../../shared/protocol/store-client.ts';

/** Timeout of a role poll or a test write. */
export const REQUEST_TIMEOUT_MS = 2_000;
/** Timeout of the setup and verification calls before and after a failover test, such as the final read. */
export const ADMIN_TIMEOUT_MS = 15_000;
export const CONNECT_TIMEOUT_MS = 1_000;

/** A database client that writes to the cluster as a whole, as an application's client would. */
export type Writer = {
  /** Resolves once the write is acknowledged. Calls `onSent` with the target server as soon as that server is known. */
  write(value: string, onSent: (node: string | null) => void): Promise<void>;
  /** Maximum number of concurrent writes. */
  inFlightMax: number;
  close(): void;
};

/** The operations on one database system. protocol/store-client.ts describes each call. */
export type StoreAdapter = {
  /** Identifies the server's product and cluster. Rejects if the server speaks another protocol or does not respond. */
  identify(server: StoreServer, otherPorts: readonly number[]): Promise<Identification>;
  status(server: StoreServer, target: StoreTarget): Promise<Omit<MemberStatus, 'node'>>;
  /** Why a failover from the current leader would fail right now; null if it is possible. */
  obstacle(store: StoreLeader): Promise<string | null>;
  settings(input: StoreInput<'settings'>): Promise<StoreSettings>;
  /** Validates the client options. Returns an error message, or null. */
  checkOptions(input: StoreInput<'checkOptions'>): Promise<string | null>;
  /** Describes the data that Orrery did not write, such as `12 keys`; null if there is none. */
  userData(leader: StoreServer): Promise<string | null>;
  prepare?(leader: StoreServer): Promise<unknown>;
  openWriter(spec: WriterSpec): Writer;
  /** Reads every test value, with the strongest consistency that the system offers. */
  readAll(leader: StoreServer): Promise<string[]>;
  cleanUp(leader: StoreServer): Promise<unknown>;
  forceFailover?(target: StoreTarget): Promise<unknown>;
  /** Runs one command on one server. Not implemented for systems that are reached over HTTP. */
  execute?(server: StoreServer, command: StoreCommand, timeoutMs: number): Promise<unknown>;
  /** Whether the error is a server response confirming that the command was not executed. */
  isRejection(error: unknown): boolean;
};

export const countOf = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
