/**
 * Interfaces to a node's clock, disk and network. The real implementations are in this folder. The simulator and tests
 * supply their own.
 */
import type { FaultRequest } from '../../shared/protocol/faults.ts';

/** `nowMs` is wall time (labels, display); `monotonicMs` never goes back (timeouts, phi). */
export interface Clock {
  nowMs(): number;
  monotonicMs(): number;
  /** Calls back once after `delayMs`; returns a canceller. */
  after(delayMs: number, callback: () => void): () => void;
  /** Calls back every `intervalMs`, on a fixed schedule that does not drift; returns a canceller. */
  every(intervalMs: number, callback: (lateMs: number) => void): () => void;
}

/** Only what the durable log needs of a file system. Errors carry `code` (ENOSPC, EIO, …) as Node's do. */
export interface Disk {
  list(folder: string): Promise<string[]>;
  makeFolder(folder: string): Promise<void>;
  read(path: string): Promise<Uint8Array>;
  /** At most `length` bytes from `offset`; fewer only at the end of the file. */
  readRange(path: string, offset: number, length: number): Promise<Uint8Array>;
  /**
   * Opens a file for appending, and creates it if absent. Until it is closed, the file may have zero padding after the
   * written data.
   */
  openForAppend(path: string): Promise<DiskFile>;
  /** Writes a new file and syncs it and its folder, all or nothing (write to a temporary name, rename). */
  writeWhole(path: string, parts: Iterable<Uint8Array>): Promise<void>;
  truncate(path: string, length: number): Promise<void>;
  remove(path: string): Promise<void>;
  /** Makes creations, renames and removals in a folder durable. */
  syncFolder(folder: string): Promise<void>;
}

export interface DiskFile {
  /** Resolves when the bytes are handed to the file system (not yet durable). */
  write(bytes: Uint8Array): Promise<void>;
  /** fdatasync: resolves when all written bytes are durable. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

/**
 * A frame on the wire: the length of the rest (4 bytes), the length of the head (4 bytes, both big-endian), the head as
 * JSON, then the raw body. `id` marks a request; its reply carries the same number in `re`.
 */
export type FrameHead = { t: string; id?: number; re?: number } & Record<string, unknown>;
/** A decoded frame. A received body shares memory with the receive buffer, so copy the body to keep it. */
export type Frame = { head: FrameHead; body: Uint8Array };

/** One side of a connection between two nodes: many messages in flight, in order each way. */
export interface FrameConnection {
  /** The node at the other end; null until its hello was accepted. */
  peer: string | null;
  readonly open: boolean;
  send(head: FrameHead, body?: Uint8Array): void;
  /**
   * Sends a request and waits for the reply. Rejects with `outcome-unknown` if the request times out or the connection
   * is lost after sending. Rejects with `unreachable` or `too-large` if nothing was sent.
   */
  request(head: FrameHead, options: { timeoutMs: number; body?: Uint8Array | undefined }): Promise<Frame>;
  /** Replies to the request frame `to`. */
  reply(to: Frame, head: FrameHead, body?: Uint8Array): void;
  /** Sets the single listener for frames that are not replies. Call it before awaiting anything on a new connection. */
  onFrame(listener: (frame: Frame) => void): void;
  onClose(listener: (reason: string) => void): void;
  close(reason?: string): void;
}

/** A rule of the in-process fault injector. It expires by itself at `endsAtMs`, a time on the monotonic clock. */
export type FaultRule = Omit<FaultRequest, 'forMs'> & { endsAtMs: number };
