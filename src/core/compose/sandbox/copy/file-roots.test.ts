import { expect, test } from 'vitest';
import { databaseFoldersIn, fileRootsOf } from './file-roots.ts';

const mount = (service: string, source: string, target: string, more = {}) =>
  ({ kind: 'volume', service, source, target, isWritable: true, ...more }) as const;

test('a folder within another is tracked once, and belongs to the services of both', () => {
  const mounts = [mount('worker', 'data', '/uploads', { subpath: 'uploads' }), mount('web', 'data', '/data')];
  expect(fileRootsOf(mounts, []).roots).toMatchObject([{ target: '/data', services: ['worker', 'web'] }]);
});

test('read-only mounts and installed packages are not tracked', () => {
  const mounts = [mount('web', 'code', '/app', { isWritable: false }), mount('web', 'modules', '/app/node_modules')];
  expect(fileRootsOf(mounts, [])).toEqual({ roots: [], mounts: [] });
});

test('the user’s own folder is mounted read-only, and its name is no part of a result', () => {
  const { roots, mounts } = fileRootsOf([mount('app', 'overlay', '/home/shop', { hostFolder: '/home/shop' })], []);
  expect(roots).toMatchObject([{ target: '.' }]);
  expect(mounts.filter(({ kind }) => kind === 'folder')).toMatchObject([{ source: '/home/shop', isWritable: false }]);
});

test('databases among a container’s own files', () => {
  const files = [
    '/app/a.db',
    '/app/cache/b.sqlite3',
    '/var/cache/man/index.db',
    '/srv/node_modules/x/c.db',
    '/opt/d.txt',
  ];
  expect(databaseFoldersIn(files)).toEqual(['/app']);
});
