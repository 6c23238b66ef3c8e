import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { shardOf } from '../algorithms/rendezvous.ts';
import type { RecordListResponse, RecordPutResponse } from '../protocol/records.ts';
import { ProcessCluster } from './store-processes.testing.ts';

const DATANODES = ['datanode-1', 'datanode-2', 'datanode-3'];
const SHARDS = 8;
const cluster = new ProcessCluster({ ORRERY_SHARDS: String(SHARDS) });

beforeAll(async () => {
  await cluster.start('headnode');
  await cluster.tolerateSlowNodes();
  await Promise.all(DATANODES.map((node) => cluster.start(node)));
  await cluster.replicated(3);
});
afterAll(() => cluster.stop());

async function put(key: string, body: string | Uint8Array<ArrayBuffer>, headers: Record<string, string> = {}) {
  const response = await cluster.request(`/records/${key}`, { method: 'PUT', body, headers });
  return {
    status: response.status,
    etag: response.headers.get('etag'),
    answer: (await response.json()) as RecordPutResponse,
  };
}

async function codeOf(response: Response): Promise<[number, string, boolean]> {
  const { code, definite } = (await response.json()) as { code: string; definite: boolean };
  return [response.status, code, definite];
}

async function list(query: string): Promise<RecordListResponse> {
  const response = await cluster.request(`/records?${query}`);
  expect(response.status).toBe(200);
  return (await response.json()) as RecordListResponse;
}

