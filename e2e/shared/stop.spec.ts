/** Stopping a cluster leaves nothing behind, and kept data is restored. */
import { expect, test } from '../fixtures.ts';
import { leftoversOf, NOTHING } from '../support/docker.ts';
import { expectNothingLeft, nodesLeft } from '../support/panel.ts';

test('stopping in the window leaves nothing behind, and a new cluster can be started', async ({ own, openWindow }) => {
  const { panel, report } = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  const window = await openWindow(panel);
  await window.expectRunning(4);
  await window.stop(null);
  await expect(window.bar.getByRole('status').first()).toHaveText('stopped');
  expect(await nodesLeft(panel, report)).toEqual([]);
  await expect(window.page.getByRole('form', { name: 'No cluster is running' })).toBeVisible();

  await window.page.getByRole('form').getByRole('textbox', { name: 'Workers' }).fill('1');
  await window.page.getByRole('form').getByRole('textbox', { name: 'Datanodes' }).fill('1');
  await window.page.getByRole('form').getByRole('button', { name: 'Start a cluster' }).click();
  await window.expectRunning(4);
  await window.calculator.calculate('2 + 2', '4');
  await window.stop(null);
  expect(await panel.terminate()).toBe(0);
  await expectNothingLeft(panel, report);
});

test('a cluster kept under a name has its records at the next start', async ({ own, openWindow }) => {
  const { panel, report } = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  const window = await openWindow(panel);
  await window.record.put('kept', 'for the next start');
  await window.stop('keepsake');
  expect(await nodesLeft(panel, report)).toEqual([]);
  expect(await panel.terminate()).toBe(0);

  const again = await own.start({ args: ['--workers', '1', '--datanodes', '1', '--name', 'keepsake'] });
  expect(again.report.cluster).toBe(report.cluster);
  const next = await openWindow(again.panel);
  await next.expectRunning(4);
  await expect(next.bar).toContainText('keepsake');
  await next.record.get('kept', 'for the next start');

  await test.step('the start page shows its size, and deletes it after a confirmation', async () => {
    await next.stop('keepsake');
    const row = next.page.getByRole('table', { name: 'Kept clusters' }).getByRole('row', { name: /keepsake/ });
    await expect(row).toContainText(/\d [kM]B/);
    const confirmation = next.page.getByRole('dialog', { name: 'Delete keepsake' });
    await row.getByRole('button', { name: 'Delete keepsake' }).click();
    await expect(confirmation.getByRole('button', { name: 'Cancel' })).toBeFocused();
    await confirmation.getByRole('button', { name: 'Delete', exact: true }).click();
    await expect(row).toBeHidden();
    expect(await leftoversOf(report.cluster)).toEqual(NOTHING);
  });
  expect(await again.panel.terminate()).toBe(0);
});
