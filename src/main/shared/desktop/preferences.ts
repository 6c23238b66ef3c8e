/** Menus, tray and native dialogs follow the language and the theme that are set in the window. */
import { app, nativeTheme } from 'electron';
import type { Handlers } from '#contract/contract.ts';
import { desktopTranslator, type DesktopTranslate } from './desktop-texts.ts';

const THEMES: Readonly<Record<string, typeof nativeTheme.themeSource>> = { light: 'light', dark: 'dark' };

export type Preferences = {
  translate: DesktopTranslate;
  /** The panel's handlers, wrapped so that writing a setting applies the theme and language immediately. */
  handlers: Handlers;
  /** Calls `listener` after every change of the language. */
  onLanguage(listener: () => void): void;
};

export async function followPreferences(handlers: Handlers): Promise<Preferences> {
  const listeners: (() => void)[] = [];
  let language: unknown;
  let translate = desktopTranslator(undefined, app.getLocale());
  const apply = async (): Promise<void> => {
    const settings = await handlers['settings.read'](undefined);
    nativeTheme.themeSource = THEMES[String(settings['theme'])] ?? 'system';
    if (settings['language'] === language) return;
    language = settings['language'];
    translate = desktopTranslator(language, app.getLocale());
    for (const listener of listeners) listener();
  };
  await apply();
  return {
    translate: (key, values) => translate(key, values),
    onLanguage: (listener) => void listeners.push(listener),
    handlers: {
      ...handlers,
      async 'settings.write'(...args) {
        const written = await handlers['settings.write'](...args);
        await apply();
        return written;
      },
    },
  };
}
