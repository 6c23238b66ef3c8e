/**
 * Celery with RabbitMQ and Redis, unmodified. With Redis paused by `docker pause`, the worker's log is silent for over 35 s; with
 * `redis_socket_timeout = 5` it shows a timeout after 5 s. Either way, tasks succeed again once Redis is back.
 */
import { expect, test } from 'vitest';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { openRealApp, REAL_APP_TEST, settingsByWeakSpot, statesByCheck } from './real-apps.testing.ts';

const HUNG_RESULT_BACKEND = { faults: ['hung' as const], only: ['worker -> redis'], requests: [] };

test('finds the missing timeout, names its setting, and tests the broker too', REAL_APP_TEST, async () => {
  const celery = await openRealApp('celery', 'default');
  const hung = await celery.run(HUNG_RESULT_BACKEND);
  expect(settingsByWeakSpot(hung)).toEqual({ 'worker → redis no-timeout': ['redis_socket_timeout = 5'] });

  const refused = await celery.run({ faults: ['refused'], only: ['worker -> rabbitmq'], requests: [] });
  expect(settingsByWeakSpot(refused)).toEqual({});
  expect(statesByCheck(refused)).toEqual({ 'worker → rabbitmq refused': expect.stringMatching(/fine|broken/) });
  expect([...refused.rows, ...(refused.untested ?? [])].map(edgeText).toSorted()).toEqual([
    'beat → rabbitmq',
    'beat → redis',
    'worker → rabbitmq',
    'worker → redis',
  ]);
  expect([hung.leftWorking, refused.leftWorking]).toEqual([true, true]);
});

test('the named setting removes the weak spot', REAL_APP_TEST, async () => {
  const report = await (await openRealApp('celery', 'fixed')).run(HUNG_RESULT_BACKEND);
  expect(settingsByWeakSpot(report)).toEqual({});
  expect(statesByCheck(report)).toEqual({ 'worker → redis hung': expect.stringMatching(/fine|broken/) });
});
