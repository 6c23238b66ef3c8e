/** The Failover tab on a real Redis Sentinel cluster: consent, progress, the result, its diagram and its report. */
import path from 'node:path';
import { writeStoreProject } from '#main/compose/failover/store-project.testing.ts';
import { expect, test } from '../fixtures.ts';
import { expectAccessible, PART } from '../support/accessible.ts';
import { docker } from '../support/docker.ts';
import { download } from '../support/download.ts';
import { expectReadableLabels } from '../support/labels.ts';

test('an isolated Redis primary loses writes, which the diagram shows @docker @redis', async ({ own, openWindow }) => {
  // Compose names a project after its folder, so the folder name must be unique.
  const name = path.basename(own.home).toLowerCase();
  const folder = path.join(own.home, name);
  writeStoreProject(folder, 'redis-sentinel');
  const panel = await own.serve({ args: ['--workers', '0', '--datanodes', '0'] });
  await panel.ready;
  const { page } = await openWindow(panel);
  try {
    await panel.run('open', folder);
    await docker('exec', `${name}-redis-a-1`, 'redis-cli', 'SET', 'mine', '1');
    await page.getByRole('link', { name: 'Resilience' }).click();
    await page.getByText('Failover', { exact: true }).click();
    for (const fault of ['Kill', 'Pause']) await page.getByRole('checkbox', { name: fault }).uncheck();

    await test.step('the user’s data needs consent, and Enter declines', async () => {
      const consent = page.getByRole('dialog', { name: 'Risk the data in this store?' });
      await page.getByRole('button', { name: 'Test failover' }).click();
      await expect(consent.getByRole('button', { name: 'Cancel' })).toBeFocused();
      await page.keyboard.press('Enter');
      await expect(consent).toBeHidden();
      await page.getByRole('button', { name: 'Test failover' }).click();
      await consent.getByRole('button', { name: 'Test and accept data loss' }).click();
      await expect(page.getByText(/Trial 1 of 1: Partition, redis-a/)).toBeVisible();
    });
    const row = page.getByRole('row', { name: /^Partition redis-a → redis-[bc]/ });
    await expect(row).toContainText('Lost writes');
    await expect(page.getByRole('region', { name: 'Findings' })).toContainText('min-replicas-to-write');
    const { content } = await download(page.getByRole('button', { name: 'Save report' }));
    expect(String(content)).toMatch(/<svg .*acknowledged writes lost/s);
    await expectAccessible(page, 'the failover report');

    await row.getByRole('button', { name: 'Diagram' }).click();
    const lost = page.getByRole('listitem', { name: /client-1 → redis-a.* acknowledged writes lost/ });
    await expect(lost.first()).toBeVisible();
    await expect(page.getByRole('listitem', { name: /redis-a discarded .* acknowledged writes/ })).toBeVisible();
    await expectReadableLabels(page, 'the failover diagram', PART.dialog);
    await page.keyboard.press('Escape');

    await test.step('stopping a second test during its fault heals the fault', async () => {
      await page.getByRole('button', { name: 'Test failover' }).click();
      await page.getByRole('button', { name: 'Test and accept data loss' }).click();
      await expect(page.getByTestId('fault-bar')).toBeVisible();
      await page.getByRole('main').getByRole('button', { name: 'Stop' }).click();
      await expect(page.getByRole('button', { name: 'Test failover' })).toBeVisible();
      await expect(page.getByTestId('fault-bar')).toBeHidden();
    });
  } finally {
    await panel.run('close');
  }
  expect(await panel.terminate()).toBe(0);
});
