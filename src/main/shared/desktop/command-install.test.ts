import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { commandTarget, installCommand, installCommandLine, type Installation } from './command-install.ts';

const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-command-'));
afterAll(() => rmSync(folder, { recursive: true }));

const PACKAGE: Installation = {
  platform: 'linux',
  isPackaged: true,
  executable: '/exe',
  appImage: undefined,
  userFolder: '/u',
};

test.each<[string, Partial<Installation>, object | null]>([
  ['macOS', { platform: 'darwin' }, { file: '/usr/local/bin/orrery', program: '/exe', mayElevate: true }],
  [
    'an AppImage',
    { appImage: '/o.AppImage' },
    { file: path.join('/u/.local/bin/orrery'), program: '/o.AppImage', mayElevate: false },
  ],
  ['a .deb', {}, null],
  ['Windows', { platform: 'win32' }, null],
  ['a clone', { platform: 'darwin', isPackaged: false }, null],
])('the target for %s', (_, installation, target) => {
  expect(commandTarget({ ...PACKAGE, ...installation })).toEqual(target);
});

test.each([
  '/Volumes/Orrery 0.1.0/Orrery.app/Contents/MacOS/orrery',
  '/private/var/folders/x/AppTranslocation/1/d/Orrery.app/Contents/MacOS/orrery',
])('rejects the temporary location %s', async (program) => {
  expect(await installCommand({ file: path.join(folder, 'none'), program, mayElevate: false })).toBe('transient');
});

describe.skipIf(process.platform === 'win32')('the script', () => {
  const program = path.join(folder, "Ada's $HOME 100%.AppImage");
  writeFileSync(program, '#!/bin/sh\nprintf "[%s]" "$@"\n', { mode: 0o755 });
  const targetAt = (name: string) => ({ file: path.join(folder, name), program, mayElevate: false });

  test('passes -- and then every argument unchanged, also when an administrator installed it', async () => {
    const [own, elevated] = [targetAt('own bin/orrery'), targetAt('system bin/orrery')];
    expect([await installCommand(own), await installCommand(own)]).toEqual(['installed', 'installed']);
    execFileSync('/bin/sh', ['-c', installCommandLine(elevated)]);
    for (const { file } of [own, elevated])
      expect(execFileSync(file, ['records', 'a b', '--type=x'], { encoding: 'utf8' })).toBe(
        '[--][records][a b][--type=x]',
      );
  });

  test("does not overwrite another program's file or link", async () => {
    const [file, link] = [targetAt('file'), targetAt('link')];
    writeFileSync(file.file, 'theirs');
    symlinkSync(path.join(folder, 'absent'), link.file);
    expect([await installCommand(file), await installCommand(link)]).toEqual(['taken', 'taken']);
    expect(readFileSync(file.file, 'utf8')).toBe('theirs');
  });
});
