/**
 * Backpressure for reads: limits the reads in flight on a connection, so that their responses fit the datanode's send
 * buffer. A datanode responds to all waiting reads in one burst, and disconnects a client with too many unread bytes.
 */
import { VALUE_BYTES_MAX } from '../protocol/record-limits.ts';
import type { ClientRequest } from '../protocol/store-messages.ts';

/**
 * Limit on the worst-case total size of outstanding responses. It is below the send buffer limit of a datanode with 512
 * MiB of memory, which is 32 MiB.
 */
const RESPONSE_BYTES_MAX = 24 * 1024 * 1024;
/** Maximum size of a list page that includes values. */
const PAGE_BYTES = 4 * 1024 * 1024;
/** Maximum size of a list page without values. */
const KEYS_BYTES = 1024 * 1024;

export class ReadGate {
  #runningBytes = 0;
  readonly #waiting: { bytes: number; start: () => void }[] = [];

  /**
   * Runs `read` as soon as its response fits within the limit. The queue needs no timeout, because the running reads
   * time out and free their capacity.
   */
  run<T>(request: ClientRequest, read: () => Promise<T>): Promise<T> {
    const bytes = responseBytesOf(request);
    if (bytes === 0) return read();
    return new Promise((resolve, reject) => {
      const release = (): void => {
        this.#runningBytes -= bytes;
        this.#admit();
      };
      const start = (): void => {
        read().then(resolve, reject).finally(release);
      };
      this.#waiting.push({ bytes, start });
      this.#admit();
    });
  }

  #admit(): void {
    for (;;) {
      const [next] = this.#waiting;
      if (next === undefined || this.#runningBytes + next.bytes > RESPONSE_BYTES_MAX) return;
      this.#waiting.shift();
      this.#runningBytes += next.bytes;
      next.start();
    }
  }
}

/** Upper bound on the response size. Responses to writes are small and count as 0. */
function responseBytesOf(request: ClientRequest): number {
  if (request.t === 'get') return VALUE_BYTES_MAX;
  if (request.t === 'list') return request.withValues ? PAGE_BYTES : KEYS_BYTES;
  return 0;
}
