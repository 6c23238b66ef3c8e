/** What a user does with a newly installed Orrery, by clicks alone. */
import { expect, test } from '@playwright/test';
import type { OrreryWindow } from '../pages/orrery-window.ts';
import { drop } from '../support/drop.ts';
import { ENGINE } from '../support/hosts.ts';
import type { Installation } from './installed.ts';

/** A named cluster keeps its data without the native dialog, which a test cannot press. */
const CLUSTER = ['--engine', ENGINE, '--workers', '1', '--datanodes', '3', '--name', 'first-hour'];

async function runFunction({ page }: OrreryWindow): Promise<void> {
  const pane = page.getByRole('region', { name: 'Function' });
  await drop(page, 'square.mjs', 'export default (n) => n * n;');
  await expect(pane.getByRole('status')).toHaveText(/loaded as square on [1-9]/);
  await pane.getByRole('textbox', { name: 'One input' }).fill('12');
  await pane.getByRole('button', { name: 'Call' }).click();
  await expect(pane.locator('output')).toHaveText('144');
  await pane.getByRole('button', { name: 'Unload' }).click();
  await expect(pane.getByRole('status').first()).toHaveText('not loaded');
}

async function runLoadTest(window: OrreryWindow): Promise<void> {
  const { page } = window;
  await window.open('Load');
  const form = page.getByRole('form', { name: 'Setup' });
  await form.getByText('More settings').click();
  await form.getByRole('textbox', { name: 'Duration' }).fill('3s');
  await form.getByRole('textbox', { name: /Warm-up/ }).fill('0s');
  await form.getByRole('textbox', { name: 'Name' }).fill('first load');
  await form.getByRole('button', { name: 'Start' }).click();
  await expect(page.getByRole('button', { name: 'Run again', exact: true })).toBeVisible();
  await page.getByText('More charts and tables').click();
  const requests = page.getByRole('table', { name: 'Requests' });
  await expect(requests.getByRole('row', { name: /^Succeeded [1-9]/ })).toBeVisible();
}

async function work(window: OrreryWindow): Promise<void> {
  await window.page.getByRole('button', { name: 'Skip the tour' }).click();
  await window.expectRunning(6);
  const [worker = ''] = await window.topology.spawn('worker');
  await window.topology.expectState(worker, 'ready');
  await window.topology.select(worker);
  await window.inspector.act('Kill');
  await window.topology.expectState(worker, 'dead');
  await window.closeAll();
  await test.step('run a function', () => runFunction(window));
  await test.step('run a load test', () => runLoadTest(window));
  await window.open('Records');
  await window.records.create('greeting', 'still here');
  await expect(window.records.value).toHaveText('still here');
}

async function findData(window: OrreryWindow): Promise<void> {
  const { page } = window;
  await expect(window.bar.getByRole('status').first()).toHaveText(/running$/);
  await window.open('Records');
  await window.records.browse('greeting');
  await window.records.read('greeting');
  await expect(window.records.value).toHaveText('still here');
  await window.open('Load');
  await page.getByText('Runs', { exact: true }).click();
  await expect(page.getByRole('list', { name: 'Runs' })).toContainText('first load');
}

export async function firstHour(installation: Installation): Promise<void> {
  for (const steps of [work, findData]) {
    const orrery = await test.step('launch', () => installation.launch(CLUSTER));
    await orrery.guard(() => steps(orrery.window));
    await test.step('quit', orrery.quit);
  }
}
