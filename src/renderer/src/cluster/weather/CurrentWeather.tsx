/** Shows the result of the last lookup: the weather, or an error with the last known weather. */
import { Button, Loader, Skeleton } from '@mantine/core';
import { IconAlertTriangle } from 'virtual:icons';
import type { OrreryError } from '#protocol/errors.ts';
import { OPEN_METEO_ATTRIBUTION, type WeatherSource } from '#protocol/weather-limits.ts';
import type { WeatherResponse, WeatherErrorResponse } from '#protocol/weather.ts';
import type { WeatherLookupResult, WeatherLookupInput, WeatherSeen } from '#contract/weather-schema.ts';
import { formatElapsed, formatMs } from '#core/shared/format.ts';
import { describeReported, failureText, requestFailureText } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { NodeChip, NodeChips } from '../../shared/parts/NodeChip.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { selectRequest } from '../../shared/stores/selection-store.ts';
import { chooseSource, lookUp, useWeather } from './weather-store.ts';
import { PropertyList } from '../../shared/ui/PropertyList.tsx';
import { toneOf } from '../../shared/ui/StateText.tsx';
import { EmptyState, Section } from '../../shared/ui/layout.tsx';
import { formatClock } from '../../shared/ui/format-clock.ts';
import { skyOf } from './sky.ts';
import { formatTemperature } from './temperature.ts';

type Stored = { seen: readonly WeatherSeen[] | undefined; error: OrreryError | null };

export function CurrentWeather({ isSourceFixed, ...stored }: Stored & { isSourceFixed: boolean }) {
  const lookup = useWeather((state) => state.lookup);
  switch (lookup.state) {
    case 'idle':
      return <LastSeen {...stored} />;
    case 'busy':
      return (
        <div className="row center pad dim" role="status">
          <Loader size="sm" aria-hidden="true" />
          <span>
            {t('weather.busy', { city: lookup.query.city ?? `${lookup.query.latitude}, ${lookup.query.longitude}` })}
          </span>
        </div>
      );
    case 'failed':
      return <LookupFailure query={lookup.query} text={failureText(lookup.error, 'Orrery')} refusal={null} />;
    case 'done':
      return <Outcome query={lookup.query} result={lookup.result} atMs={lookup.atMs} isSourceFixed={isSourceFixed} />;
  }
}

/** Shows the stored weather of the most recently looked-up city. Used until this window makes its first lookup. */
function LastSeen({ seen, error }: Stored) {
  const nowMs = useNowMs(1_000);
  if (seen === undefined)
    return error === null ? (
      <Skeleton height={120} />
    ) : (
      <p className="pad" role="alert">
        {failureText(error, 'headnode')}
      </p>
    );
  const [newest] = seen;
  if (newest === undefined) return <EmptyState title={t('weather.none')} text={t('weather.none-text')} />;
  const age = formatElapsed(nowMs - Date.parse(newest.observed_at));
  return (
    <div className="stack pad">
      <Sky of={newest} isDay={null} more={`${t('field.observed')}: ${t('age.ago', { age })}`} />
      <Attribution source={newest.source} />
    </div>
  );
}

type OutcomeProps = { query: WeatherLookupInput; result: WeatherLookupResult; atMs: number; isSourceFixed: boolean };

function Outcome({ query, result: { answer, refusal, request }, atMs, isSourceFixed }: OutcomeProps) {
  if (answer !== null) return <Weather answer={answer} atMs={atMs} />;
  if (refusal?.code === 'unknown-city') {
    const { what, todo } = describeReported(refusal);
    return (
      <div className="pad" role="alert">
        <h3>{t('weather.not-found')}</h3>
        <p className="dim">{`${what} ${todo}`}</p>
      </div>
    );
  }
  // Without a structured error, show the request's own response text.
  const text = refusal === null ? requestFailureText(request) : describeReported(refusal).what;
  const canOfferDemo = refusal?.offer !== undefined && !isSourceFixed;
  return <LookupFailure query={query} text={text} refusal={refusal} atMs={atMs} canOfferDemo={canOfferDemo} />;
}

