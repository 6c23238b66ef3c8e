import { expect, test } from 'vitest';
import { shownSettings } from './redact-plan.ts';

test('credentials are removed from URLs, and other settings are unchanged', () => {
  const settings = {
    theme: { dark: true },
    note: 'see http://',
    'node.ORRERY_WEATHER_FORECAST_URL': 'https://api.open-meteo.com/v1',
    'weather.postgresUrl': 'postgres://ann:s3cret@db:5432/weather?password=s3cret&sslmode=require',
  };
  expect(shownSettings(settings)).toEqual({
    ...settings,
    'weather.postgresUrl': 'postgres://db:5432/weather?password=not-kept&sslmode=require',
  });
});
