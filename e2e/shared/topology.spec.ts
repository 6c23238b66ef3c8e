/** The graph shows repairs and faults where they happen, and its edges can be reached with the keyboard. */
import { expect, test } from '../fixtures.ts';
import { expectReadableLabels } from '../support/labels.ts';

test('a killed datanode is repaired on the graph, and the link to the repair stays', async ({ own, openWindow }) => {
  const { panel } = await own.start({ args: ['--workers', '1', '--datanodes', '4'] });
  const window = await openWindow(panel);
  const { page, topology } = window;
  await window.expectRunning(7);
  const repair = page.getByTestId('repair-status');
  await expect(topology.node('datanode-1')).toHaveAccessibleDescription(/^\d+ shards/);

  await panel.run('kill', 'datanode-1');
  await expect(repair).toHaveText(/^\d+ replicas restored$/);
  // With three replicas on three datanodes, each holds every shard.
  for (const node of ['datanode-2', 'datanode-3', 'datanode-4'])
    await expect(topology.node(node)).toHaveAccessibleDescription(/^64 shards/);

  await topology.picture.getByRole('button', { name: 'What happened? datanode-1' }).click();
  await expect(page.getByRole('dialog')).toContainText('datanode-1');
  await page.keyboard.press('Escape');
  await repair.click();
  await expect(page.getByRole('main', { name: 'Records' })).toBeVisible();
});

test('with six workers and the inspector in a small window, all text measures 11 px and every card is in view', async ({
  own,
  openWindow,
}) => {
  const { panel } = await own.start({ args: ['--workers', '6', '--datanodes', '1'] });
  const { page, topology } = await openWindow(panel);
  await page.setViewportSize({ width: 1280, height: 720 });
  await panel.run('kill', 'worker-6');
  await panel.run('fault', 'delay', 'master', '--by', '50ms', '--for', '10m');
  await topology.select('worker-6');
  await expect(page.getByTestId('badge-master')).toBeVisible();
  const smallestText = () =>
    topology.picture.locator('.react-flow__viewport').evaluate((viewport) => {
      const zoom = new DOMMatrix(getComputedStyle(viewport).transform).a;
      const sizes = [...viewport.querySelectorAll('span, button, text')]
        .filter((element) => element.textContent !== '' && element.checkVisibility())
        .map((element) => {
          const scale = element instanceof SVGTextElement ? (element.getCTM()?.a ?? 1) : 1;
          return Number.parseFloat(getComputedStyle(element).fontSize) * scale * zoom;
        });
      return Math.min(...sizes);
    });
  for (const card of await topology.nodes('Worker').all()) await expect(card).toBeInViewport({ ratio: 0.99 });
  await expect.poll(smallestText).toBeGreaterThanOrEqual(11);
  await expectReadableLabels(page, 'six workers');
});

test('a fault chosen by keyboard marks only its own edge, and a dead node has no marks', async ({
  own,
  openWindow,
}) => {
  const { panel } = await own.start({ args: ['--workers', '2', '--datanodes', '0'] });
  const window = await openWindow(panel);
  const { page, topology } = window;
  await window.expectRunning(4);
  const marked = topology.picture.locator('[data-fault]');

  await panel.run('fault', 'delay', 'master', '--by', '50ms', '--for', '10m');
  await expect(page.getByTestId('badge-master')).toHaveText('+50 ms to all');
  await expect(marked).toHaveCount(2);
  await expectReadableLabels(page, 'a delay to all');
  await panel.run('kill', 'worker-2');
  await expect(marked).toHaveCount(1);
  await panel.run('heal');
  await expect(marked).toHaveCount(0);

  await topology.node('worker-1').press('e');
  await page.keyboard.press('f');
  await page.getByRole('menuitem', { name: 'Delay by 200 ms' }).press('Enter');
  await expect(marked).toHaveAttribute('data-testid', 'edge-master-worker-1');
  await expect(page.getByTestId('badge-master')).toBeHidden();
});
