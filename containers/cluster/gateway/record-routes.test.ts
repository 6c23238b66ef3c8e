import { beforeEach, expect, test } from 'vitest';
import { DatanodeRig, OTHERS } from '../datanode/datanode.testing.ts';
import type { HttpResponse, HttpRequest } from '../kit/http/http-types.ts';
import type { StoreResponse } from '../protocol/store-messages.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { PutOptions, RecordClient } from './record-client.ts';
import { recordRoutes, type RecordRoutesOptions } from './record-routes.ts';

const SINCE = 'Thu, 01 Jan 2026 00:00:00 GMT';
let bench: DatanodeRig;
/** Called between reading a record's timestamp and the write. */
let between: () => void;

beforeEach(() => {
  bench = new DatanodeRig();
  bench.nowMs = Date.parse(SINCE);
  bench.lead();
  between = () => undefined;
});

const client: Partial<RecordClient> = {
  get: (key) => {
    const entry = bench.shard.records.get(key);
    between();
    return Promise.resolve(entry === undefined ? null : { entry, replicas: [] });
  },
  put: ({ key, value, opId, precondition }: PutOptions) => {
    const extra = precondition === undefined ? { opId } : { opId, precondition };
    const token = bench.put(key, new TextDecoder().decode(value), extra);
    bench.confirm();
    bench.sync();
    for (const node of OTHERS) bench.ack(node, bench.shard.last);
    const response = bench.responses.get(token) as StoreResponse;
    if (response.t === 'refused') return Promise.reject(new OrreryError(response.code, response.details));
    return response.t === 'done' ? Promise.resolve(response) : Promise.reject(new Error(response.t));
  },
};

async function put(value: string, headers: Record<string, string>): Promise<number> {
  const watch = { begin: () => () => undefined };
  const options = { client, watch, mode: () => 'linearizable' } as unknown as RecordRoutesOptions;
  const route = recordRoutes(options).find(({ method }) => method === 'PUT');
  const readBody = () => Promise.resolve(new TextEncoder().encode(value));
  const request = { path: '/records/a', headers, params: { '*': 'a' }, search: '', readBody };
  if (route === undefined) throw new Error('no route');
  try {
    return ((await route.handle(request as unknown as HttpRequest)) as HttpResponse).status;
  } catch (error) {
    return (error as OrreryError).status;
  }
}

test('a retried write with If-Unmodified-Since succeeds again despite its own change', async () => {
  await put('1', {});
  bench.nowMs += 5_000;
  const headers = { 'if-unmodified-since': SINCE, 'idempotency-key': 'once' };
  expect(await put('2', headers)).toBe(200);
  expect(await put('2', headers)).toBe(200);
  expect(await put('3', { 'if-unmodified-since': SINCE })).toBe(412);
  expect(bench.shard.records.get('a')?.version).toBe(2);
});

test('If-Unmodified-Since does not overwrite a concurrently created record', async () => {
  between = () => void bench.write('a', 'theirs');
  expect(await put('mine', { 'if-unmodified-since': SINCE })).toBe(412);
});

test('a bulk write applies records with the same key in order, even if the first is slow', async () => {
  const written: string[] = [];
  const slowly: Partial<RecordClient> = {
    async put({ value }) {
      const text = new TextDecoder().decode(value);
      if (text === 'first') await new Promise((resolve) => setImmediate(resolve));
      written.push(text);
      return { version: written.length, isCreation: written.length === 1, replicas: [] };
    },
  };
  const watch = { begin: () => () => undefined };
  const options = { client: slowly, watch, mode: () => 'linearizable' } as unknown as RecordRoutesOptions;
  const route = recordRoutes(options).find(({ method }) => method === 'POST');
  if (route === undefined) throw new Error('no route');
  const records = ['first', 'second'].map((value) => ({ key: 'a', value }));
  const readBody = () => Promise.resolve(new TextEncoder().encode(JSON.stringify({ records })));
  const response = (await route.handle({ readBody } as unknown as HttpRequest)) as HttpResponse;
  expect(response.json).toMatchObject({ results: [{ version: 1 }, { version: 2 }] });
  expect(written).toEqual(['first', 'second']);
});
