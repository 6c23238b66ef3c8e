/** Weather lookups: the result, the trace through the cluster, and what is stored. */
import { FakeOpenMeteo } from '#containers/cluster/worker/open-meteo.testing.ts';
import { expect, test } from '../fixtures.ts';
import { TestPostgres } from '#containers/cluster/mirror/postgres.testing.ts';
import { ENGINE } from '../support/hosts.ts';
import { WeatherPage } from '../pages/weather-page.ts';
import { expectAccessible } from '../support/accessible.ts';

test('a worker looks up a city, datanodes store it, and the window shows the trace @quick', async ({
  window,
  shared: { api },
}) => {
  await window.open('Weather');
  const weather = new WeatherPage(window.page);
  await weather.choose('Demo data');
  await weather.lookUp('Reykjavik');
  await weather.expectFound('Reykjavík');
  await expect(weather.temperature).toHaveText(/^−?\d+\.\d °C$/);
  await expect(weather.source).toHaveText('Demo data');
  await expect(weather.current).toContainText('simulated, not measured');
  await expect(weather.way.getByTestId('way-from')).toHaveText('fetched from the source');
  await expect(weather.way.getByRole('button', { name: /^worker-\d$/ })).toHaveCount(1);
  await expect(weather.way.getByRole('button', { name: /^datanode-\d$/ })).toHaveCount(3);
  const key = await weather.record.innerText();
  expect(key).toMatch(/^weather\/reykjavik\/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
  const { value } = await api.get(key);
  const celsius = Number((await weather.temperature.innerText()).replace('−', '-').replace(' °C', ''));
  expect(JSON.parse(value)).toMatchObject({ city: 'Reykjavík', source: 'demo', temperature_c: celsius });

  await test.step('switch the temperature unit', async () => {
    await weather.choose('°F');
    const fahrenheit = (celsius * 1.8 + 32).toFixed(1).replace('-', '−');
    await expect(weather.temperature).toHaveText(`${fahrenheit} °F`);
    await weather.choose('°C');
  });

  await test.step('a repeated lookup comes from the cache and shows its age', async () => {
    // Demo data is cached for ten seconds. On a busy machine the first entry has expired, and a lookup renews it.
    await expect(async () => {
      await weather.lookUp('REYKJAVÍK');
      await expect(weather.lookUpButton).toBeEnabled();
      expect(await weather.way.getByTestId('way-from').innerText()).toBe('from the master’s cache');
    }).toPass();
    await expect(weather.age).toHaveText(/^\d+(\.\d)? s ago$/);
    await expect(weather.way.getByRole('listitem')).toHaveText([/^master responds from its cache/]);
  });

  await test.step('coordinates name a place too', async () => {
    await weather.lookUp('95, 2');
    await expect(window.page.getByRole('search').getByRole('alert')).toContainText('latitude (−90 to 90)');
    await weather.lookUp('48.85, 2.35');
    await weather.expectFound('48.85,2.35');
  });
});

test('several cities are compared, on the chart and in the table', async ({ window }) => {
  await window.open('Weather');
  const weather = new WeatherPage(window.page);
  await weather.choose('Demo data');
  await weather.lookUp('Paris');
  await weather.expectFound('Paris');

  await test.step('choose another place with the same name', async () => {
    await weather.current.getByRole('button', { name: 'Texas, United States' }).click();
    await expect(weather.current).toContainText('Texas, United States');
    await expect(weather.record).toContainText('weather/paris-us-texas/');
    const legend = window.page.getByRole('region', { name: 'Stored history' }).getByText(/^Paris/);
    await expect(legend).toHaveText(['Paris, France', 'Paris, United States']);
    await weather.comparing('Paris, France').click();
    await expect(legend).toHaveText(['Paris, United States']);
  });

  await test.step('a suggestion is chosen with the keyboard', async () => {
    await weather.search.fill('Nair');
    await expect(window.page.getByRole('option', { name: 'Nairobi, Kenya' })).toBeVisible();
    await weather.search.press('ArrowDown');
    await weather.search.press('Enter');
    await weather.expectFound('Nairobi');
  });

  await expect(weather.row('Nairobi')).toContainText('Demo data');
  await expect(weather.comparing('Nairobi')).toBeChecked();
  await expect(weather.historyFrom).toContainText(/ of (1 stored value|\d+ stored values), from the records/);
  await expect(window.page.getByRole('img', { name: /^Stored temperatures of .*Nairobi/ })).toBeVisible();
  await weather.comparing('Nairobi').click();
  await expect(window.page.getByRole('img', { name: /^Stored temperatures of .*Nairobi/ })).toBeHidden();
  await expectAccessible(window.page, 'what was found');

  await test.step('an unknown city is not found, which is no outage', async () => {
    await weather.lookUp('Nowhereville');
    await expect(weather.current.getByRole('alert')).toContainText('No city is known as Nowhereville');
    await expect(weather.current).toContainText('City not found');
    await expect(weather.current.getByRole('button', { name: 'Try again' })).toBeHidden();
    await expectAccessible(window.page, 'what was refused');
  });
});

test.describe('with a dedicated weather source and database @postgres', () => {
  const source = new FakeOpenMeteo();
  let postgres: TestPostgres;
  test.beforeAll(async () => {
    // The engine decides which of this machine's addresses the containers use.
    await source.start('0.0.0.0');
    postgres = await TestPostgres.create();
    await postgres.start();
  });
  test.afterAll(async () => {
    await source.stop();
    await postgres.remove();
  });

  test('weather comes from the source while it is available, and demo data is labelled', async ({
    own,
    openWindow,
  }) => {
    // A dedicated cluster, and a database that is temporarily down.
    const url = `http://${ENGINE === 'docker' ? 'host.docker.internal' : '127.0.0.1'}:${source.port}`;
    const { panel, report } = await own.start({
      args: ['--workers', '1', '--datanodes', '1'],
      env: {
        ORRERY_WEATHER_GEOCODING_URL: url,
        ORRERY_WEATHER_FORECAST_URL: url,
        ORRERY_POSTGRES_URL: postgres.url,
      },
    });
    const { master } = report.endpoints;
    const window = await openWindow(panel);
    await window.expectRunning(4);
    await window.open('Weather');
    const weather = new WeatherPage(window.page);
    const alert = weather.current.getByRole('alert');

    await test.step('data from the source shows its attribution', async () => {
      await weather.lookUp('Lima');
      await weather.expectFound('Lima');
      await expect(weather.temperature).toHaveText('12.5 °C');
      await expect(weather.source).toHaveText('Open-Meteo');
      await expect(weather.current.getByRole('link', { name: 'Weather data by Open-Meteo.com' })).toBeVisible();
      await expect(weather.way).toContainText('geocoding');
    });

    await test.step('demo data is offered when the source fails', async () => {
      source.behaviour = '500';
      await weather.lookUp('Oslo');
      await expect(alert).toContainText('The weather source is not available');
      await alert.getByRole('button', { name: 'Use demo data' }).click();
      await weather.expectFound('Oslo');
      await expect(weather.source).toHaveText('Demo data');
    });

    await test.step('an exhausted quota is named, with the time to retry', async () => {
      source.behaviour = '429-hour';
      await weather.choose('Open-Meteo');
      await weather.lookUp('Quito');
      await expect(alert).toContainText('The quota for this hour is exhausted.');
      await expect(alert).toContainText(/Try again at \d\d:00:01/);
      const refused = await fetch(`${master}/weather?city=Quito`);
      expect(refused.status).toBe(429);
    });

    await test.step('a load test may use only demo data', async () => {
      const headers = { 'X-Orrery-Load': 'journey' };
      expect((await fetch(`${master}/weather?city=Lima`, { headers })).status).toBe(403);
      expect((await fetch(`${master}/weather?city=Lima&source=demo`, { headers })).status).toBe(200);
    });

    await test.step('records are mirrored, and catch up after a database outage', async () => {
      await expect(weather.mirrorState).toContainText('3 versions mirrored');
      await expect(weather.historyFrom).toContainText('from PostgreSQL');
      await postgres.stop();
      await expect(weather.mirrorState).toContainText('is unreachable');
      await weather.choose('Demo data');
      await weather.lookUp('Cairo');
      await weather.expectFound('Cairo');
      await expect(weather.record).toContainText('weather/cairo/');
      await expect(weather.historyFrom).toContainText('from the records');
      await postgres.start();
      await expect(weather.mirrorState).toContainText('4 versions mirrored');
    });
  });
});
