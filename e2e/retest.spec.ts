/** Finding a weak spot, fixing it, and confirming the fix. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, navigate, test } from './fixtures.ts';

const EXAMPLE = path.join(import.meta.dirname, '..', 'examples', 'tickets');
/** The fix for the example: shorter than the 2 s that `web` waits for `api`. */
const API_TIMEOUT_MS = 1_000;

test('the example’s missing timeout is found, fixed and retested @docker', async ({ own, openWindow }) => {
  // Compose names a project after its folder, so the folder name must be unique.
  const folder = path.join(own.home, path.basename(own.home).toLowerCase());
  cpSync(EXAMPLE, folder, { recursive: true });
  const panel = await own.serve({ args: ['--workers', '0', '--datanodes', '0'] });
  await panel.ready;
  const { page } = await openWindow(panel);
  await panel.run('open', folder);
  const finding = page.getByRole('region', { name: 'Long or missing timeout' });

  await test.step('one check finds it, and shows its evidence', async () => {
    await page.getByRole('link', { name: 'Resilience' }).click();
    await page.getByText('Requests and checks').click();
    await page.getByRole('group', { name: 'Faults' }).getByRole('button', { name: 'All or none' }).click();
    await page.getByRole('checkbox', { name: 'Hung' }).check();
    await expect(page.getByRole('checkbox', { name: 'api → seats' })).toBeChecked();
    for (const name of ['visitors → web', 'web → api']) await page.getByRole('checkbox', { name }).uncheck();
    await page.getByRole('button', { name: 'Test the selection' }).click();
    await expect(finding).toContainText('api → seats, hung');
    await expect(finding.getByRole('listitem', { name: /api sent .* to seats/ })).toBeVisible();
    await expect(finding.getByRole('button', { name: 'Retest' })).toBeEnabled();
  });

  await test.step('the graph leads to the finding, and a reload keeps the selection', async () => {
    await page.getByRole('link', { name: 'Topology' }).click();
    await navigate(page, () => page.reload());
    await page.getByRole('button', { name: 'api: 1 weak spot' }).click();
    await expect(page.getByRole('button', { name: 'Test the selection' })).toBeVisible();
  });

  await test.step('Retest applies the fix, and says that it worked', async () => {
    const source = path.join(folder, 'api.mjs');
    const fix = `{ method, signal: AbortSignal.timeout(${API_TIMEOUT_MS}) });`;
    writeFileSync(source, readFileSync(source, 'utf8').replace('{ method });', fix));
    await finding.getByRole('button', { name: 'Retest' }).click();
    await expect(page.getByText(/^Fixed: api times out after [\d.]+ m?s \(was: no timeout\)$/)).toBeVisible();
    await expect(page.getByText('Restarted api: api.mjs changed.')).toBeVisible();
    await expect(finding).toBeHidden();
  });

  await page.getByRole('button', { name: 'Close project' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
  await expect(page.getByText('was taken down')).toBeVisible();
  expect(await panel.terminate()).toBe(0);
});
