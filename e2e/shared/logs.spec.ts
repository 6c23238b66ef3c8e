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
