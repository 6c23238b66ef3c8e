/** Injecting faults, and recovery after they are healed. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { ActiveFault, Measure } from '#core/shared/faults/fault.ts';
import { expect, test } from '../fixtures.ts';
import { expectAccessible, PART } from '../support/accessible.ts';
import { COMMAND } from '../support/hosts.ts';

/** The delay that the active fault adds, as the command line reports it. */
async function addedDelay(home: string): Promise<Measure | undefined> {
  const env = { ...process.env, ORRERY_HOME: home };
  const { stdout } = await promisify(execFile)(process.execPath, [COMMAND, 'faults', '--json'], { env });
  const [fault] = JSON.parse(stdout) as ActiveFault[];
  return fault?.measured.flatMap(({ measures }) => measures).findLast(({ quantity }) => quantity === 'added-ms');
}

test('run the tour, inject a delay from the menu, then heal and verify all faults', async ({ own, openWindow }) => {
  // The cluster is too small for a repair, so the tour has to add datanodes and wait for them.
  const { panel, api } = await own.start({ args: ['--workers', '1', '--datanodes', '2'] });
  const window = await openWindow(panel);
  const { page, topology, inspector, timeline } = window;
  await window.expectRunning(5);
  await expect(page.getByRole('button', { name: 'Too few for 3 replicas' })).toBeVisible();

  // On a slow machine, faults of the default 30 s would expire before they are healed.
  await topology.select('worker-1');
  await inspector.chooseFaultDuration('60 min');
  await inspector.open('Overview');
  await inspector.close();

  await test.step('the tour advances on events, not on a timer', async () => {
    await page.keyboard.press('Control+k');
    await window.palette.fill('Replay the tour');
    await page.keyboard.press('Enter');
    const tour = page.getByTestId('tour');
    for (const step of ['spawn', 'load', 'kill', 'partition', 'heal', 'repair']) {
      await expect(tour).toHaveAttribute('data-step', step);
      await expect(page.locator('[data-pointed]')).toBeVisible();
      if (step === 'kill') await expect(page.getByTestId('running')).toContainText('Load test running');
      if (step === 'heal') await expectAccessible(page, 'the first minute', PART.side);
      if (step === 'repair') {
        await expect(tour).toContainText('spawn 2 more datanodes');
        await expect(page.locator('[data-pointed]')).toHaveAccessibleName('Spawn datanode');
      }
      await tour.getByRole('button', { name: 'Run step' }).dblclick();
    }
    await expect(tour).toHaveAttribute('data-step', 'over');
    await expect(page.getByRole('main', { name: 'Topology' })).toBeVisible();
    await expect(tour.getByRole('button', { name: /^What happened to datanode-\d/ })).toBeVisible();
    await expect(tour).toContainText(/datanode-\d killed, exit code/);
    await expect(tour.getByRole('button', { name: 'Next: test an application' })).toBeVisible();
    await expect.poll(async () => (await api.records()).records, { message: 'sample records' }).toEqual([]);
    // Only one worker and one datanode are down, so the second click of each double-click did nothing.
    await expect(page.getByTestId('nodes-down')).toHaveText('2 down');
  });

  await test.step('closing the tour respawns its victims, removes its worker and stops its load', async () => {
    await page.getByRole('button', { name: 'Close the tour' }).click();
    await expect(page.getByTestId('tour')).toBeHidden();
    await expect(page.getByTestId('running')).toBeHidden();
    await expect(page.getByTestId('count-worker')).toHaveText('1');
    await window.expectRunning(7);
  });

  await test.step('closing the tour keeps a worker that the user spawned', async () => {
    await window.command('Replay the tour');
    const [node = ''] = await topology.spawn('worker');
    await expect(page.getByTestId('tour')).toHaveAttribute('data-step', 'load');
    await page.getByRole('button', { name: 'Skip the tour' }).click();
    await window.calculator.calculate('1 + 1', '2');
    await topology.expectState(node, 'ready');
    await window.command(`Remove ${node}`);
    await window.expectRunning(7);
  });

  await test.step('a fault is marked on its edge, listed in the fault bar and measured', async () => {
    await window.open('Topology');
    const worker = 'worker-1';
    await topology.node(worker).click({ button: 'right' });
    await expectAccessible(page, 'the menu of a node', PART.menu);
    await page.getByRole('menuitem', { name: 'Delay by 200 ms' }).click();
    await expect(page.getByTestId(`mark-master-${worker}`)).toContainText('+200 ms');
    await page.getByTestId('fault-bar').getByRole('button', { name: '1 fault' }).click();
    const list = page.getByRole('list', { name: 'Active faults' }).first();
    await expect(list).toContainText(/requested \+400 ms, measured \+\d/);
    // The measured delay depends on the machine's load. Check only that it is accepted and displayed as measured.
    const added = await addedDelay(own.home);
    expect(added).toMatchObject({ asked: 400, ok: true });
    const ms = added?.found ?? NaN;
    const shown = ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(2)} s`;
    await expect(list).toContainText(`measured +${shown}`);
    await expectAccessible(page, 'the active faults', PART.dialog);
    await page.keyboard.press('Escape');
    await topology.showTables();
    // A long table renders only the rows near the visible ones, and the workers' edges come last.
    await expect(async () => {
      await topology.edges.getByRole('row').last().scrollIntoViewIfNeeded();
      expect(await topology.edges.getByRole('row', { name: new RegExp(`^${worker} master \\+200 ms`) }).count()).toBe(
        1,
      );
    }).toPass();
  });

  await test.step('Heal all ends the fault and verifies that no effect remains', async () => {
    await timeline.open();
    await page.getByRole('button', { name: 'Heal all' }).click();
    await expect(page.getByTestId('fault-bar')).toBeHidden();
    await timeline.expectEvent('All faults cleared');
  });
  expect(await panel.terminate()).toBe(0);
});
