import { expect, test } from 'vitest';
import { chosenBy } from './write-choice.ts';

test.each([
  [[], [], undefined],
  [['POST /a'], [], undefined],
  [['POST /b'], [], 'excluded'],
  [[], ['POST /a'], 'skipped'],
  [[], ['POST /b'], undefined],
  [['POST /a'], ['POST /a'], 'skipped'],
])('POST /a with --write %j and --skip %j', (only, skipped, reason) => {
  const chosen = chosenBy({ only, skipped, isNamed: (pattern, label: string) => pattern === label }, 'POST /a');
  expect(chosen.reason?.text.split('.').at(-1)).toBe(reason);
});
