/** The record API: docs/protocols.md, "Records". Served identically by the headnode and the master. */
import { NOT_COUNTED, reserveRequest } from '../kit/http/body-budget.ts';
import type { HttpResponse, HttpRequest, Route } from '../kit/http/http-types.ts';
import { OrreryError, toOrreryError } from '../../shared/protocol/errors.ts';
import { BULK_BYTES_MAX, VALUE_BYTES_MAX } from '../protocol/record-limits.ts';
import {
  bulkResponse,
  bulkBody,
  recordListResponse,
  recordListQuery,
  recordPutResponse,
  type BulkRecord,
  type BulkResult,
} from '../protocol/records.ts';
import type { Precondition } from '../protocol/store-messages.ts';
import { DEMO_TENANT, TENANT_HEADER } from '../../shared/protocol/tasks.ts';
import { TRACEPARENT_HEADER } from '../../shared/protocol/traces.ts';
import type { StoreMode } from '../../shared/protocol/stream.ts';
import { newTrace, type ListedRecord, type RecordClient } from './record-client.ts';
import { hasTimeCondition, checkContentHeaders, isModifiedSince, evaluateReadConditions } from './record-conditions.ts';
import {
  bulkContent,
  contentTypeOf,
  exactValue,
  keyOf,
  listQueryOf,
  opIdOf,
  preconditionOf,
  readBulk,
  retryId,
  displayValue,
} from './record-requests.ts';
import type { RecordSeries, RequestRecorder } from './request-recorder.ts';
import type { RequestTrace } from './routing-client.ts';

export type RecordRoutesOptions = { client: RecordClient; watch: RequestRecorder; mode(): StoreMode };

/** Number of concurrent writes of one bulk request. */
const BULK_CONCURRENCY = 64;
/** Response headers that keep browsers from executing a record's content under this server's origin. */
const NO_EXECUTION = { 'X-Content-Type-Options': 'nosniff', 'Content-Security-Policy': "sandbox; default-src 'none'" };

/** Estimated memory that a request in flight uses, excluding its body. */
const REQUEST_BYTES = 4 * 1024;

/** A route whose handler returns a promise. */
type AsyncRoute = Omit<Route, 'handle'> & { handle(request: HttpRequest): Promise<HttpResponse> };

export function recordRoutes(options: RecordRoutesOptions): Route[] {
  const routes: AsyncRoute[] = [
    {
      method: 'PUT',
      path: '/records/*',
      summary:
        'Store a record (raw body). If-Match, If-None-Match: *, If-Unmodified-Since and Idempotency-Key are honoured',
      responses: {
        200: recordPutResponse,
        201: recordPutResponse,
        412: 'another version is there',
        415: 'Content-Encoding: content is stored as it comes',
      },
      handle: (request) => put(options, request),
    },
    {
      method: 'GET',
      path: '/records/*',
      summary: 'Read a record; never older than the last acknowledged write',
      responses: {
        200: 'the raw bytes, with ETag, Content-Type and X-Record-Replicas',
        304: 'If-None-Match or If-Modified-Since: you have it',
        404: 'no such record',
        412: 'If-Match or If-Unmodified-Since: another version is there',
      },
      handle: (request) => get(options, request),
    },
    {
      method: 'DELETE',
      path: '/records/*',
      summary: 'Delete a record. If-Match, If-Unmodified-Since and Idempotency-Key are honoured',
      responses: { 204: 'deleted', 404: 'no such record', 412: 'another version is there' },
      handle: (request) => remove(options, request),
    },
    {
      method: 'GET',
      path: '/records',
      summary: 'List records in key order, page by page',
      query: recordListQuery,
      responses: { 200: recordListResponse },
      handle: (request) => list(options, request),
    },
    {
      method: 'POST',
      path: '/records',
      summary: 'Store up to 1,000 records; one result each',
      body: bulkBody,
      responses: { 207: bulkResponse },
      handle: (request) => bulk(options, request),
    },
  ];
  return routes.map((route) => ({
    ...route,
    handle: (request) => withModeHeader(options, () => route.handle(request)),
  }));
}

