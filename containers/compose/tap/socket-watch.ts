/**
 * Decides when to read the socket table. Each read walks the whole machine's hash table of connections, which takes
 * milliseconds even for an empty container. Pure.
 */

/** Catches what neither sign shows, such as a server that moves to another port. */
const SCAN_INTERVAL_MS_MAX = 60_000;

/** Scans take at most this fraction of a core. They get slow when short connections fill the table. */
const CPU_RATIO_MAX = 0.02;
const BACKOFF_MS_MAX = 10_000;

export class SocketWatch {
  /** Connections that were opened since the last scan, and are still open. */
  readonly #opened = new Set<object>();
  /** Whether a connection has ended that the last scan may have counted. */
  #hasClosed = false;
  #counts = '';
  #scannedAtMs = -Infinity;
  #backoffMs = 0;

  noteScanCost(cpuMs: number): void {
    this.#backoffMs = Math.min(BACKOFF_MS_MAX, cpuMs / CPU_RATIO_MAX);
  }

  noteOpened(connection: object): void {
    this.#opened.add(connection);
  }

  noteClosed(connection: object): void {
    this.#hasClosed ||= !this.#opened.has(connection);
    this.#opened.delete(connection);
  }

  /**
   * Whether the table may have changed since this last returned true.
   * @param counts the kernel's numbers of sockets in use, which also reveal listeners
   */
  isDue(counts: string, nowMs: number): boolean {
    const hasChanged = this.#hasClosed || this.#opened.size > 0 || counts !== this.#counts;
    if (nowMs - this.#scannedAtMs < (hasChanged ? this.#backoffMs : SCAN_INTERVAL_MS_MAX)) return false;
    this.#opened.clear();
    this.#hasClosed = false;
    this.#counts = counts;
    this.#scannedAtMs = nowMs;
    return true;
  }
}
