/** Contract handlers for records and the record store of the running cluster. */
import { randomUUID } from 'node:crypto';
import type { BulkResponse, BulkRecord, RecordPutResponse } from '#containers/cluster/protocol/records.ts';
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf, RecordRead } from '#contract/contract.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { Semaphore } from '../../shared/engine/concurrency.ts';
import { exchange, jsonOf, postJson, getJson, errorFromResponse, textOf } from '../../shared/system/node-http.ts';
import type { ControlEndpoint, NodeResponse } from '../../shared/system/node-http.ts';
import { sendUserRequest, type UserRequestSpec, type RecordRequest } from './user-request.ts';

const READ_TIMEOUT_MS = 15_000;
const LOOKUP_CONCURRENCY = 16;

/** `headnode` returns the current endpoint for each request, and throws `no-cluster` if no cluster is running. */
export function recordHandlers(
  headnode: () => ControlEndpoint,
  recordRequest: RecordRequest,
): HandlersOf<'records' | 'store'> {
  const specFor = (kind: UserRequest['kind'], method: UserRequestSpec['method'], key: string) =>
    requestFor(headnode(), kind, method, key);
  return {
    /** Writes a record. The result has the new version and the datanodes that stored it durably. */
    async 'records.put'({ key, value, encoding, contentType, ifVersion }) {
      const headers = { 'Content-Type': contentType, ...conditionOf(ifVersion) };
      const body = encoding === 'text' ? value : new Uint8Array(Buffer.from(value, 'base64'));
      const sent = sendUserRequest({ ...specFor('record-put', 'PUT', key), headers, body }, (response) => {
        const put = jsonOf(response) as RecordPutResponse;
        return { answer: String(put.version), replicas: put.replicas };
      });
      return recordRequest(sent);
    },
    async 'records.get'({ key }) {
      let record: RecordRead | null = null;
      const sent = sendUserRequest(specFor('record-get', 'GET', key), (response) => {
        record = { key, value: textOf(response), ...recordMetadata(response) };
        return { answer: record.value, replicas: record.replicas };
      });
      return { ...(await recordRequest(sent)), record };
    },
    async 'records.delete'({ key, ifVersion }) {
      const params = { ...specFor('record-delete', 'DELETE', key), headers: conditionOf(ifVersion) };
      return recordRequest(
        sendUserRequest(params, (response) => ({ answer: '', replicas: recordMetadata(response).replicas })),
      );
    },
    async 'records.list'({ prefix, contains, search, after, limit, values }) {
      const params = new URLSearchParams({ prefix, limit: String(limit) });
      if (contains !== '') params.set('contains', contains);
      if (search !== '') params.set('search', search);
      if (after !== null) params.set('after', after);
      if (values) params.set('values', 'base64');
      return getJson(headnode().base, `/records?${params.toString()}`);
    },
    async 'records.read'({ key }) {
      const response = await fetchRecord(headnode(), 'GET', key);
      if (response.status === 404) return null;
      if (response.status >= 400) throw errorFromResponse(response, headnode().base);
      const updatedAt = new Date(response.headers['last-modified'] ?? 0).toISOString();
      return {
        key,
        ...recordMetadata(response),
        updatedAt,
        valueBase64: Buffer.from(response.bytes).toString('base64'),
      };
    },
    'records.versions'({ keys }) {
      const semaphore = new Semaphore(LOOKUP_CONCURRENCY);
      const version = async (key: string) => {
        const response = await semaphore.run(() => fetchRecord(headnode(), 'HEAD', key));
        if (response.status >= 400 && response.status !== 404) throw new OrreryError('no-primary', { shard: '?' });
        return response.status === 404 ? null : recordMetadata(response).version;
      };
      return Promise.all(keys.map(version));
    },
    async 'records.import'({ records }) {
      const { results, request } = await importRecords(headnode().base, records);
      await recordRequest(Promise.resolve(request));
      return results;
    },
    ...storeHandlers(headnode),
  };
}

const requestFor = (
  { base }: ControlEndpoint,
  kind: UserRequest['kind'],
  method: UserRequestSpec['method'],
  key: string,
) => ({ kind, subject: key, method, base, path: recordPath(key) });

const fetchRecord = ({ base }: ControlEndpoint, method: 'GET' | 'HEAD', key: string): Promise<NodeResponse> =>
  exchange({ method, base, path: recordPath(key), timeoutMs: READ_TIMEOUT_MS });

function storeHandlers(headnode: () => ControlEndpoint): HandlersOf<'store'> {
  return {
    /** Compares the replicas of the stored records. Rejects with `not-found`, `starting` or `views-lost`. */
    'store.verify': async (params) => postJson(headnode(), '/control/verify', params),
    /** Requests an unsafe recovery after data loss. Rejects with `conflict` if no data was lost. */
    'store.recover': async (params) => postJson(headnode(), '/control/unsafe-recovery', params),
  };
}

/** Writes a batch. Rejects if the batch as a whole was rejected or its outcome is unknown. */
async function importRecords(base: string, records: readonly BulkRecord[]) {
  const sentMs = performance.now();
  const { results } = await postJson<BulkResponse>({ base }, '/records', { records });
  // A record that its condition has kept is no failure of the import.
  const refused = results.filter(({ status, code }) => status >= 400 && code !== 'precondition-failed');
  const firstRefused = refused[0];
  // `definite === false` means that the failed write may still have taken effect.
  const failureOutcome = refused.some((result) => result.definite === false) ? 'unknown' : 'error';
  const request: UserRequest = {
    id: randomUUID(),
    kind: 'record-import',
    subject: String(records.length),
    outcome: firstRefused === undefined ? 'ok' : failureOutcome,
    answer: firstRefused === undefined ? '' : `${refused.length} refused, the first: ${firstRefused.error ?? ''}`,
    ...(firstRefused?.code !== undefined && { code: firstRefused.code }),
    worker: null,
    replicas: [],
    tookMs: performance.now() - sentMs,
    curl: `curl -i -X POST ${base}/records -H 'Content-Type: application/json' --data-binary @records.json`,
  };
  return { results, request };
}

export function recordPath(key: string): string {
  if (!key.isWellFormed()) throw new OrreryError('bad-key', { reason: 'it is not Unicode text' });
  return `/records/${encodeURIComponent(key)}`;
}

function conditionOf(ifVersion: number | 'absent' | null): Record<string, string> {
  if (ifVersion === null) return {};
  return ifVersion === 'absent' ? { 'If-None-Match': '*' } : { 'If-Match': `"${ifVersion}"` };
}

export function recordMetadata({ headers }: NodeResponse): {
  version: number;
  contentType: string;
  replicas: string[];
} {
  const replicas = String(headers['x-record-replicas'] ?? '').split(',');
  return {
    version: Number((headers.etag ?? '').replaceAll('"', '')),
    contentType: headers['content-type'] ?? '',
    replicas: replicas.map((node) => node.trim()).filter(Boolean),
  };
}
