/** Fetches JSON from a weather service, with time and size limits and a coded error for every failure. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import type { QuotaSpan, WeatherFailure } from '../../shared/protocol/weather-limits.ts';

/** A lookup failure caused by the source or the query, not by a bug. */
export class LookupFailed extends Error {
  readonly failure: WeatherFailure;
  constructor(failure: WeatherFailure, reason: string) {
    super(reason);
    this.failure = failure;
  }
}

export type FetchLimits = { timeoutMs: number; bytesMax: number; signal: AbortSignal };

/** Maximum number of attempts while the service reports too many concurrent requests from this address. */
const BUSY_ATTEMPTS_MAX = 4;
const BUSY_BACKOFF_MS = 1_000;

/**
 * GETs a URL and parses the JSON body. Throws `LookupFailed`. Redirects are not followed, since the URL is configured.
 */
export async function fetchJson(url: URL, limits: FetchLimits, attempt = 1): Promise<unknown> {
  const { status, text } = await exchange(url, limits);
  const json = parseJson(text);
  if (status === 429) {
    const reason = json.ok ? reasonIn(json.value) : null;
    if (!/concurrent/i.test(reason ?? '')) throw quotaFailure(reason);
    if (attempt === BUSY_ATTEMPTS_MAX) throw new LookupFailed('no-reading', `${url.host} is busy: ${reason}`);
    // Backoff with jitter spreads out requests that were rejected together.
    await setTimeout(attempt * BUSY_BACKOFF_MS * (0.5 + Math.random()), undefined, { signal: limits.signal });
    return fetchJson(url, limits, attempt + 1);
  }
  if (status >= 500 || status === 408) throw new LookupFailed('source-down', `${url.host} answered ${status}`);
  if (status !== 200) {
    const reason = json.ok ? reasonIn(json.value) : null;
    throw new LookupFailed('bad-answer', `${url.host} answered ${status}${reason === null ? '' : ` (${reason})`}`);
  }
  if (!json.ok) throw new LookupFailed('bad-answer', `${url.host} answered something that is not JSON`);
  return json.value;
}

/** Builds the error for a 429 response. `reason` comes from the response body and names the exhausted quota. */
function quotaFailure(reason: string | null): LookupFailed {
  const span: QuotaSpan = reason === null ? 'minute' : spanIn(reason);
  return new LookupFailed(`quota-${span}`, reason ?? 'too many requests');
}

function spanIn(reason: string): QuotaSpan {
  if (/daily|tomorrow|\bday\b/i.test(reason)) return 'day';
  if (/hour/i.test(reason)) return 'hour';
  return 'minute';
}

function reasonIn(value: unknown): string | null {
  if (typeof value !== 'object' || value === null || !('reason' in value)) return null;
  return typeof value.reason === 'string' ? value.reason.slice(0, 300) : null;
}

function parseJson(text: string): { ok: true; value: unknown } | { ok: false } {
  try {
    return { ok: true, value: JSON.parse(text) };
  } catch {
    return { ok: false };
  }
}

async function exchange(
  url: URL,
  { timeoutMs, bytesMax, signal }: FetchLimits,
): Promise<{ status: number; text: string }> {
  // Imported lazily, so that a worker without lookups does not load a TLS client.
  const { Agent, request } = url.protocol === 'https:' ? await import('node:https') : await import('node:http');
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    const outgoing = request(url, {
      // The service is external, so honour http_proxy, https_proxy and no_proxy.
      agent: new Agent({ proxyEnv: process.env }),
      headers: { Accept: 'application/json', 'Accept-Encoding': 'identity', 'User-Agent': 'orrery' },
      signal: AbortSignal.any([signal, timeout]),
    });
    // Ignore `error` events here, so that they do not crash the process. An error after the response has started is
    // thrown when the body is read.
    outgoing.on('error', () => undefined);
    const [response] = (await once(outgoing.end(), 'response')) as [IncomingMessage];
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Uint8Array>) {
      bytes += chunk.length;
      if (bytes > bytesMax) throw new LookupFailed('bad-answer', `${url.host} answered more than ${bytesMax} bytes`);
      chunks.push(chunk);
    }
    return { status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString('utf8') };
  } catch (error) {
    if (error instanceof LookupFailed) throw error;
    if (timeout.aborted) throw new LookupFailed('source-down', `${url.host} did not answer within ${timeoutMs} ms`);
    const { code, message } = error as NodeJS.ErrnoException;
    throw new LookupFailed('source-down', `${url.host} cannot be reached (${code ?? message})`);
  }
}
