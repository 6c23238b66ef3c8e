/** nginx, unmodified. Started while its upstream is stopped, it logs "host not found in upstream" and exits with 1. */
import { expect, test } from 'vitest';
import { openRealApp, REAL_APP_TEST, settingsByWeakSpot } from './real-apps.testing.ts';

const START = { faults: ['start' as const], only: ['proxy'], requests: ['GET proxy:80/'] };

test('a proxy that needs the name of its upstream at start is found', REAL_APP_TEST, async () => {
  const report = await (await openRealApp('proxy', 'default')).run(START);
  expect(settingsByWeakSpot(report)).toEqual({
    'proxy fails-at-start': ['resolver 127.0.0.11 valid=5s; set $backend pages:80; proxy_pass http://$backend;'],
  });
  expect(report.leftWorking).toBe(true);
});

test('the named setting removes the weak spot', REAL_APP_TEST, async () => {
  const report = await (await openRealApp('proxy', 'fixed')).run(START);
  expect(report).toMatchObject({ services: [{ cells: [{ fault: 'start', state: 'fine' }] }], leftWorking: true });
});
