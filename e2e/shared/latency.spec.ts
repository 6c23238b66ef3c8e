/** Request latency, the trace of a slow request, and the events at that time. */
import { expect, test } from '../fixtures.ts';

test('a request links to its trace, and a chart point to the events at that time', async ({
  window,
  shared: { api },
}) => {
  const { page, latency, calculator } = window;
  await api.calculate('6 * 7');
  await window.open('Topology');
  await calculator.calculate('12 * 12', '144');
  await test.step('show the trace of a request sent from this window', async () => {
    await calculator.took.click();
    const way = page.getByRole('complementary').getByRole('list');
    for (const part of ['client round trip', 'request', 'queue wait', 'worker attempt', 'execution'])
      await expect(way.getByText(part, { exact: true })).toBeVisible();
  });
  await window.open('Latency');
  await test.step('show a custom percentile by node', async () => {
    await page.getByText('Node', { exact: true }).click();
    await page.getByRole('textbox', { name: 'Custom percentile' }).fill('75');
    await page.keyboard.press('Enter');
    await expect(latency.table.getByRole('columnheader', { name: 'p75' })).toBeVisible();
    await expect(latency.table.getByRole('row', { name: /^worker-\d+ worker time/ }).first()).toBeVisible();
  });
  await test.step('open the trace of one of the slowest requests', async () => {
    const kept = page.getByRole('table', { name: 'Slowest sampled requests' });
    // The cluster is shared, and another test's import or invalid request has only a client span.
    await latency.table.getByRole('button', { name: /^master/ }).click();
    const succeeded = kept
      .getByRole('row', { name: /sync tasks/ })
      .filter({ has: page.getByRole('cell', { name: 'ok', exact: true }) });
    await succeeded.first().getByRole('button').click();
    await expect(page.getByRole('complementary').getByRole('list')).toContainText('request');
  });
  await test.step('show the events around a chart point', async () => {
    const charts = page.getByRole('group', { name: /^Charts of / });
    await charts.focus();
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('heading', { name: /^Events around / })).toBeVisible();
  });
});
