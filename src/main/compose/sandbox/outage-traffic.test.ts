import { expect, test } from 'vitest';
import { learnedLabelOf } from './outage-traffic.ts';

const LABELS = ['POST web:80/repos/ada/site/issues', 'PUT web:80/issues/7.json', 'POST web:80/posts/import'];

test.each([
  ['POST web:80/repos/*/*/issues', LABELS[0]],
  ['PUT web:80/issues/*', LABELS[1]],
  ['POST web:80/posts/*', undefined],
  ['POST web:80/repos/*/*/labels', undefined],
])('the row %s has the learned label %s', (row, label) => {
  expect(learnedLabelOf(row, LABELS, [row, 'POST web:80/posts/import'])).toBe(label);
});
