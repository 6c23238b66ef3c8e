/** File operations under simulated Windows semantics. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { writeAtomic, writeAtomicSync } from './atomic-write.ts';
import { nodeDisk } from '../cluster/kit/log/disk.ts';
import { pretendPlatform } from './platform.testing.ts';
import { retryWhileLocked } from './platform.ts';

let folder = '';
let file = '';
beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'orrery-platform-'));
  file = path.join(folder, 'state.json');
  fs.writeFileSync(file, 'old');
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  fs.rmSync(folder, { recursive: true });
});

const failure = (code: string): Error => Object.assign(new Error(code), { code });
const contents = (): string[] => fs.readdirSync(folder).map((name) => fs.readFileSync(path.join(folder, name), 'utf8'));

/** The next rename of either kind fails, as it does on Windows while the target is open. */
function lockOnce(): void {
  vi.spyOn(fs.promises, 'rename').mockRejectedValueOnce(failure('EPERM'));
  vi.spyOn(fs, 'renameSync').mockImplementationOnce(() => {
    throw failure('EPERM');
  });
  syncBuiltinESMExports();
}

const writers = {
  writeAtomic: () => writeAtomic(file, (temporary) => temporary.writeFile('new')),
  writeAtomicSync: async () => writeAtomicSync(file, 'new', 0o600),
};

test.each(Object.entries(writers))('%s waits on Windows for a reader to close the file', async (_, write) => {
  pretendPlatform('win32');
  lockOnce();
  await write();
  expect(contents()).toEqual(['new']);
});

test.each(Object.entries(writers))('%s reports EPERM elsewhere, and leaves only the old file', async (_, write) => {
  pretendPlatform('linux');
  lockOnce();
  await expect(write()).rejects.toMatchObject({ code: 'EPERM' });
  expect(contents()).toEqual(['old']);
});

test('concurrent writers do not mix their content', async () => {
  const write = (text: string) =>
    writeAtomic(file, async (temporary) => {
      for (const letter of text) await temporary.writeFile(letter);
    });
  await Promise.all([write('aaaaaaaa'), write('bbb')]);
  expect(contents()).toEqual([expect.stringMatching(/^(a{8}|b{3})$/)]);
});

test('a file that stays locked fails after the retries, and other errors fail at once', async () => {
  pretendPlatform('win32');
  const missing = vi.fn<() => Promise<void>>(() => Promise.reject(failure('ENOENT')));
  await expect(retryWhileLocked(missing)).rejects.toMatchObject({ code: 'ENOENT' });
  expect(missing).toHaveBeenCalledOnce();

  vi.useFakeTimers();
  const outcome = retryWhileLocked(() => Promise.reject(failure('EBUSY'))).catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  expect(await outcome).toMatchObject({ code: 'EBUSY' });
});

test('a failed folder sync is ignored on Windows, and is an error elsewhere', async () => {
  const { open } = fs.promises;
  vi.spyOn(fs.promises, 'open').mockImplementation(async (name, ...rest) => {
    const handle = await open(name, ...rest);
    return name === folder ? Object.assign(handle, { sync: () => Promise.reject(failure('EPERM')) }) : handle;
  });
  syncBuiltinESMExports();
  pretendPlatform('win32');
  await nodeDisk.writeWhole(file, [Buffer.from('new')]);
  expect(contents()).toEqual(['new']);
  pretendPlatform('linux');
  await expect(nodeDisk.syncFolder(folder)).rejects.toMatchObject({ code: 'EPERM' });
});
