/** "What happened?": the sequence diagram of a dead node. */
import { expect, test } from '../fixtures.ts';
import { expectAccessible, PART } from '../support/accessible.ts';
import { expectReadableLabels } from '../support/labels.ts';
import { download } from '../support/download.ts';

test('a killed datanode is explained from its last heartbeat to the transfer of the user’s record', async ({
  own,
  openWindow,
}) => {
  const { panel } = await own.start({ args: ['--workers', '0', '--datanodes', '4'] });
  const { page, topology, inspector, record, timeline } = await openWindow(panel);
  await record.put('greeting', 'hello');
  const replicas = await record.replicas.allInnerTexts();
  const node = replicas[0]?.trim() ?? '';
  await topology.select(node);
  await inspector.panel.getByRole('button', { name: 'Kill' }).click();
  const opener = inspector.panel.getByRole('button', { name: 'What happened?' });
  await opener.click();

  const dialog = page.getByRole('dialog', { name: `What happened to ${node}?` });
  const steps = dialog.getByRole('listitem');
  await expect(dialog).toContainText('all its replicas replaced after');
  for (const name of [
    /datanode-\d → headnode. Last heartbeat/,
    /declared datanode-\d dead/,
    /delays re-replication by 5 s/,
    /Shard \d+: 1 record, /,
    /is in sync/,
  ])
    await expect(dialog.getByRole('listitem', { name })).toHaveCount(1);
  await expectReadableLabels(page, 'the diagram', PART.dialog);
  await expectAccessible(page, 'the diagram', PART.dialog);

  await test.step('the keyboard reaches every step’s details, and Escape returns to the button', async () => {
    await steps.first().press('End');
    await expect(steps.last()).toBeFocused();
    await expect(dialog.getByTestId('step-details')).toContainText(/headnode · \d\d:\d\d:\d\d\.\d{3}/);
    await page.keyboard.press('Escape');
    await expect(opener).toBeFocused();
  });
  await test.step('after a respawn, the diagram opens from Events and is saved as SVG', async () => {
    await inspector.panel.getByRole('button', { name: 'Respawn' }).click();
    await topology.expectState(node, 'ready');
    await timeline.open();
    await timeline.region.getByRole('button', { name: `What happened to ${node}?` }).click();
    const { content } = await download(dialog.getByRole('button', { name: 'Save as SVG' }));
    expect(String(content)).toMatch(/^<svg .*rejoined as a new incarnation.*<\/svg>$/s);
  });
});

test('a killed worker’s task is followed to the worker that retries it', async ({ own, openWindow }) => {
  const { panel, api, report } = await own.start({ args: ['--workers', '2', '--datanodes', '0'] });
  const { page, topology } = await openWindow(panel);
  // The task outlasts the test, so it is certain to be in flight at the kill.
  await fetch(`${report.endpoints.master}/submit-task`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ kind: 'work', payload: { serviceMs: 60_000 } }),
  });
  await expect.poll(async () => (await api.tasks())[0]?.assigned_to).toMatch(/^worker/);
  const node = (await api.tasks())[0]?.assigned_to ?? '';
  await topology.node(node).click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'Kill' }).click();
  await topology.expectState(node, 'dead');
  await topology.node(node).click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'What happened?' }).click();
  const other = node === 'worker-1' ? 'worker-2' : 'worker-1';
  await expect(page.getByRole('listitem', { name: `1 task of ${node} requeued` })).toBeVisible();
  await expect(page.getByRole('listitem', { name: `sent to ${other}, attempt 2` })).toBeVisible();
});
