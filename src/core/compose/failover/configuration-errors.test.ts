import { expect, test } from 'vitest';
import { crashRiskOf, loginErrorOf } from './configuration-errors.ts';

test.each<[restartsEmpty: boolean, restart: string, tmpfs: string[], setting: string | undefined]>([
  [true, 'always', [], 'appendonly'],
  [true, 'on-failure', [], 'appendonly'],
  [true, 'no', [], undefined],
  [false, 'always', [], undefined],
  [false, 'always', ['/data'], 'dir'],
  [false, 'always', ['/run', '/dat'], undefined],
])('restarts empty: %s, restart: %s, tmpfs: %j', (restartsEmpty, restart, tmpfs, setting) => {
  expect(crashRiskOf({ restartsEmpty, dataFolder: '/data' }, { restart, tmpfs })?.setting).toBe(setting);
});

test('a rejected masterauth names both members', () => {
  const error = loginErrorOf({ rejectedLogins: [{ node: 'a', by: 'b', isMissing: false }] });
  expect(error?.text).toContain('masterauth is wrong on a, so a cannot replicate from b');
  expect(loginErrorOf({ rejectedLogins: [] })).toBeNull();
});
