/** One line-mode connection. Requests may be pipelined; responses are sent in request order. */
import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { otherProtocol, PROTOCOL_START_BYTES } from '../../algorithms/other-protocol.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { peerOf } from '../../kit/http/http-request.ts';
import type { Clock } from '../../kit/ports.ts';
import type { ExternalStep } from '../../../shared/protocol/external.ts';
import { notHttpResponse } from '../../protocol/not-http-response.ts';
import { ECHO_LENGTH_MAX } from '../../../shared/protocol/tasks.ts';
import type { MasterService } from '../../master/service/master-service.ts';
import type { ResponseHandler } from '../../master/service/open-requests.ts';
import { lineOfError, lineOfTask, specOfLine } from './line-responses.ts';
import { TextLineSplitter, NEWLINE, type InputLine } from './line-splitter.ts';

/** How long a request waits for its task. After that, the response reports the task as pending. */
const WAIT_MS = 60_000;
/** Backpressure: reading pauses at this many in-flight requests on one connection. */
const IN_FLIGHT_MAX = 64;
/** A client that sends nothing for this long is disconnected. */
const IDLE_TIMEOUT_MS = 300_000;
/** A client that does not read its responses for this long is disconnected. */
const UNREAD_TIMEOUT_MS = 30_000;
/**
 * A line that still lacks its newline after this time is reported in the diagnostics. This applies only to clients that
 * have sent a newline before.
 */
const UNFINISHED_MS = 2_000;
/**
 * Many programs send a request without a newline and then wait for the response. Until a connection has sent a newline,
 * a pause of this length therefore ends a request. The pause must exceed 200 ms, the time by which Nagle's algorithm
 * and delayed ACKs can hold back a newline. Peers that are known not to send newlines get the shorter pause below.
 */
const PAUSE_MS = 250;
const NO_NEWLINE_PAUSE_MS = 50;
const PEERS_MAX = 1_000;

/** A slot in the response queue; `text` is null until the response is ready. `quit`: close the connection after it. */
type ResponseSlot = { text: string | null; encoding: 'utf8' | 'latin1'; quit: boolean };

export class LineSession {
  readonly #socket: Socket;
  readonly #service: MasterService;
  /** The client's IP address. The port is omitted because a program may open a new connection for every line. */
  readonly #peer: string;
  readonly #clock: Clock;
  readonly #splitter = new TextLineSplitter(ECHO_LENGTH_MAX);
  readonly #slots: ResponseSlot[] = [];
  readonly #closeListeners = new Set<() => void>();
  /** The first bytes received, buffered to detect other protocols. Null once that check is complete. */
  #firstBytes: string | null = '';
  /** Lines that are read but not submitted yet. */
  #lines: InputLine[] = [];
  /** True once the client has closed its sending side. */
  #ended = false;
  #sendsNewlines = false;
  /** IP addresses of the clients that are known not to send newlines. All sessions share this set. */
  readonly #noNewlinePeers: Set<string>;
  #cancelDisconnectTimer: () => void = () => {};
  #cancelUnfinishedTimer: () => void = () => {};

