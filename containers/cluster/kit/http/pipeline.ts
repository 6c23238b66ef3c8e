import type { ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

/**
 * Maximum number of queued pipelined requests per connection. Each is held in memory, so a client that exceeds the
 * limit is disconnected.
 */
const WAITING_MAX = 10_000;

/**
 * Serialises pipelined requests, which node:http would start all at once: each request starts when the previous
 * response has been sent (RFC 9112, 9.3.2). This keeps dependent requests in order (a PUT, then a DELETE), and applies
 * backpressure to a client that does not read.
 */
export class Pipeline {
  readonly #connections = new WeakMap<Duplex, { last: ServerResponse; waiting: number }>();

  begin(socket: Duplex, response: ServerResponse, respond: () => void): void {
    const connection = this.#connections.get(socket);
    if (connection === undefined) {
      this.#connections.set(socket, { last: response, waiting: 0 });
      return respond();
    }
    const previous = connection.last;
    connection.last = response;
    // Do not run requests that follow `Connection: close`. The client retries them on another connection, so they would
    // run twice.
    const respondNext = () => {
      if (!socket.destroyed && previous.shouldKeepAlive) respond();
    };
    if (previous.writableFinished) return respondNext();
    if (++connection.waiting > WAITING_MAX) return void socket.destroy();
    previous.once('close', () => {
      connection.waiting -= 1;
      respondNext();
    });
  }

  /** Calls back when every complete request on the connection has had its response. */
  afterLast(socket: Duplex, callback: () => void): void {
    const last = this.#connections.get(socket)?.last;
    if (last === undefined || last.writableFinished || !last.req.complete) callback();
    else last.once('close', callback);
  }
}
