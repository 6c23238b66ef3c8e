/** Running a load test and navigating from its results. */
import { expect, test } from '../fixtures.ts';

test('a load test keeps running on other pages, is saved, and deletes its records @quick', async ({
  window,
  shared,
}) => {
  const { page } = window;
  await window.open('Load');
  const form = page.getByRole('form', { name: 'Setup' });
  await form.getByText('More settings').click();
  await form.getByRole('combobox', { name: 'Target' }).click();
  await page.getByRole('option', { name: 'Record writes' }).click();
  await form.getByRole('textbox', { name: 'Duration' }).fill('0s');
  await expect(form.getByText('Enter at least 100ms')).toBeVisible();
  await form.getByRole('textbox', { name: 'Duration' }).fill('10min');
  await form.getByRole('textbox', { name: /Warm-up/ }).fill('0s');
  await form.getByRole('textbox', { name: 'Name' }).fill('writes');
  await form.getByRole('button', { name: 'Start' }).click();
  await expect(page.getByRole('heading', { name: 'writes' })).toBeInViewport();
  await expect(page.getByRole('progressbar', { name: 'Test progress' })).toBeVisible();
  await window.open('Topology');
  await window.open('Load');
  await expect(page.getByRole('img', { name: /^Latency\. Last/ })).toHaveCount(1);
  await expect(page.getByRole('table', { name: 'Requests' })).toBeHidden();
  await page.getByText('More charts and tables').click();
  await expect(
    page.getByRole('table', { name: 'Requests' }).getByRole('row', { name: /^Succeeded [1-9]/ }),
  ).toBeVisible();
  await page.getByRole('button', { name: 'Stop the test' }).click();
  await expect(page.getByText(/Cleaned up [\d\s]+ test records\./)).toBeVisible();
  const verdict = page.getByRole('status').filter({ hasText: /of 600 s measured/ });
  await expect(verdict).toBeVisible();
  await expect(verdict).not.toContainText('Passed');
  const { records } = (await (await fetch(`${shared.report.endpoints.master}/records?prefix=load/`)).json()) as {
    records: unknown[];
  };
  expect(records).toEqual([]);

  // The render that shows the next run must not contain the previous verdict.
  await page.getByRole('button', { name: 'Run again', exact: true }).click();
  await expect(page.getByRole('button', { name: 'Stop the test' })).toBeVisible();
  expect(await verdict.count()).toBe(0);
  await page.getByRole('button', { name: 'Stop the test' }).click();
  await expect(verdict).toBeVisible();
  await page.getByText('Runs', { exact: true }).click();
  const runs = page.getByRole('list', { name: 'Runs' }).getByRole('listitem').filter({ hasText: 'writes' });
  await expect(runs).toHaveCount(2);

  await test.step('deleting a compared run closes the comparison, and can be undone', async () => {
    for (const run of await runs.all()) await run.getByRole('checkbox').check();
    await page.getByRole('button', { name: 'Compare', exact: true }).click();
    await expect(page.getByText('Excluded: 2 runs')).toBeVisible();
    await runs.first().getByRole('button', { name: 'Remove writes' }).dblclick();
    await expect(runs).toHaveCount(1);
    await expect(page.getByRole('heading', { name: 'Compare' })).toBeHidden();
    await window.notice('Deleted writes').getByRole('button', { name: 'Undo' }).click();
    await expect(runs).toHaveCount(2);
  });
});

test('the Coordinated omission button opens its scenario', async ({ window }) => {
  await window.open('Load');
  await window.page.getByRole('button', { name: 'Coordinated omission' }).click();
  await expect(window.page.getByRole('radio', { name: 'A few milliseconds' })).toBeVisible();
});
