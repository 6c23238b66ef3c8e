/** Spawning, killing, respawning and removing nodes. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '../fixtures.ts';
import { ENGINE } from '../support/hosts.ts';

const CLOCK = /\d\d:\d\d:\d\d/;

for (const role of ['worker', 'datanode'] as const) {
  test(`a spawned ${role} starts, is killed with cause and time, comes back with its name, and is removed @quick`, async ({
    window,
    shared: { panel, report },
  }) => {
    const { topology, inspector, timeline } = window;
    const running = () => panel.runningNodes(report);
    const states = await topology.watchStates();
    const [node = ''] = await topology.spawn(role);
    await topology.expectState(node, 'ready');
    expect((await states())[node]?.slice(-2)).toEqual(['starting', 'ready']);
    expect(await running()).toContain(node);
    /** The node's data on the process engine. */
    const volume = path.join(panel.home, 'volumes', report.cluster, node);
    expect(existsSync(volume)).toBe(ENGINE === 'process' && role === 'datanode');

    await topology.select(node);
    await inspector.act('Kill');
    await topology.expectState(node, 'dead');
    await expect(topology.tombstone(node)).toHaveText(/^killed \d\d:\d\d:\d\d$/);
    await inspector.open('Overview');
    await expect(inspector.fact('Cause')).toHaveText('killed');
    await expect(inspector.fact('Time')).toHaveText(CLOCK);
    await expect(inspector.fact('Exit code')).toHaveText('137');
    await expect(inspector.fact('By')).toHaveText('you');
    await expect.poll(running).not.toContain(node);

    await topology.respawnButton(node).click();
    await topology.expectState(node, 'ready');
    expect(await running()).toContain(node);

    await inspector.act('Remove');
    await expect(topology.node(node)).toBeHidden();
    await expect.poll(running).not.toContain(node);
    expect(existsSync(volume)).toBe(false);

    await timeline.open();
    await expect(timeline.events(`${node} killed, exit code 137`)).toBeVisible();
    for (const event of [`${node} ready after`, `${node}: kill requested by you`, `${node} removed`])
      await timeline.expectEvent(event);
  });
}

test('several nodes are spawned, killed, respawned and removed together', async ({
  window,
  shared: { panel, report },
}) => {
  const { topology, inspector } = window;
  const running = () => panel.runningNodes(report);
  const before = await running();
  const nodes = await topology.spawn('worker', 3);
  expect(nodes).toHaveLength(3);
  for (const node of nodes) await topology.expectState(node, 'ready');
  await expect.poll(running).toEqual([...before, ...nodes]);

  const [first = '', ...more] = nodes;
  await topology.select(first, ...more);
  await expect(inspector.panel.getByRole('heading', { name: '3 nodes selected' })).toBeVisible();
  await inspector.act('Kill 3');
  for (const node of nodes) await topology.expectState(node, 'dead');
  await expect.poll(running).toEqual(before);

  await inspector.act('Respawn 3');
  for (const node of nodes) await topology.expectState(node, 'ready');
  await expect.poll(running).toEqual([...before, ...nodes]);

  await inspector.act('Remove 3');
  for (const node of nodes) await expect(topology.node(node)).toBeHidden();
  await expect.poll(running).toEqual(before);
  await window.expectRunning();
});
