/** The guide works offline. */
import { expect, test } from '../fixtures.ts';

test('the guide opens in its own window with working images, links and search', async ({ window }) => {
  const opened = window.page.context().waitForEvent('page');
  await window.page.getByRole('link', { name: 'Guide' }).click();
  const guide = await opened;
  await expect(guide.getByRole('heading', { name: 'Guides' })).toBeVisible();
  await guide.getByRole('main').getByRole('link', { name: 'Pages', exact: true }).click();
  await expect(guide.getByRole('heading', { name: 'Heartbeats' })).toBeVisible();
  const widths = await guide
    .locator('img')
    .evaluateAll((images: HTMLImageElement[]) =>
      Promise.all(images.map((image) => image.decode().then(() => image.naturalWidth))),
    );
  expect(Math.min(...widths)).toBeGreaterThan(100);

  const navigation = guide.getByRole('navigation', { name: 'Guide' });
  await expect(navigation.getByRole('group').getByRole('link', { name: 'Pages', exact: true })).toHaveAttribute(
    'aria-current',
    'page',
  );
  await navigation.getByRole('link', { name: 'Architecture' }).click();
  await expect(guide.getByRole('heading', { name: 'Architecture' })).toBeVisible();

  const search = guide.getByRole('searchbox');
  await search.fill('<xyzzy>');
  await expect(guide.getByRole('heading', { name: 'No results for “<xyzzy>”' })).toBeVisible();
  await search.fill('How do I record a run?');
  await guide.getByRole('link', { name: 'First minutes › Record a run' }).click();
  await expect(guide.getByRole('heading', { name: 'Record a run' })).toBeInViewport();
  await guide.close();
  await expect(window.bar).toBeVisible();
});

test('the guide follows the theme of the window', async ({ window }) => {
  const opened = window.page.context().waitForEvent('page');
  await window.page.getByRole('link', { name: 'Guide' }).click();
  const guide = await opened;
  await window.open('Settings');
  const theme = window.page.getByRole('radiogroup', { name: 'Theme' });
  for (const name of ['Dark', 'Light']) {
    await theme.getByText(name, { exact: true }).click();
    await expect(guide.locator('html')).toHaveCSS('color-scheme', name.toLowerCase());
  }
  await theme.getByText('System', { exact: true }).click();
  await guide.close();
});
