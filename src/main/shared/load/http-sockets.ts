/**
 * The load generator's minimal HTTP client: one keep-alive connection per request in flight, no pipelining, and
 * pre-serialised requests. A general-purpose client would add its overhead to the measurements.
 */
import type { LookupAddress } from 'node:dns';
import net from 'node:net';
import tls from 'node:tls';
import { isWindows } from '#containers/shared/platform.ts';
import { ResponseReader } from './response-reader.ts';
import type { WireTarget } from './target-requests.ts';

/** Callbacks for the end of a request: a response of any status, or a transport error. `slot` is the request's id. */
export type SocketsEvents = {
  responded(slot: number, response: Pick<ResponseReader, 'status' | 'body' | 'location'>, wasResent?: boolean): void;
  failed(slot: number, kind: string): void;
};

/**
 * Idle time after which a connection is closed. It is below common server idle timeouts (5 s in Node), and is lowered
 * further if the server announces a shorter timeout.
 */
const IDLE_MS = 3_500;
/** Safety margin before the server's `Keep-Alive: timeout`. */
const IDLE_MARGIN_MS = 500;
const READ_BYTES = 64 * 1024;

type Options = {
  target: WireTarget;
  /**
   * The target's addresses, resolved once. Each connection tries them in order, starting with the one that last
   * succeeded.
   */
  addresses: LookupAddress[];
  timeoutMs: number;
  nowMs(): number;
  events: SocketsEvents;
};

export class HttpSockets {
  readonly #options: Options;
  readonly #idle: Connection[] = [];
  /** Sentinel node of a circular linked list of the connections that have a request in flight, oldest first. */
  readonly #busy: Connection;
  #idleMs = IDLE_MS;
  #openCount = 0;
  #closed = false;
  /**
   * One read buffer for all sockets, which is safe because each read is parsed before the next. Null on Windows, which
   * reads ahead and so needs a buffer per socket.
   */
  readonly #sharedBuffer = isWindows() ? null : Buffer.allocUnsafeSlow(READ_BYTES);

  constructor(options: Options) {
    this.#options = options;
    this.#busy = new Connection({ keepBody: false, isHead: false });
  }

  get openCount(): number {
    return this.#openCount;
  }

  /** Sends a request on the most recently used idle connection, or on a new one. `slot` identifies it in events. */
  send(slot: number, request: Uint8Array): void {
    const connection = this.#idle.pop() ?? this.#connect();
    this.#write(connection, slot, request, this.#options.nowMs());
  }

  #write(connection: Connection, slot: number, request: Uint8Array, sentMs: number): void {
    connection.slot = slot;
    connection.sentMs = sentMs;
    connection.request = request;
    connection.reader.reset();
    connection.linkBySent(this.#busy);
    connection.socket?.write(request);
  }

