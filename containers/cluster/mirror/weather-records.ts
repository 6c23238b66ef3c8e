/** Reads weather records from the headnode's HTTP API. Every function rejects if the headnode is unavailable. */
import { PANEL_AGENT } from '../../shared/protocol/external.ts';
import { WEATHER_PREFIX } from '../../shared/protocol/weather-limits.ts';
import type { RecordListResponse } from '../protocol/records.ts';

export type ListedWeather = { key: string; version: number; updatedAtMs: number };
type StoredValue = { version: number; value: unknown };

const READ_TIMEOUT_MS = 10_000;
const PAGE_SIZE = 1_000;
const READ_CONCURRENCY = 8;

/** Lists all weather records in key order, without their values. */
export async function listWeather(headnode: string): Promise<ListedWeather[]> {
  const all: ListedWeather[] = [];
  const query = new URLSearchParams({ prefix: WEATHER_PREFIX, limit: String(PAGE_SIZE) });
  for (;;) {
    const { text } = await get(`${headnode}/records?${query.toString()}`, [200]);
    const { records, next } = JSON.parse(text) as RecordListResponse;
    for (const { key, version, updatedAt } of records) all.push({ key, version, updatedAtMs: Date.parse(updatedAt) });
    if (next === null) return all;
    query.set('after', next);
  }
}

/** Reads each key's value and version, in order; null for a record that was deleted or is not JSON. */
export async function readValues(headnode: string, keys: readonly string[]): Promise<(StoredValue | null)[]> {
  const values: (StoredValue | null)[] = [];
  for (let at = 0; at < keys.length; at += READ_CONCURRENCY)
    values.push(...(await Promise.all(keys.slice(at, at + READ_CONCURRENCY).map((key) => readValue(headnode, key)))));
  return values;
}

async function readValue(headnode: string, key: string): Promise<StoredValue | null> {
  const { response, text } = await get(`${headnode}/records/${encodeURIComponent(key)}`, [200, 404]);
  if (response.status === 404) return null;
  try {
    return { version: Number(response.headers.get('etag')?.replaceAll('"', '')), value: JSON.parse(text) };
  } catch {
    return null;
  }
}

async function get(url: string, expected: readonly number[]): Promise<{ response: Response; text: string }> {
  const headers = { 'User-Agent': PANEL_AGENT };
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(READ_TIMEOUT_MS) });
  const text = await response.text();
  if (!expected.includes(response.status)) throw new Error(`status ${response.status}: ${text}`);
  return { response, text };
}
