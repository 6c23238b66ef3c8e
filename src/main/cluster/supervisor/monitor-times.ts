/**
 * Converts timestamps from the master or headnode to the panel's clock. Their clock may have stopped during system
 * sleep.
 */
import type { StreamLine } from '#protocol/stream.ts';
import type { EngineTime } from '../../shared/engine/engine-time.ts';

type Line = Exclude<StreamLine, { kind: 'hello' }>;

/** Timestamp fields of stream lines; all other `…Ms` fields are durations. */
const TIMESTAMP_FIELDS: ReadonlySet<string> = new Set([
  'atMs',
  'startMs',
  'endMs',
  'sinceMs',
  'startedMs',
  'ejectedUntilMs',
]);

/**
 * Converts all timestamps in a line of a monitor's stream to the panel's clock. `time` is the clock of the engine that
 * runs the monitor; it is undefined if that engine shares the panel's clock.
 */
export function inPanelTime(line: Line, time: EngineTime | undefined): Line {
  if (time === undefined || !time.hasDiffered) return line;
  const converted = convertTimestamps(line, time);
  if (converted.kind !== 'picture' || converted.store === undefined) return converted;
  // `convertTimestamps` finds timestamps by field name, so it misses those in `store.short`. That list holds the
  // under-replicated shards as `[shard, sinceMs]` tuples.
  const short = converted.store.short.map(([shard, sinceMs]): [number, number] => [shard, time.toPanel(sinceMs)]);
  return { ...converted, store: { ...converted.store, short } };
}

function convertTimestamps<T>(value: T, time: EngineTime): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => convertTimestamps(item, time)) as T;
  const fields = Object.entries(value).map(([name, field]: [string, unknown]) => [
    name,
    typeof field === 'number' && TIMESTAMP_FIELDS.has(name) ? time.toPanel(field) : convertTimestamps(field, time),
  ]);
  return Object.fromEntries(fields) as T;
}
