/** The address of a sandbox does not become the real project's without a word. */
import path from 'node:path';
import { callPanel } from '#main/shared/command-line/panel-client.ts';
import { LONG_TEST_TIMEOUT_MS, TEST_TIMEOUT_MS } from '../../scripts/test/timeouts.ts';
import { expect, navigate, test } from '../fixtures.ts';
import { writeOrdersExample } from '../support/orders-example.ts';

test('the window asks before the ports go back, or else says so @docker @postgres', async ({ own, openWindow }) => {
  test.setTimeout(LONG_TEST_TIMEOUT_MS);
  const folder = path.join(own.home, path.basename(own.home).toLowerCase());
  writeOrdersExample(folder);
  const panel = await own.serve({ args: ['--workers', '0', '--datanodes', '0'] });
  await panel.ready;
  const window = await openWindow(panel);
  await window.stop(null);
  const { page } = window;
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const link = page.getByRole('link', { name: /^http:/ });
  const banner = page.getByRole('alert').filter({ hasText: 'leads to the real project again' });
  await page.getByRole('link', { name: 'Resilience' }).click();
  await page
    .getByRole('form', { name: /project/i })
    .getByRole('combobox')
    .fill(folder);
  await page.keyboard.press('Enter');
  await button('Start the sandbox').click({ timeout: TEST_TIMEOUT_MS });
  const site = await link.innerText({ timeout: TEST_TIMEOUT_MS });

  await test.step('without an answer, the copy keeps them', async () => {
    await button('Delete the sandbox').dblclick();
    await expect(page.getByRole('dialog')).toContainText(`${site} will lead to the real project again`);
    await button('Cancel').click();
    await fetch(new URL('order', site), { method: 'POST' });
    await expect(page.getByRole('table', { name: 'Writes' })).toContainText('POST web:8000/order');
  });

  await test.step('if they go back otherwise, every page says so until it is answered', async () => {
    await callPanel(panel.home, 'learning.end', undefined);
    await expect(banner).toContainText(site);
    await page.getByRole('link', { name: 'Logs' }).click();
    await navigate(page, () => page.reload());
    await banner.getByRole('button', { name: 'The tabs are closed' }).click();
    await expect(banner).toBeHidden();
  });

  await test.step('so does a window whose Orrery has ended', async () => {
    await page.getByRole('link', { name: 'Resilience' }).click();
    await button('Learn new writes').click();
    await expect(link).toBeVisible({ timeout: TEST_TIMEOUT_MS });
    expect(await panel.terminate()).toBe(0);
    await expect(banner).toBeVisible();
  });
});
