/** The package's archive on the stand-in for Electron: broken packages, signals and updates. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { expect } from '@playwright/test';
import { createClusterFiles } from '#main/cluster/supervisor/cluster-files.ts';
import manifest from '../../package.json' with { type: 'json' };
import { firstHour } from './first-hour.ts';
import { test } from './installed.ts';

const SMALL = ['--engine', 'process', '--workers', '1', '--datanodes', '0', '--name', 'small'];

function isClusterRunning(home: string): boolean {
  return createClusterFiles(path.join(home, 'clusters'))
    .all()
    .some(({ running }) => running);
}

for (const [part, file, failure] of [
  ['preload script', 'out/preload/index.cjs', /Unable to load preload script/],
  ['SQLite binary', 'node_modules/better-sqlite3/prebuilds', /exited with 1[^]*(better.sqlite3|\.node)/],
] as const)
  test(`the test of an installation fails without the ${part}`, async ({ installation }) => {
    rmSync(path.join(installation.resources, 'app.asar', file), { recursive: true });
    await expect(firstHour(installation)).rejects.toThrow(failure);
  });

test('Ctrl-C reaches a command, which stops its cluster', async ({ installation }) => {
  const up = installation.start(['--', 'up', ...SMALL]);
  await expect.poll(() => isClusterRunning(installation.home)).toBe(true);
  up.signal('SIGINT');
  await up.exited;
  expect(isClusterRunning(installation.home)).toBe(false);
});

test('a command that a signal ends does not exit with 0', async ({ installation }) => {
  writeFileSync(path.join(installation.folder, 'slow.mjs'), 'export default () => new Promise(() => {});');
  const run = installation.start(['--', 'run', 'slow.mjs', 'slow.mjs', '--engine', 'process', '--workers', '1']);
  await expect.poll(() => isClusterRunning(installation.home)).toBe(true);
  run.signal('SIGTERM');
  expect(await run.exited).toBeGreaterThan(0);
});

test('the updater installs a newer version, and nothing that is damaged', async ({ installation }) => {
  const [appImage, started] = [
    path.join(installation.folder, 'orrery.AppImage'),
    path.join(installation.folder, 'started'),
  ];
  const update = Buffer.from(`#!/bin/sh\ntouch '${started}'\n`);
  const feed = { version: manifest.version, body: update, checks: 0 };
  await using server = createServer(({ url = '' }, response) => {
    if (url.startsWith('/latest-linux')) {
      feed.checks += 1;
      const files = [{ url: 'orrery.AppImage', sha512: hash('sha512', update, 'base64'), size: update.length }];
      response.setHeader('connection', 'close').end(JSON.stringify({ version: feed.version, files }));
    } else {
      response.writeHead(200, { 'content-length': update.length, connection: 'close' });
      response.write(feed.body, () => response.socket?.end());
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const source = { provider: 'generic', url, updaterCacheDirName: 'updates' };
  writeFileSync(path.join(installation.resources, 'app-update.yml'), JSON.stringify(source));
  writeFileSync(appImage, 'the installed version');
  const orrery = await installation.launch(SMALL, { APPIMAGE: appImage, XDG_CACHE_HOME: installation.folder });
  const { page } = orrery.window;
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();

  await test.step('it checks at the start', () => expect.poll(() => feed.checks).toBe(1));
  await press('Skip the tour');
  await orrery.window.open('Settings');
  await press('Check now');
  await expect(page.getByText('Orrery is up to date.')).toBeVisible();

  feed.version = '99.0.0';
  await press('Check now');
  for (const [damage, body, reason] of [
    ['a wrong checksum', Buffer.alloc(update.length, '#'), 'checksum mismatch'],
    ['a cut download', update.subarray(0, 9), 'aborted'],
  ] as const)
    await test.step(damage, async () => {
      feed.body = body;
      await press('Install and restart');
      await expect(
        orrery.window.notice('The update could not be downloaded').filter({ hasText: reason }),
      ).toBeVisible();
      expect(readFileSync(appImage, 'utf8')).toBe('the installed version');
    });

  feed.body = update;
  await press('Install and restart');
  expect(await orrery.exited).toBe(0);
  expect(readFileSync(appImage)).toEqual(update);
  await expect.poll(() => existsSync(started)).toBe(true);
});
