/** The window matches what is running, shows past events, and handles a crash of the panel. */
import { expect, test } from '../fixtures.ts';
import { ClusterApi } from '../support/cluster-api.ts';
import { containersOf, docker } from '../support/docker.ts';

test('a reopened window shows earlier events and node states', async ({ window, openWindow, shared: { panel } }) => {
  await window.calculator.calculate('11 * 11', '121');
  const [node = ''] = await window.topology.spawn('worker');
  await window.topology.expectState(node, 'ready');
  await window.topology.select(node);
  await window.inspector.act('Kill');
  await window.topology.expectState(node, 'dead');
  const tombstone = await window.topology.tombstone(node).innerText();
  await window.page.close();

  const next = await openWindow(panel);
  await next.topology.expectState(node, 'dead');
  await expect(next.topology.tombstone(node)).toHaveText(tombstone);
  await next.timeline.open();
  await expect(next.timeline.events('11 * 11: ok in').first()).toBeVisible();
  await expect(next.timeline.events(`${node} killed`)).toBeVisible();
  await expect(next.timeline.events('Ready after').first()).toBeVisible();
  await next.topology.select(node);
  await next.inspector.act('Remove');
  await expect(next.topology.node(node)).toBeHidden();
});

test('the window matches Docker, and a panel restarted after a crash adopts the same containers @docker', async ({
  own,
  openWindow,
}) => {
  const args = ['--workers', '1', '--datanodes', '1'];
  const panel = await own.serve({ args });
  const window = await openWindow(panel);
  await window.expectRunning(4);
  const report = await panel.readyOnDocker();
  const before = await containersOf(report.cluster);
  expect(before.map(({ node }) => node)).toEqual(['datanode-1', 'headnode', 'master', 'worker-1']);
  await expect.poll(() => window.topology.names()).toEqual(before.map(({ node }) => node));
  await test.step('every node is ready, and its log matches Docker’s', async () => {
    for (const { node, running } of before) {
      expect(running, node).toBe(true);
      await window.topology.expectState(node, 'ready');
      await window.topology.select(node);
      await window.inspector.open('Logs');
      const last = (await docker('logs', `orrery-${report.cluster}-${node}`)).split('\n').at(-1) ?? '';
      expect(last).not.toBe('');
      await expect(window.inspector.log(node)).toContainText(last);
    }
  });
  await window.calculator.calculate('3 * 4', '12');
  await panel.crash();
  // A browser tab stays open and shows a notice; desktop windows exit with the panel.
  if (panel.application === null) {
    await expect(window.notice('Orrery is not responding.')).toBeVisible();
    await window.topology.expectState('worker-1', 'ready');
  }
  expect((await new ClusterApi(report).calculate('3 * 5')).result).toBe('15');

  const again = await own.start({ args });
  expect(again.report).toEqual(report);
  expect(await containersOf(report.cluster)).toEqual(before);
  const next = await openWindow(again.panel);
  await next.expectRunning(4);
  await next.timeline.open();
  await expect(next.timeline.events('Running cluster adopted')).toBeVisible();
  await expect(next.timeline.events('3 * 4: ok in')).toBeVisible();
  await next.calculator.calculate('3 * 6', '18');
});
