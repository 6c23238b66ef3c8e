import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RecordListResponse } from '../protocol/records.ts';
import { ProcessCluster } from './store-processes.testing.ts';

const cluster = new ProcessCluster({ ORRERY_SHARDS: '8', ORRERY_REPLICAS: '1', ORRERY_MIN_IN_SYNC: '1' });

beforeAll(async () => {
  await cluster.start('headnode');
  await cluster.tolerateSlowNodes();
  await cluster.start('datanode-1');
  await cluster.replicated(1);
});
afterAll(() => cluster.stop());

async function put(key: string, body: string | Uint8Array<ArrayBuffer>, headers: Record<string, string> = {}) {
  const response = await cluster.request(`/records/${key}`, { method: 'PUT', body, headers });
  expect(await response.json()).toHaveProperty('version');
}

async function list(query: string): Promise<RecordListResponse> {
  return (await (await cluster.request(`/records?${query}`)).json()) as RecordListResponse;
}

test.each([
  ['sao', ['found/São Paulo']],
  ['zürich', ['found/ZURICH', 'found/escaped', 'found/value']],
  ['zurich  bahnhof', ['found/value']],
  ['STRASSE', ['found/value']],
  ['ΟΔΌΣ', ['found/greek']],
  ['a/b', ['found/escaped']],
  ['.*', []],
])('a search for %s ignores case and accents, and finds text values', async (search, keys) => {
  await put(encodeURIComponent('found/São Paulo'), 'x');
  await put('found/ZURICH', 'x');
  await put('found/value', 'Bahnhofstraße, Zu\u0308rich');
  await put('found/greek', 'οδόστρωμα');
  await put('found/escaped', String.raw`["Z\u00fcrich","a\/b"]`, { 'Content-Type': 'application/json' });
  await put('found/binary', Buffer.from('\xffzurich', 'latin1'));
  const { records, next } = await list(`prefix=found/&search=${encodeURIComponent(search)}`);
  expect([records.map(({ key }) => key), next]).toEqual([keys, null]);
});

test('a search of more than a datanode scans at once continues on later pages, and misses nothing', async () => {
  const keys = Array.from({ length: 48 }, (_, at) => `haystack/${String(at).padStart(2, '0')}`);
  const isMatch = (key: string): boolean => key.endsWith('7');
  for (const key of keys) await put(key, `${'hay '.repeat(65_000)}${isMatch(key) ? 'Needle' : ''}`);
  const pages: string[][] = [];
  for (let after: string | null = ''; after !== null;) {
    const page = await list(`prefix=haystack/&search=needle&after=${after}`);
    pages.push(page.records.map(({ key }) => key));
    after = page.next;
  }
  expect(pages.flat()).toEqual(keys.filter(isMatch));
  expect(pages.length).toBeGreaterThan(1);
});
