import { expect, test } from 'vitest';
import type { RecordClient } from '../../gateway/record-client.ts';
import { requestKey, loadLastStored } from './weather-service.ts';

const DAY_MS = 86_400_000;
const NOW_MS = Date.parse('2026-03-26T12:00:00Z');
const QUARTER_MS = 900_000;

test('loadLastStored finds the newest reading among several pages of records', async () => {
  // One reading every 15 minutes for 30 days, ending two days ago.
  const keys = Array.from({ length: 2_880 }, (_, at) => {
    return `weather/oslo/${new Date(NOW_MS - 2 * DAY_MS - at * QUARTER_MS).toISOString()}`;
  }).sort();
  const list: RecordClient['list'] = ({ after, limit }) => {
    const behind = keys.filter((key) => key > after);
    const records = behind.slice(0, limit).map((key) => {
      const value = Buffer.from(JSON.stringify({ source: 'open-meteo', observed_at: key.slice(13) }));
      const entry = { key, value, atMs: Date.parse(key.slice(13)) };
      return { entry, size: value.length, replicas: [] };
    });
    const next = behind.length > limit ? (records.at(-1)?.entry.key ?? null) : null;
    return Promise.resolve({ records, next }) as unknown as ReturnType<RecordClient['list']>;
  };
  const ask = { key: requestKey('open-meteo', [], 'oslo'), payload: { source: 'open-meteo', city: 'Oslo' } } as const;
  const last = await loadLastStored({ list }, { nowMs: () => NOW_MS }, ask);
  expect(last?.fetchedAtMs).toBe(NOW_MS - 2 * DAY_MS);
});