/** In eventual mode, adds X-Record-Mode to every response. That includes errors, because a 404 may be a stale read. */
async function withModeHeader(
  { mode }: RecordRoutesOptions,
  handle: () => Promise<HttpResponse>,
): Promise<HttpResponse> {
  let response: HttpResponse;
  try {
    response = await handle();
  } catch (caught) {
    if (mode() !== 'eventual') throw caught;
    const error = toOrreryError(caught);
    response = { status: error.status, json: error.toBody() };
  }
  return mode() === 'eventual'
    ? { ...response, headers: { ...response.headers, 'X-Record-Mode': 'eventual' } }
    : response;
}

/** Runs a request and records its latency, outcome and trace. */
async function instrumented<Result>(
  { watch }: RecordRoutesOptions,
  series: RecordSeries,
  info: { traceparent?: unknown; subject: string },
  run: (trace: RequestTrace) => Promise<Result>,
): Promise<Result> {
  const trace = newTrace();
  const end = watch.begin(series, info, trace);
  let release = NOT_COUNTED;
  try {
    release = reserveRequest({ restBytes: REQUEST_BYTES });
    const result = await run(trace);
    end('ok');
    return result;
  } catch (caught) {
    const error = toOrreryError(caught);
    end(error.definite ? 'error' : 'unknown');
    throw error;
  } finally {
    release();
  }
}

/** Returns the request's trace context and its subject: the record key, or the query of a list request. */
function requestInfoOf({ headers, params, search }: HttpRequest): { traceparent?: unknown; subject: string } {
  return { traceparent: headers[TRACEPARENT_HEADER], subject: params['*'] ?? search };
}

function put(options: RecordRoutesOptions, request: HttpRequest): Promise<HttpResponse> {
  return instrumented(options, 'record-put', requestInfoOf(request), async (trace) => {
    const key = keyOf(request);
    checkContentHeaders(request.headers);
    const contentType = contentTypeOf(request.headers['content-type']);
    const writeOptions = writeOptionsOf(request);
    const value = await request.readBody(VALUE_BYTES_MAX);
    const release = reserveRequest({ bodyBytes: value.length });
    try {
      const write = await withTimeCondition(options, request, { key, value, contentType, ...writeOptions }, trace);
      const { version, isCreation, replicas } = await options.client.put(write, trace);
      return {
        status: isCreation ? 201 : 200,
        headers: { ETag: `"${version}"`, 'X-Record-Replicas': replicas.join(',') },
        json: { key, version, replicas },
      };
    } finally {
      release();
    }
  });
}

function get(options: RecordRoutesOptions, request: HttpRequest): Promise<HttpResponse> {
  return instrumented(options, 'record-get', requestInfoOf(request), async (trace) => {
    const key = keyOf(request);
    const found = await options.client.get(key, trace);
    // The built-in demo traffic reads missing keys on purpose, so that it never has to store records. Respond with 204,
    // so that these reads do not count as errors.
    if (found === null && request.headers[TENANT_HEADER] === DEMO_TENANT) return { status: 204 };
    if (found === null) throw notFoundError(key);
    const { entry, replicas } = found;
    const verdict = evaluateReadConditions(request.headers, entry);
    if (verdict === 'failed') throw new OrreryError('precondition-failed', { version: entry.version });
    const validators = {
      ETag: `"${entry.version}"`,
      'Last-Modified': new Date(entry.atMs).toUTCString(),
      'X-Record-Replicas': replicas.join(','),
    };
    if (verdict === 'not-modified') return { status: 304, headers: validators };
    return {
      status: 200,
      headers: { 'Content-Type': entry.contentType, ...validators, ...NO_EXECUTION },
      body: entry.value,
    };
  });
}

function remove(options: RecordRoutesOptions, request: HttpRequest): Promise<HttpResponse> {
  return instrumented(options, 'record-delete', requestInfoOf(request), async (trace) => {
    const key = keyOf(request);
    const deletion = await withTimeCondition(options, request, { key, ...writeOptionsOf(request) }, trace);
    const existed = await options.client.delete(deletion, trace);
    if (!existed) throw notFoundError(key);
    return { status: 204 };
  });
}

