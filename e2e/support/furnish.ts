/** Gives every page something to show and to act on. */
import { expect, test } from '@playwright/test';
import type { OrreryWindow } from '../pages/orrery-window.ts';
import { WeatherPage } from '../pages/weather-page.ts';
import type { ClusterApi } from './cluster-api.ts';

export const KEYS = ['planets/earth', 'planets/mars', 'planets/venus'] as const;

/** Leaves records, tasks, an order, a weather lookup, a finished load test and a scenario of the user's own. */
export function furnish(window: OrreryWindow, api: ClusterApi): Promise<void> {
  const { page } = window;
  return test.step('give every page some content', async () => {
    for (const key of KEYS) await api.put(key, 'round');
    await window.open('Tasks');
    await page.getByRole('radiogroup', { name: 'Function' }).getByText('Calculator').click();
    await window.calculator.calculate('6 * 7', '42');
    await window.open('Weather');
    const weather = new WeatherPage(page);
    await weather.choose('Demo data');
    await weather.lookUp('Reykjavik');
    await weather.expectFound('Reykjavík');
    await window.command('Generate load');
    await window.open('Load');
    await expect(page.getByRole('img', { name: /^Latency\. Last/ })).toBeVisible();
    await page.getByRole('main').getByRole('button', { name: 'Stop the test' }).click();
    await expect(page.getByTestId('running')).toBeHidden();
    // Last, because its tasks occupy the workers for seconds.
    await window.open('Tasks');
    await page.getByRole('radiogroup', { name: 'Function' }).getByText('Fruit order').click();
    await page.getByRole('button', { name: /^Order \d/ }).click();
    await window.open('Scenarios');
    await page.getByRole('button', { name: 'New scenario' }).click();
    await expect(page.getByRole('textbox', { name: 'Text' })).toBeVisible();
  });
}
