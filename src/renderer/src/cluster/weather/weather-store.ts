/**
 * State of the weather page: the last lookup, the cities looked up so far, their histories, and the display options.
 */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import { WEATHER_SOURCES } from '#protocol/weather-limits.ts';
import type { WeatherSource } from '#protocol/weather-limits.ts';
import type {
  WeatherHistory,
  WeatherLookupResult,
  WeatherLookupInput,
  WeatherSeen,
  WeatherOverview,
} from '#contract/weather-schema.ts';
import { getClient } from '../../shared/bridge.ts';

export const UNITS = ['C', 'F'] as const;
export type Unit = (typeof UNITS)[number];

/** Maximum number of cities on the chart: each line needs a distinct colour. */
export const COMPARED_MAX = 4;

/**
 * State of a weather lookup. `failed` means that the call to Orrery itself failed. An error from the cluster counts as
 * `done`, and is in `result`.
 */
export type LookupState =
  | { state: 'idle' }
  | { state: 'busy'; query: WeatherLookupInput }
  | { state: 'done'; query: WeatherLookupInput; result: WeatherLookupResult; atMs: number }
  | { state: 'failed'; query: WeatherLookupInput; error: OrreryError };

type Store = {
  unit: Unit;
  source: WeatherSource;
  /** The most recent lookup. */
  lookup: LookupState;
  /** The cities that have been looked up, most recent first; null until loaded. */
  seen: readonly WeatherSeen[] | null;
  /** Slugs of the cities on the chart, in the order in which they were added. */
  compared: readonly string[];
  histories: Readonly<Record<string, WeatherHistory>>;
  historyFailed: OrreryError | null;
  cluster: WeatherOverview | null;
};

export const weatherStore = createStore<Store>(() => ({
  unit: 'C',
  source: 'open-meteo',
  lookup: { state: 'idle' },
  seen: null,
  compared: [],
  histories: {},
  historyFailed: null,
  cluster: null,
}));

const set = (change: Partial<Store>): void => weatherStore.setState(change);

/** Looks up the weather and, on success, charts its history. A newer lookup supersedes an older one. */
export async function lookUp(query: WeatherLookupInput): Promise<void> {
  set({ lookup: { state: 'busy', query } });
  const isNewest = (): boolean => {
    const { lookup } = weatherStore.getState();
    return lookup.state === 'busy' && lookup.query === query;
  };
  try {
    const result = await getClient().call('weather.look-up', query);
    if (!isNewest()) return;
    set({ lookup: { state: 'done', query, result, atMs: Date.now() } });
    if (result.answer !== null) compare(result.answer.slug, true);
    await refresh();
  } catch (error) {
    if (isNewest()) set({ lookup: { state: 'failed', query, error: toOrreryError(error, 'Orrery') } });
  }
}

/** Adds a city to the chart or removes it. If the chart is full, the city that was added first is dropped. */
export function compare(slug: string, isShown: boolean): void {
  const others = weatherStore.getState().compared.filter((candidate) => candidate !== slug);
  set({ compared: isShown ? [...others, slug].slice(-COMPARED_MAX) : others });
}

/** Reloads the city list, the charted histories and the cluster state. */
export async function refresh(): Promise<void> {
  await Promise.all([readCities(), readHistories(), readCluster()]);
}

async function readCities(): Promise<void> {
  try {
    const seen = await getClient().call('weather.seen', undefined);
    const { compared, seen: previous } = weatherStore.getState();
    set({ seen });
    // Select a city only when the list first has entries, so that the user can deselect all cities afterwards.
    const isFirstList = previous === null || previous.length === 0;
    const [newest] = seen;
    if (isFirstList && compared.length === 0 && newest !== undefined) compare(newest.slug, true);
  } catch {
    // Keep the previous list; the history view reports the error.
    set({ seen: weatherStore.getState().seen ?? [] });
  }
}

export async function readHistories(): Promise<void> {
  const { compared } = weatherStore.getState();
  try {
    const entries = await Promise.all(
      compared.map(async (slug) => [slug, await getClient().call('weather.history', { slug })] as const),
    );
    set({ histories: Object.fromEntries(entries), historyFailed: null });
  } catch (error) {
    set({ historyFailed: toOrreryError(error, 'Orrery') });
  }
}

async function readCluster(): Promise<void> {
  const cluster = await getClient()
    .call('weather.state', undefined)
    .catch(() => null);
  set({ cluster });
}

/** Sets and persists the temperature unit. */
export async function chooseUnit(unit: Unit): Promise<void> {
  set({ unit });
  await persist('weather.unit', unit);
}

export async function chooseSource(source: WeatherSource): Promise<void> {
  set({ source });
  await persist('weather.source', source);
}

/** Saves a setting and ignores errors. If the save fails, the value still applies in this window. */
const persist = (name: string, value: string): Promise<null> =>
  getClient()
    .call('settings.write', { name, value })
    .catch(() => null);

/**
 * Sets the URL of the PostgreSQL database that the weather records are copied to; null turns this off. Rejects if the
 * URL is invalid.
 */
export async function setMirror(url: string | null): Promise<true> {
  await getClient().call('settings.write', { name: 'weather.postgresUrl', value: url });
  await readCluster();
  return true;
}

/** Loads the saved temperature unit and weather source into the store. */
export async function loadChoices(): Promise<void> {
  try {
    const stored = await getClient().call('settings.read', undefined);
    const unit = UNITS.find((candidate) => candidate === stored['weather.unit']);
    const source = WEATHER_SOURCES.find((candidate) => candidate === stored['weather.source']);
    set({ ...(unit === undefined ? {} : { unit }), ...(source === undefined ? {} : { source }) });
  } catch {
    // If the settings cannot be read, keep the current unit and source.
  }
}

export function useWeather<T>(select: (state: Store) => T): T {
  return useStore(weatherStore, select);
}

/**
 * Returns the weather source in effect. `isFixed` is true if the cluster's configuration overrides the user's choice.
 */
export function useSource(): { source: WeatherSource; isFixed: boolean } {
  const chosen = useWeather((state) => state.source);
  const setting = useWeather((state) => state.cluster?.master?.setting ?? 'auto');
  return setting === 'auto' ? { source: chosen, isFixed: false } : { source: setting, isFixed: true };
}
