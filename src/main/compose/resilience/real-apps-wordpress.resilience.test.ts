/**
 * WordPress with nginx, php-fpm and MariaDB, unmodified. What curl gets for a post, without Orrery:
 *
 * | Fault                    | Default settings    | Named settings |
 * | ------------------------ | ------------------- | -------------- |
 * | MariaDB paused           | nothing within 40 s | 500 after 5 s  |
 * | php-fpm paused           | nothing within 40 s | 504 after 10 s |
 * | php-fpm at a new address | 502                 | 200            |
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { baselineText } from '#core/compose/resilience/baseline/baseline.ts';
import { cellScenario } from '#core/compose/resilience/formats/cell-scenario.ts';
import { outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import { invalidatesRun } from '#core/compose/resilience/facts/preflight.ts';
import { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import { resolveUrl } from '../../shared/scenario/open-system.ts';
import { openRealApp, REAL_APP_TEST, settingsByWeakSpot, statesByCheck, type RealApp } from './real-apps.testing.ts';

const HOST = 'Host: blog.test';
const SECRET = 'hunter2hunter2';

/** Installs WordPress and logs in. Returns the site's URL and the session cookies. */
async function install({ client }: RealApp): Promise<{ site: string; cookies: string }> {
  const site = resolveUrl(await client.call('cluster.picture', undefined), 'nginx:80');
  const post = async (page: string, form: string): Promise<string> => {
    const retry = ['--retry', '10', '--retry-all-errors'];
    return (await promisify(execFile)('curl', ['-fsSi', ...retry, '-H', HOST, '-d', form, site + page])).stdout;
  };
  const account = 'user_name=ada&admin_password=test&admin_password2=test&pw_weak=1&admin_email=ada@example.invalid';
  await post('/wp-admin/install.php?step=2', `weblog_title=Test&blog_public=0&${account}`);
  const response = await post('/wp-login.php', 'log=ada&pwd=test');
  return { site, cookies: [...response.matchAll(/^set-cookie: ([^;]+)/gim)].map(([, cookie]) => cookie).join('; ') };
}

const POST = `GET nginx:80/?p=1 -H '${HOST}'`;

test('finds the missing timeouts and the stale address, and names their settings', REAL_APP_TEST, async () => {
  const wordpress = await openRealApp('wordpress', 'default');
  await install(wordpress);
  const report = await wordpress.run({ faults: ['hung', 'restarted'], requests: [POST] });
  const settings = settingsByWeakSpot(report);
  expect(settings).toEqual({
    'nginx → wordpress no-recovery': [
      'resolver 127.0.0.11 valid=5s; set $backend wordpress:9000; fastcgi_pass $backend;',
    ],
    'nginx → wordpress no-timeout': ['fastcgi_read_timeout 10s;'],
    'wordpress → db no-timeout': ['mysqlnd.net_read_timeout = 5'],
  });
  expect(statesByCheck(report)).toMatchObject({ 'wordpress → db restarted': 'fine' });
  expect(report.leftWorking).toBe(true);
  // The next test applies exactly these settings.
  const fixed = ['upstream.conf', 'php.ini'].map((file) =>
    readFileSync(path.join(wordpress.folder, 'fixed', file), 'utf8'),
  );
  expect(fixed.join('').trim().split('\n').toSorted()).toEqual(Object.values(settings).flat().toSorted());
});

test('the named settings remove the weak spots', REAL_APP_TEST, async () => {
  const wordpress = await openRealApp('wordpress', 'fixed');
  await install(wordpress);
  const report = await wordpress.run({ faults: ['hung', 'restarted'], requests: [POST] });
  expect(settingsByWeakSpot(report)).toEqual({});
  expect(statesByCheck(report)).toEqual({
    'nginx → wordpress hung': 'broken',
    'nginx → wordpress restarted': 'fine',
    'wordpress → db hung': 'broken',
    'wordpress → db restarted': 'fine',
  });
});

test('checks real requests before the first fault, and stores none of their secrets', REAL_APP_TEST, async () => {
  const wordpress = await openRealApp('wordpress', 'default');
  const { site, cookies } = await install(wordpress);
  const report = await wordpress.run({
    faults: ['refused'],
    // Not the database: WordPress can retry for over 33 s in a request that happens to lose its connection.
    only: ['nginx -> wordpress'],
    requests: [
      `curl '${site}/wp-admin/profile.php' -H '${HOST}' -b '${cookies}'`,
      `GET nginx:80/wp-admin/edit.php -H '${HOST}' -b 'expired=${SECRET}'`,
      `GET nginx:80/index.php?s=${SECRET} -H '${HOST}' -H 'X-Api-Key: ${SECRET}'`,
      `GET http://ada:${SECRET}@nginx:80/readme.html`,
    ],
  });
  const all = ['nginx', 'wordpress', 'db'];
  expect(report.requests).toMatchObject([
    { request: 'GET nginx:80/wp-admin/profile.php', status: 200, location: null, services: all, problem: null },
    {
      request: 'GET nginx:80/wp-admin/edit.php',
      status: 302,
      location: '/wp-login.php',
      services: all,
      problem: 'rejected',
    },
    { request: 'GET nginx:80/index.php?s=…', status: 200, location: null, services: all, problem: null },
    { request: 'GET nginx:80/readme.html', status: 200, location: null, services: ['nginx'], problem: 'shallow' },
  ]);
  expect(report.requests?.filter(invalidatesRun)).toHaveLength(1);
  expect(outcomeOf(report, null)).toBe('inconclusive');

  const snapshot = await wordpress.client.call('cluster.picture', undefined);
  const scenarios = report.rows.flatMap((row) => row.cells.map((cell) => cellScenario(snapshot, row, cell)));
  const stored = await wordpress.storedData();
  expect(stored.includes('GET nginx:80/wp-admin/profile.php'), 'the search sees the stored report').toBe(true);
  const everything = [
    stored,
    reportText(report, { width: 200, isVerbose: true }),
    JSON.stringify(reportJson(report)),
    baselineText(report),
    ...scenarios,
  ].join('\n');
  const sessionToken = cookies.split('%7C')[2] ?? expect.unreachable('no session cookie');
  expect([SECRET, btoa(`ada:${SECRET}`), sessionToken].filter((secret) => everything.includes(secret))).toEqual([]);
});
