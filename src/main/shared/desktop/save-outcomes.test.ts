import { expect, test } from 'vitest';
import { SaveOutcomes } from './save-outcomes.ts';

test("tracks each file's outcome separately", async () => {
  const outcomes = new SaveOutcomes();
  const [first, second] = [outcomes.isSaved('blob:1'), outcomes.isSaved('blob:2')];
  outcomes.end('blob:3', true);
  outcomes.end('blob:2', true);
  outcomes.end('blob:1', false);
  expect(await Promise.all([first, second])).toEqual([false, true]);
});

test('keeps the outcome of a download that ends before the window asks for it', async () => {
  const outcomes = new SaveOutcomes();
  outcomes.end('blob:1', false);
  outcomes.end('blob:2', true);
  expect(await Promise.all([outcomes.isSaved('blob:1'), outcomes.isSaved('blob:2')])).toEqual([false, true]);
});
