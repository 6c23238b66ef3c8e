/** Weather page: city lookup, the lookup's path through the cluster, and the stored history. */
import { Autocomplete, Button, PasswordInput, SegmentedControl } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { IconSearch } from 'virtual:icons';
import { suggestCities } from '#containers/cluster/algorithms/demo-cities.ts';
import { CITY_LENGTH_MAX, WEATHER_SOURCES } from '#protocol/weather-limits.ts';
import type { WeatherSeen } from '#contract/weather-schema.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { repeat } from '../../shared/stores/idle-store.ts';
import {
  chooseSource,
  chooseUnit,
  compare,
  loadChoices,
  lookUp,
  readHistories,
  refresh,
  setMirror,
  UNITS,
  useSource,
  useWeather,
} from './weather-store.ts';
import { RowButton, Table } from '../../shared/ui/Table.tsx';
import { CheckboxField } from '../../shared/ui/fields.tsx';
import { Page, Section } from '../../shared/ui/layout.tsx';
import { CurrentWeather, LookupTrace } from './CurrentWeather.tsx';
import { HistoryChart } from './HistoryChart.tsx';
import { skyOf } from './sky.ts';
import { formatTemperature } from './temperature.ts';

const REFRESH_EVERY_MS = 10_000;

export function WeatherPage() {
  const compared = useWeather((state) => state.compared.join(' '));
  const hasCities = useWeather(({ seen }) => seen !== null && seen.length > 0);
  useEffect(() => {
    fireAndForget(loadChoices());
    fireAndForget(refresh());
    return repeat(() => fireAndForget(refresh()), REFRESH_EVERY_MS);
  }, []);
  useEffect(() => fireAndForget(readHistories()), [compared]);
  return (
    <Page title={t('page.weather')} text={t('weather.text')}>
      <div className="row wide-gap between">
        <CitySearch />
        <Choices />
      </div>
      <div className="split">
        <div className="stack">
          <Section title={t('weather.current')}>
            <div className="stack">
              <CurrentWeather />
            </div>
          </Section>
          <LookupTrace />
        </div>
        <div className="stack">
          {hasCities && <HistoryChart />}
          {hasCities ? <SeenTable /> : <ExampleCities />}
          <MirrorBox />
        </div>
      </div>
    </Page>
  );
}

function Choices() {
  const unit = useWeather((state) => state.unit);
  const { source, isFixed } = useSource();
  return (
    <div className="row">
      <SegmentedControl
        aria-label={t('weather.source')}
        value={source}
        disabled={isFixed}
        onChange={(value) => fireAndForget(chooseSource(value))}
        data={WEATHER_SOURCES.map((value) => ({ value, label: t(`weather.source.${value}`) }))}
      />
      <SegmentedControl
        aria-label={t('weather.unit')}
        value={unit}
        onChange={(value) => fireAndForget(chooseUnit(value))}
        data={UNITS.map((value) => ({ value, label: `°${value}` }))}
      />
    </div>
  );
}

const EXAMPLE_CITIES = ['Paris', 'Tokyo', 'Nairobi', 'Lima'];

/** Takes the place of the table of cities until the first lookup. */
function ExampleCities() {
  const { source } = useSource();
  return (
    <Section title={t('weather.cities')}>
      <div className="row pad">
        <span className="dim">{t('weather.try')}</span>
        {EXAMPLE_CITIES.map((city) => (
          <Button key={city} onClick={() => fireAndForget(lookUp({ city, source }))}>
            {city}
          </Button>
        ))}
      </div>
    </Section>
  );
}

const SUGGESTIONS = 8;

/** Search box for a city. Suggests cities that were looked up before and cities from the built-in list. */
function CitySearch() {
  const [typed, setTyped] = useState('');
  const { source } = useSource();
  const isBusy = useWeather((state) => state.lookup.state === 'busy');
  const seen = useWeather((state) => state.seen);
  const suggestions = useMemo(() => {
    const knownCities = (seen ?? []).filter(
      ({ city }) => typed !== '' && city.toLowerCase().startsWith(typed.toLowerCase()),
    );
    return suggestionsOf([...knownCities, ...suggestCities(typed, SUGGESTIONS)]).slice(0, SUGGESTIONS);
  }, [typed, seen]);
  const submit = (text: string): void => {
    const city = text.trim();
    if (city !== '' && !isBusy) fireAndForget(lookUp({ city, source }));
  };
  return (
    <form
      className="row"
      role="search"
      onSubmit={onFormSubmit(() => {
        // Blur the input to close the suggestion list, which would cover the result.
        if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
        submit(typed);
      })}
    >
      <Autocomplete
        aria-label={t('weather.search')}
        placeholder={t('weather.search-hint')}
        value={typed}
        onChange={setTyped}
        onOptionSubmit={(city) => {
          setTyped(city);
          submit(city);
        }}
        data={suggestions}
        filter={({ options }) => options}
        maxLength={CITY_LENGTH_MAX}
        leftSection={<IconSearch size={14} />}
        spellCheck={false}
        w={340}
      />
      <Button type="submit" disabled={typed.trim() === ''} loading={isBusy}>
        {t('weather.look-up')}
      </Button>
    </form>
  );
}

