/** A double click has the effect of one click, on every page, and every deletion can be undone. */
import type { Locator } from '@playwright/test';
import { LONG_TEST_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import { expect, test } from '../fixtures.ts';
import { PAGE_NAMES } from '../pages/orrery-window.ts';
import { doubleClickAll, installCrawler, SECOND_CLICK } from '../support/button-crawler.ts';
import { furnish, KEYS } from '../support/furnish.ts';

/** The crawl must reach at least these, or it has lost its way. */
const REACHED = [
  'autoscaler.set',
  'cluster.course-ports',
  'cluster.stop',
  'faults.inject',
  'load.remove',
  'nodes.kill',
  'nodes.respawn',
  'nodes.spawn',
  'projects.open',
  'records.delete',
  'records.put',
  'scenarios.keep',
  'scenarios.start',
  'tasks.calculate',
  'tasks.submit-batch',
  'weather.look-up',
];

const isRepeated = (calls: string[]): boolean => calls.includes(SECOND_CLICK) || new Set(calls).size < calls.length;

/** A double click whose second click comes after the first has changed the page, wherever that has moved things. */
async function doubleClickAcross(button: Locator, change: () => Promise<void>): Promise<void> {
  const { mouse } = button.page();
  await button.click();
  await change();
  await mouse.down({ clickCount: 2 });
  await mouse.up({ clickCount: 2 });
}

test('a double click on any button has one effect', async ({ own, openWindow }) => {
  test.setTimeout(LONG_TEST_TIMEOUT_MS);
  const { panel, api } = await own.start({ args: ['--workers', '2', '--datanodes', '1'] });
  const window = await openWindow(panel);
  const { page, records } = window;
  await furnish(window, api);

  await test.step('the row that moves under the pointer is not deleted, and the deletion is undone once', async () => {
    const stored = async () =>
      (await api.records()).records.map(({ key }) => key).filter((key) => key.startsWith('planets'));
    const [first, second, third] = KEYS;
    await window.open('Records');
    const binOf = (key: string) => records.row(key).getByRole('button', { name: `Delete ${key}` });
    const place = await binOf(first).boundingBox();
    await doubleClickAcross(binOf(first), () => expect(records.row(first)).toBeHidden());
    expect((await binOf(second).boundingBox())?.y, 'only the deleted row gives way').toBe(place?.y);
    await binOf(third).click();
    await expect(records.row(third)).toBeHidden();
    expect(await stored()).toEqual([second]);
    const restore = (key: string) => window.bar.getByRole('button', { name: `Restore ${key}` });
    await doubleClickAcross(restore(third), () => expect(records.row(third)).toBeVisible());
    await expect(restore(first)).toBeEnabled();
    await page.keyboard.press('Control+z');
    await expect.poll(stored).toEqual(KEYS);
  });

  await test.step('a deleted scenario comes back with its text', async () => {
    await window.open('Scenarios');
    const text = page.getByRole('textbox', { name: 'Text' });
    await text.fill('name: a draft');
    await doubleClickAcross(page.getByRole('button', { name: 'Delete', exact: true }), () => expect(text).toBeHidden());
    await window.bar.getByRole('button', { name: 'Restore scenario.yaml' }).click();
    await expect(text).toHaveValue('name: a draft');
  });

  await test.step('one worker is killed', async () => {
    await window.command('Generate load');
    await window.open('Load');
    const down = page.getByTestId('nodes-down');
    await doubleClickAcross(page.getByRole('button', { name: 'Kill a worker' }), () => expect(down).toBeVisible());
    await page.getByRole('main').getByRole('button', { name: 'Stop the test' }).click();
    await expect(page.getByTestId('running')).toBeHidden();
    await expect(down).toHaveText(/^worker-\d dead$/);
  });

  await installCrawler(page);
  const reached = new Set<string>();
  for (const name of PAGE_NAMES)
    await test.step(`every button of ${name}`, async () => {
      await window.open(name);
      const effects = await doubleClickAll(page);
      expect.soft(effects.filter(({ calls }) => isRepeated(calls))).toEqual([]);
      for (const { calls } of effects) for (const call of calls) reached.add(call);
    });
  expect([...reached]).toEqual(expect.arrayContaining(REACHED));
});
