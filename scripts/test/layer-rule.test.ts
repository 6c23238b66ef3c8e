import { expect, test } from 'vitest';
import { importsUpwards } from './layer-rule.ts';

const RESILIENCE = 'src/core/compose/resilience';

test.each([
  [`${RESILIENCE}/facts/a.ts`, '../claims/b.ts', true],
  [`${RESILIENCE}/facts/a.ts`, '#core/compose/resilience/result/b.ts', true],
  [`${RESILIENCE}/a.ts`, './recording/b.ts', true],
  [`${RESILIENCE}/runner/a.ts`, '../unlisted/b.ts', true],
  ['containers/cluster/master/queue/a.ts', '../api/b.ts', true],
  [`${RESILIENCE}/claims/a.ts`, '../facts/b.ts', false],
  [`${RESILIENCE}/claims/a.ts`, './b.ts', false],
  [`${RESILIENCE}/a.ts`, 'zod', false],
  ['src/main/compose/a.ts', '#core/compose/resilience/runner/b.ts', false],
])('%s imports %s: upwards is %s', (importer, specifier, expected) => {
  expect(importsUpwards(importer, specifier)).toBe(expected);
});
