/** Finding a weak spot, fixing it, and confirming the fix. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Page } from '@playwright/test';
import { expect, navigate, test } from '../fixtures.ts';
import { writeOrdersExample } from '../support/orders-example.ts';

const EXAMPLE = path.join(import.meta.dirname, '../../examples/tickets');

const EMPTY_CLUSTER = ['--workers', '0', '--datanodes', '0'];

async function takeDown(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Close project' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
  await expect(page.getByText('was taken down')).toBeVisible();
}

test('the double payment is two clicks from the start page @docker @postgres', async ({ own, openWindow }) => {
  const folder = path.join(own.home, 'orders');
  writeOrdersExample(folder);
  const files = ['compose.yaml', path.join(folder, 'compose.override.yaml')];
  // The example may be running under its own name.
  const env = { COMPOSE_PROJECT_NAME: path.basename(own.home).toLowerCase(), COMPOSE_FILE: files.join(path.delimiter) };
  const panel = await own.serve({ args: EMPTY_CLUSTER, env });
  await panel.ready;
  const window = await openWindow(panel);
  await window.stop(null);
  const { page } = window;
  await page.getByRole('button', { name: 'Find a double payment' }).click();
  await expect(page.getByRole('button', { name: 'Run the test' })).toBeEnabled();
  await expect(page.getByRole('table', { name: 'Writes' })).toContainText('POST web:8000/pay');
  await navigate(page, () => page.reload());
  await page.getByRole('link', { name: 'Resilience' }).click();
  await expect(page.getByRole('table', { name: 'Writes' })).toContainText('POST web:8000/pay');

  await takeDown(page);
  expect(await panel.terminate()).toBe(0);
});

test('a weak spot under learned requests is found, fixed and retested @docker @resilience', async ({
  own,
  openWindow,
}) => {
  // Compose names a project after its folder, so the folder name must be unique.
  const folder = path.join(own.home, path.basename(own.home).toLowerCase());
  cpSync(EXAMPLE, folder, { recursive: true });
  const panel = await own.serve({ args: EMPTY_CLUSTER });
  await panel.ready;
  const { page } = await openWindow(panel);
  await panel.run('open', folder);
  const finding = page.getByRole('region', { name: 'Long or missing timeout' });

  await test.step('using the application fills in the map, and lists its write', async () => {
    await page.getByRole('link', { name: 'Resilience' }).click();
    await page.getByRole('button', { name: 'Start the sandbox' }).click();
    const site = await page.getByRole('link', { name: /^http:/ }).innerText();
    const form = { method: 'POST', body: new URLSearchParams({ name: 'Ada' }), headers: { accept: 'text/html' } };
    expect(await (await fetch(new URL('/buy', site), form)).text()).toContain('One seat for Ada');
    await expect(page.getByRole('img', { name: 'api → seats: Reached' })).toBeVisible();
    await page.getByRole('button', { name: 'Done' }).click();
    await page.getByRole('button', { name: 'The tabs are closed' }).click();
    await expect(page.getByRole('table', { name: 'Writes' })).toContainText('POST web:8000/buy');
    await expect(page.getByText('The project’s usual ports lead to the original')).toBeVisible();
    await expect(page.getByRole('img', { name: 'api → seats: Reached' })).toBeVisible();
  });

  await test.step('without a store, traffic shows how the services cope, and the data is not tested', async () => {
    await page.getByText('Options', { exact: true }).click();
    await page.getByRole('group', { name: 'Faults' }).getByRole('button', { name: 'All or none' }).click();
    await page.getByRole('checkbox', { name: 'Hung' }).check();
    for (const name of ['visitors → web', 'web → api']) await page.getByRole('checkbox', { name }).uncheck();
    await page.getByRole('button', { name: 'Run the test' }).click();
    await expect(finding.getByRole('button', { name: 'Retest' })).toBeEnabled();
    await expect(page.getByRole('main')).toContainText('Not tested: what POST /buy stored');
  });

  await test.step('the graph leads to the finding', async () => {
    await page.getByRole('link', { name: 'Topology' }).click();
    await page.getByRole('button', { name: 'api: 1 weak spot' }).click();
    await expect(finding).toBeVisible();
  });

  await test.step('Retest applies the fix', async () => {
    const source = path.join(folder, 'api.mjs');
    // Real time: none is used; this is the text of the fix.
    const fix = '{ method, signal: AbortSignal.timeout(1000) });';
    writeFileSync(source, readFileSync(source, 'utf8').replace('{ method });', fix));
    await finding.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByRole('main')).toContainText(/Fixed: api .*times out after/);
    await expect(page.getByText('Restarted api: api.mjs changed.')).toBeVisible();
    await expect(finding).toBeHidden();
  });

  await takeDown(page);
  expect(await panel.terminate()).toBe(0);
});
