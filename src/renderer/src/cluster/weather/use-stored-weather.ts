/** Fetches what the cluster knows of the weather, and keeps it current. */
import { useCallback, useMemo } from 'react';
import type { WeatherSource } from '#protocol/weather-limits.ts';
import type { WeatherOverview, WeatherSeen } from '#contract/weather-schema.ts';
import { getClient } from '../../shared/bridge.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { useWeather } from './weather-store.ts';

/** Lookups by other programs, and the mirror's progress, are not in the journal. */
const POLLED = { pollMs: () => 10_000 };

const readSeen = () => getClient().call('weather.seen', undefined);
const readOverview = () => getClient().call('weather.state', undefined);

/** The cities that have been looked up, most recent first. */
export const useSeen = () => useFetched(readSeen, POLLED);
export const useOverview = () => useFetched(readOverview, POLLED);

/** The slugs of the cities on the chart: the user's choice, or else the most recent. */
export function useCompared(seen: readonly WeatherSeen[]): readonly string[] {
  const chosen = useWeather((state) => state.compared);
  const newest = seen[0]?.slug;
  return useMemo(() => chosen ?? (newest === undefined ? [] : [newest]), [chosen, newest]);
}

export function useHistories(slugs: readonly string[]) {
  const read = useCallback(async () => {
    const entries = slugs.map(async (slug) => [slug, await getClient().call('weather.history', { slug })] as const);
    return new Map(await Promise.all(entries));
  }, [slugs]);
  return useFetched(read, { ...POLLED, keepsPrevious: true });
}

/** The weather source in effect. `isFixed` is true if the cluster's configuration overrides the user's choice. */
export type SourceChoice = { source: WeatherSource; isFixed: boolean };

export function useSource(overview: WeatherOverview | undefined): SourceChoice {
  const chosen = useWeather((state) => state.source);
  const setting = overview?.master?.setting ?? 'auto';
  return setting === 'auto' ? { source: chosen, isFixed: false } : { source: setting, isFixed: true };
}