  constructor(socket: Socket, service: MasterService, clock: Clock, noNewlinePeers: Set<string>) {
    this.#noNewlinePeers = noNewlinePeers;
    this.#socket = socket;
    this.#service = service;
    this.#peer = peerOf(socket);
    this.#clock = clock;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, UNREAD_TIMEOUT_MS);
    this.#noteStep({ step: 'connected', ok: true });
    socket.on('data', (bytes: Buffer) => {
      if (this.#isOtherProtocol(bytes)) return;
      const lines = this.#splitter.take(bytes);
      if (!this.#sendsNewlines && bytes.includes(NEWLINE)) {
        this.#sendsNewlines = true;
        this.#noNewlinePeers.delete(this.#peer);
      }
      this.#read(lines);
      this.#watchUnfinished();
    });
    socket.on('end', () => {
      this.#ended = true;
      this.#cancelUnfinishedTimer();
      this.#read(this.#splitter.end());
    });
    socket.on('drain', () => this.#pump());
    socket.on('close', () => this.#close());
    // Ignore socket errors. The `close` event follows and cleans up.
    socket.on('error', () => undefined);
    this.#restartTimeout();
  }

  #read(lines: readonly InputLine[]): void {
    // Read and discard data after `quit`. Closing a socket with unread data resets the connection, which could lose the
    // last responses.
    if (this.#socket.writableEnded) return;
    this.#lines.push(...lines);
    this.#pump();
  }

  /**
   * Closes the connection and returns true if the client speaks HTTP or a binary protocol. Otherwise a web page could
   * submit lines, including `quit`, with a POST to this port. The check uses the first bytes and does not wait for a
   * complete line, because the first line may exceed the length limit.
   */
  #isOtherProtocol(bytes: Buffer): boolean {
    if (this.#firstBytes === null) return false;
    this.#firstBytes += bytes.toString('latin1', 0, PROTOCOL_START_BYTES);
    const other = otherProtocol(this.#firstBytes);
    if (other === null) {
      if (this.#firstBytes.length >= PROTOCOL_START_BYTES || this.#firstBytes.includes('\n')) this.#firstBytes = null;
      return false;
    }
    const reason = `${JSON.stringify(this.#firstBytes)} is ${other === 'HTTP' ? 'HTTP, which this port does not speak' : 'no text'}`;
    this.#noteStep({ step: 'line', ok: false, code: 'bad-request', reason });
    this.#firstBytes = null;
    this.#lines = [];
    this.#cancelUnfinishedTimer();
    this.#socket.removeAllListeners('data').resume();
    this.#socket.end(other === 'HTTP' ? notHttpResponse('one request a line') : '');
    this.#restartTimeout();
    return true;
  }

  /** Submits lines, writes responses, and pauses or resumes reading. */
  #pump(): void {
    if (this.#socket.destroyed) return;
    while (this.#lines.length > 0 && this.#slots.length < IN_FLIGHT_MAX && this.#slots.at(-1)?.quit !== true) {
      const line = this.#lines.shift();
      if (line !== undefined) this.#handleLine(line);
    }
    this.#write();
    if (this.#socket.writableEnded) return;
    const isBackpressured =
      this.#lines.length > 0 || this.#slots.length >= IN_FLIGHT_MAX || this.#socket.writableNeedDrain;
    if (isBackpressured) this.#socket.pause();
    else this.#socket.resume();
    if (this.#ended && this.#slots.length === 0 && this.#lines.length === 0) this.#socket.end();
    this.#restartTimeout();
  }

  #handleLine(line: InputLine): void {
    // Respond in the encoding of the request.
    const slot: ResponseSlot = { text: null, encoding: line.kind === 'text' ? line.encoding : 'utf8', quit: false };
    this.#slots.push(slot);
    if (line.kind === 'text' && line.text.trim().toLowerCase() === 'quit') {
      slot.quit = true;
      slot.text = '';
    } else if (line.kind === 'text') this.#submit(line.text, slot);
    else {
      const error =
        line.kind === 'too-long'
          ? new OrreryError('too-large', { limit: ECHO_LENGTH_MAX })
          : new OrreryError('bad-request', { reason: 'the line is no text' });
      slot.text = lineOfError(error, 0);
      this.#noteError(error);
    }
  }

  #submit(text: string, slot: ResponseSlot): void {
    const startedMs = this.#clock.monotonicMs();
    let onGone: () => void = () => {};
    const settle = (line: string): void => {
      this.#closeListeners.delete(onGone);
      this.#service.telemetry.lineCounts.answered++;
      slot.text = line;
      // Defer the write, so that responses that complete in the same event loop turn are sent together.
      queueMicrotask(() => this.#pump());
    };
    const tookMs = (): number => this.#clock.monotonicMs() - startedMs;
    const handler: ResponseHandler = {
      succeeded: (response) => {
        this.#noteStep({ step: 'line', ok: true });
        settle(response.kind === 'task' ? lineOfTask(response.row, tookMs()) : '');
      },
      failed: (error) => {
        this.#noteError(error);
        settle(lineOfError(error, tookMs()));
      },
    };
    this.#service.submitFor(handler, specOfLine(randomUUID(), text), {
      waitMs: WAIT_MS,
      queue: true,
      onGone: (listener) => {
        onGone = listener;
        this.#closeListeners.add(listener);
      },
    });
  }

  /** Writes the ready responses at the front of the queue, up to the first one that is still pending. */
  #write(): void {
    const parts: Buffer[] = [];
    while (this.#slots[0]?.text !== null && this.#slots[0] !== undefined) {
      const slot = this.#slots.shift();
      if (slot?.quit === true) {
        this.#quit(Buffer.concat(parts));
        return;
      }
      if (slot !== undefined) parts.push(Buffer.from(slot.text ?? '', slot.encoding));
    }
    if (parts.length > 0) this.#socket.write(Buffer.concat(parts));
  }

  #quit(finalBytes: Uint8Array): void {
    this.#lines = [];
    this.#socket.end(finalBytes);
    this.#noteStep({ step: 'quit', ok: true });
    this.#service.quitByLine(this.#peer || 'a client');
  }

  /** Restarts the timer that disconnects a client that is idle or does not read its responses. */
  #restartTimeout(): void {
    this.#cancelDisconnectTimer();
    if (this.#socket.destroyed) return;
    const isUnread = this.#socket.writableNeedDrain || this.#socket.writableEnded;
    // A client that is waiting for a response is not idle.
    if (this.#slots.length > 0 && !isUnread) return;
    this.#cancelDisconnectTimer = this.#clock.after(isUnread ? UNREAD_TIMEOUT_MS : IDLE_TIMEOUT_MS, () => {
      const reason = isUnread ? 'it does not read what it is sent' : 'it was silent for too long';
      this.#noteStep({ step: 'closed', ok: false, reason });
      this.#socket.destroy();
    });
  }

  /**
   * Restarts the timer for a line that lacks its newline. If the client has never sent a newline, the timer submits the
   * line; otherwise it only reports the line in the diagnostics.
   */
  #watchUnfinished(): void {
    this.#cancelUnfinishedTimer();
    if (!this.#splitter.isWithinLine) return;
    if (!this.#sendsNewlines) {
      const pauseMs = this.#noNewlinePeers.has(this.#peer) ? NO_NEWLINE_PAUSE_MS : PAUSE_MS;
      this.#cancelUnfinishedTimer = this.#clock.after(pauseMs, () => {
        if (this.#noNewlinePeers.size >= PEERS_MAX) this.#noNewlinePeers.clear();
        this.#noNewlinePeers.add(this.#peer);
        this.#read(this.#splitter.end());
      });
      return;
    }
    if (this.#splitter.heldBytes === 0) return;
    this.#cancelUnfinishedTimer = this.#clock.after(UNFINISHED_MS, () => {
      const { heldBytes } = this.#splitter;
      const reason = `${heldBytes} bytes without a line end: ${JSON.stringify(this.#splitter.beginning())}`;
      this.#noteStep({ step: 'line', ok: false, reason });
    });
  }

  #noteError({ code, message }: OrreryError): void {
    this.#noteStep({ step: 'line', ok: false, code, reason: message });
  }

  #noteStep({ step, ...result }: Pick<ExternalStep, 'step' | 'ok' | 'code' | 'reason'>): void {
    this.#service.clients.noteStep({ external: 'lines', step }, this.#peer, result);
  }

  #close(): void {
    this.#cancelDisconnectTimer();
    this.#cancelUnfinishedTimer();
    for (const listener of this.#closeListeners) listener();
    this.#closeListeners.clear();
  }
}
