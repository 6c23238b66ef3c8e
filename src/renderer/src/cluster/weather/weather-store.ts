/** State of the weather page: the last lookup, the cities on the chart, and the display options. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import { WEATHER_SOURCES } from '#protocol/weather-limits.ts';
import type { WeatherSource } from '#protocol/weather-limits.ts';
import type { WeatherLookupResult, WeatherLookupInput } from '#contract/weather-schema.ts';
import { getClient } from '../../shared/bridge.ts';
import { clusterStore } from '../../shared/stores/cluster-store.ts';

export const UNITS = ['C', 'F'] as const;
export type Unit = (typeof UNITS)[number];

/** Maximum number of cities on the chart: each line needs a distinct colour. */
const COMPARED_MAX = 4;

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
  /** Slugs of the cities on the chart, in the order in which they were added; null until the user has chosen. */
  compared: readonly string[] | null;
};

const FOR_ONE_RUN = { lookup: { state: 'idle' }, compared: null } as const;

const weatherStore = createStore<Store>(() => ({ unit: 'C', source: 'open-meteo', ...FOR_ONE_RUN }));

const set = (change: Partial<Store>): void => weatherStore.setState(change);

clusterStore.subscribe(({ snapshot }, before) => snapshot.run !== before.snapshot.run && set(FOR_ONE_RUN));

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
    if (result.answer !== null) compare(weatherStore.getState().compared ?? [], result.answer.slug, true);
  } catch (error) {
    if (isNewest()) set({ lookup: { state: 'failed', query, error: toOrreryError(error, 'Orrery') } });
  }
}

/** Adds a city to the chart or removes it. If the chart is full, the city that was added first is dropped. */
export function compare(compared: readonly string[], slug: string, isShown: boolean): void {
  const others = compared.filter((candidate) => candidate !== slug);
  set({ compared: isShown ? [...others, slug].slice(-COMPARED_MAX) : others });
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
