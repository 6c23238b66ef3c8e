import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { placeLibraries, planOfflineBase, type OfflineBase } from './docker-base.ts';

let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'orrery-base-'));
  await mkdir(path.join(folder, 'etc'));
  await mkdir(path.join(folder, 'bin'));
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true, force: true });
});

/** Installs a fake `ldd`. As with the real one, a library in LD_LIBRARY_PATH shadows the system's. */
async function standInLdd(): Promise<void> {
  const file = path.join(folder, 'bin/ldd');
  const script = `#!/bin/sh
[ "$1" = "${folder}/node" ] || exit 1
echo "\tlibstdc++.so.6 => \${LD_LIBRARY_PATH:-${folder}}/libstdc++.so.6 (0x00007f)"
`;
  await writeFile(file, script);
  await chmod(file, 0o755);
  vi.stubEnv('PATH', `${folder}/bin:${process.env['PATH']}`);
}

const plan = () =>
  planOfflineBase({
    nodeBinary: path.join(folder, 'node'),
    etcFolder: path.join(folder, 'etc'),
    cacheFolder: path.join(folder, 'cache'),
    withoutShell: true,
  });
const librariesOf = (base: OfflineBase | string): string[] =>
  typeof base === 'string'
    ? [base]
    : base.entries.flatMap((entry) => (entry.kind === 'file' && entry.source.includes('.so') ? [entry.source] : []));

test.runIf(process.platform === 'linux')('takes the system’s libraries, not those of LD_LIBRARY_PATH', async () => {
  await standInLdd();
  await mkdir(path.join(folder, 'conda'));
  for (const name of ['node', 'libstdc++.so.6', 'conda/libstdc++.so.6']) await writeFile(path.join(folder, name), name);
  vi.stubEnv('LD_LIBRARY_PATH', path.join(folder, 'conda'));
  expect(librariesOf(await plan())).toEqual([path.join(folder, 'libstdc++.so.6')]);
});

test.runIf(process.platform === 'linux')('the hash depends on the file contents and tracks changes', async () => {
  await standInLdd();
  const library = path.join(folder, 'libstdc++.so.6');
  const hashWith = async (content: string) => {
    await writeFile(library, content);
    const base = await plan();
    return typeof base === 'string' ? base : base.hash;
  };
  await writeFile(path.join(folder, 'node'), 'node');
  const [old, changed, again] = [await hashWith('old'), await hashWith('changed'), await hashWith('old')];
  expect(old).toMatch(/^[0-9a-f]{64}$/);
  expect(changed).not.toBe(old);
  expect(again).toBe(old);
});

test("places libraries next to the C library, where the image's loader finds them", () => {
  const placed = placeLibraries([
    '/lib/x86_64-linux-gnu/libc.so.6',
    '/lib64/ld-linux-x86-64.so.2',
    '/opt/conda/lib/libz.so.1',
  ]);
  expect([...placed]).toEqual([
    ['lib/x86_64-linux-gnu/libc.so.6', '/lib/x86_64-linux-gnu/libc.so.6'],
    ['lib64/ld-linux-x86-64.so.2', '/lib64/ld-linux-x86-64.so.2'],
    ['lib/x86_64-linux-gnu/libz.so.1', '/opt/conda/lib/libz.so.1'],
  ]);
});
