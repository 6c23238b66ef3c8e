/** Finding a weak spot, fixing it, and confirming the fix. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Page } from '@playwright/test';
import { expect, navigate, test } from '../fixtures.ts';

const EXAMPLE = path.join(import.meta.dirname, '../../examples/tickets');

const EMPTY_CLUSTER = ['--workers', '0', '--datanodes', '0'];

async function takeDown(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Close project' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
  await expect(page.getByText('was taken down')).toBeVisible();
}

test('the double booking is two clicks from the start page @docker @resilience', async ({ own, openWindow }) => {
  // The example may be running under its own name.
  const env = { COMPOSE_PROJECT_NAME: path.basename(own.home).toLowerCase() };
  const panel = await own.serve({ args: EMPTY_CLUSTER, env });
  await panel.ready;
  const window = await openWindow(panel);
  await window.stop(null);
  const { page } = window;
  const finding = page.getByRole('region', { name: 'Repeated write' });
  await page.getByRole('button', { name: 'Find a double booking' }).click();
  await page.getByRole('button', { name: 'Run the test' }).click();
  await expect(finding.getByRole('button', { name: 'Retest' })).toBeEnabled();

  await test.step('what happened comes before the advice, and has its proof', async () => {
    await expect(finding.getByRole('term')).toContainText(['Seen', 'When', 'Calls', 'Fix']);
    await expect(page.getByRole('row', { name: /^POST web:8000\/buy.* web: GET \/bookings/ })).toBeVisible();
    const doubled = finding.getByRole('option', { name: /duplicated$/ });
    await doubled.first().press('End');
    await expect(doubled.last()).toHaveAttribute('aria-selected', 'true');
    const [mark] = ((await doubled.last().textContent()) ?? '').split(',');
    await expect(finding.getByRole('listitem', { name: `holds ${mark} twice` })).toBeVisible();
    await finding.getByRole('button', { name: 'POST /bookings: Repeated write' }).click();
    await expect(finding.getByRole('figure', { name: /POST \/bookings$/ })).toContainText('Repeated write');
  });

  await test.step('the graph leads to the finding, and Retest asks for what a reload lost', async () => {
    await page.getByRole('link', { name: 'Topology' }).click();
    await navigate(page, () => page.reload());
    await page.getByRole('button', { name: 'web: 1 weak spot' }).click();
    await finding.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByText('Enter the request that counted the writes again')).toBeVisible();
    await expect(
      page.getByRole('group', { name: 'Faults' }).getByRole('checkbox', { checked: true }),
    ).toHaveAccessibleName('Cut');
  });

  await test.step('a pasted write brings the faults that need one', async () => {
    const kill = page.getByRole('checkbox', { name: 'Kill' });
    await expect(kill).toBeHidden();
    await page.getByRole('textbox', { name: 'Requests to repeat' }).fill('POST web:8000/buy');
    await expect(kill).toBeVisible();
  });

  await takeDown(page);
  expect(await panel.terminate()).toBe(0);
});

test('a learned write is tested, fixed and retested @docker @resilience', async ({ own, openWindow }) => {
  // Compose names a project after its folder, so the folder name must be unique.
  const folder = path.join(own.home, path.basename(own.home).toLowerCase());
  cpSync(EXAMPLE, folder, { recursive: true });
  const panel = await own.serve({ args: EMPTY_CLUSTER });
  await panel.ready;
  const { page } = await openWindow(panel);
  await panel.run('open', folder);
  const finding = page.getByRole('region', { name: 'Repeated write' });

  await test.step('using the application fills in the map, and lists its write', async () => {
    await page.getByRole('link', { name: 'Resilience' }).click();
    await page.getByRole('button', { name: 'Start the sandbox' }).click();
    const site = await page.getByRole('link', { name: /^http:/ }).innerText();
    const form = { method: 'POST', body: new URLSearchParams({ name: 'Ada' }), headers: { accept: 'text/html' } };
    expect(await (await fetch(new URL('/buy', site), form)).text()).toContain('One seat for Ada');
    await expect(page.getByRole('img', { name: 'api → seats: Reached' })).toBeVisible();
    await page.getByRole('button', { name: 'Done' }).click();
    await expect(page.getByRole('table', { name: 'Writes' })).toContainText('POST web:8000/buy');
    await expect(page.getByText('The project’s usual ports lead to the original')).toBeVisible();
  });

  await test.step('without a store, the write is counted under traffic', async () => {
    await page.getByText('Options', { exact: true }).click();
    await page.getByRole('group', { name: 'Faults' }).getByRole('button', { name: 'All or none' }).click();
    await page.getByRole('checkbox', { name: 'Cut' }).check();
    for (const name of ['visitors → web', 'api → seats']) await page.getByRole('checkbox', { name }).uncheck();
    await page.getByRole('button', { name: 'Run the test' }).click();
    await expect(finding.getByRole('button', { name: 'Retest' })).toBeEnabled();
    await expect(finding).toContainText('stored more than once in web: GET /bookings');
  });

  await test.step('Retest applies the fix, and counts again', async () => {
    const source = path.join(folder, 'seats.mjs');
    writeFileSync(source, readFileSync(source, 'utf8').replace("'POST')", "'POST' && !bookings.includes(name))"));
    await finding.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByRole('main')).toContainText(/Fixed: (\d+) of \1 acknowledged writes stored exactly once/);
    await expect(page.getByText('Restarted seats: seats.mjs changed.')).toBeVisible();
    await expect(finding).toBeHidden();
  });

  await takeDown(page);
  expect(await panel.terminate()).toBe(0);
});