type Named = { city: string; region: string; country: string };

/**
 * Formats places as unambiguous search terms: "city, country", or "city, region" if the country has several cities of
 * that name.
 */
function suggestionsOf(places: readonly Named[]): string[] {
  const names = places.map(({ city, region, country }) => {
    const isAmbiguous = places.some(
      (other) => other.city === city && other.country === country && other.region !== region,
    );
    return [city, isAmbiguous ? region : country].filter(Boolean).join(', ');
  });
  return [...new Set(names)];
}

/** Shows the status of the optional PostgreSQL copy of the stored weather, with a form to set its URL. */
function MirrorBox() {
  const [url, setUrl] = useState('');
  const mirror = useWeather((state) => state.cluster?.mirror);
  const state = mirror?.state ?? 'off';
  return (
    <details open={state !== 'off'}>
      <summary>{t('weather.mirror')}</summary>
      <form
        className="row pad"
        onSubmit={onFormSubmit(() =>
          fireAndForget(withErrorNotice(async () => setMirror(url.trim())).then((done) => done && setUrl(''))),
        )}
      >
        <p role="status" data-testid="mirror-state" data-state={state}>
          {t(`weather.mirror.${state}`, {
            database: mirror?.database ?? '',
            mirrored: mirror?.mirrored ?? 0,
            trouble: mirror?.trouble ?? '',
          })}
          {mirror?.leftOut && ` ${t('weather.mirror-left-out', mirror.leftOut)}`}
        </p>
        <PasswordInput
          aria-label={t('weather.mirror-url')}
          placeholder="postgres://user:password@host:5432/database"
          value={url}
          onChange={(event) => setUrl(event.currentTarget.value)}
          autoComplete="off"
          w={340}
        />
        <Button type="submit" disabled={url.trim() === ''}>
          {t('action.save')}
        </Button>
        {state !== 'off' && (
          <Button variant="subtle" onClick={() => fireAndForget(withErrorNotice(async () => setMirror(null)))}>
            {t('weather.mirror-off')}
          </Button>
        )}
      </form>
    </details>
  );
}

/** Cities looked up, most recent first, with their latest values and a checkbox to chart each. */
function SeenTable() {
  const nowMs = useNowMs(1_000);
  const seen = useWeather((state) => state.seen);
  const unit = useWeather((state) => state.unit);
  const compared = useWeather((state) => state.compared);
  return (
    <Section title={t('weather.cities')} fill>
      <Table
        label={t('weather.cities')}
        scroll="long"
        rows={seen ?? []}
        keyOf={({ slug }) => slug}
        columns={[
          {
            title: t('weather.compare-head'),
            cell: ({ slug, city }) => (
              <CheckboxField
                checked={compared.includes(slug)}
                aria-label={t('weather.compare', { city })}
                onChange={(checked) => {
                  compare(slug, checked);
                  fireAndForget(readHistories());
                }}
              />
            ),
          },
          { title: t('weather.search'), wide: true, cell: (city) => <Place city={city} /> },
          {
            title: t('weather.temperature'),
            num: true,
            cell: ({ temperature_c }) => formatTemperature(temperature_c, unit),
          },
          {
            title: t('weather.conditions'),
            hideWhenNarrow: true,
            cell: ({ weather_code }) => t(skyOf(weather_code).text),
          },
          {
            title: t('weather.source'),
            cell: ({ source }) => (
              <span className="chip" data-source={source}>
                {t(`weather.source.${source}`)}
              </span>
            ),
          },
          {
            title: t('field.observed'),
            num: true,
            hideWhenNarrow: true,
            cell: ({ observed_at, latitude, longitude }) => (
              <span title={`${latitude}, ${longitude}`}>
                {t('age.ago', { age: formatElapsed(nowMs - Date.parse(observed_at)) })}
              </span>
            ),
          },
        ]}
      />
    </Section>
  );
}

function Place({ city: seen }: { city: WeatherSeen }) {
  const { city, region, country } = seen;
  return (
    <>
      <RowButton aria-label={t('weather.show', { city })} onClick={() => fireAndForget(lookUp(repeatQuery(seen)))}>
        {city}
      </RowButton>{' '}
      <span className="dim">{[region === city ? '' : region, country].filter(Boolean).join(', ')}</span>
    </>
  );
}

/** Builds the query to look up a city again: its coordinates, plus its name if it has one. */
function repeatQuery({ city, slug, latitude, longitude, source }: WeatherSeen) {
  return city === slug ? { latitude, longitude, source } : { city, latitude, longitude, source };
}
