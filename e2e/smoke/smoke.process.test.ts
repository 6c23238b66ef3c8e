import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const smoke = (...args: string[]) =>
  promisify(execFile)(process.execPath, [path.join(import.meta.dirname, 'smoke.ts'), ...args]);

test('the smoke test passes in a clone', async () => {
  expect((await smoke()).stdout).toMatch(/ok +read the record\nok +quit\n$/);
});

test('the smoke test fails for a command that is not Orrery', async () => {
  await expect(smoke('--app', process.execPath)).rejects.toMatchObject({
    code: 1,
    stdout: 'FAILED  start a cluster\n',
  });
});
