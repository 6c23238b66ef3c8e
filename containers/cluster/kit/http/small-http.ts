/** A minimal HTTP client for calling external programs, with time and size limits and a reason for every failure. */
import { lookup } from 'node:dns';
import { request as send } from 'node:http';
import { isIP, type LookupFunction } from 'node:net';
import { WEBHOOK_AGENT, WEBHOOK_RESPONSE_BYTES_MAX, type WebhookResponse } from '../../../shared/protocol/external.ts';

export type SmallRequestOptions = {
  timeoutMs: number;
  json?: unknown;
  /** Whether an IP address may be called. It is checked for every request, after name resolution. */
  isAllowed(address: string): boolean;
};

/**
 * Sends one request on a new connection; never rejects, and does not follow redirects. Avoids `fetch`, which blocks the
 * same ports as browsers, including 6000, where the course's workers listen.
 */
export function smallRequest(
  method: 'GET' | 'POST',
  url: string,
  { timeoutMs, json, isAllowed }: SmallRequestOptions,
): Promise<WebhookResponse> {
  const literal = new URL(url).hostname.replace(/^\[|\]$/g, '');
  if (isIP(literal) !== 0 && !isAllowed(literal)) return Promise.resolve({ reached: false, reason: NOT_ALLOWED });
  return new Promise((resolve) => {
    const body = json === undefined ? undefined : Buffer.from(JSON.stringify(json));
    const headers: Record<string, string | number> = {
      Accept: 'application/json',
      'User-Agent': WEBHOOK_AGENT,
      Connection: 'close',
    };
    if (body !== undefined) headers['Content-Type'] = 'application/json';
    if (method === 'POST') headers['Content-Length'] = body?.length ?? 0;
    const outgoing = send(url, { method, headers, agent: false, lookup: allowedOnly(isAllowed) });
    const settle = (result: WebhookResponse): void => {
      clearTimeout(timer);
      resolve(result);
      outgoing.destroy();
    };
    const timer = setTimeout(
      () => settle({ reached: false, reason: `no answer within ${timeoutMs / 1_000} s` }),
      timeoutMs,
    );
    outgoing.on('error', (error: NodeJS.ErrnoException) =>
      settle({ reached: false, reason: `it cannot be reached (${error.code ?? error.message})` }),
    );
    outgoing.on('response', (response) => {
      const chunks: Uint8Array[] = [];
      let bytes = 0;
      response.on('data', (chunk: Uint8Array) => {
        bytes += chunk.length;
        chunks.push(chunk);
        if (bytes > WEBHOOK_RESPONSE_BYTES_MAX)
          settle({ reached: false, reason: `it answered more than ${WEBHOOK_RESPONSE_BYTES_MAX} bytes` });
      });
      response.on('error', () => settle({ reached: false, reason: 'it broke off its answer' }));
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString('utf8');
        settle({ reached: true, status: response.statusCode ?? 0, text });
      });
    });
    outgoing.end(body);
  });
}

const NOT_ALLOWED = 'its address is none of a program on this machine or in a private network';

function allowedOnly(isAllowed: (address: string) => boolean): LookupFunction {
  return (hostname, options, callback) => {
    lookup(hostname, { ...options, all: true }, (error, addresses) => {
      const allowed = error === null ? addresses.filter(({ address }) => isAllowed(address)) : [];
      const [first] = allowed;
      if (first === undefined) callback(error ?? new Error(NOT_ALLOWED), '', 0);
      else if (options.all === true) callback(null, allowed);
      else callback(null, first.address, first.family);
    });
  };
}
