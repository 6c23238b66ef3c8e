/** Desktop integration: links, the tray, a second instance and the quit dialog. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { ElectronApplication } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { STAND_IN, type HostKind } from '../support/hosts.ts';
import { nodesLeft, type Panel } from '../support/panel.ts';

const SMALL = ['--workers', '1', '--datanodes', '1'];

function applicationOf({ application }: Panel): ElectronApplication {
  if (application === null) throw new Error('this journey is about the desktop');
  return application;
}

/** Starts a second instance on the same data folder, as a click on a deep link does. Resolves when it exits. */
async function startAgain(hostKind: HostKind, panel: Panel, ...args: string[]): Promise<void> {
  const program =
    hostKind === 'electron-stub'
      ? path.join(STAND_IN, 'electron')
      : await applicationOf(panel).evaluate(() => process.execPath);
  const env = { ...process.env, ORRERY_HOME: panel.home };
  const again = spawn(program, ['--no-sandbox', path.resolve(import.meta.dirname, '../..'), ...args], {
    env,
    stdio: 'ignore',
  });
  await once(again, 'exit');
}

/** Makes later message boxes choose `button` (`Enter` means the default one). Returns a getter for their messages. */
async function answer(application: ElectronApplication, button: string): Promise<() => Promise<string[]>> {
  await application.evaluate(({ dialog }, name) => {
    const asked: string[] = [];
    Reflect.set(globalThis, 'asked', asked);
    dialog.showMessageBox = (...args: unknown[]) => {
      const { message, buttons = [], defaultId = 0 } = args.at(-1) as Electron.MessageBoxOptions;
      asked.push(message);
      return Promise.resolve({
        response: name === 'Enter' ? defaultId : buttons.indexOf(name),
        checkboxChecked: false,
      });
    };
  }, button);
  return () => application.evaluate(() => Reflect.get(globalThis, 'asked') as string[]);
}

/** Completes the download of `address` as the system's save dialog would. */
async function endSave(application: ElectronApplication, address: string, state: string): Promise<void> {
  await application.evaluate(
    ({ session }, ended) => {
      const item = {
        getFilename: () => 'records.csv',
        getURL: () => ended.address,
        setSaveDialogOptions: () => undefined,
        once: (_: string, listener: (event: object, state: string) => void) => listener({}, ended.state),
      };
      (session.defaultSession as unknown as NodeJS.EventEmitter).emit('will-download', {}, item);
    },
    { address, state },
  );
}

test('links and recordings open in the existing window, and a cancelled save is reported as not saved', async ({
  own,
  openWindow,
  hostKind,
}) => {
  const { panel } = await own.start({ args: SMALL });
  const application = applicationOf(panel);
  const window = await openWindow(panel);
  await window.expectRunning(4);

  await test.step('a second instance forwards its link', async () => {
    await startAgain(hostKind, panel, 'orrery://page/tasks');
    await expect(window.page.getByRole('main', { name: 'Tasks' })).toBeVisible();
    await startAgain(hostKind, panel, '--', 'orrery://node/worker-1', 'orrery://page/tasks?kill=all');
    await expect(window.page.getByRole('main', { name: 'Topology' })).toBeVisible();
    await expect(window.inspector.panel.getByRole('heading', { name: 'worker-1' })).toBeVisible();
  });

  await test.step('an opened recording plays in the same window', async () => {
    await startAgain(
      hostKind,
      panel,
      path.resolve(import.meta.dirname, '../../src/renderer/public/recordings/first-look.orrery'),
    );
    const bar = window.page.getByRole('region', { name: 'Playback' });
    await expect(bar).toBeVisible();
    await bar.getByRole('button', { name: 'Close the recording' }).click();
    await window.expectRunning(4);
  });

  await test.step('cancel the save dialog', async () => {
    await window.open('Records');
    await window.records.press('Export');
    const dialog = window.page.getByRole('dialog', { name: 'Export records' });
    await window.page.evaluate(() => {
      const make = URL.createObjectURL.bind(URL);
      URL.createObjectURL = (file: Blob) => (document.title = make(file));
    });
    await dialog.getByRole('button', { name: 'Export' }).click();
    await expect(window.page).toHaveTitle(/^blob:/);
    await endSave(application, await window.page.title(), 'cancelled');
    await expect(dialog.getByRole('status')).toContainText('nothing was saved');
    await dialog.getByRole('button', { name: 'Close' }).last().click();
  });
});

test('quitting asks for confirmation, and Enter keeps the cluster for the next start', async ({ own, openWindow }) => {
  const { panel, report } = await own.start({ args: SMALL });
  const application = applicationOf(panel);
  const window = await openWindow(panel);
  await window.expectRunning(4);

  await test.step('the guide opens from the menu in its own window', async () => {
    const opened = application.waitForEvent('window');
    await application.evaluate(({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('guide')?.click());
    const guide = await opened;
    await expect(guide.getByRole('heading', { name: 'Guides' })).toBeVisible();
  });

  await test.step('Cancel keeps the cluster running', async () => {
    const asked = await answer(application, 'Cancel');
    await application.evaluate(({ app }) => app.quit());
    await expect.poll(asked).toEqual(['Quit Orrery?']);
    await window.calculator.calculate('2 * 4', '8');
  });

  await test.step('Enter keeps the data under a name and removes the containers', async () => {
    await answer(application, 'Enter');
    const ended = panel.ended();
    await application.evaluate(({ app }) => app.quit()).catch(() => {});
    expect(await ended).toBe(0);
    expect(await nodesLeft(panel, report)).toEqual([]);
    const file = path.join(panel.home, 'clusters', `${report.cluster}.json`);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({
      running: false,
      name: expect.any(String) as unknown,
    });
  });

  await test.step('the next start restores the cluster', async () => {
    const next = await own.start();
    expect(next.report.cluster).toBe(report.cluster);
    expect(next.report.nodes).toHaveLength(report.nodes.length);
    const again = await openWindow(next.panel);
    await again.stop(null);
  });
});

test('an unnamed cluster keeps its records after a logout (SIGTERM)', async ({ own, openWindow }) => {
  const { panel, report } = await own.start({ args: SMALL });
  const window = await openWindow(panel);
  await window.record.put('greeting', 'hello');
  expect(await panel.terminate()).toBe(0);
  expect(await nodesLeft(panel, report)).toEqual([]);

  const again = await openWindow((await own.start()).panel);
  await again.record.get('greeting', 'hello');
  await again.stop(null);
});