type LookupFailureProps = {
  query: WeatherLookupInput;
  text: string;
  refusal: WeatherErrorResponse | null;
  atMs?: number;
  canOfferDemo?: boolean;
};

function LookupFailure({ query, text, refusal, atMs = 0, canOfferDemo = false }: LookupFailureProps) {
  return (
    <div className="stack pad">
      <div className="alert" role="alert">
        <h3>
          <IconAlertTriangle size={16} />
          {refusal?.quota === undefined ? t('weather.refused') : t('weather.quota', { quota: refusal.quota })}
        </h3>
        <p>
          {text}{' '}
          {refusal?.retry_at !== undefined &&
            t('weather.retry-at', { time: formatClock(Date.parse(refusal.retry_at)) })}
        </p>
        <div className="row">
          <Button onClick={() => fireAndForget(lookUp({ ...query }))}>{t('action.again')}</Button>
          {canOfferDemo && (
            <Button
              variant="filled"
              onClick={() => {
                fireAndForget(chooseSource('demo'));
                fireAndForget(lookUp({ ...query, source: 'demo' }));
              }}
            >
              {t('weather.use-demo')}
            </Button>
          )}
        </div>
      </div>
      {refusal?.last && (
        <section aria-label={t('weather.last-known')}>
          <h3 className="hint">{t('weather.last-known')}</h3>
          <Weather answer={refusal.last} atMs={atMs} />
        </section>
      )}
    </div>
  );
}

function Weather({ answer, atMs }: { answer: WeatherResponse; atMs: number }) {
  const { is_day, humidity_percent, wind_kmh } = answer;
  const more = [
    humidity_percent === null ? null : t('weather.feels', { humidity: humidity_percent }),
    wind_kmh === null ? null : t('weather.wind', { wind: wind_kmh }),
  ].filter((text) => text !== null);
  return (
    <div className="stack pad">
      <Sky of={answer} isDay={is_day} more={more.join(', ')} />
      <WeatherDetails answer={answer} atMs={atMs} />
      <SameNamePlaces answer={answer} />
    </div>
  );
}

type SkyData = Pick<WeatherSeen, 'city' | 'region' | 'country' | 'temperature_c' | 'weather_code' | 'source'>;

function Sky({ of, isDay, more }: { of: SkyData; isDay: boolean | null; more: string }) {
  const unit = useWeather((state) => state.unit);
  const { city, region, country, temperature_c, weather_code, source } = of;
  const sky = skyOf(weather_code, isDay);
  const SkyIcon = sky.icon;
  return (
    <>
      <div className="row">
        <h3>{city}</h3>
        <span className="dim">{[region === city ? '' : region, country].filter(Boolean).join(', ')}</span>
        <span className="chip" data-source={source} data-testid="weather-source">
          {t(`weather.source.${source}`)}
        </span>
      </div>
      <div className="row wide-gap">
        <SkyIcon size={40} stroke={1.4} color="var(--dim)" />
        <strong className="num" style={{ fontSize: 22 }} data-testid="temperature">
          {formatTemperature(temperature_c, unit)}
        </strong>
        <div className="small">
          <div>{t(sky.text)}</div>
          <div className="dim">{more}</div>
        </div>
      </div>
    </>
  );
}

function WeatherDetails({ answer, atMs }: { answer: WeatherResponse; atMs: number }) {
  const nowMs = useNowMs(1_000);
  const ago = (ms: number): string => t('age.ago', { age: formatElapsed(ms) });
  const { observed_at, age_s, record, way, source } = answer;
  const observedMs = Date.parse(observed_at);
  const fetched = <span data-testid="weather-age">{ago(age_s * 1_000 + Math.max(0, nowMs - atMs))}</span>;
  const notStored = t('weather.not-stored', { reason: way.not_stored ?? '–' });
  const stored = <span data-testid="weather-record">{record ?? notStored}</span>;
  const from = <Attribution source={source} />;
  return (
    <PropertyList
      properties={[
        [t('weather.source'), from],
        [t('field.observed'), `${formatClock(observedMs)}, ${ago(nowMs - observedMs)}`],
        [t('weather.fetched'), fetched],
        [t('record.title'), stored],
      ]}
    />
  );
}

