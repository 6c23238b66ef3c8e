import { expect, test } from 'vitest';
import { translator } from './texts.ts';

test('shows an unknown key with its values', () => {
  const french = translator<string>({ known: ['{name} fails', '{name} échoue', '{name} falla'] }, 'fr');
  expect(['known', 'newer', 'constructor'].map((key) => french(key, { name: 'db' }))).toEqual([
    'db échoue',
    'newer db',
    'constructor db',
  ]);
});
