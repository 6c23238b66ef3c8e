/** Failure of the master. */
import { expect, test } from '../fixtures.ts';

test('a killed master restarts with its tasks, unless it is held down', async ({ own, openWindow }) => {
  const { panel, report, api } = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  const window = await openWindow(panel);
  const { topology, inspector, calculator, timeline } = window;
  await calculator.calculate('5 * 5', '25');
  const { incarnation } = await api.health('master');

  await test.step('it restarts after a kill', async () => {
    await topology.select('master');
    const states = await topology.watchStates();
    await inspector.act('Kill');
    // The master may restart before the graph shows it as dead.
    await expect.poll(async () => (await states())['master']).toContain('starting');
    await topology.expectState('master', 'ready');
    expect((await api.health('master')).incarnation).toBeGreaterThan(incarnation);
    expect((await api.tasks()).map(({ payload }) => payload)).toContain('5 * 5');
  });
  await test.step('its edge counts reset at the restart', async () => {
    const shown = async (): Promise<{ accepted: number; given: number }> => {
      const numbers = await topology.edgeNumbers();
      const given = Object.entries(numbers).filter(([edge]) => edge.startsWith('master-worker-'));
      return { accepted: numbers['client-master'] ?? 0, given: given.reduce((sum, [, sent]) => sum + sent, 0) };
    };
    const { orrery_tasks_accepted_total: accepted = NaN } = await api.metrics('master');
    await expect.poll(shown).toEqual({ accepted, given: accepted });
    await calculator.calculate('6 * 6', '36');
    await expect.poll(shown).toEqual({ accepted: accepted + 1, given: accepted + 1 });
  });
  await test.step('it stays down while held down', async () => {
    await inspector.act('Keep down');
    await expect(inspector.action('Allow restart')).toBeVisible();
    await inspector.act('Kill');
    await topology.expectState('master', 'dead');
    await calculator.send('7 * 7');
    await expect(calculator.answer).toContainText('Waiting for the master to start');
    await window.open('Tasks');
    await expect(window.page.getByText('master is down, so nothing was sent.').first()).toBeVisible();
    await window.open('Topology');
    await topology.select('master');
    await topology.spawn('datanode');
    await window.topology.expectState('datanode-2', 'ready');
    await topology.expectState('master', 'dead');
    await expect.poll(() => panel.runningNodes(report)).not.toContain('master');
  });
  await test.step('it restarts once that is allowed', async () => {
    await inspector.act('Allow restart');
    await topology.expectState('master', 'ready');
    await expect(calculator.result).toHaveText('49');
  });
  await timeline.open();
  await expect(timeline.events('master: auto-restart disabled')).toBeVisible();
  await expect(timeline.events('master: auto-restart enabled')).toBeVisible();
});
