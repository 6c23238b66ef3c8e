/** Behaviour of Electron on Wayland, macOS and Windows, as the stand-in imitates it. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { STAND_IN } from '../support/hosts.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const RECORDING = path.join(ROOT, 'src/renderer/public/recordings/first-look.orrery');
const recordingBar = (page: Page) => page.getByRole('region', { name: 'Playback' });

test('the window appears, a failed notification is replaced, and dialogs remember their folder', async ({
  own,
  openWindow,
}) => {
  const { panel } = await own.start({ args: ['--workers', '1', '--datanodes', '0'] });
  const { application } = panel;
  if (application === null) throw new Error('this test needs the desktop');
  const { page } = await openWindow(panel);
  const noted = () => application.evaluate(() => Reflect.get(globalThis, 'noted') as unknown[]);

  await test.step('the window appears without ready-to-show', async () => {
    await expect
      .poll(() => application.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible()))
      .toBe(true);
  });

  await test.step('the window asks for attention when a notification fails', async () => {
    await application.evaluate(({ BrowserWindow }) => {
      const calls: unknown[] = [];
      Reflect.set(globalThis, 'noted', calls);
      BrowserWindow.getFocusedWindow = () => null;
      for (const window of BrowserWindow.getAllWindows()) window.flashFrame = (isOn) => void calls.push(isOn);
    });
    await panel.run('load', '--duration', '1s', '--rate', '1').catch(() => 'its verdict does not matter');
    await expect.poll(noted).toEqual([true]);
  });

  await test.step('the second dialog starts in the folder of the first choice', async () => {
    await application.evaluate(({ dialog }, file) => {
      const folders: unknown[] = [];
      Reflect.set(globalThis, 'noted', folders);
      dialog.showOpenDialog = (...args: unknown[]) => {
        folders.push((args.at(-1) as Electron.OpenDialogOptions).defaultPath);
        return Promise.resolve({ canceled: false, filePaths: [file] });
      };
    }, RECORDING);
    const choose = () =>
      application.evaluate(({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('open-recording')?.click());
    await choose();
    await expect(recordingBar(page)).toBeVisible();
    await choose();
    await expect.poll(noted).toEqual([expect.stringMatching(/downloads$/), path.dirname(RECORDING)]);
  });
});

test('the package’s command line works with Electron’s argument rules on Windows', async ({ own }) => {
  const env = { ...process.env, ORRERY_HOME: own.home, ELECTRON_STUB_WINDOWS: '1', DISPLAY: '', WAYLAND_DISPLAY: '' };
  const orrery = (...args: string[]) =>
    spawnSync(path.join(STAND_IN, 'electron'), [ROOT, ...args], { env, encoding: 'utf8' });
  const withUrl = ['allow-origin', 'http://localhost:5173', '--remove'];
  expect(orrery(...withUrl)).toMatchObject({ status: 255, stdout: '' });
  expect(orrery('--', ...withUrl)).toMatchObject({ status: 1, stderr: expect.stringContaining('panel-absent') });

  await test.step('without stdin, a deletion requires --yes', () => {
    const file = path.join(own.home, 'clusters', 'c0ffee00.json');
    const desired = { nodes: [], next: { worker: 1, datanode: 1 } };
    const identity = { cluster: 'c0ffee00', run: 'r', name: 'lab', secret: 's'.repeat(16), engine: 'process' };
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify({ ...identity, running: false, ports: { master: 1, headnode: 2 }, desired }));
    expect(orrery('--', 'kept', 'delete', 'lab')).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('--yes'),
    });
    expect(existsSync(file)).toBe(true);
    expect(orrery('--', 'kept', 'delete', 'lab', '--yes')).toMatchObject({ status: 0, stdout: '\r\ndeleted lab\n' });
  });
});
