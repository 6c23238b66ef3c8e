/** User settings named `node.ORRERY_…`, which become environment variables of the nodes. Validated on write. */
import { readVariable, type VariableName } from '#containers/cluster/protocol/config.ts';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { NodeSettings } from './node-spec.ts';

const PREFIX = 'node.';
const SETTABLE: readonly VariableName[] = [
  'ORRERY_HEARTBEAT_INTERVAL_MS',
  'ORRERY_CONCURRENCY',
  'ORRERY_REREPLICATION_DELAY_MS',
  'ORRERY_SHARDS',
  'ORRERY_REPLICAS',
  'ORRERY_MIN_IN_SYNC',
  'ORRERY_SCRUB_INTERVAL_MS',
  'ORRERY_TRANSFER_BYTES_PER_S',
  'ORRERY_STORE_MODE',
  'ORRERY_ALLOWED_HOSTS',
  'ORRERY_WEATHER_SOURCE',
  'ORRERY_WEATHER_GEOCODING_URL',
  'ORRERY_WEATHER_FORECAST_URL',
];

/** Throws `bad-request` if a node setting is unknown or its value is invalid. Null removes a setting. */
export function checkSetting(name: string, value: unknown): void {
  if (!name.startsWith(PREFIX) || value === null) return;
  const variable = SETTABLE.find((candidate) => `${PREFIX}${candidate}` === name);
  if (variable === undefined) throw new OrreryError('bad-request', { reason: `${name} is not a node setting` });
  try {
    readVariable(variable, String(value));
  } catch (error) {
    throw new OrreryError('bad-request', { reason: String(toOrreryError(error).details['reason']) });
  }
}

/**
 * Returns the environment variables for the nodes. They come from the panel's own environment, and `node.*` settings
 * override them. Throws `bad-request` for an invalid environment variable.
 */
export function nodeSettings(settings: Record<string, unknown>, environment = process.env): NodeSettings {
  const inherited = SETTABLE.flatMap((name) => (environment[name] ? [[name, environment[name]]] : []));
  for (const [name, value] of inherited) checkSetting(`${PREFIX}${name}`, value);
  const set = Object.entries(settings)
    .filter(([name, value]) => name.startsWith(PREFIX) && isValidSetting(name, value))
    .map(([name, value]) => [name.slice(PREFIX.length), String(value)]);
  return Object.fromEntries([...inherited, ...set]);
}

/**
 * Whether a stored setting is valid. Settings are validated on write, but an older release may have stored one that is
 * now invalid.
 */
function isValidSetting(name: string, value: unknown): boolean {
  try {
    checkSetting(name, value);
    return true;
  } catch {
    return false;
  }
}
