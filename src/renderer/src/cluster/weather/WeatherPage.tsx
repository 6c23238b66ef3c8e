/** Weather page: city lookup, the lookup's path through the cluster, and the stored history. */
import { Autocomplete, Button, PasswordInput, SegmentedControl } from '@mantine/core';
import { useEffect, useMemo, useState } from 'react';
import { IconSearch } from 'virtual:icons';
import { suggestCities } from '#containers/cluster/algorithms/demo-cities.ts';
import { foldText } from '#containers/cluster/algorithms/fold-text.ts';
import { CITY_LENGTH_MAX, WEATHER_SOURCES, type WeatherSource } from '#protocol/weather-limits.ts';
import type { MirrorStatus } from '#protocol/weather-record.ts';
import type { WeatherSeen } from '#contract/weather-schema.ts';
import { readCoordinates } from '#core/cluster/weather/coordinates.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import {
  chooseSource,
  chooseUnit,
  compare,
  loadChoices,
  lookUp,
  setMirror,
  UNITS,
  useWeather,
} from './weather-store.ts';
import { useCompared, useOverview, useSeen, useSource, type SourceChoice } from './use-stored-weather.ts';
import { qualifiedName, shortName } from './place-labels.ts';
import { RowButton, Table } from '../../shared/ui/Table.tsx';
import { CheckboxField } from '../../shared/ui/fields.tsx';
import { Page, Section } from '../../shared/ui/layout.tsx';
import { CurrentWeather, LookupTrace } from './CurrentWeather.tsx';
import { HistoryChart } from './HistoryChart.tsx';
import { skyOf } from './sky.ts';
import { formatTemperature } from './temperature.ts';

const NONE: readonly WeatherSeen[] = [];

export function WeatherPage() {
  const { value: stored, error } = useSeen();
  const seen = stored ?? NONE;
  const compared = useCompared(seen);
  const overview = useOverview();
  const choice = useSource(overview.value);
  useEffect(() => fireAndForget(loadChoices()), []);
  return (
    <Page title={t('page.weather')} text={t('weather.text')}>
      <div className="row wide-gap between">
        <CitySearch seen={seen} source={choice.source} />
        <Choices {...choice} />
      </div>
      <div className="split">
        <div className="stack">
          <Section title={t('weather.current')}>
            <div className="stack">
              <CurrentWeather seen={stored} error={error} isSourceFixed={choice.isFixed} />
            </div>
          </Section>
          <LookupTrace />
        </div>
        <div className="stack">
          {seen.length > 0 && <HistoryChart seen={seen} compared={compared} />}
          {seen.length > 0 && <SeenTable seen={seen} compared={compared} />}
          {stored?.length === 0 && <ExampleCities source={choice.source} />}
          <MirrorBox mirror={overview.value?.mirror} onChange={overview.refresh} />
        </div>
      </div>
    </Page>
  );
}

function Choices({ source, isFixed }: SourceChoice) {
  const unit = useWeather((state) => state.unit);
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
function ExampleCities({ source }: { source: WeatherSource }) {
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

/** Search box for a city or coordinates. Suggests cities that were looked up before and cities from the built-in list. */
function CitySearch({ seen, source }: { seen: readonly WeatherSeen[]; source: WeatherSource }) {
  const [typed, setTyped] = useState('');
  const [isInvalid, setInvalid] = useState(false);
  const isBusy = useWeather((state) => state.lookup.state === 'busy');
  const suggestions = useMemo(() => suggestionsFor(typed, seen), [typed, seen]);
  const submit = (text: string): void => {
    const city = text.trim();
    const point = readCoordinates(city);
    if (point === 'invalid') setInvalid(true);
    else if (city !== '' && !isBusy) fireAndForget(lookUp({ ...(point ?? { city }), source }));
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
        onChange={(text) => {
          setTyped(text);
          setInvalid(false);
        }}
        error={isInvalid}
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
      {isInvalid && (
        <span className="outcome small" role="alert" data-tone="error">
          {t('weather.bad-coordinates')}
        </span>
      )}
    </form>
  );
}

function suggestionsFor(typed: string, seen: readonly WeatherSeen[]): string[] {
  const known = seen.filter(({ city }) => typed !== '' && foldText(city).startsWith(foldText(typed)));
  const places = [...known, ...suggestCities(typed, SUGGESTIONS)];
  return [...new Set(places.map((place) => qualifiedName(place, places)))].slice(0, SUGGESTIONS);
}

/** Shows the status of the optional PostgreSQL copy of the stored weather, with a form to set its URL. */
function MirrorBox({ mirror, onChange }: { mirror: MirrorStatus | undefined; onChange: () => void }) {
  const [url, setUrl] = useState('');
  const save = async (value: string | null): Promise<void> => {
    if (await withErrorNotice(() => setMirror(value))) setUrl('');
    onChange();
  };
  const state = mirror?.state ?? 'off';
  return (
    <details open={state !== 'off'}>
      <summary>{t('weather.mirror')}</summary>
      <form className="row pad" onSubmit={onFormSubmit(() => fireAndForget(save(url.trim())))}>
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
          <Button variant="subtle" onClick={() => fireAndForget(save(null))}>
            {t('weather.mirror-off')}
          </Button>
        )}
      </form>
    </details>
  );
}

/** Cities looked up, most recent first, with their latest values and a checkbox to chart each. */
function SeenTable({ seen, compared }: { seen: readonly WeatherSeen[]; compared: readonly string[] }) {
  const nowMs = useNowMs(1_000);
  const unit = useWeather((state) => state.unit);
  return (
    <Section title={t('weather.cities')} fill>
      <Table
        label={t('weather.cities')}
        scroll="long"
        rows={seen}
        keyOf={({ slug }) => slug}
        columns={[
          {
            title: t('weather.compare-head'),
            cell: (place) => (
              <CheckboxField
                checked={compared.includes(place.slug)}
                aria-label={t('weather.compare', { city: shortName(place, seen) })}
                onChange={(checked) => compare(compared, place.slug, checked)}
              />
            ),
          },
          {
            title: t('weather.search'),
            wide: true,
            cell: (place) => <Place city={place} name={shortName(place, seen)} />,
          },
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

function Place({ city: seen, name }: { city: WeatherSeen; name: string }) {
  const { city, region, country } = seen;
  return (
    <>
      <RowButton
        aria-label={t('weather.show', { city: name })}
        onClick={() => fireAndForget(lookUp(repeatQuery(seen)))}
      >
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
