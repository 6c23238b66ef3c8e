/** The port through which a sandbox reaches the copy of a project. Docker implements it, and so does the simulator. */
import type { GateEvent, GateVerdict } from '#protocol/call-gate.ts';
import type { FileCall, FileCalls, FileListing, FileStep } from '#protocol/file-client.ts';
import type { Addition, RowChange, TrackedTable } from '#protocol/store-changes.ts';
import type { ReadableSystem } from '#protocol/store-reading.ts';
import type { TapFault } from '#protocol/tap.ts';
import type { OutsideCall } from '../outside/outside-calls.ts';
import type { HttpResponse } from '../resilience/recording/response-classifier.ts';
import type { AddressedRequest } from '../workload/addressed-request.ts';

export type Host = {
  clock: Clock;
  stores: Stores;
  services: Services;
  /** The calls to the outside that the copy has attempted so far. */
  blocked: { readonly list: OutsideCall[] };
  /** Null if no response arrives in time. */
  send(request: AddressedRequest): Promise<HttpResponse | null>;
};

export type Clock = {
  /** Milliseconds since 1970. */
  now(): number;
  /** The clock of a run rejects once that run is stopped. */
  sleep(ms: number): Promise<void>;
};

/** `peers` are containers too. */
export type Link = { node: string; direction: TapFault['direction']; peers: readonly string[] };

export type GateListener = {
  /** The container has a new gate, so the calls that it was serving are over. */
  onOpen(node: string): void;
  onEvent(node: string, event: GateEvent, decide: (id: number, verdict: GateVerdict) => void): void;
};

/** The gates in front of the copy's containers. */
export type Network = {
  serviceOf(node: string): string;
  /** The container with this address, and its index if its service has replicas. Null for a client of the project. */
  callerAt(address: string): { node: string; replica?: number } | null;
  /** Whether the address belongs to Orrery's own containers. */
  isIgnored(address: string): boolean;
  /** Opens each gate that is not open yet. Throws `fault-not-possible`. */
  open(listener: GateListener): Promise<void>;
  close(): Promise<void>;
  /** Resolves once every call so far has been reported. */
  flush(): Promise<void>;
  /** Makes the reads of this name wait for a verdict, as writes do. */
  holdRead(name: string | null): Promise<void>;
  /** Runs `work` while these links are delayed. It is told whether all of them are. */
  delay<Result>(links: readonly Link[], ms: number, work: (isComplete: boolean) => Promise<Result>): Promise<Result>;
};

/** The files and SQLite databases in the copy's volumes. Their calls cross no network. */
export type Files = {
  readonly listing: FileListing;
  /** Undefined if no volume is tracked. */
  call<Call extends FileCall>(call: Call, input: FileCalls[Call][0]): Promise<FileCalls[Call][1] | undefined>;
  /** The statements and file changes since the last call, each with the services that may have made it. */
  steps(): Promise<(FileStep & { services: string[] })[]>;
};

/** Calls other than `hasLockWait` run in turn. One that fails on some store rejects with `store-call-failed`, after it has ended on the others. */
export type Stores = {
  stores: { name: string; system: ReadableSystem | 'files'; nodes: string[] }[];
  files: Files;
  /** The stores that were found but cannot be tracked, and why. */
  untracked: { service: string; cause: string }[];
  /** The tables and collections at the start. */
  tables: TrackedTable[];
  /** Names the present state. It is also allowed after a restore, so the states form a tree. */
  save(): Promise<number>;
  /** Returns to any saved state, with its sequences and auto-increments. */
  restore(state: number): Promise<void>;
  /** The net committed changes since the last save or restore. */
  changes(): Promise<RowChange[]>;
  /** The last rows of a table, each as an insertion. */
  rows(store: string, table: string): Promise<RowChange[]>;
  add(store: string, addition: Addition): Promise<void>;
  /** Tracks this table of MySQL without triggers, which makes each comparison read all of it. */
  spare(store: string, table: string): Promise<void>;
  /** Skips this many numbers of PostgreSQL's sequences, until the next restore. */
  skipIds(count: number): Promise<void>;
  /** Keeps each statement that writes to PostgreSQL from ending, for this long or until the next call. */
  pause(ms: number): Promise<void>;
  /** Makes each statement that changes a row of this SQL store fail, for this long or until the next call. */
  fail(store: string, ms: number): Promise<void>;
  /** Removes the Redis keys that would expire within this time. A restore brings them back. */
  expire(ms: number): Promise<void>;
  /** Whether a session of this store, from one of these source ports, is waiting for a lock. Only PostgreSQL and MySQL can tell. */
  hasLockWait(name: string, ports: number[] | null): Promise<boolean | undefined>;
};

/** Keeps the copy's services running between experiments, which may kill or crash them. */
export type Services = {
  /** The exits that Orrery did not ask for. */
  readonly exits: { service: string }[];
  /** Set when a service has started anew. It may listen before it works. */
  hasRestarted: boolean;
  nodesOf(service: string): string[];
  /** Starts what has exited, and waits until it listens again. Throws `project-unwell`. */
  awaitRunning(): Promise<void>;
  /** Once these services have made their calls. */
  noteWorking(services: readonly string[]): void;
  /** For a container that has stopped making calls: ends it if its server has exited without it. */
  endIfCrashed(node: string): Promise<void>;
  kill(node: string): Promise<void>;
  /** Sends the container's stop signal, and SIGKILL after its grace period. Resolves when it has exited. */
  stop(node: string, onSignal: () => void): Promise<void>;
  restart(service: string): Promise<void>;
  /** Stops these containers gracefully. `awaitRunning` starts those that are no longer among them. */
  keepStopped(nodes: readonly string[]): Promise<void>;
  /** Like `keepStopped`, but kills them, because a worker may ignore the signal while it sleeps. */
  suspend(nodes: readonly string[]): Promise<void>;
  /** Runs `work` while these services are killed, and starts them again. */
  without<Result>(services: readonly string[], work: () => Promise<Result>): Promise<Result>;
};
