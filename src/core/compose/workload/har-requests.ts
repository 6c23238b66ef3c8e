/** Picks the requests that are worth repeating, and safe to repeat, from a browser's HAR file (HTTP Archive 1.2). */
import { z } from 'zod';
import { parseJson } from './json-text.ts';
import { isOwnHost } from '#protocol/own-addresses.ts';
import { throwUsageError } from '../../shared/input/parse-values.ts';
import {
  bodyOf,
  repeatableHeaders,
  REQUEST_LIMITS,
  type Header,
  type RequestSpec,
} from '../../shared/input/request-spec.ts';
import { toByteString } from './shell-words.ts';

const nameValuePairs = z.array(z.object({ name: z.string(), value: z.string() })).default([]);
const harEntry = z.object({
  request: z.object({
    method: z.string().toUpperCase(),
    url: z.string(),
    headers: nameValuePairs,
    cookies: nameValuePairs,
    postData: z.object({ text: z.string().optional() }).nullish(),
  }),
  response: z
    .object({ status: z.number().optional(), content: z.object({ mimeType: z.string().nullish() }).nullish() })
    .nullish(),
  serverIPAddress: z.string().nullish(),
});
const harFile = z.object({ log: z.object({ entries: z.array(harEntry) }) });
type HarEntry = z.output<typeof harEntry>;

/**
 * Why a request in a HAR file is skipped. `write`: it may change data or end the session. `excess`: it exceeds the
 * limit on the number of requests or on the length of a URL.
 */
export const SKIP_REASONS = ['static', 'other-host', 'write', 'stream', 'unsuccessful', 'duplicate', 'excess'] as const;
export type SkipReason = (typeof SKIP_REASONS)[number];
export type SkipCounts = Partial<Record<SkipReason, number>>;

export type HarRequests = { requests: RequestSpec[]; skipped: SkipCounts };

