/** The timeline below every page, which expands into the event list. */
import { expect, test, type Locator, type Page } from '@playwright/test';

export class Timeline {
  readonly region: Locator;
  readonly #toggle: Locator;
  readonly #filter: Locator;

  constructor(page: Page) {
    this.region = page.getByRole('region', { name: 'Timeline' });
    this.#toggle = this.region.getByRole('button', { name: 'Events', exact: true });
    this.#filter = this.region.getByRole('textbox', { name: 'Filter events' });
  }

  open(): Promise<void> {
    return test.step('open the list of events', async () => {
      if ((await this.#toggle.getAttribute('aria-expanded')) !== 'true') await this.#toggle.click();
      await expect(this.#filter).toBeVisible();
    });
  }

  /** The visible rows that contain `text`, newest first; their consequences are collapsed. */
  events(text: string | RegExp): Locator {
    return this.region.getByRole('table', { name: 'Events' }).getByRole('row').filter({ hasText: text });
  }

  /** Finds an event, including among the consequences of another. */
  expectEvent(text: string): Promise<void> {
    return test.step(`the events have: ${text}`, async () => {
      await this.#filter.fill(text);
      await expect(this.events(text).first()).toBeVisible();
      await this.#filter.fill('');
    });
  }
}
