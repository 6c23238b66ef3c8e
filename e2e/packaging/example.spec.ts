/** The start page's example, which an installed Orrery copies so that it can be edited. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from '@playwright/test';
import { LONG_TEST_TIMEOUT_MS, TEST_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { writeOrdersExample } from '../support/orders-example.ts';
import { test } from './installed.ts';

/** A run of the sandbox takes longer than any other wait. */
const RUN = { timeout: TEST_TIMEOUT_MS };
test.describe.configure({ timeout: LONG_TEST_TIMEOUT_MS });

test('the double payment goes from its finding to a script and to its fix @docker @postgres', async ({
  installation,
}) => {
  const standIns = path.join(installation.folder, 'orders');
  writeOrdersExample(standIns);
  const COMPOSE_FILE = ['compose.yaml', path.join(standIns, 'compose.override.yaml')].join(path.delimiter);
  // The example may be running under its own name.
  const env = { COMPOSE_FILE, COMPOSE_PROJECT_NAME: path.basename(installation.folder).toLowerCase() };
  const { window } = await installation.launch(['--engine', 'docker', '--workers', '0', '--datanodes', '0'], env);
  const { page } = window;
  const race = page.getByRole('region', { name: 'Race condition' }).filter({ hasText: 'Two POST web:8000/pay' });
  const source = path.join(installation.home, 'examples/orders/web.mjs');
  await window.expectRunning(2);
  await page.getByRole('button', { name: 'Skip the tour' }).click();
  await window.stop(null);
  await page.getByRole('button', { name: 'Find a double payment' }).click();
  await page.getByRole('button', { name: 'Run the test' }).click();
  await expect(race.getByRole('button', { name: 'Retest' })).toBeEnabled(RUN);
  await expect(page.getByText(`Edit the files in ${path.dirname(source)}`)).toBeVisible();

  await test.step('Script saves a script that has shown the race', async () => {
    const saved = page.waitForEvent('download', RUN);
    saved.catch(() => 'the status has the reason');
    await race.getByRole('button', { name: 'Script' }).click();
    await expect(race.getByRole('status')).toContainText(/has shown this|No script/, RUN);
    expect(await race.getByRole('status').innerText()).toContain('has shown this in the sandbox');
    expect(readFileSync(await (await saved).path(), 'utf8')).toContain('/pay');
  });

  const original = readFileSync(source, 'utf8');
  await test.step('an edit that crashes the service is named as such', async () => {
    writeFileSync(source, `${original}\n(`);
    await race.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByRole('alert').filter({ hasText: 'web' })).toContainText('SyntaxError', RUN);
  });

  await test.step('Retest confirms the lock, also after the sandbox was deleted', async () => {
    writeFileSync(source, original.replaceAll("desc limit 1'", "desc limit 1 for update'"));
    await page.getByRole('button', { name: 'Delete the sandbox' }).click();
    await expect(race.getByRole('button', { name: 'Script' })).toBeHidden();
    await race.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByRole('main')).toContainText('Fixed', RUN);
    await expect(race).toBeHidden();
  });
});
