/** Connects the weather mirror (which copies weather records to PostgreSQL) to the panel's settings and contract. */
import { redactedDatabase } from '#containers/cluster/mirror/mirror-plan.ts';
import { type MirroredCluster, WeatherMirror } from '#containers/cluster/mirror/weather-mirror.ts';
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import { downsample } from '#core/cluster/weather/weather-points.ts';
import type { Clusters } from '../supervisor/clusters.ts';
import type { Endpoints } from '../../shared/system/node-http.ts';
import type { RecordRequest } from '../nodes/user-request.ts';
import type { Store } from '../../shared/store/store.ts';
import { lookUpWeather, readWeatherStatus, seenCities, storedWeather } from './weather-requests.ts';

/** Setting that holds the database URL; falls back to ORRERY_POSTGRES_URL. */
const DATABASE_SETTING = 'weather.postgresUrl';

export type PanelWeather = Awaited<ReturnType<typeof openPanelWeather>>;

export async function openPanelWeather({ clusters, store }: { clusters: Clusters; store: Store }) {
  const mirror = new WeatherMirror({ cluster: () => mirroredCluster(clusters), nowMs: Date.now });
  const useDatabase = (value: unknown): Promise<void> =>
    mirror.use(typeof value === 'string' ? value : (process.env['ORRERY_POSTGRES_URL'] ?? null));
  const settings: Record<string, unknown> = await store.request('settings', 'read').catch(() => ({}));
  await useDatabase(settings[DATABASE_SETTING]);
  return {
    mirror,
    /** Throws `bad-request` if `value` is invalid for this setting. */
    checkSetting(name: string, value: unknown): void {
      if (name !== DATABASE_SETTING || value === null) return;
      if (typeof value === 'string' && redactedDatabase(value) !== null) return;
      throw new OrreryError('bad-request', { reason: `${name} must be like postgres://user:password@host:5432/name` });
    },
    async applySetting(name: string, value: unknown): Promise<void> {
      if (name === DATABASE_SETTING) await useDatabase(value);
    },
  };
}

/**
 * Returns the running cluster, or null. A named cluster is identified by its name instead of its id, so that mirroring
 * continues where it left off after a restart.
 */
function mirroredCluster(clusters: Clusters): MirroredCluster | null {
  const { file } = clusters;
  if (file === null) return null;
  try {
    return { cluster: file.name ?? file.cluster, endpoints: clusters.session.endpoints };
  } catch {
    return null;
  }
}

/**
 * Creates the `weather.*` handlers. `endpoints` is called for each request, and throws `no-cluster` if no cluster is
 * running.
 */
export function weatherHandlers(
  mirror: WeatherMirror,
  endpoints: () => Endpoints,
  recordRequest: RecordRequest,
): HandlersOf<'weather'> {
  return {
    async 'weather.look-up'(question) {
      const lookup = await lookUpWeather(endpoints(), question, recordRequest);
      if (lookup.answer?.record !== undefined) mirror.wake();
      return lookup;
    },
    async 'weather.history'({ slug }) {
      const mirrored = await mirror.history(slug);
      const points = mirrored ?? (await storedWeather(endpoints(), slug, Date.now()));
      return { points: downsample(points), stored: points.length, servedFrom: mirrored ? 'postgres' : 'records' };
    },
    'weather.seen': async () => seenCities(endpoints()),
    'weather.state': async () => ({ master: await readWeatherStatus(endpoints()), mirror: mirror.status }),
  };
}
