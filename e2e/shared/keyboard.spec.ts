/** Keyboard-only operation. */
import type { Page } from '@playwright/test';
import { expect, navigate, test } from '../fixtures.ts';

/** The focused region of the window and its name. */
async function focused(page: Page): Promise<string> {
  return page.evaluate(() => {
    const region = document.activeElement?.closest('nav, header, main, aside, section[aria-label]');
    return region?.getAttribute('aria-label') ?? document.activeElement?.tagName ?? '';
  });
}

/** Dispatches the keys in one task, so that nothing renders and the focus does not move between them. */
async function pressAtOnce(page: Page, keys: { key: string; code?: string; ctrlKey?: boolean }[]): Promise<void> {
  await page.evaluate((all) => {
    for (const key of all)
      document.activeElement?.dispatchEvent(new KeyboardEvent('keydown', { ...key, bubbles: true, cancelable: true }));
  }, keys);
}

/** Reloads, so that the tab order starts at the top of the page. */
test.beforeEach(async ({ window }) => {
  await navigate(window.page, () => window.page.reload());
  await window.expectRunning();
});

test('Tab visits the regions in order, and every stop has an accessible name', async ({ window }) => {
  const { page } = window;
  const regions: string[] = [];
  const focus = page.locator(':focus');
  for (let stops = 0; stops < 80; stops++) {
    await page.keyboard.press('Tab');
    if ((await focus.count()) === 0) break;
    const region = await focused(page);
    if (region === 'Pages' && regions.length > 1) break;
    if (regions.at(-1) !== region) regions.push(region);
    await expect(focus).toHaveAccessibleName(/\S/);
  }
  expect(regions).toEqual(['Pages', 'Cluster', 'Topology', 'Timeline']);
});

test('pages, the palette and nodes work with the keyboard alone', async ({ window }) => {
  const { page, topology, inspector, palette, calculator } = window;
  await page.keyboard.press('Tab');
  await expect(page.getByRole('button', { name: 'Skip to the page' })).toBeFocused();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Tab');
  await expect(window.link('Heartbeats')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('main', { name: 'Heartbeats' })).toBeVisible();

  await test.step('the palette opens, searches and closes', async () => {
    await page.keyboard.press('Control+k');
    await expect(palette).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(palette).toBeHidden();
    await page.keyboard.press('Control+k');
    await expect(palette).toBeFocused();
    await page.keyboard.type('Topology');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('main', { name: 'Topology' })).toBeVisible();
    await expect(palette).toBeHidden();
    await expect(page.getByRole('main')).toBeFocused();
  });

  await test.step('a node’s name selects it, also when it is selected already', async () => {
    for (let round = 0; round < 2; round += 1) {
      await page.keyboard.press('Control+k');
      await expect(palette).toBeFocused();
      await page.keyboard.type('master');
      await expect(page.locator('[data-palette] [data-action]')).toHaveText(['master']);
      await page.keyboard.press('Enter');
      await expect(palette).toBeHidden();
      await expect(inspector.panel.getByRole('heading', { name: 'master' })).toBeVisible();
    }
    await page.keyboard.press('Escape');
    await expect(inspector.panel).toBeHidden();
  });

  await test.step('the palette also opens while typing an expression', async () => {
    await calculator.form.getByRole('textbox', { name: 'Expression' }).focus();
    await page.keyboard.press('Control+k');
    await expect(palette).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(palette).toBeHidden();
  });

  await test.step('select, kill and respawn a worker in the graph', async () => {
    await topology.picture.focus();
    await page.keyboard.press('ArrowDown');
    await expect(topology.node('master')).toBeFocused();
    await page.keyboard.press('ArrowUp');
    const worker = (await page.locator(':focus').getAttribute('aria-label'))?.split(',')[0] ?? '';
    expect(worker).toMatch(/^worker-\d+$/);
    await page.keyboard.press('Enter');
    await expect(inspector.panel.getByRole('heading', { name: worker })).toBeVisible();
    await page.keyboard.press('f');
    await page.keyboard.press('ArrowDown');
    await expect(page.getByRole('menu').locator(':focus')).toHaveAccessibleName(/\S/);
    await page.keyboard.press('Escape');
    await expect(page.getByRole('menu')).toBeHidden();
    await expect(topology.node(worker)).toBeFocused();
    await page.keyboard.press('k');
    await topology.expectState(worker, 'dead');
    await page.keyboard.press('r');
    await topology.expectState(worker, 'ready');
    await page.keyboard.press('Escape');
    await expect(inspector.panel).toBeHidden();
  });
});

test('keys typed while the palette or a dialog opens do not act on the selected node', async ({ window }) => {
  const { page, topology, palette } = window;
  const workers = page.locator('[data-walk^="worker-"]');
  const selected = (await workers.first().getAttribute('data-walk')) ?? '';
  const other = (await workers.last().getAttribute('data-walk')) ?? '';
  await topology.node(selected).press('Enter');

  await pressAtOnce(page, [{ key: '?' }, { key: 'k' }]);
  await expect(page.getByRole('dialog')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toBeHidden();

  await topology.node(selected).focus();
  const typed = ['k', 'i', 'x', 'Backspace', 'l', 'l', ' ', ...other.split('')].map((key) => ({ key }));
  await pressAtOnce(page, [{ key: 'k', code: 'KeyK', ctrlKey: true }, ...typed]);
  await expect(palette).toBeFocused();
  await expect(palette).toHaveValue(`kill ${other}`);
  await page.keyboard.press('Enter');

  // If the keys had killed the selected node, that kill would have been requested before this one.
  await topology.expectState(other, 'dead');
  await expect(palette).toBeHidden();
  await topology.node(other).press('Enter');
  await page.keyboard.press('r');
  await topology.expectState(other, 'ready');
  await topology.expectState(selected, 'ready');
  await window.expectRunning();
});
