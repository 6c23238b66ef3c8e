import { expect, test } from 'vitest';
import { differenceRows, valueTextsOf } from './difference-rows.ts';
import { differencesOf } from '../model/differences.ts';
import { Values } from '../model/encode.ts';
import { inserted } from '../experiments.testing.ts';

test.each([
  ['short', 'live: ', ['"live: true"', '"live: false"']],
  ['long', `${'a'.repeat(200)}, slug: post, live: `, ['…, slug: post, live: true"', '…, slug: post, live: false"']],
])('two %s values are shown where they differ', (_, start, shown) => {
  const values = new Values();
  const [expected = [], seen = []] = [true, false].map((end) =>
    values.encode([inserted('pages', { id: 1, content: start + end })]),
  );
  const differences = differencesOf(expected, seen);
  const [row] = differenceRows(differences, 0, Object.fromEntries(valueTextsOf(differences, 0, values)));
  expect([row?.expected, row?.seen].map((one) => one?.values?.['text'])).toEqual(shown);
});
