import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { isWindows } from '#containers/shared/platform.ts';
import { typedPath } from './typed-path.ts';

test.each([
  [' ~/shop ', path.normalize('/home/ada/shop')],
  ['~', path.normalize('/home/ada')],
  ['"/srv/my shop"', '/srv/my shop'],
  [pathToFileURL('/srv/my shop/compose.yaml').href, path.resolve('/srv/my shop/compose.yaml')],
  ['file://other/srv', isWindows() ? String.raw`\\other\srv` : 'file://other/srv'],
  ['~ada/shop', '~ada/shop'],
  ["shop's", "shop's"],
])('%s resolves to %s', (typed, expected) => {
  expect(typedPath(typed, '/home/ada')).toBe(expected);
});
