import fs from 'node:fs';
import path from 'node:path';
import fc from 'fast-check';
import koffi from 'koffi';
import { expect, onTestFinished, vi } from 'vitest';
import { makeVolume, test } from './volumes.testing.ts';

function write(folder: string, name: string, text = name): void {
  fs.mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
  fs.writeFileSync(path.join(folder, name), text);
}

const listOf = (folder: string) =>
  fs
    .readdirSync(folder, { recursive: true, withFileTypes: true })
    .map((one) => path.join(one.parentPath, one.name))
    .toSorted()
    .map((file) => [file, fs.statSync(file).isFile() && fs.readFileSync(file, 'utf8')]);

test('each changed file is a row, in a table that leaves out generated folders', async () => {
  const { folder, track } = makeVolume();
  for (const name of ['notes.txt', 'old.txt', 'same.txt']) write(folder, name);
  const { volumes } = await track();
  write(folder, 'notes.txt', 'edited');
  write(folder, 'same.txt');
  write(folder, 'uploads/2027/ab/résumé.pdf');
  fs.rmSync(path.join(folder, 'old.txt'));
  const rows = volumes.changes().map(({ table, before, after }) => [table, before?.['path'], after?.['path']]);
  expect(rows.toSorted()).toEqual([
    ['/data', '/data/notes.txt', '/data/notes.txt'],
    ['/data', '/data/old.txt', undefined],
    ['/data/uploads', undefined, '/data/uploads/2027/ab/résumé.pdf'],
  ]);
  expect(
    volumes
      .steps()
      .map(({ command }) => command)
      .toSorted(),
  ).toEqual(['WRITE /data', 'WRITE /data/uploads']);
});

test('a restore returns to any saved state, whatever was written, moved or removed', async () => {
  const name = fc.array(fc.constantFrom('a', 'b'), { minLength: 1, maxLength: 3 }).map((parts) => parts.join('/'));
  const step = fc.tuple(
    fc.constantFrom('write', 'write', 'remove', 'move', 'save', 'restore', 'look'),
    name,
    name,
    fc.nat(),
  );
  const check = fc.asyncProperty(fc.array(step, { maxLength: 30, size: 'max' }), async (steps) => {
    const { folder, track } = makeVolume();
    write(folder, 'a/b');
    const { volumes } = await track();
    const states = [listOf(folder)];
    for (const [kind, one, other, number] of [...steps, ['restore', '', '', 0] as const]) {
      try {
        if (kind === 'write') write(folder, one, String(number));
        if (kind === 'remove') fs.rmSync(path.join(folder, one), { recursive: true });
        if (kind === 'move') fs.renameSync(path.join(folder, one), path.join(folder, other));
      } catch {
        continue;
      }
      if (kind === 'look') volumes.changes();
      if (kind === 'save') await volumes.save(states.push(listOf(folder)) - 1);
      if (kind !== 'restore') continue;
      await volumes.restore(number % states.length);
      expect([listOf(folder), volumes.changes(), volumes.steps()]).toEqual([states[number % states.length], [], []]);
    }
    volumes.close();
  });
  await fc.assert(check, { numRuns: 60 });
});

test('a restored file has its mode and time, and a link its target', async () => {
  const { folder, track } = makeVolume();
  const [file, link] = [path.join(folder, 'run'), path.join(folder, 'latest')];
  fs.writeFileSync(file, 'x', { mode: 0o750 });
  fs.utimesSync(file, 1_000, 1_000);
  fs.symlinkSync('run', link);
  const { volumes } = await track();
  for (const one of [file, link]) fs.rmSync(one);
  await volumes.restore(0);
  expect([fs.statSync(file).mode & 0o777, fs.statSync(file).mtimeMs, fs.readlinkSync(link)]).toEqual([
    0o750,
    1e6,
    'run',
  ]);
});

test('logs, programs, open files and the folder of an embedded store are left alone', async () => {
  const { folder, track } = makeVolume();
  for (const name of ['queue/LOCK', 'queue/CURRENT', 'access']) write(folder, name);
  const [lock = 0, access = 0] = ['queue/LOCK', 'access'].map((name) => fs.openSync(path.join(folder, name), 'a'));
  onTestFinished(() => [lock, access].forEach((fd) => fs.closeSync(fd)));
  koffi.load('libc.so.6').func('int flock(int, int)')(lock, 2);
  const { volumes, listing } = await track();
  for (const name of ['queue/CURRENT', 'queue/7.ldb', 'app.log', 'node_modules/a/index.js']) write(folder, name, 'new');
  fs.writeSync(access, 'GET /');
  const written = listOf(folder).filter(([file]) => !String(file).endsWith('node_modules'));
  expect([listing.unmanaged, volumes.changes(), volumes.steps()]).toEqual([['/data/queue'], [], []]);
  await volumes.restore(0);
  expect(listOf(folder)).toEqual(expect.arrayContaining(written));
});

test('changes are found although the kernel has lost their events', async () => {
  const { folder, track } = makeVolume();
  const { volumes } = await track();
  const events = Number(fs.readFileSync('/proc/sys/fs/inotify/max_queued_events', 'utf8'));
  for (const name of ['a', 'b']) write(folder, `${name}.log`);
  for (let count = 0; count <= events; count += 1)
    fs.utimesSync(path.join(folder, count % 2 ? 'a.log' : 'b.log'), 1, 1);
  write(folder, 'late');
  expect(volumes.changes().map(({ after }) => after?.['path'])).toEqual(['/data/late']);
});

test('an experiment looks only at the files that it has changed', async () => {
  const { folder, track } = makeVolume();
  for (let count = 0; count < 500; count += 1) write(folder, `uploads/${count}`);
  const { volumes } = await track();
  write(folder, 'uploads/new');
  const lstat = vi.spyOn(fs, 'lstatSync');
  onTestFinished(() => lstat.mockRestore());
  expect(volumes.changes()).toHaveLength(1);
  await volumes.restore(0);
  expect(lstat.mock.calls.length).toBeLessThan(20);
});

test('what a suite puts into the host’s folder reaches the copy, as a part of the next state', async () => {
  const { folder, source, track } = makeVolume();
  const { volumes } = await track();
  write(source, 'import/photo.jpg');
  expect(volumes.changes()).toEqual([]);
  await volumes.save(1);
  fs.rmSync(path.join(folder, 'import/photo.jpg'));
  expect(volumes.changes()).toMatchObject([{ before: { path: '/data/import/photo.jpg' }, after: null }]);
  await volumes.restore(1);
  expect(fs.readFileSync(path.join(folder, 'import/photo.jpg'), 'utf8')).toBe('import/photo.jpg');
});

test('an edit of the source between two runs survives every restore', async () => {
  const { folder, track } = makeVolume();
  write(folder, 'app.py', 'bug');
  const { volumes } = await track();
  write(folder, 'upload');
  await volumes.save(1);
  write(folder, 'app.py', 'fix');
  volumes.settle();
  await volumes.restore(0);
  expect(listOf(folder)).toEqual([[path.join(folder, 'app.py'), 'fix']]);
});
