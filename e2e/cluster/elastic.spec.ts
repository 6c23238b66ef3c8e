/** Autoscaling: the number of workers, the reason for each decision, and the benefit of the standby. */
import { expect, test } from '../fixtures.ts';

test('the autoscaler keeps a standby, promotes it under load and logs the reason', async ({ own, openWindow }) => {
  const { panel, api } = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  const window = await openWindow(panel);
  await window.open('Autoscaling');
  const { page } = window;
  const workers = page.getByRole('region', { name: 'Load distribution' }).getByRole('row');
  await expect(workers.filter({ hasText: 'worker-1' })).toContainText('ready');

  await test.step('a minimum above the maximum shows a validation error', async () => {
    await page.getByLabel('Minimum workers').fill('9');
    await page.getByLabel('Maximum workers').fill('4');
    await expect(page.getByText('The minimum exceeds the maximum').first()).toBeVisible();
    await expect(page.getByRole('button', { name: 'Apply' })).toBeDisabled();
    await page.getByRole('button', { name: 'Reset' }).click();
  });
  await page.getByLabel('Scale-down delay').fill('5');
  await page.getByRole('button', { name: 'Apply' }).click();
  await page.getByRole('switch', { name: 'Autoscaler' }).click({ force: true });
  await expect(workers.filter({ hasText: 'worker-2' })).toContainText('standby');

  const load = setInterval(() => {
    api.waitForWork(150).catch(() => undefined);
  }, 50);
  try {
    await expect(workers.filter({ hasText: 'worker-2' })).toContainText('ready');
    const log = page.getByRole('table', { name: 'Decisions' });
    await expect(log).toContainText(/1 → \d workers: /);
    await expect(log).toContainText('worker-2 first request after');
    await expect(log).toContainText(/a cold start took .+ saved/);
    await expect(workers.filter({ hasText: 'standby' })).toHaveCount(1);
  } finally {
    clearInterval(load);
  }
  await test.step('the autoscaler scales down after the load ends', async () => {
    await expect(page.getByRole('table', { name: 'Decisions' })).toContainText('fewer workers have been enough');
  });
});

test('Run a step load turns the autoscaler on, and the pool grows after short tasks', async ({ own, openWindow }) => {
  const { panel, api } = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  for (let sent = 0; sent < 100; sent++) await api.calculate('1 + 2');
  const window = await openWindow(panel);
  await window.open('Autoscaling');
  const { page } = window;
  await page.getByRole('button', { name: 'Run a step load' }).click();
  await expect(page.getByRole('switch', { name: 'Autoscaler' })).toBeChecked();
  await expect(page.getByRole('table', { name: 'Decisions' })).toContainText(/1 → \d+ workers: /);
  await page.getByRole('button', { name: 'Stop the test' }).click();
  await expect(page.getByRole('button', { name: 'Run a step load' })).toBeEnabled();
});
