/** Connects weather lookups to the cluster: workers fetch the values and the record store persists them. */
import { randomUUID } from 'node:crypto';
import type { ListedRecord, RecordPage, RecordClient } from '../../gateway/record-client.ts';
import { retryId } from '../../gateway/record-requests.ts';
import type { Clock } from '../../kit/ports.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import { toOrreryError } from '../../../shared/protocol/errors.ts';
import type { WeatherReading } from '../../../shared/protocol/weather.ts';
import { WEATHER_FAILURES, WEATHER_PREFIX, type WeatherSource } from '../../../shared/protocol/weather-limits.ts';
import { isFinal, type TaskSpec } from '../../master/queue/task-row.ts';
import type { MasterService } from '../../master/service/master-service.ts';
import { WeatherLookups, type LookupResult, type WeatherRequest, type WeatherEntry } from './weather-lookups.ts';

/** Lookup timeout: two calls of at most 5 s each, plus the wait for a worker. */
const LOOKUP_TIMEOUT_MS = 12_000;
/**
 * How far back to search for a city's last stored reading. The windows are tried in order until one contains a reading.
 */
const LOOKBACK_SPANS_MS = [3_600_000, 86_400_000, 40 * 86_400_000, Number.POSITIVE_INFINITY];
const PAGE_LIMIT = 1_000;

/** Creates the lookup service, which runs each lookup as a task and stores each reading as a record. */
export function createWeather(service: MasterService, { clock }: RoleContext): WeatherLookups {
  /** Client of the record store; null if the cluster has no headnode. */
  const records = service.records?.client ?? null;
  return new WeatherLookups({
    clock,
    lookUp: (request) =>
      lookUp(service, clock, request).catch((error: unknown) => {
        return { ok: false, failure: 'no-worker', reason: toOrreryError(error).message };
      }),
    async store(reading) {
      if (records === null) throw new Error('this master has no headnode');
      const startedMs = clock.monotonicMs();
      const record = recordKeyOf(reading);
      const value = Buffer.from(JSON.stringify(recordOf(reading)), 'utf8');
      const { replicas } = await records.put({ key: record, value, contentType: 'application/json', opId: retryId() });
      return { record, replicas, storeMs: clock.monotonicMs() - startedMs };
    },
    // If the record store is unavailable, report that there is no last known reading instead of failing.
    recall: (request) =>
      records === null ? Promise.resolve(null) : loadLastStored(records, clock, request).catch(() => null),
  });
}

async function lookUp(service: MasterService, clock: Clock, { payload }: WeatherRequest): Promise<LookupResult> {
  if (!service.members().some(({ health }) => health === 'ready'))
    return { ok: false, failure: 'no-worker', reason: 'no worker is ready' };
  const startedMs = clock.monotonicMs();
  const id = `weather-${randomUUID()}`;
  const spec: TaskSpec = { id, keyed: false, kind: 'weather', form: 'kind', payload };
  // Submit the task without tying it to a client's connection. Several requests may share this lookup, so it must
  // continue when the first client disconnects.
  const { row } = await service.submit(spec, LOOKUP_TIMEOUT_MS);
  if (!isFinal(row)) {
    return { ok: false, failure: 'no-worker', reason: `no worker had looked it up after ${LOOKUP_TIMEOUT_MS} ms` };
  }
  const { result, error, worker } = row;
  if (typeof result !== 'string') return parseFailure(error ?? 'it failed');
  const reading = JSON.parse(result) as WeatherReading;
  return { ok: true, reading, worker, tookMs: clock.monotonicMs() - startedMs };
}

/** Loads a city's newest stored reading. Used as the last known reading when the cache has none. */
export async function loadLastStored(
  records: Pick<RecordClient, 'list'>,
  clock: Pick<Clock, 'nowMs'>,
  { payload, key }: WeatherRequest,
): Promise<WeatherEntry | null> {
  const { city = '', country, latitude } = payload;
  // Only a plain city name can be looked up, because records are keyed by it. Resolving a country, region or
  // coordinates would need the weather source.
  if (city === '' || city.includes(',') || country !== undefined || latitude !== undefined) return null;
  const prefix = `${WEATHER_PREFIX}${slugIn(key)}/`;
  for (const spanMs of LOOKBACK_SPANS_MS) {
    const after = Number.isFinite(spanMs) ? prefix + new Date(clock.nowMs() - spanMs).toISOString() : '';
    const last = await newest(records, { prefix, after }, payload.source);
    if (last === undefined) continue;
    const { key: record, atMs: fetchedAtMs } = last.entry;
    const reading = { ...last.reading, took: { geocoding_ms: 0, forecast_ms: 0 } };
    const stored = { record, replicas: last.replicas, storeMs: null };
    return { reading, fetchedAtMs, worker: null, lookupMs: 0, stored, notStored: null };
  }
  return null;
}

/** Returns the newest record from `source` under the prefix. Lists are ordered oldest first, so every page is read. */
async function newest(
  records: Pick<RecordClient, 'list'>,
  { prefix, after }: { prefix: string; after: string },
  source: WeatherSource,
): Promise<(ListedRecord & { reading: WeatherReading }) | undefined> {
  let latest: (ListedRecord & { reading: WeatherReading }) | undefined;
  for (let from: string | null = after; from !== null;) {
    const page: RecordPage = await records.list({ prefix, after: from, limit: PAGE_LIMIT, withValues: true });
    const readings = page.records.map((listed) => {
      return { ...listed, reading: JSON.parse(Buffer.from(listed.entry.value).toString('utf8')) as WeatherReading };
    });
    latest = readings.findLast(({ reading }) => reading.source === source) ?? latest;
    from = page.next;
  }
  return latest;
}

/**
 * Returns the key by which requests are coalesced and cached. It ends with the city's slug, which `loadLastStored`
 * extracts to find the city's records.
 */
export function requestKey(source: string, placeParts: readonly (string | number)[], slug: string): string {
  return [source, ...placeParts, slug].join('\u0000');
}

const slugIn = (key: string): string => key.slice(key.lastIndexOf('\u0000') + 1);

/** Returns the record key of a reading: `weather/<city>/<observation time>`. */
export function recordKeyOf({ slug, observed_at }: Pick<WeatherReading, 'slug' | 'observed_at'>): string {
  return `${WEATHER_PREFIX}${slug}/${observed_at}`;
}

/** Returns the part of a reading that is stored: everything except its timings and candidate places. */
function recordOf({ candidates: _candidates, took: _took, ...reading }: WeatherReading): Omit<WeatherReading, 'took'> {
  return reading;
}

/** Parses a task's error of the form `<failure code>: <reason>`. Any other error counts as `no-worker`. */
function parseFailure(error: string): LookupResult {
  const failure = WEATHER_FAILURES.find((code) => error.startsWith(`${code}: `));
  if (failure === undefined) return { ok: false, failure: 'no-worker', reason: error };
  return { ok: false, failure, reason: error.slice(failure.length + 2) };
}