function list(options: RecordRoutesOptions, request: HttpRequest): Promise<HttpResponse> {
  return instrumented(options, 'record-list', requestInfoOf(request), async (trace) => {
    const { isExact, ...query } = listQueryOf(request);
    const { records, next } = await options.client.list(query, trace);
    const valueOf = isExact ? exactValue : displayValue;
    return {
      status: 200,
      json: { records: records.map((record) => toListItem(record, query.withValues ? valueOf : null)), next },
    };
  });
}

async function bulk(options: RecordRoutesOptions, request: HttpRequest): Promise<HttpResponse> {
  const records = readBulk(await request.readBody(BULK_BYTES_MAX));
  const results: BulkResult[] = [];
  /** The latest write of each key, so that writes to the same key run in order. */
  const writes = new Map<string, Promise<BulkResult>>();
  let next = 0;
  const work = async (): Promise<void> => {
    for (let at = next++; at < records.length; at = next++) {
      const record = records[at];
      if (record === undefined) continue;
      const previous = writes.get(record.key);
      const write = previous === undefined ? putOne(options, record) : previous.then(() => putOne(options, record));
      writes.set(record.key, write);
      results[at] = await write;
    }
  };
  await Promise.all(Array.from({ length: Math.min(BULK_CONCURRENCY, records.length) }, work));
  return { status: 207, json: { results } };
}

async function putOne(options: RecordRoutesOptions, record: BulkRecord): Promise<BulkResult> {
  const { key } = record;
  try {
    return await instrumented(options, 'record-put', { subject: key }, async (trace) => {
      const write = { ...bulkContent(record), opId: retryId(), ...(await conditionOf(options, record, trace)) };
      const { version, isCreation, replicas } = await options.client.put(write, trace);
      return { key, status: isCreation ? 201 : 200, version, replicas };
    });
  } catch (error) {
    const { status, message, code, definite } = toOrreryError(error);
    return { key, status, error: message, code, definite };
  }
}

/** The write names the version that was checked, so that no other write can slip in. Throws `precondition-failed`. */
async function conditionOf(
  { client }: RecordRoutesOptions,
  { key, ifUnmodifiedSince }: BulkRecord,
  trace: RequestTrace,
): Promise<{ precondition?: Precondition }> {
  if (ifUnmodifiedSince === undefined) return {};
  const entry = (await client.get(key, trace))?.entry;
  if (entry === undefined) return { precondition: { match: 'none' } };
  // A listed time has whole milliseconds.
  if (Math.floor(entry.atMs) <= Date.parse(ifUnmodifiedSince)) return { precondition: { match: [entry.version] } };
  throw new OrreryError('precondition-failed', { version: entry.version });
}

function toListItem({ entry, size, replicas }: ListedRecord, valueOf: typeof displayValue | null) {
  const { key, version, contentType, atMs } = entry;
  const summary = { key, version, size, contentType, updatedAt: new Date(atMs).toISOString(), replicas };
  return valueOf === null ? summary : { ...summary, ...valueOf(entry) };
}

function writeOptionsOf(request: HttpRequest) {
  const precondition = preconditionOf(request);
  return { opId: opIdOf(request), ...(precondition === null ? {} : { precondition }) };
}

/**
 * Converts If-Unmodified-Since to a precondition on the record's current version, so that no other write can slip in
 * after the check. The header is ignored for a missing record.
 */
async function withTimeCondition<Write extends { key: string; precondition?: Precondition }>(
  { client }: RecordRoutesOptions,
  { headers }: HttpRequest,
  write: Write,
  trace: RequestTrace,
): Promise<Write> {
  if (!hasTimeCondition(headers)) return write;
  const entry = (await client.get(write.key, trace))?.entry;
  // The record may have been modified by an earlier attempt of this same write. Only the datanode can tell, so forward
  // the write with a precondition that always fails, instead of responding with 412 here.
  if (entry !== undefined && isModifiedSince(headers['if-unmodified-since'], entry) === true)
    return { ...write, precondition: { match: [] } };
  return { precondition: { match: entry === undefined ? 'none' : [entry.version] }, ...write };
}

function notFoundError(key: string): OrreryError {
  return new OrreryError('not-found', { what: `Record ${JSON.stringify(key)}` });
}
