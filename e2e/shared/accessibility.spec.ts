/** Accessibility: light and dark themes, screen readers and reduced motion. */
import { expect, navigate, test } from '../fixtures.ts';
import { PAGE_NAMES } from '../pages/orrery-window.ts';
import { expectAccessible, PART } from '../support/accessible.ts';
import { expectAllTexts } from '../support/texts.ts';

test('every page passes the accessibility checks in both themes and has no missing text', async ({
  window,
  shared: { api },
}) => {
  // Checks thirteen pages in two themes each.
  test.slow();
  const { page, calculator, record } = window;
  await api.put('axe', 'clean');
  await calculator.calculate('1 + 2', '3');
  await record.put('axe', 'clean');
  await expectAccessible(page, 'the whole window', PART.all);
  for (const name of PAGE_NAMES) {
    await window.open(name);
    await expectAllTexts(page);
    await expectAccessible(page, name);
  }
});

test('the inspector, tables and dialogs pass the accessibility checks in both themes', async ({ window }) => {
  const { page, topology, inspector, timeline, calculator } = window;
  await calculator.calculate('1 + 2', '3');
  await topology.select('worker-1');
  await timeline.open();
  await expectAccessible(page, 'a node and the events', PART.all);
  await inspector.open('Faults');
  await expectAccessible(page, 'what can be done to a node', PART.side);
  await inspector.open('Logs');
  await expect(inspector.log('worker-1')).toContainText('info');
  await expectAccessible(page, 'the log of a node', PART.side);
  await topology.select('worker-1', 'worker-2');
  await expectAccessible(page, 'a selection', PART.side);
  await calculator.took.click();
  await expectAccessible(page, 'a request', PART.side);
  await topology.showTables();
  await expectAccessible(page, 'the tables');
  await page.keyboard.press('Control+k');
  await expect(window.palette).toBeVisible();
  await expectAccessible(page, 'the palette', PART.dialog);
  await page.keyboard.press('Escape');
  await window.bar.getByRole('button', { name: 'Stop' }).click();
  await expect(window.stopDialog).toBeVisible();
  await expectAccessible(page, 'the stop dialog', PART.dialog);
});

test('the graph is animated unless reduced motion is set', async ({ window, shared: { api } }) => {
  const { page } = window;
  /** Whether anything is drawn over the graph in the next frames while tasks complete. */
  const moves = async (): Promise<boolean> => {
    const drawn = page
      .getByTestId('topology')
      .locator('canvas')
      .evaluate(
        (canvas: HTMLCanvasElement) =>
          new Promise<boolean>((resolve) => {
            let frames = 120;
            const look = (): void => {
              const { width, height } = canvas;
              const pixels =
                width * height > 0 ? canvas.getContext('2d')?.getImageData(0, 0, width, height).data.buffer : null;
              if (pixels && new Uint32Array(pixels).some((pixel) => pixel !== 0)) resolve(true);
              else if (--frames === 0) resolve(false);
              else requestAnimationFrame(look);
            };
            look();
          }),
      );
    for (let n = 0; n < 5; n++) await api.calculate(`${n} + 1`);
    return drawn;
  };
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  await navigate(page, () => page.reload());
  await window.expectRunning();
  await expect.poll(moves).toBe(true);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await navigate(page, () => page.reload());
  await window.expectRunning();
  expect(await moves()).toBe(false);
  await expect(page.locator('html')).toHaveAttribute('data-motion', 'reduced');
  expect(
    await page.evaluate(() => document.getAnimations().filter(({ playState }) => playState === 'running').length),
  ).toBe(0);
});
