/** Localisation for the window, the desktop menus, reports and the command line. */
import { IntlMessageFormat } from 'intl-messageformat';

export const LANGUAGES = ['en', 'fr', 'es'] as const;
export type Language = (typeof LANGUAGES)[number];

/** A template in ICU message syntax (`{name}`, plurals), once per language. */
export type Text = readonly [en: string, fr: string, es: string];
export type MessageValues = Record<string, string | number>;

/** A catalogue key (`text`) with its values, translated only when displayed. This shape is stored and sent as JSON. */
export type Message<Key extends string> = { text: Key; values?: MessageValues };

/** A function that renders a text or a catalogue key in one fixed language. */
export type Translate<Source = Text> = (source: Source, values?: MessageValues) => string;

const compiled = new Map<string, IntlMessageFormat>();

/** Unused values are ignored; a missing value throws. */
function translate(language: Language, text: Text, values?: MessageValues): string {
  const template = text[LANGUAGES.indexOf(language)] ?? text[0];
  if (!template.includes('{')) return template;
  const id = `${language}:${template}`;
  let format = compiled.get(id);
  if (!format) {
    format = new IntlMessageFormat(template, language);
    compiled.set(id, format);
  }
  return String(format.format(values));
}

/**
 * Returns a translate function for one language. The function accepts a key of `catalogue` or a `Text`. A file from another
 * release may hold an unknown key, which is shown as it is, with its values.
 */
export const translator =
  <Key extends string>(catalogue: Record<Key, Text>, language: Language): Translate<Key | Text> =>
  (source, values) => {
    if (typeof source !== 'string') return translate(language, source, values);
    if (Object.hasOwn(catalogue, source)) return translate(language, catalogue[source], values);
    return [source, ...Object.values(values ?? {})].join(' ');
  };

/** Renders a text in English, the only language of the command line and of exported files. */
export const inEnglish: Translate = (text, values) => translate('en', text, values);
