/** The Records page. */
import { expect, test, type Locator, type Page } from '@playwright/test';
import { download } from '../support/download.ts';

export class RecordsPage {
  readonly table: Locator;
  readonly prefix: Locator;
  readonly search: Locator;
  readonly value: Locator;
  readonly copies: Locator;
  readonly verdict: Locator;
  /** The replication status of the shards. */
  readonly state: Locator;
  readonly recovery: Locator;
  readonly chain: Locator;
  readonly shards: Locator;
  readonly #page: Page;

  constructor(page: Page) {
    this.#page = page;
    const main = page.getByRole('main');
    this.table = page.getByRole('table', { name: 'Stored records' });
    this.prefix = main.getByRole('textbox', { name: 'Prefix' });
    this.search = main.getByRole('textbox', { name: 'Search keys and values' });
    this.value = page.getByTestId('record-value');
    this.copies = page.getByRole('table', { name: 'Replicas', exact: true });
    this.verdict = page.getByRole('status').filter({ hasText: 'replicas are healthy' });
    this.state = main.getByRole('status').filter({ hasText: /Linearizable/ });
    this.recovery = page.getByRole('region', { name: 'Recovery' });
    this.chain = page.getByRole('list', { name: 'Chain of events' }).first();
    this.shards = page.getByRole('grid', { name: /^Shards by datanode/ });
  }

  row(key: string): Locator {
    return this.table.getByRole('row').filter({ has: this.#page.getByRole('button', { name: key, exact: true }) });
  }

  replicas(key: string): Locator {
    return this.row(key).getByRole('group', { name: 'Replicas' }).getByRole('button');
  }

  /** Shows the records under a prefix. */
  browse(prefix: string): Promise<void> {
    return test.step(`browse ${prefix}`, () => this.prefix.fill(prefix));
  }

  read(key: string): Promise<void> {
    return test.step(`read ${key}`, () => this.row(key).getByRole('button', { name: key, exact: true }).click());
  }

  /** Overwrites the value of the displayed record. */
  edit(value: string): Promise<void> {
    return test.step('edit', async () => {
      await this.#page.getByRole('button', { name: 'Edit', exact: true }).click();
      await this.#form('Edit').getByRole('textbox', { name: 'Value' }).fill(value);
      await this.write();
    });
  }

  write(): Promise<void> {
    return this.#page.getByRole('button', { name: 'Write', exact: true }).click();
  }

  create(key: string, value: string): Promise<void> {
    return test.step(`create ${key}`, async () => {
      await this.#page.getByRole('button', { name: 'New record' }).click();
      const form = this.#form('New record');
      await form.getByRole('textbox', { name: 'Key' }).fill(key);
      await form.getByRole('textbox', { name: 'Value' }).fill(value);
      await this.write();
    });
  }

  press(name: string): Promise<void> {
    return this.#page.getByRole('button', { name, exact: true }).click();
  }

  /** Verifies the open record. A replica that moves meanwhile voids the result, so that is tried again. */
  verify(): Promise<void> {
    const button = this.#page.getByRole('button', { name: 'Verify now', exact: true });
    return expect(async () => {
      await button.click();
      await expect(button).toBeEnabled();
      expect(await this.verdict.allInnerTexts()).toEqual([expect.stringContaining('All 3 replicas are healthy')]);
      expect(await this.copies.getByText('healthy').count()).toBe(3);
    }).toPass();
  }

  showShards(): Promise<void> {
    return this.#page.getByText('Shards and repair').click();
  }

  /** Chooses a file to import, and returns the dialog with its preview. */
  preview(name: string, buffer: Buffer): Promise<Locator> {
    return test.step(`preview ${name}`, async () => {
      await this.press('Import');
      const dialog = this.#page.getByRole('dialog', { name: 'Import records' });
      await dialog.locator('input[type=file]').setInputFiles({ name, mimeType: 'text/plain', buffer });
      return dialog;
    });
  }

  /** Exports the records that match the list's filter, and returns the text of the saved file. */
  export(format: 'CSV, commas' | 'CSV, semicolons' | 'JSON'): Promise<string> {
    return test.step(`export as ${format}`, async () => {
      await this.press('Export');
      const dialog = this.#page.getByRole('dialog', { name: 'Export records' });
      await dialog.getByText(format, { exact: true }).click();
      const text = String((await download(dialog.getByRole('button', { name: 'Export' }))).content);
      await dialog.getByRole('button', { name: 'Close' }).click();
      return text;
    });
  }

  #form(name: string): Locator {
    return this.#page.getByRole('form', { name });
  }
}
