/** World map of the cities that were looked up. The city table offers the same data to screen readers. */
import { t } from '../messages/i18n.ts';
import { useWeather } from './weather-store.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { formatTemperature } from './temperature.ts';
import { placeLabels } from './map-labels.ts';
import { MAP_HEIGHT, MAP_WIDTH, project, WORLD_PATH } from './world-outline.ts';
import styles from './weather.module.css';

export function WorldMap() {
  const seen = useWeather((state) => state.seen) ?? [];
  const unit = useWeather((state) => state.unit);
  const current = useWeather((state) =>
    state.lookup.state === 'done' ? (state.lookup.result.answer?.slug ?? null) : null,
  );
  // Put the current city first, because `placeLabels` gives priority to earlier cities.
  const currentFirst = seen.toSorted((a, b) => Number(b.slug === current) - Number(a.slug === current));
  const labels = placeLabels(
    currentFirst.map(({ slug, city, longitude, latitude }) => ({ slug, city, ...project(longitude, latitude) })),
  );
  return (
    <Section title={t('weather.map-title')}>
      <svg width="100%" viewBox={`0 0 ${MAP_WIDTH} ${MAP_HEIGHT}`} role="img" aria-label={t('weather.map')}>
        <path d={WORLD_PATH} className={styles['land']} />
        {seen.map((city) => {
          const { x, y } = project(city.longitude, city.latitude);
          const isCurrent = city.slug === current;
          const side = labels.get(city.slug);
          return (
            <g key={city.slug} transform={`translate(${x} ${y})`} data-source={city.source} className={styles['dot']}>
              <title>{`${city.city}: ${formatTemperature(city.temperature_c, unit)}, ${t(`weather.source.${city.source}`)}`}</title>
              <circle r={isCurrent ? 6 : 4} />
              {side !== undefined && (
                <text x={side === 'left' ? -9 : 9} y={4} textAnchor={side === 'left' ? 'end' : 'start'}>
                  {city.city}
                </text>
              )}
            </g>
          );
        })}
      </svg>
    </Section>
  );
}