  /** Times out requests, and closes connections that were idle for a while. */
  sweep(): void {
    const now = this.#options.nowMs();
    for (let oldest = this.#busy.next; oldest !== this.#busy; oldest = this.#busy.next) {
      if (now - oldest.sentMs < this.#options.timeoutMs) break;
      this.#fail(oldest, 'timeout');
    }
    while (this.#idle.length > 0) {
      const [longestIdle] = this.#idle;
      if (longestIdle === undefined || now - longestIdle.idleSinceMs < this.#idleMs) break;
      this.#idle.shift();
      this.#drop(longestIdle);
    }
  }

  /** Closes everything; requests in flight are dropped without a report. */
  close(): void {
    this.#closed = true;
    for (const connection of this.#idle.splice(0)) this.#drop(connection);
    for (let entry = this.#busy.next; entry !== this.#busy; entry = this.#busy.next) {
      entry.unlink();
      this.#drop(entry);
    }
  }

  #connect(): Connection {
    const { target, addresses } = this.#options;
    const connection = new Connection({ keepBody: target.task, isHead: target.isHead });
    this.#openCount += 1;
    const buffer = this.#sharedBuffer ?? Buffer.allocUnsafeSlow(READ_BYTES / 4);
    const onread = {
      buffer,
      callback: (bytes: number) => {
        this.#read(connection, buffer, bytes);
        return true;
      },
    };
    const connectOptions = {
      port: target.port,
      noDelay: true,
      autoSelectFamily: true,
      ...(addresses.length === 1 ? { host: addresses[0]?.address } : { host: target.host, lookup: this.#lookup }),
    };
    const socket = target.tls
      ? tls.connect({
          ...connectOptions,
          rejectUnauthorized: !target.insecure,
          ...(net.isIP(target.host) === 0 ? { servername: target.host } : {}),
        })
      : net.connect({ ...connectOptions, onread });
    if (addresses.length > 1) socket.on('connect', () => this.#prefer(socket.remoteAddress));
    if (target.tls) socket.on('data', (bytes: Buffer) => this.#read(connection, bytes, bytes.length));
    socket.on('error', (error: NodeJS.ErrnoException) => this.#onConnectionLost(connection, errorKind(error)));
    socket.on('end', () => this.#onEof(connection));
    socket.on('close', () => this.#onConnectionLost(connection, 'reset'));
    connection.socket = socket;
    return connection;
  }

  readonly #lookup: net.LookupFunction = (_, __, callback) => callback(null, this.#options.addresses);

  #prefer(address: string | undefined): void {
    const { addresses } = this.#options;
    const at = addresses.findIndex((entry) => entry.address === address);
    if (at > 0) addresses.unshift(...addresses.splice(at, 1));
  }

  #read(connection: Connection, buffer: Buffer, length: number): void {
    if (connection.slot === -1) {
      // Drop an idle connection that receives bytes, because they would be mistaken for the next response.
      this.#onConnectionLost(connection, 'reset');
      return;
    }
    const state = connection.reader.push(buffer, length);
    if (state === 'done') this.#onResponse(connection);
    else if (state === 'bad') this.#fail(connection, 'not-http');
  }

  #onResponse(connection: Connection): void {
    const { slot, reader } = connection;
    const now = this.#options.nowMs();
    // `sweep` runs only periodically, so a response can arrive after its timeout.
    if (now - connection.sentMs >= this.#options.timeoutMs) return this.#fail(connection, 'timeout');
    connection.unlink();
    connection.slot = -1;
    const wasResent = connection.isReplacement && connection.responses === 0;
    connection.responses += 1;
    if (connection.responses === 1 && reader.idleTimeoutS !== null)
      this.#idleMs = Math.min(this.#idleMs, Math.max(0, reader.idleTimeoutS * 1_000 - IDLE_MARGIN_MS));
    if (reader.keepAlive && !this.#closed) {
      connection.idleSinceMs = now;
      this.#idle.push(connection);
    } else this.#drop(connection);
    this.#options.events.responded(slot, reader, wasResent);
  }

  #onEof(connection: Connection): void {
    if (connection.slot !== -1 && connection.reader.end() === 'done') this.#onResponse(connection);
    else this.#onConnectionLost(connection, 'reset');
  }

  #onConnectionLost(connection: Connection, kind: string): void {
    if (connection.dropped) return;
    if (connection.slot !== -1) return this.#closedWhileBusy(connection, kind);
    const at = this.#idle.indexOf(connection);
    if (at !== -1) this.#idle.splice(at, 1);
    this.#drop(connection);
  }

  /**
   * Handles a connection that closed with a request in flight. A server may close an idle connection just as a request
   * is sent on it. In that case an idempotent request is retried on a new connection (RFC 9112, section 9.3.1), and its
   * latency counts from the first attempt. A server that drops a request looks the same, so these retries are counted.
   */
  #closedWhileBusy(connection: Connection, kind: string): void {
    const { slot, sentMs, request, reader, responses } = connection;
    const wasClosedIdle = kind === 'reset' && responses > 0 && !reader.begun;
    if (!wasClosedIdle || !this.#options.target.idempotent) return this.#fail(connection, kind);
    connection.unlink();
    connection.slot = -1;
    this.#drop(connection);
    const replacement = this.#connect();
    replacement.isReplacement = true;
    this.#write(replacement, slot, request, sentMs);
  }

  #fail(connection: Connection, kind: string): void {
    const { slot } = connection;
    connection.unlink();
    connection.slot = -1;
    this.#drop(connection);
    this.#options.events.failed(slot, kind);
  }

  #drop(connection: Connection): void {
    if (connection.dropped) return;
    connection.dropped = true;
    this.#openCount -= 1;
    connection.socket?.destroy();
  }
}

const NO_BYTES = new Uint8Array();

class Connection {
  readonly reader: ResponseReader;
  socket: net.Socket | null = null;
  /** The slot (id) of the request in flight on this connection; −1 while the connection is idle. */
  slot = -1;
  sentMs = 0;
  request: Uint8Array = NO_BYTES;
  /** Number of responses received on this connection. */
  responses = 0;
  /** Whether this connection was opened to resend a request. */
  isReplacement = false;
  idleSinceMs = 0;
  dropped = false;
  next: Connection = this;
  #previous: Connection = this;

  constructor(options: { keepBody: boolean; isHead: boolean }) {
    this.reader = new ResponseReader(options);
  }

  /** Inserts this connection into the circular list at `head`, ordered by send time. */
  linkBySent(head: Connection): void {
    let next = head;
    while (next.#previous !== head && next.#previous.sentMs > this.sentMs) next = next.#previous;
    this.#previous = next.#previous;
    this.next = next;
    this.#previous.next = this;
    next.#previous = this;
  }

  unlink(): void {
    this.#previous.next = this.next;
    this.next.#previous = this.#previous;
    this.next = this;
    this.#previous = this;
  }
}

/**
 * Maps Node's error codes to the error kinds that a run reports. The `no-…` kinds mean that the generator's machine ran
 * out of a resource.
 */
const ERROR_KINDS: Record<string, string> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  EPIPE: 'reset',
  ETIMEDOUT: 'timeout',
  EMFILE: 'no-descriptor',
  ENFILE: 'no-descriptor',
  EADDRNOTAVAIL: 'no-port',
  EADDRINUSE: 'no-port',
  ENOBUFS: 'no-memory',
  ENOMEM: 'no-memory',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'certificate-self-signed',
  SELF_SIGNED_CERT_IN_CHAIN: 'certificate-self-signed',
  CERT_HAS_EXPIRED: 'certificate-expired',
  CERT_NOT_YET_VALID: 'certificate-expired',
  ERR_TLS_CERT_ALTNAME_INVALID: 'certificate-name',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'certificate-untrusted',
  UNABLE_TO_GET_ISSUER_CERT: 'certificate-untrusted',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'certificate-untrusted',
  EPROTO: 'not-tls',
};

/** The error kind under which a run counts a connection failure. */
function errorKind({ code = '' }: NodeJS.ErrnoException): string {
  const kind = ERROR_KINDS[code];
  if (kind !== undefined) return kind;
  if (code.startsWith('ERR_SSL')) return 'not-tls';
  return code.startsWith('CERT_') ? 'certificate-untrusted' : 'connection';
}
