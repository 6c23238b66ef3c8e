/** Finding a weak spot, fixing it, and confirming the fix. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, navigate, test } from '../fixtures.ts';

const EXAMPLE = path.join(import.meta.dirname, '../../examples/tickets');

test('the example’s double booking is found, fixed and retested @docker @resilience', async ({ own, openWindow }) => {
  // Compose names a project after its folder, so the folder name must be unique.
  const folder = path.join(own.home, path.basename(own.home).toLowerCase());
  cpSync(EXAMPLE, folder, { recursive: true });
  const panel = await own.serve({ args: ['--workers', '0', '--datanodes', '0'] });
  await panel.ready;
  const { page } = await openWindow(panel);
  await panel.run('open', folder);
  const finding = page.getByRole('region', { name: 'Repeated write' });
  const requests = page.getByRole('textbox', { name: 'Requests to repeat' });
  const reads = page.getByRole('textbox', { name: 'Count writes with' });
  const enterWrite = () => requests.fill('POST web:8000/buy?name={value}');
  const enterRead = () => reads.fill('GET web:8000/bookings?name={value}');

  await test.step('a write brings the options of the audit', async () => {
    await page.getByRole('link', { name: 'Resilience' }).click();
    await page.getByText('Requests and checks').click();
    const kill = page.getByRole('checkbox', { name: 'Kill' });
    await expect(page.getByRole('checkbox', { name: 'Hung' })).toBeVisible();
    await expect(kill).toBeHidden();
    await requests.fill('POST web:8000/buy');
    await expect(kill).toBeVisible();
    await expect(page.getByText('POST to web has no {value}')).toBeVisible();
    await enterWrite();
    await enterRead();
  });

  await test.step('one check finds it, and shows its proof', async () => {
    await page.getByRole('group', { name: 'Faults' }).getByRole('button', { name: 'All or none' }).click();
    await page.getByRole('checkbox', { name: 'Cut' }).check();
    await expect(page.getByRole('checkbox', { name: 'web → api' })).toBeChecked();
    for (const name of ['visitors → web', 'api → seats']) await page.getByRole('checkbox', { name }).uncheck();
    await page.getByRole('button', { name: 'Test the selection' }).click();
    await expect(finding.getByRole('button', { name: 'Retest' })).toBeEnabled();
    await expect(finding).toContainText('web → api, cut');
    await expect(page.getByRole('row', { name: /^POST web:8000\/buy.* web: GET \/bookings/ })).toBeVisible();
    const doubled = finding.getByRole('option', { name: /duplicated$/ });
    await doubled.first().press('End');
    await expect(doubled.last()).toHaveAttribute('aria-selected', 'true');
    const [mark] = ((await doubled.last().textContent()) ?? '').split(',');
    await expect(finding.getByRole('listitem', { name: `holds ${mark} twice` })).toBeVisible();
  });

  await test.step('the graph leads to the finding, and a reload keeps the selection', async () => {
    await page.getByRole('link', { name: 'Topology' }).click();
    await navigate(page, () => page.reload());
    await page.getByRole('button', { name: 'web: 1 weak spot' }).click();
    await expect(page.getByRole('button', { name: 'Test the selection' })).toBeVisible();
  });

  await test.step('Retest asks for what the reload lost, applies the fix, and counts again', async () => {
    const source = path.join(folder, 'seats.mjs');
    writeFileSync(source, readFileSync(source, 'utf8').replace("'POST')", "'POST' && !bookings.includes(name))"));
    await finding.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByText('Enter the request that counted the writes again')).toBeVisible();
    await enterWrite();
    await enterRead();
    await finding.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByText(/^Fixed: (\d+) of \1 acknowledged writes stored exactly once/)).toBeVisible();
    await expect(page.getByText('Restarted seats: seats.mjs changed.')).toBeVisible();
    await expect(finding).toBeHidden();
  });

  await page.getByRole('button', { name: 'Close project' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
  await expect(page.getByText('was taken down')).toBeVisible();
  expect(await panel.terminate()).toBe(0);
});
