/** OPTIONS responses and CORS headers for allowed origins (Fetch standard). */
import type { IncomingHttpHeaders, ServerResponse } from 'node:http';
import type { HttpResponse } from './http-types.ts';

/** How long a browser may cache a preflight result, in seconds. */
const PREFLIGHT_MAX_AGE_S = 600;
/** Response headers that a page may read in addition to the CORS-safelisted ones. */
const EXPOSED = 'Allow, ETag, Location, Retry-After, X-Record-Mode, X-Record-Replicas, traceresponse';
const HEADER_NAMES = /^[\w!#$%&'*+.^`|~-]+(?:\s*,\s*[\w!#$%&'*+.^`|~-]+)*$/;

/** Allows `origin` to read the response, including an error response. */
export function exposeTo(origin: string, response: ServerResponse): void {
  response.setHeader('Access-Control-Allow-Origin', origin);
  response.setHeader('Access-Control-Expose-Headers', EXPOSED);
  response.setHeader('Vary', 'Origin');
}

/**
 * Builds the OPTIONS response for a path that supports `methods`. The `Authorization` header is never allowed, which
 * keeps the cluster's secret out of web pages.
 * @param page the allowed origin that sent the request; null for a non-browser client
 */
export function optionsResponse(
  methods: readonly string[],
  headers: IncomingHttpHeaders,
  page: string | null,
): HttpResponse {
  const allow = [...methods, 'OPTIONS'].join(', ');
  const responseHeaders: Record<string, string> = { Allow: allow };
  if (page !== null && headers['access-control-request-method'] !== undefined) {
    const requested = String(headers['access-control-request-headers'] ?? '');
    const names = HEADER_NAMES.test(requested) ? requested.split(',').map((name) => name.trim()) : [];
    responseHeaders['Access-Control-Allow-Methods'] = allow;
    responseHeaders['Access-Control-Allow-Headers'] = names.filter((name) => !/^authorization$/i.test(name)).join(', ');
    responseHeaders['Access-Control-Max-Age'] = String(PREFLIGHT_MAX_AGE_S);
    // Allow Private Network Access. Chromium asks for it when a public page calls a local address.
    if (headers['access-control-request-private-network'] === 'true') {
      responseHeaders['Access-Control-Allow-Private-Network'] = 'true';
    }
  }
  return { status: 204, headers: responseHeaders };
}
