/** The Electron stand-in rejects what Electron's sandbox would, and APIs that it does not implement. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { test as base, expect, type ElectronApplication } from '@playwright/test';
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';
import { startElectron } from '../support/hosts.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

/** A minimal application with its built files, in a separate folder. */
const test = base.extend<{ launch(change?: (preload: string) => string): Promise<ElectronApplication> }>({
  launch: async ({ browserName: _browserName }, use) => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-stand-in-'));
    const ends: (() => Promise<unknown>)[] = [];
    await use(async (change = (preload) => preload) => {
      cpSync(path.join(ROOT, 'out'), path.join(folder, 'out'), { recursive: true });
      cpSync(path.join(ROOT, 'package.json'), path.join(folder, 'package.json'));
      symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
      const preload = path.join(folder, 'out/preload/index.cjs');
      writeFileSync(preload, change(readFileSync(preload, 'utf8')));
      const home = path.join(folder, 'home');
      mkdirSync(home);
      const args = ['--engine', 'process', '--workers', '0', '--datanodes', '0'];
      const env = { ...process.env, ORRERY_HOME: home, ORRERY_PORTS: POOL_PORTS };
      const { application, child } = await startElectron('electron-stub', args, env, folder);
      const exited = new Promise<unknown>((resolve) => child.once('exit', resolve));
      ends.push(() => (child.kill('SIGTERM'), exited));
      if (application === null) throw new Error('no application');
      return application;
    });
    for (const end of ends) expect(await end()).toBe(0);
    rmSync(folder, { recursive: true });
  },
});

test('a preload that requires a Node module fails, and the page has no bridge', async ({ launch }) => {
  const application = await launch((preload) => `require('node:fs');\n${preload}`);
  const page = await application.firstWindow();
  const said = async () => (await page.consoleMessages()).map((message) => message.text()).join();
  await expect.poll(said).toContain('Unable to load preload script');
  expect(await said()).toContain('module not found: node:fs');
  // The page assumes that it is in a browser, and tries once to authenticate.
  await page.waitForURL(/\?token=$/);
  await expect(page.getByRole('alert').first()).toBeVisible();
  expect(await page.evaluate(() => 'orrery' in globalThis)).toBe(false);
});

test('a page sees the bridge but not Node or Electron, and cannot navigate away or open windows', async ({
  launch,
}) => {
  const application = await launch();
  const page = await application.firstWindow();
  const bar = page.getByRole('banner', { name: 'Cluster' });
  await expect(bar).toBeVisible();
  const known = await page.evaluate(() => [
    Object.keys(Reflect.get(globalThis, 'orrery') as object),
    ...['require', 'process', 'module', '__electronTell'].map((name) => name in globalThis),
  ]);
  expect(known).toEqual([['connect', 'pathOf'], false, false, false, false]);

  await test.step('an unimplemented Electron API throws', async () => {
    const asked = application.evaluate(({ app }) => app.getGPUFeatureStatus());
    await expect(asked).rejects.toThrow('does not imitate app.getGPUFeatureStatus');
  });

  await test.step('only a web URL passed to window.open is offered to the browser', async () => {
    await application.evaluate(({ dialog }) => {
      const asked: string[] = [];
      Reflect.set(globalThis, 'asked', asked);
      dialog.showMessageBox = (options: unknown) => {
        asked.push(String(Reflect.get(options as object, 'detail')));
        return Promise.resolve({ response: 1, checkboxChecked: false });
      };
    });
    const own = page.url();
    await page.evaluate(() => {
      window.open('https://127.0.0.1:1/guide');
      window.open('file:///etc/passwd');
      window.location.href = 'https://127.0.0.1:1/elsewhere';
    });
    const asked = () => application.evaluate(() => Reflect.get(globalThis, 'asked') as string[]);
    await expect.poll(asked).toEqual(['https://127.0.0.1:1/guide']);
    await expect(bar).toBeVisible();
    expect(page.url()).toBe(own);
  });
});
