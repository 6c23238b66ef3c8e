/** Sweeps, the rate's slider and saved charts. */
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { expect, navigate, test } from '../fixtures.ts';

async function saved(page: Page, title: string, format: string): Promise<Buffer> {
  await page
    .getByRole('button', { name: `Save the chart “${title}”` })
    .first()
    .click();
  const download = page.waitForEvent('download');
  await page
    .getByRole('menu', { name: title })
    .getByRole('menuitem', { name: `Save as ${format}` })
    .click();
  return readFileSync(await (await download).path());
}

test('a sweep outlasts a reload, restores the workers, and its charts are saved', async ({ own, openWindow }) => {
  const panel = await own.serve({ args: ['--workers', '2', '--datanodes', '0'] });
  await panel.ready;
  const window = await openWindow(panel);
  const { page } = window;
  await window.open('Load');
  const form = page.getByRole('form', { name: 'Setup' });
  await form.getByRole('combobox', { name: 'Repeat with' }).click();
  await page.getByRole('option', { name: 'workers' }).click();
  await form.getByRole('textbox', { name: 'Values' }).fill('3');
  await expect(form.getByText('Enter 2 to 30 values')).toBeVisible();
  await form.getByRole('textbox', { name: 'Values' }).fill('1, 3');
  await form.getByText('More settings').click();
  await form.getByRole('textbox', { name: 'Duration' }).fill('3s');
  await form.getByRole('textbox', { name: /Warm-up/ }).fill('1s');
  await form.getByRole('button', { name: 'Start: 2 × 8 users' }).dblclick();
  await expect(page.getByText(/^Step 1 of 2/)).toBeVisible();
  await navigate(page, () => page.reload());

  await expect(page.getByRole('heading', { name: 'How workers scales' })).toBeVisible();
  await expect(page.getByRole('table', { name: 'Steps' }).getByRole('row')).toHaveText([
    /Throughput/,
    /workers=1/,
    /workers=3/,
  ]);
  expect((await saved(page, 'Throughput', 'SVG')).toString()).toMatch(/^<svg .*>Workers<.*>Requests per second</);
  expect((await saved(page, 'Speed-up', 'PNG')).readUInt32BE(16)).toBe(2_240);
  expect((await saved(page, 'Requests per server', 'CSV')).toString()).toMatch(/\n1,\d+,,\n3,\d+,\d+,\d+\n$/);
  expect((await panel.run('ps')).match(/^worker-\d+ .* ready/gm)).toHaveLength(2);
});

test('the slider changes the rate, which the chart marks and which rules out a pass', async ({ window }) => {
  const { page } = window;
  await window.open('Load');
  const form = page.getByRole('form', { name: 'Setup' });
  await form.getByText('More settings').click();
  await form.getByRole('textbox', { name: 'Duration' }).fill('10min');
  await form.getByRole('textbox', { name: /Warm-up/ }).fill('0s');
  await form.getByRole('button', { name: /^Start/ }).click();
  await page.getByRole('slider', { name: 'Rate' }).press('ArrowRight');
  await expect(page.getByRole('table', { name: 'Event impact' })).toContainText('Rate changed to 11/s');
  await page.getByRole('button', { name: 'Stop the test' }).click();
  await expect(page.getByText('The rate was changed')).toBeVisible();
  expect((await saved(page, 'Throughput', 'SVG')).toString()).toContain('Rate changed to 11/s');
});
