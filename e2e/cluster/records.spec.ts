/** A record's placement, and reading it after one of its datanodes dies. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, navigate, test } from '../fixtures.ts';

const run = promisify(execFile);

test('a record stays readable when a datanode is killed, and regains its replica after the respawn @quick', async ({
  window,
  shared: { api },
}) => {
  const { record, topology, inspector } = window;
  await record.put('greeting', 'hello, datanodes');
  await expect(record.replicas).toHaveCount(3);
  const replicas = await record.replicas.allInnerTexts();
  expect(await api.get('greeting')).toEqual({ value: 'hello, datanodes', version: '"1"', replicas });

  const [primary = ''] = replicas;
  await record.replicas.first().click();
  await inspector.act('Kill');
  await topology.expectState(primary, 'dead');
  await record.get('greeting', 'hello, datanodes');
  await expect(record.replicas).toHaveCount(2);
  expect(await record.replicas.allInnerTexts()).not.toContain(primary);

  await test.step('write while one of three replicas is down', () => record.put('greeting', 'still here'));
  await inspector.act('Respawn');
  await topology.expectState(primary, 'ready');
  await expect(async () => {
    await record.get('greeting', 'still here');
    expect(await record.replicas.count()).toBe(3);
  }).toPass();
});

test('the Records page lists a record with its replicas, and deletes it', async ({ window, shared: { api } }) => {
  await api.put('fruit/apple', 'red');
  await window.open('Records');
  await expect(window.records.row('fruit/apple')).toBeVisible();
  // Replicas may still move after an earlier test's respawn.
  await expect(async () => {
    const { replicas } = await api.get('fruit/apple');
    expect(await window.records.replicas('fruit/apple').allInnerTexts()).toEqual(replicas);
  }).toPass();
  const listed = (await api.records()).records.map(({ key }) => key);
  await expect(window.records.table.getByRole('row')).toHaveCount(listed.length + 1);

  await window.page.getByRole('button', { name: 'Delete fruit/apple' }).click();
  await expect(window.records.row('fruit/apple')).toBeHidden();
  expect((await api.records()).records.map(({ key }) => key)).not.toContain('fruit/apple');
});

test('an invalid key shows an error, and the copied curl command reads the record @curl', async ({ window }) => {
  const { record } = window;
  const put = record.form.getByRole('button', { name: 'Put' });
  await record.form.getByRole('textbox', { name: 'Key' }).fill('k'.repeat(600));
  await put.click();
  await expect(record.answer).toContainText('The record key is not valid');
  await record.form.getByRole('textbox', { name: 'Key' }).fill('');
  await expect(put).toBeDisabled();

  await record.put('from the shell', 'quotes \' and " too');
  await record.get('from the shell', 'quotes \' and " too');
  await record.copyCurl.click();
  const { stdout } = await run('sh', ['-c', await window.clipboard()]);
  expect(stdout).toMatch(/^HTTP\/1\.1 200 /);
  expect(stdout).toMatch(/^X-Record-Replicas: datanode-/m);
  expect(stdout.slice(stdout.indexOf('\r\n\r\n') + 4)).toBe('quotes \' and " too');
});

test('a record is read, conditionally written, verified, deleted and restored', async ({ window, shared: { api } }) => {
  const { records } = window;
  await window.open('Records');
  await records.create('desk/lamp', '{"on":true}');
  await records.browse('desk/');
  await expect(records.row('desk/lamp')).toBeVisible();
  await expect(records.value).toHaveText('{"on":true}');

  await test.step('a concurrent write causes a version conflict, and nothing is overwritten', async () => {
    await window.page.getByRole('button', { name: 'Edit', exact: true }).click();
    await api.put('desk/lamp', '{"on":false}');
    await records.write();
    await expect(window.page.getByRole('form', { name: 'Edit' })).toContainText('no longer at that version');
    expect(await api.get('desk/lamp')).toMatchObject({ value: '{"on":false}', version: '"2"' });
    await expect(window.page.getByText('Version 2 was written meanwhile')).toBeVisible();
    await records.press('Cancel');
    await expect(records.value).toHaveText('{"on":false}');
  });
  await records.edit('dimmed');
  await expect(records.value).toHaveText('dimmed');
  expect(await api.get('desk/lamp')).toMatchObject({ value: 'dimmed', version: '"3"' });

  await records.verify();
  await expect(records.copies.getByRole('row').filter({ hasText: 'primary' })).toHaveCount(1);

  await records.press('Delete desk/lamp');
  await expect(records.row('desk/lamp')).toBeHidden();
  await expect(window.page.getByText('This record no longer exists.')).toBeVisible();
  await records.press('Undo');
  await expect(records.value).toHaveText('dimmed');
  await expect(records.row('desk/lamp')).toBeVisible();
  expect(await api.get('desk/lamp')).toMatchObject({ value: 'dimmed', version: '"5"' });
});

test('a double click deletes one record, and every deletion can be undone', async ({ window, shared: { api } }) => {
  const { records, page } = window;
  const keys = ['bin/a', 'bin/b', 'bin/c'];
  const stored = async () => (await api.records()).records.map(({ key }) => key).filter((key) => keys.includes(key));
  for (const key of keys) await api.put(key, key);
  await window.open('Records');
  await records.browse('bin/');
  await expect(records.table.getByRole('row')).toHaveCount(4);

  // The second click comes when the next record's bin is under the pointer.
  await page.getByRole('button', { name: 'Delete bin/a' }).click();
  await expect(records.row('bin/a')).toBeHidden();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await records.press('Delete bin/c');
  await expect(records.row('bin/c')).toBeHidden();
  expect(await stored()).toEqual(['bin/b']);

  await records.press('Restore bin/c');
  await records.press('Restore bin/a');
  await expect(records.table.getByRole('row')).toHaveCount(4);
  expect(await stored()).toEqual(keys);
});

test('an unsaved edit outlasts another record and a reload', async ({ window, shared: { api } }) => {
  const { records, page } = window;
  await api.put('draft/a', 'old');
  await api.put('draft/b', 'other');
  await window.open('Records');
  await records.browse('draft/');
  await records.read('draft/a');
  await records.press('Edit');
  const editor = page.getByRole('form', { name: 'Edit' }).getByRole('textbox', { name: 'Value' });
  await editor.fill(' new ');
  await records.read('draft/b');
  await expect(records.value).toHaveText('other');

  await navigate(page, () => page.reload());
  await window.open('Records');
  await records.press('1 unsaved edit');
  await page.getByRole('menuitem', { name: 'draft/a' }).click();
  await records.press('Cancel');
  await expect(records.value).toHaveText('old');
  await records.press('Undo');
  await expect(editor).toHaveValue(' new ');
  await records.write();
  await expect(editor).toBeHidden();
  expect((await api.get('draft/a')).value).toBe(' new ');
});

test('the row and the open record show the replica that replaces a killed one', async ({ window, shared: { api } }) => {
  const { records, inspector, topology } = window;
  await api.put('watched', 'x');
  await window.open('Records');
  await expect(records.state).toContainText('All 64 shards have 3 replicas');
  await records.browse('watched');
  await records.read('watched');
  await records.verify();
  const killed = await records
    .replicas('watched')
    .first()
    .evaluate((chip: HTMLElement) => {
      chip.click();
      return chip.innerText;
    });
  await inspector.act('Kill');
  await expect(records.replicas('watched').filter({ hasText: killed })).toHaveCount(0);
  await expect(records.state).toContainText('All 64 shards have 3 replicas');
  await expect(async () => {
    const { replicas } = await api.get('watched');
    expect(replicas).toHaveLength(3);
    expect(await records.replicas('watched').allInnerTexts()).toEqual(replicas);
    expect(await records.copies.getByRole('button').allInnerTexts()).toEqual(replicas);
  }).toPass();
  await expect(records.verdict).toBeHidden();
  await inspector.act('Respawn');
  await window.open('Topology');
  await topology.expectState(killed, 'ready');
});

test('a dead datanode’s shards become under-replicated and are repaired, with each step explained', async ({
  window,
}) => {
  const { records, inspector, topology } = window;
  await window.open('Records');
  await records.showShards();
  await expect(records.state).toContainText('All 64 shards have 3 replicas');
  await records.shards.getByRole('rowheader', { name: 'datanode-2' }).click();
  await inspector.act('Kill');
  await expect(records.state).toContainText(/[1-9]\d* of 64 shards have fewer than 3 replicas/);
  await expect(records.recovery).toContainText('datanode-2');
  // The fourth datanode takes over the replicas.
  await expect(records.state).toContainText('All 64 shards have 3 replicas');
  const steps = ['datanode-2: termination requested by you', 'declared datanode-2 dead'];
  for (const step of [...steps, /\d+ transfers finished/, /New replicas are in sync for \d+ shards/])
    await expect(records.chain).toContainText(step);
  await expect(records.recovery).toContainText('Last at risk');
  await inspector.act('Respawn');
  await window.open('Topology');
  await topology.expectState('datanode-2', 'ready');
});
