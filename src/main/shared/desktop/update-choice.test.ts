import { expect, test } from 'vitest';
import { isWorthOffering, lineOf, readUpdateSettings } from './update-choice.ts';

const anything = readUpdateSettings({});

test.each([
  ['1.2.3', '1.2.4', true],
  ['1.2.3', '1.10.0', true],
  ['1.2.3', '2.0.0', true],
  ['1.2.3', '1.2.3', false],
  ['1.2.3', '1.1.9', false],
  ['1.2.3', '1.3.0-beta.1', false],
  ['1.2.3', 'latest', false],
])('running %s, offers %s: %s', (current, offered, told) => {
  expect(isWorthOffering(anything, current, offered)).toBe(told);
});

test('respects a pinned release line and the off mode', () => {
  expect(isWorthOffering({ ...anything, line: lineOf('1.2.3') }, '1.2.3', '1.3.0')).toBe(false);
  expect(isWorthOffering({ ...anything, line: '1.2' }, '1.2.3', '1.2.9')).toBe(true);
  expect(isWorthOffering({ ...anything, mode: 'off' }, '1.2.3', '2.0.0')).toBe(false);
});

test('a skipped version is not announced, but its successor is', () => {
  const settings = readUpdateSettings({ 'updates.skipped': '1.3.0' });
  expect(isWorthOffering(settings, '1.2.3', '1.3.0')).toBe(false);
  expect(isWorthOffering(settings, '1.2.3', '1.3.1')).toBe(true);
});

test('invalid settings fall back to the defaults', () => {
  expect(anything).toEqual({ mode: 'notify', line: null, skipped: null });
  expect(readUpdateSettings({ 'updates.mode': 'force', 'updates.line': '1.x' })).toEqual(anything);
  expect(readUpdateSettings({ 'updates.mode': 'off', 'updates.line': '1.0' })).toEqual({
    mode: 'off',
    line: '1.0',
    skipped: null,
  });
});
