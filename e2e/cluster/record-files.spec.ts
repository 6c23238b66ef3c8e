/** Record import and export. Browser only: the desktop app uses the system's save dialog. */
import { expect, test } from '../fixtures.ts';

test('an import skips only the invalid row, and an export returns the imported records', async ({
  window,
  shared: { api },
}) => {
  const { records } = window;
  await window.open('Records');
  const rows = [
    'box/a,text/plain,text,"one, ""two"""',
    'box/b,image/png,base64,iVBORw0KGgo=',
    ',text/plain,text,nobody',
  ];
  const results = await records.preview(
    'box.csv',
    Buffer.from(['key,content_type,encoding,value', ...rows].join('\n')),
  );
  await results.getByRole('button', { name: 'Write 2 records' }).click();
  await expect(results.getByText('2 written, 1 rejected, 0 unknown, 0 not sent')).toBeVisible();
  await expect(results.getByRole('row').filter({ hasText: 'it has no key' })).toHaveCount(1);
  await results.getByRole('button', { name: 'Close' }).click();
  expect((await api.get('box/a')).value).toBe('one, "two"');

  await records.browse('box/');
  const csv = (await records.export('CSV, commas')).trimEnd().split('\r\n');
  expect(csv.map((row) => row.split(',1,20')[0])).toEqual([
    '\ufeffkey,content_type,encoding,value,version,updated_at,checksum',
    ...rows.slice(0, 2),
  ]);
  const json = JSON.parse(await records.export('JSON')) as { records: Record<string, unknown>[] };
  expect(json.records).toMatchObject([
    { key: 'box/a', contentType: 'text/plain', value: 'one, "two"', version: 1 },
    { key: 'box/b', contentType: 'image/png', valueBase64: 'iVBORw0KGgo=', version: 1 },
  ]);
});

test('a table from Excel is imported by chosen columns, searched, and exported as filtered', async ({
  window,
  shared: { api },
}) => {
  const { records } = window;
  await window.open('Records');
  const table = 'Nº;Clé;Valeur\r\n1;ville/São Paulo; Brésil \r\n2;ville/zh;Zürich\r\n';
  const dialog = await records.preview('villes.csv', Buffer.from(table, 'latin1'));
  await expect(dialog.getByRole('alert')).toContainText('no columns named key and value');
  await dialog.getByLabel('Key column').selectOption({ label: 'Clé' });
  await dialog.getByLabel('Value column').selectOption({ label: 'Valeur' });
  await dialog.getByLabel('File encoding').selectOption({ label: 'windows-1252' });
  await expect(dialog.getByText('Ignored: Nº')).toBeVisible();
  await dialog.getByRole('button', { name: 'Write 2 records' }).click();
  await expect(dialog.getByText('2 written, 0 rejected')).toBeVisible();
  await dialog.getByRole('button', { name: 'Close' }).click();
  expect((await api.get('ville/São Paulo')).value).toBe(' Brésil ');

  const keys = records.table.getByRole('button', { name: /^ville\// });
  await records.search.fill('SAO');
  await expect(keys).toHaveText(['ville/São Paulo']);
  await records.search.fill('zurich');
  await expect(keys).toHaveText(['ville/zh']);
  const [, ...rows] = (await records.export('CSV, semicolons')).trimEnd().split('\r\n');
  expect(rows).toEqual([expect.stringMatching(/^ville\/zh;"text\/plain; charset=utf-8";text;Zürich;1;/)]);
});

test('an import shows what it skips, and asks before it replaces a newer record', async ({
  window,
  shared: { api },
}) => {
  const { records } = window;
  await window.open('Records');
  const table = Buffer.from('Trees of May\n,size\ntree/oak,31\ntree/elm,25\n');
  const dialog = await records.preview('trees.csv', table);
  await expect(dialog.getByRole('note')).toHaveText('Line 1 is above the header, and is skipped: Trees of May');
  await dialog.getByLabel('Header').selectOption({ label: 'Line 3: tree/oak, 31' });
  await expect(dialog.getByRole('button', { name: 'Write 1 record' })).toBeVisible();
  await dialog.getByLabel('Header').selectOption({ label: 'Line 2: size' });
  await dialog.getByRole('button', { name: 'Write 2 records' }).click();
  await expect(dialog.getByText('2 written, 0 rejected')).toBeVisible();
  await expect(dialog.getByRole('note')).toContainText('Trees of May');
  await dialog.getByRole('button', { name: 'Close' }).click();

  await records.browse('tree/');
  const exported = Buffer.from(await records.export('CSV, commas'));
  await api.put('tree/oak', '32');
  await records.preview('export.csv', exported);
  await dialog.getByRole('button', { name: 'Write 2 records' }).click();
  await expect(dialog.getByText('1 written, 1 kept, 0 rejected')).toBeVisible();
  expect((await api.get('tree/oak')).value).toBe('32');
  await dialog.getByRole('button', { name: 'Replace it' }).dblclick();
  await expect(dialog.getByText('2 written, 0 rejected')).toBeVisible();
  expect(await api.get('tree/oak')).toMatchObject({ value: '31', version: '"3"' });
  await dialog.getByRole('button', { name: 'Close' }).click();

  await records.preview('more.csv', Buffer.from('key,value\ntree/oak,0\ntree/ash,12\n'));
  await dialog.getByLabel('Keep existing records').check();
  await dialog.getByRole('button', { name: 'Write 2 records' }).click();
  await expect(dialog.getByText('1 written, 1 kept, 0 rejected')).toBeVisible();
  await expect(dialog.getByRole('button', { name: 'Replace it' })).toBeHidden();
  expect([(await api.get('tree/oak')).value, (await api.get('tree/ash')).value]).toEqual(['31', '12']);
});
