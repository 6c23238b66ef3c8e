/** Viewing a node's logs. */
import { expect, test } from '../fixtures.ts';

test('the master’s log streams a worker joining and leaving', async ({ window }) => {
  const { topology, inspector } = window;
  await topology.select('master');
  await inspector.open('Logs');
  const log = inspector.log('master');
  await expect(log).toContainText('ready');
  const [node = ''] = await topology.spawn('worker');
  await expect(log).toContainText(new RegExp(`member-ready.*node=${node}\\b`));
  await topology.expectState(node, 'ready');
  await topology.select(node);
  await inspector.act('Remove');
  await expect(topology.node(node)).toBeHidden();
  await topology.select('master');
  await inspector.open('Logs');
  await expect(inspector.log('master')).toContainText(new RegExp(`member-left.*node=${node}\\b`));
});

test('a followed log continues after a respawn, and a filter without a match says so', async ({ window }) => {
  const { page, topology, inspector } = window;
  const [node = ''] = await topology.spawn('worker');
  await topology.expectState(node, 'ready');
  await topology.select(node);
  await inspector.open('Logs');
  const log = inspector.log(node);
  await expect(log).toContainText('joined the master');
  await window.command(`Kill ${node}`);
  await expect(log).toContainText('End of log.');
  await topology.respawnButton(node).click();
  await expect(log).toContainText(/joined the master.*Restarted at.*joined the master/s);
  await expect(log).not.toContainText('End of log.');
  await page.getByRole('textbox', { name: 'Filter lines' }).fill('zebra');
  await expect(log).toContainText('No line contains “zebra”.');
  await inspector.open('Overview');
  await topology.expectState(node, 'ready');
  await window.command(`Remove ${node}`);
  await expect(topology.node(node)).toBeHidden();
});

test('the Logs page keeps the lines of a removed worker', async ({ window }) => {
  const [node = ''] = await window.topology.spawn('worker');
  await window.topology.expectState(node, 'ready');
  await window.open('Logs');
  const joined = new RegExp(`${node}\\D{0,40}joined the master`);
  await expect(window.page.getByRole('log')).toContainText(joined);
  await window.command(`Remove ${node}`);
  await window.expectRunning();
  await expect(window.page.getByRole('log')).toContainText(joined);
});
