/** Docker becomes unavailable while a cluster is running. */
import path from 'node:path';
import { expect, test } from '../fixtures.ts';
import { CutSocket } from '../support/cut-socket.ts';
import { containersOf, docker } from '../support/docker.ts';

const ENGINE = '/var/run/docker.sock';

test('the window reports a Docker outage, keeps the graph, and recovers afterwards @docker', async ({
  own,
  openWindow,
}) => {
  const socket = new CutSocket(path.join(own.home, 'docker.sock'), ENGINE);
  await socket.restore();
  try {
    const env = { DOCKER_HOST: `unix://${path.join(own.home, 'docker.sock')}` };
    const { panel, report } = await own.start({ args: ['--workers', '2', '--datanodes', '0'], env });
    const window = await openWindow(panel);
    const { topology, inspector, calculator, timeline } = window;
    const alert = window.page.getByRole('alert').filter({ hasText: 'The runtime is not responding.' });
    await window.expectRunning(4);
    const names = ['headnode', 'master', 'worker-1', 'worker-2'];
    await expect.poll(() => topology.names()).toEqual(names);

    await socket.cut();
    await expect(alert).toBeVisible();
    expect(await topology.names()).toEqual(names);
    await test.step('requests to the cluster still work', () => calculator.calculate('8 * 8', '64'));
    await topology.select('worker-1');
    await inspector.open('Faults');
    await expect(inspector.action('Kill')).toBeDisabled();
    await test.step('a container exits during the outage', async () => {
      const found = (await containersOf(report.cluster)).find(({ node }) => node === 'worker-2');
      await docker('kill', found?.id ?? '');
    });

    await socket.restore();
    await expect(alert).toBeHidden();
    await expect(inspector.action('Kill')).toBeEnabled();
    await topology.expectState('worker-2', 'ready');
    await expect.poll(() => panel.runningNodes(report)).toEqual(names);
    await timeline.open();
    await expect(timeline.events('Runtime disconnected')).toBeVisible();
    await expect(timeline.events('Runtime reconnected')).toBeVisible();
    expect(await panel.terminate()).toBe(0);
  } finally {
    await socket.cut();
  }
});
