/**
 * User preferences. The main process stores them through the `settings.*` calls, and localStorage caches them for the
 * first paint.
 */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { setByteUnit, setDecimalSign } from '#core/shared/format.ts';
import { LANGUAGES, type Language } from '#core/shared/texts.ts';
import { preferredLanguage, setLanguage } from '../messages/i18n.ts';

export const THEMES = ['dark', 'light', 'auto'] as const;
type Theme = (typeof THEMES)[number];
export const MOTIONS = ['auto', 'full', 'reduced'] as const;
type Motion = (typeof MOTIONS)[number];

export type Settings = { language: Language; theme: Theme; motion: Motion };

const KEY = 'orrery.settings';

function oneOf<T extends string>(allowed: readonly T[], value: unknown, fallback: T): T {
  return allowed.find((item) => item === value) ?? fallback;
}

/** Parses untrusted values; missing or invalid ones fall back to `base`. */
export function readSettings(values: Record<string, unknown>, base: Settings): Settings {
  return {
    language: oneOf(LANGUAGES, values['language'], base.language),
    theme: oneOf(THEMES, values['theme'], base.theme),
    motion: oneOf(MOTIONS, values['motion'], base.motion),
  };
}

function initial(): Settings {
  const languages = typeof navigator === 'undefined' ? [] : navigator.languages;
  const base: Settings = { language: preferredLanguage(languages), theme: 'auto', motion: 'auto' };
  try {
    const stored: unknown = JSON.parse(globalThis.localStorage.getItem(KEY) ?? '{}');
    return readSettings(stored !== null && typeof stored === 'object' ? { ...stored } : {}, base);
  } catch {
    return base;
  }
}

export const settingsStore = createStore<Settings>(() => initial());

function applyLanguage({ language }: Settings): void {
  setLanguage(language);
  setDecimalSign(language === 'en' ? '.' : ',');
  setByteUnit(language === 'fr' ? 'o' : 'B');
}
applyLanguage(settingsStore.getState());

settingsStore.subscribe((settings) => {
  applyLanguage(settings);
  try {
    globalThis.localStorage.setItem(KEY, JSON.stringify(settings));
  } catch {
    // Ignore the error: localStorage may be unavailable in private browsing, and the main process stores the settings
    // anyway.
  }
});

// Fires in every other window of this browser or application.
globalThis.addEventListener?.('storage', ({ key }) => key === KEY && settingsStore.setState(initial()));

export function useSettings(): Settings {
  return useStore(settingsStore);
}

const reducedMotionQuery = (): MediaQueryList => globalThis.matchMedia('(prefers-reduced-motion: reduce)');

/** Whether animations are on, from the setting and the system's preference. */
function motionAllowed(): boolean {
  const { motion } = settingsStore.getState();
  return motion === 'auto' ? !reducedMotionQuery().matches : motion === 'full';
}

/** Tells `listener` whether animations are on, now and whenever that may have changed. Returns a disposer. */
export function onMotionAllowed(listener: (allowed: boolean) => void): () => void {
  const query = reducedMotionQuery();
  const notify = (): void => listener(motionAllowed());
  query.addEventListener('change', notify);
  const unsubscribe = settingsStore.subscribe(notify);
  notify();
  return () => {
    query.removeEventListener('change', notify);
    unsubscribe();
  };
}
