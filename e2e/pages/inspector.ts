/** The inspector of the selection, on the right of every page. */
import { test, type Locator, type Page } from '@playwright/test';

export class Inspector {
  readonly panel: Locator;

  constructor(page: Page) {
    this.panel = page.getByRole('complementary', { name: 'Selection' });
  }

  /** Opens a tab. It stays open when the selection changes. */
  open(tab: 'Overview' | 'Logs' | 'Faults'): Promise<void> {
    return test.step(`open the tab ${tab}`, () => this.panel.getByRole('tab', { name: tab }).click());
  }

  /** One of the actions in the Faults tab. */
  action(name: string): Locator {
    return this.panel.getByRole('group', { name: 'Actions' }).getByRole('button', { name, exact: true });
  }

  act(name: string): Promise<void> {
    return test.step(`press ${name}`, async () => {
      await this.open('Faults');
      await this.action(name).click();
    });
  }

  /** Applies to every later fault, including those from the context menu. */
  chooseFaultDuration(duration: string): Promise<void> {
    return test.step(`faults last ${duration}`, async () => {
      await this.open('Faults');
      await this.panel.getByRole('combobox', { name: 'Fault duration' }).click();
      await this.panel.page().getByRole('option', { name: duration, exact: true }).click();
    });
  }

  /** The value of the field with this label. */
  fact(name: string): Locator {
    return this.panel
      .getByRole('term')
      .filter({ hasText: new RegExp(`^${name}$`) })
      .locator('+ dd');
  }

  log(node: string): Locator {
    return this.panel.getByRole('log', { name: `Log of ${node}`, exact: true });
  }

  close(): Promise<void> {
    return test.step('close the inspector', () =>
      this.panel.getByRole('button', { name: 'Close the inspector' }).click());
  }
}
