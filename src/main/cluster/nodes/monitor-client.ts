/**
 * The panel's client of a monitor (the master or the headnode). Keeps the monitor's event stream open, and reconnects
 * when it breaks. Also sends engine events and drain requests to the monitor.
 */
import { request, type ClientRequest, type IncomingMessage } from 'node:http';
import { faultResponse, faultCommandMs, type FaultResponse, type NodeFaultCommand } from '#protocol/faults.ts';
import { SAMPLE_INTERVAL_MS, type StreamLine } from '#protocol/stream.ts';
import { STREAM_VERSION } from '#containers/cluster/protocol/version.ts';
import type { Monitor } from '#core/shared/state/node-names.ts';
import { LineSplitter } from '#containers/shared/line-splitter.ts';
import { postJson, type ControlEndpoint } from '../../shared/system/node-http.ts';

/** Maximum length of a stream line. Large, because a whole cluster snapshot arrives as one line. */
const LINE_LENGTH_MAX = 16 * 1024 * 1024;
const RETRY_FIRST_MS = 25;
const RETRY_MAX_MS = 100;
/**
 * Idle timeout of the stream. The monitor sends metrics several times a second, so a silent stream is broken even if
 * its socket is open.
 */
export const IDLE_TIMEOUT_MS = Math.max(3_000, 8 * SAMPLE_INTERVAL_MS);
const CONTROL_TIMEOUT_MS = 5_000;

export type MonitorListener = {
  /**
   * Called when the stream is established, and again after every reconnect. A snapshot of the monitor's state follows.
   */
  onHello(hello: Extract<StreamLine, { kind: 'hello' }>): void;
  /** Called for every line after the initial `hello` line. */
  onLine(line: Exclude<StreamLine, { kind: 'hello' }>): void;
  /** Called when an established stream ends. */
  onLost(reason: string): void;
};

export type MonitorOptions = ControlEndpoint & { monitor: Monitor };

/** A reconnecting client of one monitor. It stays disconnected until `open` is called. */
export class MonitorClient {
  readonly #options: MonitorOptions;
  readonly #listener: MonitorListener;
  #shouldConnect = false;
  /** The current stream request. Events of any other request are stale and ignored. */
  #request: ClientRequest | null = null;
  #retryMs = RETRY_FIRST_MS;
  #retryTimer: NodeJS.Timeout | undefined;
  #idleTimer: NodeJS.Timeout | undefined;
  /** True from the monitor's `hello` line until the stream ends. */
  connected = false;

  constructor(options: MonitorOptions, listener: MonitorListener) {
    this.#options = options;
    this.#listener = listener;
  }

  /** Connects immediately and resets the backoff. Keeps an existing connection or attempt. */
  open(): void {
    this.#retryMs = RETRY_FIRST_MS;
    if (this.#shouldConnect && this.#request !== null) return;
    this.#shouldConnect = true;
    this.#connect();
  }

  /** Closes the stream and stops reconnecting. An established stream is reported as lost. */
  disconnect(reason: string): void {
    this.#shouldConnect = false;
    clearTimeout(this.#retryTimer);
    this.#end(this.#request, reason);
  }

  async sendEngineEvent(node: string, type: 'exited' | 'started', atMs: number): Promise<void> {
    await postJson(this.#options, '/control/engine-event', { node, type, atMs }, CONTROL_TIMEOUT_MS);
  }

  async drain(node: string): Promise<void> {
    await postJson(this.#options, '/control/drain', { node }, CONTROL_TIMEOUT_MS);
  }

  /**
   * Sends a fault command to the monitor or to one of the nodes that it monitors. Rejects with `unknown-node` or
   * `unreachable`.
   */
  async sendFaultCommand(node: string, order: NodeFaultCommand): Promise<FaultResponse> {
    const timeoutMs = CONTROL_TIMEOUT_MS + faultCommandMs(order);
    return faultResponse.parse(await postJson(this.#options, '/control/faults', { node, order }, timeoutMs));
  }

  #connect(): void {
    clearTimeout(this.#retryTimer);
    const { base, secret } = this.#options;
    const headers = { Authorization: `Bearer ${secret}`, Accept: 'application/x-ndjson' };
    const streamRequest = request(`${base}/stream`, { headers, agent: false });
    this.#request = streamRequest;
    this.#idleTimer = setTimeout(() => this.#endIfSilent(streamRequest), IDLE_TIMEOUT_MS);
    streamRequest.on('response', (response) => this.#read(streamRequest, response));
    streamRequest.on('error', (error) => this.#end(streamRequest, error.message));
    streamRequest.end();
  }

  /** Timers run before sockets are read, so lines may be waiting if it was this process that stalled. */
  #endIfSilent(streamRequest: ClientRequest): void {
    const bytesRead = streamRequest.socket?.bytesRead;
    setImmediate(() => {
      if (streamRequest.socket?.bytesRead === bytesRead) this.#end(streamRequest, `silent for ${IDLE_TIMEOUT_MS} ms`);
      else this.#idleTimer?.refresh();
    });
  }

  #read(streamRequest: ClientRequest, response: IncomingMessage): void {
    const lines = new LineSplitter(LINE_LENGTH_MAX);
    if (response.statusCode !== 200) {
      response.resume();
      return this.#end(streamRequest, `status ${response.statusCode}`);
    }
    response.on('data', (chunk: Uint8Array) => {
      if (this.#request !== streamRequest) return;
      this.#idleTimer?.refresh();
      try {
        for (const line of lines.push(chunk))
          if (line !== '') this.#handleLine(streamRequest, JSON.parse(line) as StreamLine);
      } catch (error) {
        this.#end(streamRequest, `not understood: ${String(error)}`);
      }
    });
    response.on('error', (error) => this.#end(streamRequest, error.message));
    response.on('close', () => this.#end(streamRequest, 'it closed the stream'));
  }

  #handleLine(streamRequest: ClientRequest, line: StreamLine): void {
    if (this.#request !== streamRequest) return;
    if (line.kind !== 'hello') {
      if (this.connected) this.#listener.onLine(line);
      return;
    }
    if (line.protocol !== STREAM_VERSION) return this.#end(streamRequest, `it speaks protocol ${line.protocol}`);
    if (line.node !== this.#options.monitor) return this.#end(streamRequest, `it is ${line.node}`);
    this.connected = true;
    this.#retryMs = RETRY_FIRST_MS;
    this.#listener.onHello(line);
  }

  /** Handles every kind of disconnect, once per connection, and schedules the retry. */
  #end(streamRequest: ClientRequest | null, reason: string): void {
    if (streamRequest === null || this.#request !== streamRequest) return;
    this.#request = null;
    clearTimeout(this.#idleTimer);
    streamRequest.destroy();
    const wasConnected = this.connected;
    this.connected = false;
    if (this.#shouldConnect) {
      this.#retryTimer = setTimeout(() => this.#connect(), this.#retryMs);
      this.#retryMs = Math.min(RETRY_MAX_MS, this.#retryMs * 2);
    }
    if (wasConnected) this.#listener.onLost(reason);
  }
}
