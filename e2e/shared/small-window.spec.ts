/** Every page fits a small laptop's window. */
import type { Locator, Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { PAGE_NAMES } from '../pages/orrery-window.ts';
import { furnish, KEYS } from '../support/furnish.ts';

/** What opens a page's details, which take room from the rest. */
const DETAILS: Record<string, (page: Page) => Locator> = {
  '#/topology': (page) => page.getByRole('button', { name: /^worker-1, / }),
  '#/tasks': (page) => page.getByRole('table').getByRole('button'),
  '#/records': (page) => page.getByRole('button', { name: KEYS[0], exact: true }),
};

/** The controls that are cut off at the side, or covered, wherever the user scrolls up or down. */
function unreachableControls(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const controls = document.querySelectorAll<HTMLElement>('button:enabled, input[type=text]:enabled, a[href]');
    return [...controls].flatMap((control) => {
      // The graph is panned, not scrolled, and the skip link appears only with the focus.
      if (!control.checkVisibility({ opacityProperty: true }) || control.closest('.react-flow, .visually-hidden'))
        return [];
      control.scrollIntoView({ block: 'center' });
      let isScrolledSideways = false;
      for (let box = control.parentElement; box; box = box.parentElement) {
        isScrolledSideways ||= box.scrollLeft > 0;
        box.scrollLeft = 0;
      }
      const { left, top, width, height } = control.getBoundingClientRect();
      const isOnTop = control.contains(document.elementFromPoint(left + width / 2, top + height / 2));
      return isOnTop && !isScrolledSideways ? [] : [control.getAttribute('aria-label') ?? control.innerText];
    });
  });
}

test('every control can be reached at 1024 × 680, with long texts and a full top bar', async ({ own, openWindow }) => {
  const name = 'a-cluster-with-a-very-long-name';
  const { panel, api } = await own.start({ args: ['--workers', '2', '--datanodes', '3', '--name', name] });
  const window = await openWindow(panel);
  const { page } = window;
  await furnish(window, api);
  await page.setViewportSize({ width: 1024, height: 680 });
  await panel.run('kill', 'worker-2');
  await panel.run('fault', 'pause', 'datanode-3', '--for', '10min');
  await window.command('Generate load');
  await window.open('Settings');
  await window.settings.choose('fr');
  const links = page.getByRole('navigation', { name: 'Pages' }).locator('a[href^="#/"]');
  await expect(links).toHaveCount(PAGE_NAMES.length);
  for (const link of await links.all()) {
    await link.click();
    const hash = (await link.getAttribute('href')) ?? '';
    await DETAILS[hash]?.(page).first().click();
    await expect(link).toHaveAttribute('aria-current', 'page');
    await expect.poll(() => unreachableControls(page), { message: hash }).toEqual([]);
  }
});
