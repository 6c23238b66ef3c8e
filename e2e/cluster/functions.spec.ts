/** A user's function in the window, from the drop to the saved results. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, navigate, test } from '../fixtures.ts';
import { drop } from '../support/drop.ts';

const SOURCE = (fallback: string) => `export default ({ city, people, area }) => {
  if (area === '0') ${fallback};
  return { city, density: people / area };
};`;
const TABLE = 'city;people;area\nLyon;500;50\n<b>Atlantis</b>;1;0\nOslo;700;350\n';

test('a dropped function runs over a dropped table, and a fix reruns only its failure @gate @docker', async ({
  window,
}) => {
  const { page } = window;
  const pane = page.getByRole('region', { name: 'Function' });
  const run = page.getByRole('region', { name: 'Run', exact: true });
  await drop(page, 'density.mjs', 'export default (');
  await expect(pane.getByRole('group', { name: 'Traceback' })).toContainText('SyntaxError');
  await drop(page, 'density.mjs', SOURCE('throw new RangeError("no land")'));
  await expect(pane.getByRole('status')).toHaveText(/loaded as density on [1-9]/);

  await pane.getByRole('textbox', { name: 'One input' }).fill('{"city":"Bern","people":6,"area":3}');
  await pane.getByRole('button', { name: 'Call' }).dblclick();
  await expect(pane.locator('output')).toHaveText('{"city":"Bern","density":2}');

  await drop(page, 'cities.csv', TABLE);
  await expect(run.getByRole('status')).toHaveText(/^Finished 3 of 3 in .* · 1 failed$/);
  await navigate(page, () => page.reload());
  await expect(run.getByRole('table', { name: 'Failures' })).toContainText('<b>Atlantis</b>');
  await expect(run.getByRole('group', { name: 'Traceback' })).toHaveText(/^RangeError: no land\s+at .*density\.mjs:2/);

  writeFileSync(await pane.getByText(/[\\/]density\.mjs$/).innerText(), SOURCE('return null'));
  await run.getByRole('button', { name: 'Retry failed' }).click();
  await expect(run.getByRole('status')).toHaveText(/^Finished 3 of 3 in .* · 2 kept from an earlier run$/);
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    run.getByRole('button', { name: 'Save results' }).click(),
  ]);
  const lines = readFileSync(await download.path(), 'utf8')
    .trim()
    .split('\n');
  expect(lines.map((line) => JSON.parse(line).result)).toEqual([
    { city: 'Lyon', density: 10 },
    null,
    { city: 'Oslo', density: 2 },
  ]);

  await pane.getByRole('button', { name: 'Unload' }).click();
  await expect(pane.getByRole('status').first()).toHaveText('not loaded');
});