describe('the record API', () => {
  test('PUT creates, then replaces; GET returns the bytes and content type', { tags: ['quick'] }, async () => {
    const bytes = Uint8Array.from({ length: 300 }, (_, at) => at % 256);
    const created = await put('fruit/mango', bytes, { 'Content-Type': 'application/x-fruit' });
    expect(created.status).toBe(201);
    expect(created.etag).toBe('"1"');
    expect(created.answer.key).toBe('fruit/mango');
    expect(created.answer.version).toBe(1);
    expect(created.answer.replicas.toSorted()).toEqual(DATANODES);
    const found = await cluster.request('/records/fruit%2Fmango');
    expect(found.status).toBe(200);
    expect(new Uint8Array(await found.arrayBuffer())).toEqual(bytes);
    expect(found.headers.get('content-type')).toBe('application/x-fruit');
    expect(found.headers.get('etag')).toBe('"1"');
    expect(found.headers.get('x-record-replicas')?.split(',').toSorted()).toEqual(DATANODES);
    const replaced = await put('fruit/mango', '');
    expect([replaced.status, replaced.etag]).toEqual([200, '"2"']);
    expect(await (await cluster.request('/records/fruit/mango')).text()).toBe('');
  });

  test('headers that change the meaning of a request are honoured or rejected', async () => {
    const since = 'Thu, 01 Jan 2026 00:00:00 GMT';
    await put('meant', 'whole');
    const ask = async (method: string, headers: Record<string, string>): Promise<number> => {
      const body = method === 'PUT' ? { body: 'part' } : {};
      return (await cluster.request('/records/meant', { method, headers, ...body })).status;
    };
    expect(await ask('PUT', { 'Content-Range': 'bytes 0-3/5' })).toBe(400);
    expect(await ask('PUT', { 'Content-Encoding': 'gzip' })).toBe(415);
    expect(await ask('PUT', { 'If-Unmodified-Since': since })).toBe(412);
    expect(await ask('DELETE', { 'If-Unmodified-Since': since })).toBe(412);
    expect(await ask('GET', { 'If-None-Match': '"1"' })).toBe(304);
    expect(await ask('GET', { 'If-Match': '"9"' })).toBe(412);
    expect(await (await cluster.request('/records/meant')).text()).toBe('whole');
    expect(await ask('PUT', { 'If-Unmodified-Since': new Date(Date.now() + 60_000).toUTCString() })).toBe(200);
  });

  test('HEAD returns the headers without the body', async () => {
    await put('headed', 'twelve bytes');
    const head = await cluster.request('/records/headed', { method: 'HEAD' });
    expect([head.status, head.headers.get('content-length'), head.headers.get('etag')]).toEqual([200, '12', '"1"']);
    expect((await cluster.request('/records/none', { method: 'HEAD' })).status).toBe(404);
  });

  test('DELETE returns 204, then 404; version numbers continue afterwards', async () => {
    await put('gone', 'x');
    expect((await cluster.request('/records/gone', { method: 'DELETE' })).status).toBe(204);
    expect(await codeOf(await cluster.request('/records/gone', { method: 'DELETE' }))).toEqual([
      404,
      'not-found',
      true,
    ]);
    expect(await codeOf(await cluster.request('/records/gone'))).toEqual([404, 'not-found', true]);
    const again = await put('gone', 'y');
    expect([again.status, again.etag]).toEqual([201, '"3"']);
  });

  test('compare-and-set', async () => {
    expect((await put('cas', '1', { 'If-None-Match': '*' })).status).toBe(201);
    expect((await put('cas', '2', { 'If-None-Match': '*' })).status).toBe(412);
    expect((await put('cas', '2', { 'If-Match': '"1"' })).status).toBe(200);
    const lost = await cluster.request('/records/cas', { method: 'PUT', body: '3', headers: { 'If-Match': '"1"' } });
    expect(await codeOf(lost)).toEqual([412, 'precondition-failed', true]);
    expect((await put('cas', '3', { 'If-Match': '"1", "2"' })).status).toBe(200);
    expect((await put('cas-none', 'x', { 'If-Match': '*' })).status).toBe(412);
    const kept = await cluster.request('/records/cas', { method: 'DELETE', headers: { 'If-Match': '"9"' } });
    expect(kept.status).toBe(412);
    expect(await (await cluster.request('/records/cas')).text()).toBe('3');
  });

  test('a write with an Idempotency-Key is applied once', async () => {
    const headers = { 'Idempotency-Key': 'order 17' };
    const first = await put('once', 'a', headers);
    await put('once', 'b');
    expect(await put('once', 'a', headers)).toEqual(first);
    expect(await (await cluster.request('/records/once')).text()).toBe('b');
    const other = await cluster.request('/records/once', { method: 'PUT', body: 'c', headers });
    expect(await codeOf(other)).toEqual([409, 'conflict', true]);
  });

  test('lists in key order, page by page, with values on request', async () => {
    const keys = ['list/a', 'list/b', 'list/b/c', 'list/é', 'list/😀', 'list/ﬀ'];
    for (const key of keys.toReversed())
      await put(encodeURIComponent(key), `{"k":"${key}"}`, { 'Content-Type': 'application/json' });
    // By UTF-8 bytes: ﬀ (U+FB00) before 😀 (U+1F600).
    const sorted = ['list/a', 'list/b', 'list/b/c', 'list/é', 'list/ﬀ', 'list/😀'];
    const seen: string[] = [];
    for (let after = ''; ;) {
      const page = await list(`prefix=list/&limit=2&after=${encodeURIComponent(after)}`);
      seen.push(...page.records.map(({ key }) => key));
      if (page.next === null) break;
      after = page.next;
    }
    expect(seen).toEqual(sorted);
    const { records } = await list('prefix=list/b&values=true');
    expect(records.map(({ key, value, size }) => [key, value, size])).toEqual([
      ['list/b', { k: 'list/b' }, 14],
      ['list/b/c', { k: 'list/b/c' }, 16],
    ]);
    expect((await list('prefix=nothing')).next).toBeNull();
    const first = await list('contains=t/b&limit=1');
    expect([first.records.map(({ key }) => key), first.next]).toEqual([['list/b'], 'list/b']);
    const second = await list(`contains=t/b&limit=1&after=${encodeURIComponent('list/b')}`);
    expect([second.records.map(({ key }) => key), second.next]).toEqual([['list/b/c'], null]);
    expect((await list('prefix=list/&contains=%C3%A9')).records.map(({ key }) => key)).toEqual(['list/é']);
  });

  test('a list with large values is split into pages that fit', async () => {
    // One shard holds more than a page and the others little. Their keys past the page boundary must wait for the next
    // page.
    await cluster.primariesOn(DATANODES);
    const isLarge = (key: string): boolean => shardOf(key, SHARDS) === 7;
    const keys = Array.from({ length: 130 }, (_, at) => `large/${String(at).padStart(3, '0')}`).filter(
      (key, at) => isLarge(key) || at % 8 === 0 || at > 115,
    );
    expect(keys.filter(isLarge).length).toBeGreaterThan(16);
    const large = new Uint8Array(256 * 1024).fill(7);
    await Promise.all(keys.map((key) => put(key, isLarge(key) ? large : 'x')));
    const seen: string[] = [];
    let pages = 0;
    for (let after = ''; ; pages++) {
      const page = await list(`prefix=large/&values=true&limit=1000&after=${after}`);
      for (const { key, valueBase64 } of page.records) {
        if (isLarge(key)) expect(valueBase64?.length).toBe(349_528);
        seen.push(key);
      }
      if (page.next === null) break;
      after = page.next;
    }
    expect(seen).toEqual(keys);
    expect(pages).toBeGreaterThan(0);
  });

  test('a bulk write returns one result per record, valid or not', async () => {
    const records = [
      { key: 'bulk/text', value: 'words' },
      { key: 'bulk/json', value: { a: [1, null] } },
      { key: 'bulk/bytes', valueBase64: 'AAEC', contentType: 'image/x-none' },
      { key: '', value: 'no key' },
      { key: 'bulk/none' },
    ];
    const response = await cluster.request('/records', { method: 'POST', body: JSON.stringify({ records }) });
    expect(response.status).toBe(207);
    const { results } = (await response.json()) as { results: { status: number; code?: string }[] };
    expect(results.map(({ status, code }) => [status, code])).toEqual([
      [201, undefined],
      [201, undefined],
      [201, undefined],
      [400, 'bad-key'],
      [422, 'unprocessable'],
    ]);
    const { records: listed } = await list('prefix=bulk/&values=true');
    expect(listed.map(({ key, contentType, value, valueBase64 }) => [key, contentType, value ?? valueBase64])).toEqual([
      ['bulk/bytes', 'image/x-none', 'AAEC'],
      ['bulk/json', 'application/json', { a: [1, null] }],
      ['bulk/text', 'text/plain; charset=utf-8', 'words'],
    ]);
  });

  test('listed records can be bulk-written back unchanged', async () => {
    const { records } = await list('prefix=bulk/&values=true');
    const copies = records.map(({ key, value, valueBase64, contentType }) => ({
      key: `copy/${key}`,
      contentType,
      ...(valueBase64 === undefined ? { value } : { valueBase64 }),
    }));
    await cluster.request('/records', { method: 'POST', body: JSON.stringify({ records: copies }) });
    const { records: copied } = await list('prefix=copy/&values=true');
    const content = (all: RecordListResponse['records']) =>
      all.map(({ value, valueBase64, contentType, size }) => [value, valueBase64, contentType, size]);
    expect(content(copied)).toEqual(content(records));
  });

  test.each<[string, string, RequestInit, [number, string]]>([
    ['empty key', '/records/', { method: 'PUT', body: 'x' }, [400, 'bad-key']],
    ['key of 513 bytes', `/records/${'k'.repeat(513)}`, { method: 'PUT', body: 'x' }, [400, 'bad-key']],
    ['key of 512 bytes', `/records/${'é'.repeat(256)}`, {}, [404, 'not-found']],
    [
      'value of 256 KiB and 1',
      '/records/big',
      { method: 'PUT', body: new Uint8Array(256 * 1024 + 1) },
      [413, 'too-large'],
    ],
    ['limit 0', '/records?limit=0', {}, [400, 'bad-request']],
    ['limit 1001', '/records?limit=1001', {}, [400, 'bad-request']],
    ['limit x', '/records?limit=x', {}, [400, 'bad-request']],
    ['unknown query', '/records?pre=x', {}, [400, 'bad-request']],
    [
      'If-Match without quotes',
      '/records/x',
      { method: 'PUT', body: 'x', headers: { 'If-Match': '3' } },
      [400, 'bad-request'],
    ],
    [
      'If-None-Match with a version',
      '/records/x',
      { method: 'PUT', body: 'x', headers: { 'If-None-Match': '"3"' } },
      [400, 'bad-request'],
    ],
    ['bulk that is no JSON', '/records', { method: 'POST', body: '{' }, [400, 'bad-json']],
    ['bulk of another shape', '/records', { method: 'POST', body: '[]' }, [422, 'unprocessable']],
    ['bulk of nothing', '/records', { method: 'POST', body: '{"records":[]}' }, [422, 'unprocessable']],
    ['another method', '/records/x', { method: 'POST', body: 'x' }, [405, 'method-not-allowed']],
    ['control without the secret', '/control/drain', { method: 'POST', body: '{}' }, [401, 'unauthorized']],
  ])('rejects: %s', async (_, path, init, expected) => {
    expect(await codeOf(await cluster.request(path, init))).toEqual([...expected, true]);
  });

  test('rejects a path or a bulk key that is not valid UTF-8', async () => {
    expect((await cluster.request('/records/%ff')).status).toBe(400);
    const response = await cluster.request('/records', {
      method: 'POST',
      body: '{"records":[{"key":"\\ud800","value":1}]}',
    });
    expect(((await response.json()) as { results: { code: string }[] }).results[0]?.code).toBe('bad-key');
  });

  test('serves OpenAPI, health and metrics', async () => {
    const openapi = (await (await cluster.request('/openapi.json')).json()) as { paths: Record<string, unknown> };
    expect(Object.keys(openapi.paths).some((path) => path.startsWith('/records/'))).toBe(true);
    const health = (await (await cluster.request('/health')).json()) as { status: string; members: unknown };
    expect([health.status, health.members]).toEqual(['healthy', { ready: 3 }]);
    expect(await (await cluster.request('/metrics')).text()).toMatch(
      /^orrery_record_requests_total\{.*record-put.*ok.*\} \d+$/m,
    );
  });

  test('the stream reports client, datanode and replication traffic, latencies and traces', async () => {
    const seen = await cluster.follow((line, all) => {
      if (all.length === 1) void put('watched', 'x').catch(() => undefined);
      return (
        line.kind === 'sample' &&
        line.sample.traces.some(({ series, hops }) => series === 'record-put' && hops.length === 4)
      );
    });
    const last = seen.at(-1);
    if (last?.kind !== 'sample') throw new Error('no sample');
    const { edges, latencies, suspicions } = last.sample;
    expect(edges.find(({ from }) => from === 'client')).toMatchObject({ to: 'headnode', inFlight: 0 });
    expect(edges.filter(({ from }) => from === 'headnode').reduce((sum, { ok }) => sum + ok, 0)).toBeGreaterThan(80);
    expect(edges.some(({ from, to, ok }) => from.startsWith('datanode-') && to.startsWith('datanode-') && ok > 0)).toBe(
      true,
    );
    expect(latencies.map(({ series }) => series)).toContain('record-put');
    expect(suspicions.map(({ node }) => node).toSorted()).toEqual(DATANODES);
  });
});

