/** Request, response and route types of the HTTP server. */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { z } from 'zod';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import { budgetExceeded, NOT_COUNTED, reserveBody } from './body-budget.ts';
import type { BrowserPolicy } from './http-access.ts';
import { JSON_BYTES_MAX, peerOf, readJsonBytes } from './http-request.ts';

export type HttpMethod = 'GET' | 'POST' | 'PUT' | 'DELETE' | 'HEAD';

export type Responder = {
  /**
   * Used by a route whose `handle` returned `'later'`: `respond` sends the response, and `reject` sends an error. Both
   * do nothing if the client has disconnected.
   */
  readonly respond: (response: HttpResponse) => void;
  readonly reject: (error: unknown) => void;
  /** Calls back if the client disconnects before the response is complete; cheaper than `signal`. */
  readonly onGone: (listener: () => void) => void;
};

export class HttpRequest implements Responder {
  /** The request path as sent: percent-encoded, without the query. */
  readonly path: string;
  /** The query as sent, without the question mark. */
  readonly search: string;
  /** Decoded path parameters. The key `*` holds what a wildcard matched. */
  readonly params: Record<string, string>;
  readonly respond: Responder['respond'];
  readonly reject: Responder['reject'];
  readonly #message: IncomingMessage;
  readonly #response: ServerResponse;
  #isRead = false;
  #query: URLSearchParams | null = null;
  #abort: AbortController | null = null;

  constructor(
    message: IncomingMessage,
    response: ServerResponse,
    { path, search }: { path: string; search: string },
    params: Record<string, string>,
    { respond, reject }: Omit<Responder, 'onGone'>,
  ) {
    this.#message = message;
    this.#response = response;
    this.path = path;
    this.search = search;
    this.params = params;
    this.respond = respond;
    this.reject = reject;
  }

  get method(): string {
    return this.#message.method ?? '';
  }

  get headers(): IncomingHttpHeaders {
    return this.#message.headers;
  }

  /** The client's address; empty when it has disconnected. */
  get peer(): string {
    return peerOf(this.#message.socket);
  }

  readonly onGone = (listener: () => void): void => {
    const response = this.#response;
    const notify = (): void => {
      if (!response.writableFinished) listener();
    };
    if (response.destroyed) notify();
    else response.once('close', notify);
  };

  get query(): URLSearchParams {
    this.#query ??= new URLSearchParams(this.search);
    return this.#query;
  }

  /** Aborted if the client disconnects before the response is complete. */
  get signal(): AbortSignal {
    if (this.#abort === null) {
      const abort = new AbortController();
      this.#abort = abort;
      this.onGone(() => abort.abort());
    }
    return this.#abort.signal;
  }

  /** Reads the body as JSON and validates it. Throws `too-large`, `bad-json`, `unprocessable`. */
  async readJson<T>(schema: z.ZodType<T>, limitBytes = JSON_BYTES_MAX): Promise<T> {
    return readJsonBytes(await this.readBody(limitBytes), schema);
  }

  /** The whole body. Throws `too-large` as soon as it exceeds `limitBytes`. */
  readBody(limitBytes: number): Promise<Uint8Array> {
    const message = this.#message;
    if (this.#isRead)
      return Promise.reject(new OrreryError('internal', { reason: 'the body was read twice', node: 'this node' }));
    this.#isRead = true;
    const { 'content-length': length, 'transfer-encoding': encoding } = message.headers;
    if (Number(length ?? 0) > limitBytes) return Promise.reject(new OrreryError('too-large', { limit: limitBytes }));
    // The length of a chunked body is unknown, so reserve the whole limit.
    const release = reserveBody(encoding === undefined ? Number(length ?? 0) : limitBytes);
    if (release === null) return Promise.reject(budgetExceeded());
    if (release !== NOT_COUNTED) this.#response.once('close', release);
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = [];
      let totalBytes = 0;
      const onData = (chunk: Buffer): void => {
        totalBytes += chunk.length;
        if (totalBytes > limitBytes) {
          message.off('data', onData).off('end', onEnd).pause();
          return reject(new OrreryError('too-large', { limit: limitBytes }));
        }
        chunks.push(chunk);
      };
      const onEnd = (): void => {
        const [only] = chunks;
        resolve(chunks.length === 1 && only !== undefined ? only : Buffer.concat(chunks, totalBytes));
      };
      message.on('data', onData);
      message.on('end', onEnd);
      message.on('close', () => {
        // Create the error only if the request body was cut short. Creating an error captures a stack trace, which is
        // slow.
        if (!message.readableEnded) reject(new OrreryError('bad-request', { reason: 'the body ended too early' }));
      });
    });
  }
}

/** Writes a chunk. Returns false under backpressure; unsent data is buffered in memory. */
export type StreamWrite = (chunk: string | Uint8Array) => boolean;

/**
 * A route's response, with at most one of `json`, `body` and `stream`. A streamed response ends when the `stream`
 * function completes, and the connection is aborted if the function throws. `bufferedBytes` returns the amount not yet
 * sent.
 */
export type HttpResponse = {
  status: number;
  headers?: Record<string, string>;
  json?: unknown;
  body?: Uint8Array | string;
  stream?: (write: StreamWrite, signal: AbortSignal, bufferedBytes: () => number) => void | Promise<void>;
};

export type Route = {
  method: HttpMethod;
  /** Path pattern, such as `/tasks/:id` or `/records/*`. */
  path: string;
  /** One line for the documentation. */
  summary: string;
  /** Needs the secret of the cluster as a bearer token. */
  control?: true;
  /** Set this on a GET route with side effects, to restrict which requests from browsers are allowed. */
  browsers?: BrowserPolicy;
  body?: z.ZodType;
  query?: z.ZodType;
  /** Responses by status code, for the API docs: a schema or a description. */
  responses?: Record<number, z.ZodType | string>;
  /**
   * Handles a request. A route may return `'later'` and then call `request.respond` or `request.reject`, which avoids a
   * promise on hot paths.
   */
  handle(request: HttpRequest): Promise<HttpResponse> | HttpResponse | 'later';
};