function Attribution({ source }: { source: WeatherSource }) {
  return (
    <span className="outcome small" data-tone={toneOf(source)}>
      {source === 'demo' ? (
        t('weather.demo-note')
      ) : (
        <a href="https://open-meteo.com/" target="_blank" rel="noreferrer">
          {OPEN_METEO_ATTRIBUTION}
        </a>
      )}
    </span>
  );
}

/** Buttons to look up other cities of the same name. */
function SameNamePlaces({ answer: { candidates, source, latitude, longitude } }: { answer: WeatherResponse }) {
  const others = (candidates ?? []).filter((other) => other.latitude !== latitude || other.longitude !== longitude);
  if (others.length === 0) return null;
  return (
    <div className="row small" role="group" aria-label={t('weather.namesakes')}>
      <span className="dim">{t('weather.namesakes')}</span>
      {others.map((other) => (
        <button
          key={`${other.latitude},${other.longitude}`}
          type="button"
          className="chip"
          onClick={() =>
            fireAndForget(lookUp({ city: other.city, latitude: other.latitude, longitude: other.longitude, source }))
          }
        >
          {[other.region, other.country].filter(Boolean).join(', ')}
        </button>
      ))}
    </div>
  );
}

/** A lookup's path through the cluster, with the duration of each step. */
export function LookupTrace() {
  const lookup = useWeather((state) => state.lookup);
  if (lookup.state !== 'done') return null;
  const { answer, request } = lookup.result;
  if (answer === null) return null;
  const aside = (
    <span className="row small">
      <span className="dim" data-testid="way-from">
        {t(`weather.path.from.${answer.way.from}`)}
      </span>
      <button
        type="button"
        className="chip"
        aria-label={t('request.show', { took: formatMs(request.tookMs) })}
        onClick={() => selectRequest(request.id)}
      >
        {formatMs(request.tookMs)}
      </button>
    </span>
  );
  return (
    <Section title={t('weather.path')} aside={aside}>
      <Steps answer={answer} />
    </Section>
  );
}

/** Lists the steps of `way`. Those of a cached or shared reading belong to the request that fetched it. */
function Steps({ answer: { way, source } }: { answer: WeatherResponse }) {
  if (way.from !== 'source') {
    return (
      <ol className="story pad">
        <li>
          <NodeChip node="master" /> {t(`weather.path.master-${way.from}`)}
        </li>
      </ol>
    );
  }
  const calledOpenMeteo = source === 'open-meteo' && way.worker !== null;
  return (
    <ol className="story pad">
      <li>
        <NodeChip node="master" /> {t('weather.path.master')}
      </li>
      {way.worker !== null && (
        <li>
          <NodeChip node={way.worker} /> {t('weather.path.worker')}{' '}
          <span className="num">{formatMs(way.lookup_ms)}</span>
        </li>
      )}
      {calledOpenMeteo && (
        <li className="dim">
          {t('weather.path.geocoding')} <span className="num">{formatMs(way.geocoding_ms)}</span>
        </li>
      )}
      {calledOpenMeteo && (
        <li className="dim">
          {t('weather.path.forecast')} <span className="num">{formatMs(way.forecast_ms)}</span>
        </li>
      )}
      {way.replicas.length > 0 && (
        <li>
          <NodeChips nodes={way.replicas} label={t('record.replicas')} /> {t('weather.path.store')}{' '}
          {way.store_ms !== null && <span className="num">{formatMs(way.store_ms)}</span>}
        </li>
      )}
      {way.not_stored !== null && <li>{t('weather.not-stored', { reason: way.not_stored })}</li>}
    </ol>
  );
}
