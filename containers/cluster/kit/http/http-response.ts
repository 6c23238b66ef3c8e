/** Converts a route's response or error to an HTTP body and headers. */
import { toOrreryError } from '../../../shared/protocol/errors.ts';
import type { HttpResponse, StreamWrite } from './http-types.ts';

export function contentOf(response: HttpResponse): string | Uint8Array | undefined {
  return response.json === undefined ? response.body : JSON.stringify(response.json);
}

/** Returns the headers as a flat list of names and values, which node:http accepts directly. */
export function headersOf(response: HttpResponse, content: string | Uint8Array | undefined): string[] {
  const headers: string[] = [];
  let hasContentType = false;
  let skipsContentLength = response.status === 204 || response.status === 304;
  if (response.headers !== undefined) {
    for (const name in response.headers) {
      headers.push(name, response.headers[name] ?? '');
      const lower = name.toLowerCase();
      hasContentType ||= lower === 'content-type';
      // Keep a Content-Length that the route set. A HEAD response has no body, but may state the length that GET would
      // send.
      skipsContentLength ||= lower === 'content-length';
    }
  }
  if (!hasContentType && content !== undefined) {
    headers.push('Content-Type', response.json === undefined ? 'text/plain; charset=utf-8' : 'application/json');
  }
  if (!skipsContentLength) {
    const length = typeof content === 'string' ? Buffer.byteLength(content) : (content?.length ?? 0);
    headers.push('Content-Length', String(length));
  }
  return headers;
}

export function errorResponse(cause: unknown, node: string): HttpResponse {
  const error = toOrreryError(cause, node);
  const headers: Record<string, string> = {};
  const { allow, retryAfterS } = error.details;
  if (error.code === 'method-not-allowed') headers['Allow'] = `${String(allow)}, OPTIONS`;
  if (error.code === 'unsupported-encoding') headers['Accept-Encoding'] = 'identity';
  if (error.code === 'unauthorized') headers['WWW-Authenticate'] = 'Bearer';
  if (error.code === 'too-many' || error.code === 'overloaded') headers['Retry-After'] = String(retryAfterS ?? 1);
  return { status: error.status, headers, json: error.toBody() };
}

/**
 * Runs a streaming response. `onGone` registers a listener for client disconnects. The status has already been sent, so
 * a failure can only be signalled by aborting the connection.
 */
export function runStream(
  stream: NonNullable<HttpResponse['stream']>,
  streams: Set<AbortController>,
  sink: { write: StreamWrite; bufferedBytes(): number; onGone(listener: () => void): void; end(): void; cut(): void },
): void {
  const abort = new AbortController();
  streams.add(abort);
  sink.onGone(() => abort.abort());
  const running = async (): Promise<void> => stream(sink.write, abort.signal, sink.bufferedBytes);
  running()
    .finally(() => streams.delete(abort))
    .then(sink.end, sink.cut);
}