const STATIC_TYPE = /^(?:image|font|audio|video)\/|css|javascript|ecmascript|wasm|font-/i;
const STATIC_PATH = /\.(?:m?js|css|map|png|jpe?g|gif|svg|webp|avif|ico|woff2?|ttf|otf|wasm|mp[34]|webm|webmanifest)$/i;
/** Host names that no public site has. */
const PRIVATE_NAME = /^[^.]+$|\.(?:test|local|internal|example|lan|home\.arpa)$/;
/** The start of a GraphQL document, after any comments. */
const GRAPHQL_START = /^(?:\s|#[^\n]*\n)*(?:query\b|\{|fragment\s+\w+\s+on\b)/;
const graphQlOperation = z.object({ query: z.string(), operationName: z.unknown().optional() });
const graphQlBatch = z.union([
  graphQlOperation.transform((operation) => [operation]),
  z.array(graphQlOperation).min(1),
]);
const LOGOUT = /(?:log|sign)[-_]?(?:out|off)/i;

export const isStatic = (contentType: string, path: string): boolean =>
  STATIC_TYPE.test(contentType) || STATIC_PATH.test(path);
export const isLogout = (target: string): boolean => LOGOUT.test(target);

/** Throws `bad-usage` if the file is too large. Call it before reading the file. */
export function checkRequestFileSize(bytes: number, file: string): void {
  if (bytes > REQUEST_LIMITS.fileBytes)
    throwUsageError(`${file} is larger than ${REQUEST_LIMITS.fileBytes / 1_048_576} MiB; record fewer pages`);
}

/**
 * Returns the requests to repeat, and counts the skipped ones by reason. Throws `bad-usage` if the text is not a HAR
 * file.
 */
export function parseHar(text: string, file: string): HarRequests {
  const requests = new Map<string, RequestSpec>();
  const skipped: SkipCounts = {};
  const entries = readEntries(text, file);
  const mayBeProxied = mayHaveUsedProxy(entries);
  for (const entry of entries) {
    const key = keyOf(entry);
    const isFull = requests.size === REQUEST_LIMITS.harCandidates;
    const reason = reasonToSkip(entry, mayBeProxied) ?? (requests.has(key) ? 'duplicate' : isFull ? 'excess' : null);
    if (reason !== null) skipped[reason] = (skipped[reason] ?? 0) + 1;
    // A duplicate replaces the earlier request, because the later one has the newer session cookie.
    if (reason === null || reason === 'duplicate') requests.set(key, requestOf(entry));
  }
  return { requests: [...requests.values()], skipped };
}

function readEntries(text: string, file: string): HarEntry[] {
  // Use a generic message instead of the error of `JSON.parse`, which would quote the file's content.
  const value = parseJson(text) ?? throwUsageError(`${file} is not a HAR file: it is incomplete or not valid JSON`);
  const { data, error } = harFile.safeParse(value);
  const place = error?.issues[0]?.path.join('.') || 'log';
  return data?.log.entries ?? throwUsageError(`${file} is not a HAR file: ${place} is missing or invalid`);
}

/**
 * Returns the key for detecting duplicates. Requests that differ only in the values of their query parameters get the
 * same key.
 */
function keyOf({ request: { method, url, postData } }: HarEntry): string {
  return `${method} ${url.replaceAll(/=[^&]*/g, '')} ${graphQlQuery(postData?.text) ?? ''}`;
}

const isOwnAddress = (address: string): boolean => isOwnHost(address) || isOwnHost(`[${address}]`);

/**
 * Whether a proxy on this machine may have carried the requests: they went to several sites, and none to a remote
 * address. `serverIPAddress` is then the proxy's, and does not show where a site runs.
 */
function mayHaveUsedProxy(entries: readonly HarEntry[]): boolean {
  const addressed = entries.filter(({ serverIPAddress }) => serverIPAddress);
  const siteOf = ({ request }: HarEntry) => URL.parse(request.url)?.hostname.split('.').slice(-2).join('.');
  const sites = new Set(entries.map(siteOf).filter(Boolean));
  return sites.size > 1 && addressed.every(({ serverIPAddress }) => isOwnAddress(serverIPAddress ?? ''));
}

function reasonToSkip({ request, response, serverIPAddress }: HarEntry, mayBeProxied: boolean): SkipReason | null {
  const url = URL.parse(request.url);
  const type = response?.content?.mimeType ?? '';
  if (url?.protocol.startsWith('ws') || type.startsWith('text/event-stream')) return 'stream';
  if (!url?.protocol.startsWith('http')) return 'static';
  const resolvesHere = isOwnAddress(serverIPAddress ?? '') && (!mayBeProxied || PRIVATE_NAME.test(url.hostname));
  if (!isOwnHost(url.hostname) && !resolvesHere) return 'other-host';
  if (isStatic(type, url.pathname)) return 'static';
  // Skip CORS preflight requests, because they do not exercise the application. They are counted as static files.
  if (request.method === 'OPTIONS') return 'static';
  const isQuery = request.method === 'POST' && graphQlQuery(request.postData?.text) !== null;
  const isRead = request.method === 'GET' || request.method === 'HEAD' || isQuery;
  if (!isRead || isLogout(url.pathname + url.search)) return 'write';
  // Skip requests that failed or were redirected in the browser (for example before a login), because they would fail
  // the check that precedes a resilience run.
  const status = response?.status ?? 200;
  if (status !== 304 && (status < 200 || status >= 300)) return 'unsuccessful';
  return request.url.length > REQUEST_LIMITS.addressLength ? 'excess' : null;
}

/** The GraphQL call in a request body, or those of a batch; undefined for any other body. */
export const graphQlCallsIn = (body: string): z.output<typeof graphQlBatch> | undefined =>
  graphQlBatch.safeParse(parseJson(body)).data;

/**
 * Returns the GraphQL query in a request body, or those of a batch; null if it mentions a mutation, or for any other body. GraphQL
 * clients send reads with POST, so the method alone does not identify a read. The window, which has no GraphQL parser, decides
 * this too; `runsOnlyQueries` is the exact test.
 */
export function graphQlQuery(body: string | undefined): string | null {
  const queries = graphQlCallsIn(body ?? '')?.map(({ query }) => query);
  return queries?.every(isGraphQlRead) ? queries.join('\n') : null;
}

function isGraphQlRead(document: string): boolean {
  const hasQuery = /^\s*\{|\}\s*\{|\bquery\b/.test(document.replaceAll(/#.*/g, ''));
  return GRAPHQL_START.test(document) && hasQuery && !/\bmutation\b/.test(document);
}

function requestOf({ request }: HarEntry): RequestSpec {
  const url = new URL(request.url);
  const headers = request.headers.flatMap(({ name, value }): Header[] => (/^host$/i.test(name) ? [] : [[name, value]]));
  if (!headers.some(([name]) => /^cookie$/i.test(name)))
    headers.push(...request.cookies.map(({ name, value }): Header => ['Cookie', `${name}=${value}`]));
  // The host name is not a local one, but the browser resolved it to this machine, for example through the hosts file.
  // Send the request to localhost, and keep the name in the Host header.
  if (!isOwnHost(url.hostname)) {
    headers.push(['Host', url.host]);
    url.hostname = 'localhost';
  }
  const text = request.postData?.text;
  return {
    method: request.method,
    address: url.href,
    headers: repeatableHeaders(headers),
    ...bodyOf(text === undefined || request.method !== 'POST' ? null : toByteString(text)),
    source: 'har',
  };
}
