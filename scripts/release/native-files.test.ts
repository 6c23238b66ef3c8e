import { expect, test } from 'vitest';
import config from '../../build/electron-builder.mjs';

test.each([
  ['linux', 'linux'],
  ['win', 'win32'],
  ['mac', 'darwin'],
] as const)('a package for %s has the SQLite of %s, wherever it is built', (target, platform) => {
  const patterns = config[target].files.flatMap(({ filter }) => filter);
  expect(patterns.filter((pattern) => pattern.endsWith('.node'))).toEqual([
    expect.stringContaining(`/prebuilds/${platform}-`),
  ]);
});
