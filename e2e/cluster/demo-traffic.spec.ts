/** Demo traffic: on for a new user, remembered when paused, and without a trace in the cluster's data. */
import { expect, navigate, test } from '../fixtures.ts';

test('a new user sees demo traffic, which stores nothing and pauses during a load test', async ({
  own,
  openWindow,
}) => {
  const { panel, api } = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  const window = await openWindow(panel);
  const { page } = window;
  const control = page.getByTestId('demo-traffic');
  const tasksDone = async () => (await api.metrics('master'))['orrery_tasks_done_total'] ?? 0;

  await test.step('it starts with the first visit', async () => {
    // The fixtures mark the tour as seen. On the desktop, they have also paused the demo traffic by now.
    await expect(control).toHaveAttribute('data-running', 'false');
    if (panel.application === null) {
      await page.addInitScript(() => localStorage.removeItem('orrery.tour'));
      await navigate(page, () => page.reload());
    } else await control.click();
    await expect(control).toHaveAttribute('data-running', 'true');
    await expect(window.timeline.region).toContainText(/[1-9][\d.]*\/s/);
    await expect.poll(tasksDone).toBeGreaterThan(5);
    expect(await api.tasks()).toEqual([]);
    expect((await api.records()).records).toEqual([]);
  });

  await test.step('a load test interrupts it, until the top bar stops the test', async () => {
    await window.open('Load');
    await page.getByRole('form', { name: 'Setup' }).getByRole('button', { name: 'Start' }).click();
    await window.open('Topology');
    await expect(control).toBeHidden();
    await window.bar.getByRole('group', { name: 'Load test running' }).getByRole('button').click();
    await expect(control).toHaveAttribute('data-running', 'true');
  });

  await test.step('a pause persists across a restart', async () => {
    await page.getByRole('button', { name: 'Pause demo traffic' }).click();
    await expect(control).toHaveText('Demo traffic paused');
    await window.stop(null);
    await panel.terminate();
    const restarted = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
    const again = await openWindow(restarted.panel);
    await expect(again.page.getByTestId('demo-traffic')).toHaveText('Demo traffic paused');
  });
});
