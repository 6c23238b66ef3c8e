import { expect, test } from 'vitest';
import { suggestSize } from './preflight.ts';

const GIBIBYTE = 1_073_741_824;

test.each([
  [8, 16, { workers: 3, datanodes: 4, small: false }],
  [3, 2, { workers: 3, datanodes: 4, small: false }],
  [2, 16, { workers: 3, datanodes: 4, small: false }],
  [1, 1.9, { workers: 3, datanodes: 4, small: false }],
  [8, 1, { workers: 1, datanodes: 3, small: true }],
  [1, 0.5, { workers: 1, datanodes: 3, small: true }],
])('suggests a cluster size for %s cores and %s GiB', (cpus, gibibytes, offer) => {
  expect(suggestSize({ cpus, memoryBytes: gibibytes * GIBIBYTE })).toEqual(offer);
});
