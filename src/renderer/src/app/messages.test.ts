import { IntlMessageFormat } from 'intl-messageformat';
import { describe, expect, test } from 'vitest';
import { findingTexts } from '#core/shared/doctor/findings.ts';
import { resilienceTexts } from '#core/compose/resilience/texts/texts.ts';
import { translator } from '#core/shared/texts.ts';
import { messages as clusterMessages } from '../cluster/messages/i18n.ts';
import { messages as composeMessages } from '../compose/messages/i18n.ts';
import { messages, preferredLanguage } from '../shared/messages/i18n.ts';

/** The placeholder names of a message. */
const namesIn = (text: string): string[] => {
  const names = new Set<string>();
  const walk = (elements: ReturnType<IntlMessageFormat['getAst']>): void => {
    for (const element of elements) {
      if ('value' in element && typeof element.value === 'string' && element.type !== 0) names.add(element.value);
      if ('options' in element) for (const option of Object.values(element.options)) walk(option.value);
    }
  };
  walk(new IntlMessageFormat(text).getAst());
  return [...names].sort();
};

const all = Object.entries({ ...resilienceTexts, ...clusterMessages, ...composeMessages });

test('every translation uses the same placeholders as English', () => {
  const strange = all.filter(([, texts]) => new Set(texts.map((text) => namesIn(text).join())).size > 1);
  expect(strange.map(([key]) => key)).toEqual([]);
});

test('no message is empty or has a straight apostrophe, which is an escape character in ICU', () => {
  expect(all.filter(([, texts]) => texts.some((text) => text.trim() === '' || text.includes("'")))).toEqual([]);
});

describe('glossary', () => {
  /**
   * "Copy" as a verb (clipboard, images) and "answer" as a noun (of a lesson's question) are standard, so they are
   * allowed.
   */
  const BANNED = [
    /\b(?:panels?|engines?|mend(?:s|ed)?|time-outs?|look-ups?|under way|pictures?|beats?)\b/i,
    /\bcopies\b|(?:\b(?:a|no|one|any|every|other|the|damaged)|#) copy\b/i,
    /\banswer(?:s|ed)\b|\b(?:not|no|an|each) answer\b/i,
  ];
  /** Placeholder names are not shown. */
  const isBanned = (text: string): boolean => BANNED.some((word) => word.test(text.replaceAll(/\{\w+/g, '{')));

  test('English texts use the standard terms', () => {
    // Texts declared in src/core are shared with the command line.
    const own = all.filter(([key]) => !(key in findingTexts) && !(key in resilienceTexts));
    expect(own.filter(([, [english]]) => isBanned(english)).map(([key]) => key)).toEqual([]);
  });

  test.each(['The panel was restarted.', 'Engine lost', '{count} copies', 'lacks a copy', '{host} does not answer'])(
    'rejects "%s"',
    (text) => expect(isBanned(text)).toBe(true),
  );
});

describe('translate', () => {
  test('fills in placeholders and selects plural forms', () => {
    expect(translator(messages, 'en')('bulk.selected', { count: 1 })).toBe('1 node selected');
    expect(translator(messages, 'fr')('bulk.selected', { count: 3 })).toBe('3 nœuds sélectionnés');
    expect(translator(messages, 'es')('action.select-node', { node: 'worker-1' })).toBe('Seleccionar worker-1');
  });
});

test.each([
  [['de-DE', 'fr-CA', 'en'], 'fr'],
  [['es-MX'], 'es'],
  [['ja'], 'en'],
  [[], 'en'],
])('the preferred languages %j select %s', (preferred, expected) =>
  expect(preferredLanguage(preferred)).toBe(expected),
);
