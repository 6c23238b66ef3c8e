import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { exampleFolder, exampleNames, examplePath } from './examples.ts';

const clone = path.resolve(import.meta.dirname, '../../../../examples');
const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-examples-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('the examples are the folders with a Compose file', () => {
  expect(exampleNames()).toEqual(expect.arrayContaining(['balancer', 'headnode', 'shop']));
  expect(exampleNames()).not.toContain('scenarios');
  expect(() => exampleFolder('..', folder)).toThrow('does not exist');
});

test.each(['resources/app.asar', 'lib/node_modules/orrery'])('installed in %s, an example is copied once', (place) => {
  const shipped = path.join(folder, place, 'examples');
  const home = mkdtempSync(path.join(folder, 'home-'));
  cpSync(clone, shipped, { recursive: true });
  const copy = path.join(home, 'examples', 'shop');
  expect(examplePath('examples/shop', home, shipped)).toBe(copy);
  expect(readFileSync(path.join(copy, 'web.mjs'))).toEqual(readFileSync(path.join(clone, 'shop/web.mjs')));
  expect(statSync(path.join(copy, 'web.mjs')).mode & 0o044).toBe(0o044);
  writeFileSync(path.join(copy, 'web.mjs'), 'edited');
  expect(readFileSync(path.join(exampleFolder('shop', home, shipped), 'web.mjs'), 'utf8')).toBe('edited');
});

test.each([
  ['examples/shop', path.join(clone, 'shop')],
  ['./examples/shop/', path.join(clone, 'shop')],
  ['.\\examples\\shop\\compose.yaml', path.join(clone, 'shop/compose.yaml')],
  ['examples/none', null],
  ['mine/examples/shop', null],
  ['shop', null],
])('in a clone, %s resolves to %s', (typed, expected) => {
  expect(examplePath(typed, folder)).toBe(expected);
});
