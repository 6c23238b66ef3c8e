/** The texts that both halves use, merged from one file per subject, and the window's current language. */
import { findingTexts } from '#core/shared/doctor/findings.ts';
import { LANGUAGES, translator, type Language, type Text, type Translate } from '#core/shared/texts.ts';
import { cluster } from './cluster.ts';
import { demoTraffic } from './demo-traffic.ts';
import { elastic } from './elastic.ts';
import { events } from './events.ts';
import { faults } from './faults.ts';
import { fields } from './fields.ts';
import { frame } from './frame.ts';
import { heartbeats } from './heartbeats.ts';
import { kubernetes } from './kubernetes.ts';
import { latency } from './latency.ts';
import { loadOutcome } from './load-outcome.ts';
import { load } from './load.ts';
import { sweep } from './sweep.ts';
import { projects } from './projects.ts';
import { repairs } from './repairs.ts';
import { scenarios } from './scenarios.ts';
import { sequence } from './sequence.ts';
import { settings } from './settings.ts';
import { tasks } from './tasks.ts';
import { topology } from './topology.ts';

/** The native name of each language, for the language selector. */
export const LANGUAGE_NAMES: Record<Language, string> = { en: 'English', fr: 'Français', es: 'Español' };

/** Texts by key, in the order of LANGUAGES. */
export type Messages = Record<string, Text>;

export const messages = {
  ...cluster,
  ...demoTraffic,
  ...elastic,
  ...events,
  ...faults,
  ...fields,
  ...findingTexts,
  ...frame,
  ...heartbeats,
  ...kubernetes,
  ...latency,
  ...load,
  ...loadOutcome,
  ...sweep,
  ...projects,
  ...repairs,
  ...scenarios,
  ...sequence,
  ...settings,
  ...tasks,
  ...topology,
};

export type MessageKey = keyof typeof messages;

/** The first supported language among the browser's preferences. */
export function preferredLanguage(preferred: readonly string[]): Language {
  for (const tag of preferred) {
    const found = LANGUAGES.find((language) => tag.toLowerCase().startsWith(language));
    if (found) return found;
  }
  return 'en';
}

let current: Language = 'en';
let translate = translator(messages, current);

export const currentLanguage = (): Language => current;

/** Sets the current language. Text that is already rendered changes only when App remounts the tree. */
export function setLanguage(language: Language): void {
  current = language;
  translate = translator(messages, language);
}

/** Returns a function that translates a text, or a key of `catalogue`, into the current language. */
export const translatorOf =
  <Key extends string>(catalogue: Record<Key, Text>): Translate<Key | Text> =>
  (message, values) =>
    translate(typeof message === 'string' ? catalogue[message] : message, values);

export const t = translatorOf(messages);