describe('through the master', () => {
  test('serves the same API with its own routing, even while the headnode is down', async () => {
    await put('routed', 'by the headnode');
    await cluster.start('master');
    const master = cluster.httpOf('master');
    expect(await (await fetch(`${master}/records/routed`)).text()).toBe('by the headnode');
    await cluster.kill('headnode');
    const written = await fetch(`${master}/records/routed`, { method: 'PUT', body: 'by the master' });
    expect([written.status, written.headers.get('etag')]).toEqual([200, '"2"']);
    const listed = (await (await fetch(`${master}/records?prefix=routed&values=true`)).json()) as RecordListResponse;
    expect(listed.records.map(({ value }) => value)).toEqual(['by the master']);
    await cluster.start('headnode');
    expect(await (await cluster.request('/records/routed')).text()).toBe('by the master');
    await cluster.terminate('master');
  });
});

describe('when nodes die', () => {
  /** Enough keys to cover every shard. */
  const keys = Array.from({ length: 24 }, (_, at) => `kept/key-${at}`);
  const readAll = async (): Promise<string[]> =>
    Promise.all(keys.map(async (key) => (await cluster.request(`/records/${key}`)).text()));
  beforeAll(async () => {
    await Promise.all(keys.map((key) => put(key, key)));
  });

  test(
    'kill -9 of one of three loses no acknowledged write; writes continue, and a restart restores three replicas',
    { tags: ['quick'] },
    async () => {
      await cluster.kill('datanode-2');
      await cluster.control('POST', '/control/engine-event', { node: 'datanode-2', type: 'exited', atMs: Date.now() });
      expect(await readAll()).toEqual(keys);
      const written = await put('kept/new', 'x');
      expect([written.status, written.answer.replicas.length]).toEqual([201, 2]);
      await cluster.start('datanode-2');
      await cluster.replicated(3);
      expect(await readAll()).toEqual(keys);
      // The new replica is complete: the other two can be lost.
      await cluster.kill('datanode-1');
      await cluster.control('POST', '/control/engine-event', { node: 'datanode-1', type: 'exited', atMs: Date.now() });
      await cluster.kill('datanode-3');
      await cluster.control('POST', '/control/engine-event', { node: 'datanode-3', type: 'exited', atMs: Date.now() });
      expect(await readAll()).toEqual(keys);
      const refused = await cluster.request('/records/kept/key-0', { method: 'PUT', body: 'x' });
      expect(await codeOf(refused)).toEqual([503, 'too-few-replicas', true]);
      await Promise.all(['datanode-1', 'datanode-3'].map((node) => cluster.start(node)));
      await cluster.replicated(3);
      expect(await readAll()).toEqual(keys);
    },
  );

  test('silence and a failed probe mark a node dead without a report from the engine', async () => {
    onTestFinished(await cluster.detectFailures());
    const dead = await cluster.listen('member-dead', 'datanode-3');
    await cluster.kill('datanode-3');
    expect(await dead()).toMatchObject({ cause: 'phi-and-probe' });
    expect(await readAll()).toEqual(keys);
    await cluster.start('datanode-3');
    await cluster.replicated(3);
  });

  test('a node that lost its disk rejoins empty and is re-replicated', async () => {
    await cluster.kill('datanode-1');
    cluster.wipe('datanode-1');
    await cluster.start('datanode-1');
    await cluster.replicated(3);
    expect(await readAll()).toEqual(keys);
  });

  test('every record survives a restart of all nodes', async () => {
    for (const node of [...DATANODES, 'headnode']) expect(await cluster.terminate(node)).toBe(0);
    await cluster.start('headnode');
    await Promise.all(DATANODES.map((node) => cluster.start(node)));
    expect(await readAll()).toEqual(keys);
    expect(await put('kept/after', 'x')).toMatchObject({ status: 201 });
  });

  test('a killed headnode recovers all views', async () => {
    await cluster.kill('headnode');
    await cluster.start('headnode');
    expect(await readAll()).toEqual(keys);
    expect(await put('kept/later', 'x')).toMatchObject({ status: 201 });
  });

  test('a paused primary is replaced, and rejoins cleanly', async () => {
    await cluster.replicated(3);
    onTestFinished(await cluster.detectFailures());
    const dead = await cluster.listen('member-dead', 'datanode-2');
    cluster.signal('datanode-2', 'SIGSTOP');
    await dead();
    expect(await readAll()).toEqual(keys);
    const back = await cluster.listen('member-ready', 'datanode-2');
    cluster.signal('datanode-2', 'SIGCONT');
    await back();
    await cluster.replicated(3);
    expect(await readAll()).toEqual(keys);
  });

  test('a drained datanode moves its replicas to a spare node and leaves', async () => {
    await cluster.start('datanode-4');
    const left = await cluster.listen('member-left', 'datanode-1');
    expect((await cluster.control('POST', '/control/drain', { node: 'datanode-1' })).status).toBe(202);
    await left();
    await cluster.kill('datanode-1');
    expect(await readAll()).toEqual(keys);
    expect((await cluster.control('POST', '/control/drain', { node: 'datanode-9' })).status).toBe(404);
  });
});
