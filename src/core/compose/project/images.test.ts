import { expect, test } from 'vitest';
import { imagesToBuild, missingServiceError, portConflict, readConfig, startStages } from './images.ts';

test('rebuilds locally built images, and leaves pulled, loaded or missing ones to `up`', () => {
  const services = {
    plain: { image: 'postgres:16' },
    unnamed: { build: { context: '.' } },
    named: { build: { context: '.' }, image: 'shop/named' },
    pulled: { build: { context: '.' }, image: 'shop/pulled:2' },
    kept: { build: { context: '.' }, image: 'shop/named', pull_policy: 'missing' },
  };
  const json = JSON.stringify({ name: 'shop', services }, null, 2).split('\n');
  const warning = 'time="2026-01-01T00:00:00Z" level=warning msg="The \\"TAG\\" variable is not set."';
  const read = readConfig([warning, ...json.slice(0, 3), warning, ...json.slice(3)]);
  expect(read.name).toBe('shop');
  expect(imagesToBuild(read.services, new Set(['shop/named:latest']))).toEqual(['unnamed', 'named']);
  expect(readConfig(['{', '  "name": "bare"', '}'])).toEqual({ name: 'bare', services: [] });
});

test('reports two services that publish the same port', () => {
  const published = (port: string) => ({ ports: [{ target: 80, published: port, protocol: 'tcp' }] });
  const services = { web: published('5000'), balancer: published('5000'), store: published('5001'), job: {} };
  const config = readConfig(JSON.stringify({ name: 'shop', services }, null, 2).split('\n'));
  expect(portConflict(config, 5_000)).toEqual(['web', 'balancer']);
  expect(portConflict(config, 5_001)).toBeNull();
});

test('the error for an unknown service lists the existing ones', () => {
  const config = readConfig([JSON.stringify({ name: 'blog', services: { nginx: {}, app: {} } })]);
  expect(missingServiceError(config, ['nginx', 'app-2'])).toBeNull();
  expect(missingServiceError(config, ['app', 'web'])).toBe('blog has no service web; it has nginx, app');
});

const stagesOf = (services: object) => startStages(readConfig([JSON.stringify({ name: 'shop', services })]).services);

test('services that are called right after they start come first', () => {
  const services = {
    api: {
      depends_on: { db: { condition: 'service_healthy' }, migrate: { condition: 'service_completed_successfully' } },
    },
    db: {},
    migrate: { depends_on: { db: { condition: 'service_started' } } },
    web: { depends_on: ['api'] },
    cache: {},
    page: { depends_on: { cache: { condition: 'service_healthy' } } },
  };
  expect(stagesOf(services)).toEqual([
    ['api', 'db', 'migrate'],
    ['web', 'cache', 'page'],
  ]);
});

test('a service starts in the second stage only if the first has met its conditions', () => {
  const [healthy, completed] = [{ condition: 'service_healthy' }, { condition: 'service_completed_successfully' }];
  const services = {
    db: {},
    seed: {},
    api: { depends_on: { seed: completed, db: {} } },
    worker: { depends_on: { db: healthy } },
    web: { depends_on: { api: {}, seed: completed } },
  };
  expect(stagesOf(services)).toEqual([['db', 'seed', 'api', 'worker'], ['web']]);
});
