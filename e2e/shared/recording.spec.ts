/** Exploring the recording without a container engine. */
import { expect, test } from '../fixtures.ts';

test('the bundled recording plays without an engine, is seekable and read-only, and can be closed', async ({
  own,
  openWindow,
}) => {
  const panel = await own.serve({ args: ['--engine', 'docker'], env: { DOCKER_HOST: 'unix:///nowhere/docker.sock' } });
  const window = await openWindow(panel);
  const { page, topology, calculator } = window;
  const start = page.getByRole('form', { name: 'No cluster is running' });
  const bar = page.getByRole('region', { name: 'Playback' });
  const position = bar.getByRole('slider', { name: 'Position' });
  await page.getByRole('button', { name: 'Play the recording' }).click();
  await expect(bar).toContainText('first-look: replay (read-only).');
  await topology.expectState('worker-1', 'ready');

  await test.step('seek to the end', async () => {
    await position.press('End');
    await topology.expectState('worker-2', 'dead');
    await expect(topology.node('worker-5')).toBeVisible();
  });
  await test.step('requests and node actions are disabled', async () => {
    await expect(calculator.form.getByRole('button', { name: 'Calculate' })).toBeDisabled();
    await topology.select('worker-1');
    await expect(window.inspector.panel.getByRole('button', { name: 'Kill' })).toBeDisabled();
    await window.inspector.close();
  });
  await test.step('seek back to the start', async () => {
    await position.press('Home');
    await expect(topology.node('worker-5')).toBeHidden();
    await expect(topology.node('master')).toBeVisible();
  });
  await bar.getByRole('button', { name: 'Close the recording' }).click();
  await expect(bar).toBeHidden();
  await expect(start).toBeVisible();
  expect(await panel.terminate()).toBe(0);
});
