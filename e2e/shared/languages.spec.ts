/** Switching the window's language. */
import { expect, test } from '../fixtures.ts';
import { PAGE_NAMES } from '../pages/orrery-window.ts';

const PAGES = {
  en: PAGE_NAMES.join(' '),
  fr: 'Topologie Battements Latence Journaux Charge Résilience Autoscaling Tâches Données Météo Scénarios Cours Réglages',
  es: 'Topología Latidos Latencia Logs Carga Resiliencia Escalado Tareas Registros Clima Escenarios Cursos Ajustes',
};

test('switching between English, French and Spanish applies at once and persists', async ({
  window: { page, settings },
  openWindow,
  shared: { panel },
}) => {
  const links = page.getByRole('navigation').locator('a[href^="#"]');
  await links.last().click();
  for (const language of ['en', 'es', 'fr'] as const) {
    await settings.choose(language);
    expect((await links.allInnerTexts()).map((text) => text.trim()).join(' ')).toBe(PAGES[language]);
    await expect(page.locator('#language'), 'the keyboard stays where it was').toBeFocused();
  }

  await test.step('another open window follows', async () => {
    const stored = () => page.evaluate(() => localStorage.getItem('orrery.settings') ?? '');
    const french = await stored();
    // A frame has the window's storage, and so writes to it as another window does.
    const write = (value: string) =>
      page.evaluate((text) => {
        const frame = document.body.appendChild(document.createElement('iframe'));
        frame.contentWindow?.localStorage.setItem('orrery.settings', text);
        frame.remove();
      }, value);
    await write(french.replace('"fr"', '"es"'));
    await expect(page.locator('html')).toHaveAttribute('lang', 'es');
    await settings.choose('fr');
  });

  await test.step('a browser without stored settings gets the language from the panel', async () => {
    await page.evaluate(() => localStorage.removeItem('orrery.settings'));
    const next = await openWindow(panel);
    await expect(next.page.locator('html')).toHaveAttribute('lang', 'fr');
    await next.page.getByRole('navigation').locator('a[href="#/settings"]').click();
    await next.settings.choose('en');
  });
  // The next test reuses this window.
  await settings.choose('en');
});
