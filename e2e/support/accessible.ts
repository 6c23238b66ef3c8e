/** Accessibility checks with axe, in the light and dark themes. */
import { expect, test, type Page } from '@playwright/test';
import axe from 'axe-core';

/** Selectors of the window's parts. The frame around them is the same on every page, and checked once. */
export const PART = { all: 'html', page: 'main', side: 'aside', dialog: '[role=dialog]', menu: '[role=menu]' };

/**
 * Checks all rules in the light theme, and only contrast in the dark one, because a theme changes only colours.
 * @param what names the view in a failure
 * @param part selector of the element to check
 */
export async function expectAccessible(page: Page, what: string, part = PART.page): Promise<void> {
  await expect(page.locator(part).first()).toBeVisible();
  for (const theme of ['light', 'dark'] as const) {
    await test.step(`accessible: ${what}, ${theme}`, async () => {
      await page.emulateMedia({ colorScheme: theme });
      await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', theme);
      const rules = theme === 'light' ? ['wcag2a', 'wcag2aa'] : ['color-contrast'];
      expect(await violations(page, part, rules), `violations on ${what}, ${theme}`).toEqual([]);
    });
  }
}

/** Returns the violated axe rules, each with the offending elements. */
async function violations(page: Page, part: string, runOnly: string[]): Promise<string[]> {
  // Inject axe only once per document, because that takes longer than the checks.
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axe.source);
  const results = await page.evaluate(
    (asked) => (Reflect.get(globalThis, 'axe') as typeof axe).run(asked.part, { runOnly: asked.runOnly }),
    { part, runOnly },
  );
  return results.violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(' ')).join(' | ')}`);
}
