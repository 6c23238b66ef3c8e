/** Testing the writes of a project on a copy, from the start page to the fix. */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { LONG_TEST_TIMEOUT_MS, TEST_TIMEOUT_MS } from '../../scripts/test/timeouts.ts';
import { expect, navigate, test } from '../fixtures.ts';
import { docker } from '../support/docker.ts';
import { download } from '../support/download.ts';
import { writeOrdersExample } from '../support/orders-example.ts';

test('a double payment is found on a copy, and fixed @docker @postgres @curl @jq @resilience @gate', async ({
  own,
  openWindow,
}) => {
  test.setTimeout(LONG_TEST_TIMEOUT_MS);
  // Compose names a project after its folder, so the folder name must be unique.
  const name = path.basename(own.home).toLowerCase();
  const folder = path.join(own.home, name);
  writeOrdersExample(folder);
  const panel = await own.serve({ args: ['--workers', '0', '--datanodes', '0'] });
  await panel.ready;
  const window = await openWindow(panel);
  await window.stop(null);
  const { page } = window;
  const press = (button: string) => page.getByRole('button', { name: button, exact: true }).click();
  const writes = page.getByRole('table', { name: 'Writes' });
  const rowOf = (write: string) => writes.getByRole('row', { name: `POST web:8000/${write}` });

  await test.step('each write appears with its tables', async () => {
    await page.getByRole('link', { name: 'Resilience' }).click();
    await page
      .getByRole('form', { name: /project/i })
      .getByRole('combobox')
      .fill(folder);
    await page.keyboard.press('Enter');
    await expect(page.getByText(`${name} is paused while its data is copied`)).toBeVisible();
    await press('Start the sandbox');
    const site = await page.getByRole('link', { name: /^http:/ }).innerText();
    await fetch(new URL('order', site), { method: 'POST' });
    await expect(rowOf('order')).toBeVisible();
    // The application's tab still leads to the copy.
    await navigate(page, () => page.reload());
    await expect(rowOf('order')).toBeVisible();
    await fetch(new URL('pay', site), { method: 'POST' });
    await expect(rowOf('pay')).toContainText('db: orders, db: wallet');
  });

  await test.step('a cell shows the rows, expected beside seen', async () => {
    await page.getByText('Options', { exact: true }).click();
    await page.getByRole('group', { name: 'Faults' }).getByRole('button', { name: 'All or none' }).click();
    for (const fault of ['Cut', 'Twice']) await page.getByRole('checkbox', { name: fault }).check();
    await press('Run the test');
    await expect(page.getByRole('dialog')).toContainText('will lead to the real project again');
    await press('The tabs are closed');
    // Each run begins with `compose up`, which has taken minutes while other tests kept Docker busy.
    await expect(page.getByRole('region', { name: 'Partial write' })).toBeVisible({ timeout: TEST_TIMEOUT_MS });
    await expect(page.getByRole('heading', { name: /^2 weak spots; 2 of 2 writes tested on a copy/ })).toBeVisible();
    await expect(rowOf('order').getByRole('button')).toContainText(['Weak spot', 'Passed']);
    await rowOf('pay').getByRole('button', { name: 'Weak spot' }).click();
    const cells = page.getByRole('region', { name: 'POST web:8000/pay, Twice' }).getByRole('cell');
    await expect(cells).toHaveText(['db: wallet.balance', '100 → 80', '100 → 60']);
  });

  await test.step('a finding begins with its harm, and offers a script', async () => {
    const race = page.getByRole('region', { name: /^Race/ });
    await expect(race.getByRole('term').first()).toHaveText('Harm');
    const { content } = await download(race.getByRole('button', { name: 'Script' }));
    expect(String(content)).toMatch(/^#![^]*curl [^]*\/pay/);
  });

  await test.step('Retest applies the fix, and the other finding becomes an earlier one', async () => {
    const source = path.join(folder, 'web.mjs');
    writeFileSync(source, readFileSync(source, 'utf8').replace("limit 1'", "limit 1 for update'"));
    await page.getByRole('region', { name: /^Race/ }).getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByText(/^Fixed: two at once end as two in turn do/)).toBeVisible({ timeout: TEST_TIMEOUT_MS });
    await expect(
      page.getByRole('heading', { name: /^1 earlier weak spot is still open; this run.*1 check ran$/ }),
    ).toBeVisible();
    await expect(rowOf('order')).toContainText('Weak spot in an earlier run');
  });

  await test.step('the original comes back without the writes, so a retest asks for its write', async () => {
    await press('Close project');
    await expect(page.getByRole('dialog')).toContainText('The sandbox is deleted in any case');
    await press('Cancel');
    await press('Delete the sandbox');
    await expect(page.getByText(`The copy is deleted. ${name} runs as before`)).toBeVisible();
    const original = `http://${(await docker('port', `${name}-web-1`, '8000')).trim()}`;
    await expect(async () => expect(await (await fetch(original)).text()).toMatch(/holds 100[^]*<ul><\/ul>/)).toPass();
    await press('Retest');
    await expect(page.getByText('repeat these in a sandbox: POST web:8000/order')).toBeVisible();
  });

  await test.step('the two runs are compared, and one is exported', async () => {
    await page.getByText('Runs', { exact: true }).click();
    await page.getByRole('table', { name: 'Runs' }).getByRole('checkbox').last().check();
    await expect(page.getByRole('table', { name: 'Differences' })).toContainText('POST web:8000/payTwiceFixed');
    await page.getByRole('table', { name: 'Runs' }).getByRole('button').last().click();
    await expect(page.getByRole('heading', { name: /^2 weak spots/ })).toBeVisible();
    await press('Export');
    const { content } = await download(page.getByRole('menuitem', { name: 'Report (HTML)' }));
    expect(String(content)).toMatch(/<h2>1\. [^]*db: wallet\.balance[^]*<h2>Writes/);
    await press('Export');
    const markdown = await download(page.getByRole('menuitem', { name: 'Markdown' }));
    expect(String(markdown.content)).toMatch(/^## [^]*wallet\.balance/);
  });

  await press('Close project');
  await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
  await expect(page.getByRole('heading', { name: /^2 weak spots/ })).toBeVisible();
  expect(await panel.terminate()).toBe(0);
});

test('an application on the host is tested from the window @docker @resilience', async ({ own, openWindow }) => {
  test.setTimeout(LONG_TEST_TIMEOUT_MS);
  const [port, mailPort] = [await freePort(), await freePort()];
  const folder = path.join(own.home, path.basename(own.home).toLowerCase());
  cpSync(path.join(import.meta.dirname, 'weak-projects/pantry'), folder, { recursive: true });
  writeFileSync(path.join(folder, '.env'), `API_PORT=${port}\nMAIL_PORT=${mailPort}\n`);
  const panel = await own.serve({ args: ['--workers', '0', '--datanodes', '0'] });
  await panel.ready;
  const window = await openWindow(panel);
  await window.stop(null);
  const { page } = window;
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  await page.getByRole('link', { name: 'Resilience' }).click();
  await page
    .getByRole('form', { name: /project/i })
    .getByRole('combobox')
    .fill(folder);
  await page.keyboard.press('Enter');

  await page.getByText('The application runs on this machine').click();
  await page.getByLabel('Commands').fill(`MAIL_URL=http://127.0.0.1:${mailPort} "${process.execPath}" api.mjs`);
  await expect(button('Start the sandbox'), 'without a port').toBeDisabled();
  await page.getByLabel('Port of the server').fill(String(port));
  await button('Start the sandbox').click();
  await expect(page.getByRole('link', { name: `http://127.0.0.1:${port}` })).toBeVisible({ timeout: TEST_TIMEOUT_MS });
  await fetch(`http://127.0.0.1:${port}/jars`, { method: 'POST' });
  await expect(page.getByRole('table', { name: 'Writes' })).toContainText('pantry.db: jars');

  await page.getByText('Options', { exact: true }).click();
  await page.getByRole('group', { name: 'Faults' }).getByRole('button', { name: 'All or none' }).click();
  await page.getByRole('checkbox', { name: 'Cut' }).check();
  await button('Run the test').click();
  await button('The tabs are closed').click();
  await expect(page.getByRole('heading', { name: /^1 weak spot; 1 of 1 write/ })).toBeVisible({
    timeout: TEST_TIMEOUT_MS,
  });
  expect(existsSync(path.join(folder, 'data')), 'its database in the user’s folder').toBe(false);

  await button('Close project').click();
  await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
  await expect(button('Close project')).toBeHidden({ timeout: TEST_TIMEOUT_MS });
  expect(await panel.terminate()).toBe(0);
});
