import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { changesBetween } from '#core/compose/project/update.ts';
import { reportLines } from '#core/shared/services/project-changes.ts';
import type { BindMount } from '#core/shared/services/container.ts';
import { findChangedMounts, hostPathOf } from './changed-mounts.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-mounts-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function write(...files: string[]): void {
  for (const file of files) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), '');
  }
}

/** Parses Compose's short syntax. */
function mountOf(volume: string): BindMount {
  const [source = '', target = '', mode] = volume.split(':');
  return { source: path.resolve(folder, source), target, isWritable: mode !== 'ro' };
}

/** By default, the containers started before any file was written. */
const scan = (volumes: Record<string, string[]>, startedAtMs = 1, entriesMax?: number) =>
  findChangedMounts(
    Object.entries(volumes).map(([node, own]) => ({ node, startedAtMs, mounts: own.map(mountOf) })),
    { folder, files: ['compose.yaml'] },
    entriesMax,
  );
const NOTHING = { restarted: [], unchecked: [] };

test('restarts only the containers that mount a file edited after their start', async () => {
  write('api/src/serve.mjs', 'web/README.md');
  const volumes = { api: ['api:/app'], web: ['web:/app'], cache: [] };
  expect(await scan(volumes)).toEqual({ restarted: [{ node: 'api', file: 'api/src/serve.mjs' }], unchecked: [] });
  expect(await scan(volumes, statSync(path.join(folder, 'api/src/serve.mjs')).ctimeMs + 1)).toEqual(NOTHING);
});

test.each([
  ['nginx.conf', 'nginx.conf:/etc/nginx/nginx.conf'],
  ['Caddyfile', 'Caddyfile:/etc/caddy/Caddyfile'],
  ['redis.conf', 'redis.conf:/var/lib/redis/redis.conf'],
  ['bin/server', 'bin:/app:ro'],
  ['app.py', '.:/data'],
])('notices %s in %s, even with an old modification time', async (file, volume) => {
  write(file);
  utimesSync(path.join(folder, file), 0, 0);
  expect((await scan({ api: [volume] })).restarted).toEqual([{ node: 'api', file }]);
});

test.each([
  ['pg:/var/lib/postgresql/data', ['pg/postgresql.auto.conf', 'pg/base/1/1259']],
  ['pg:/srv/cluster', ['pg/PG_VERSION', 'pg/postgresql.conf']],
  ['redis:/data', ['redis/nodes.conf', 'redis/dump.rdb']],
  ['files:/app/files', ['files/photo.jpg', 'files/orders.json', 'files/CURRENT']],
  ['.:/app', ['app.sqlite', 'out.log', '__pycache__/a.py', '.git/hooks/a.sh', '.app.py.swp', 'compose.yaml']],
])('ignores what is written to %s, also for a container that mounts the whole project', async (volume, files) => {
  write(...files);
  expect(await scan({ store: [volume], api: ['.:/app:ro'] })).toEqual(NOTHING);
});

test('reports a mount that is too large or missing as unchecked', async () => {
  write('big/a.md', 'big/b.md', 'big/c.md', 'small/a.md');
  const volumes = { big: ['big:/app'], small: ['small:/app'], remote: ['absent:/app'] };
  expect(await scan(volumes, 1, 3)).toEqual({ restarted: [], unchecked: ['big', 'remote'] });
});

test('does not scan the host state that an agent mounts', async () => {
  const mounts = ['/', '/proc', '/var/log'].map((source) => ({ source, target: '/host', isWritable: false }));
  expect(await findChangedMounts([{ node: 'agent', startedAtMs: 1, mounts }], { folder, files: [] })).toEqual(NOTHING);
});

test('translates the paths of Docker Desktop', () => {
  expect(hostPathOf('/host_mnt/Users/a/shop', 'darwin')).toBe('/Users/a/shop');
  expect(hostPathOf('/run/desktop/mnt/host/c/shop', 'win32')).toBe('C:/shop');
  expect(hostPathOf('C:\\shop\\api', 'win32')).toBe('C:/shop/api');
});

test.each([
  ['.', 'api/src/serve.mjs'],
  ['api/', 'api/src/serve.mjs'],
  ['api/src/serve.mjs', 'api/src/serve.mjs'],
  ['../common', '../common/serve.mjs'],
])('finds %s by the hash that Docker Desktop reports in WSL', async (source, file) => {
  write('shop/compose.yaml', path.join('shop', file));
  const project = path.join(folder, 'shop');
  const containerOf = (node: string, mounted: string) => {
    const hash = createHash('sha256').update(path.join(project, mounted)).digest('hex');
    const hashed = `/run/desktop/mnt/host/wsl/docker-desktop-bind-mounts/Ubuntu/${hash}`;
    return { node, startedAtMs: 1, mounts: [{ source: hashed, target: '/app', isWritable: false }] };
  };
  const containers = [containerOf('api', source), containerOf('far', '../elsewhere/app')];
  expect(await findChangedMounts(containers, { folder: project, files: ['compose.yaml'] })).toEqual({
    restarted: [{ node: 'api', file: expect.stringMatching(/(^api\/src|\/common)\/serve\.mjs$/) }],
    unchecked: ['far'],
  });
});

const listed = (node: string, id: string, startedAtMs: number) => ({ node, container: { id, startedAtMs } });

test('reports each node once, and "nothing" only if everything was checked', () => {
  const before = ['api', 'web', 'job', 'old', 'db'].map((node) => listed(node, node, 1));
  const after = [listed('api', 'new', 2), listed('web', 'web', 2), listed('job', 'job', 2), listed('db', 'db', 1)];
  const restarted = ['api', 'web'].map((node) => ({ node, file: 'a.js' }));
  expect(changesBetween(before, after, { restarted, unchecked: ['db', 'job'] })).toEqual({
    recreated: ['api'],
    restarted: [{ node: 'web', file: 'a.js' }],
    started: ['job'],
    removed: ['old'],
    unchecked: ['db'],
  });
  const kinds = (unchecked: string[]) =>
    reportLines(changesBetween(before, before, { restarted: [], unchecked })).map(({ kind }) => kind);
  expect(kinds([])).toEqual(['nothing']);
  expect(kinds(['db'])).toEqual(['unchecked']);
});
