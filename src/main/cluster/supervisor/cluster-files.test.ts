import { mkdtempSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { PRIVATE_MODE } from '#containers/shared/platform.testing.ts';
import { initialDesired } from '#core/cluster/reconcile/desired.ts';
import { createClusterFiles, type ClusterFile } from './cluster-files.ts';
import { homeFolder, openHome } from '../../shared/home.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'orrery-files-'));
});

const file = (cluster: string): ClusterFile => ({
  cluster,
  run: 'r',
  name: null,
  secret: 'x'.repeat(32),
  engine: 'fake',
  running: true,
  ports: { master: 1, headnode: 2 },
  coursePorts: [],
  desired: initialDesired({ worker: 1, datanode: 1 }),
});

test('saved files round-trip, and only their owner can read them', () => {
  const files = createClusterFiles(folder);
  files.save(file('a'));
  files.save({ ...file('b'), name: 'lab' });
  files.save({ ...file('b'), name: 'lab2' });
  expect(files.all()).toEqual([file('a'), { ...file('b'), name: 'lab2' }]);
  expect(statSync(path.join(folder, 'a.json')).mode & 0o777).toBe(PRIVATE_MODE);
  expect(readdirSync(folder)).toEqual(['a.json', 'b.json']);
  files.drop('a');
  files.drop('a');
  expect(files.all().map((known) => known.cluster)).toEqual(['b']);
});

test('invalid files are skipped and left untouched', () => {
  const files = createClusterFiles(folder);
  files.save(file('a'));
  writeFileSync(path.join(folder, 'torn.json'), '{"cluster":');
  writeFileSync(path.join(folder, 'other.json'), JSON.stringify(file('another')));
  writeFileSync(path.join(folder, 'c.json.new'), '{');
  expect(files.all()).toEqual([file('a')]);
  expect(readdirSync(folder)).toHaveLength(4);
});

test('a file from a later release throws format-unknown and is left untouched', () => {
  const files = createClusterFiles(folder);
  const text = JSON.stringify({ version: 4, clusters: [] });
  writeFileSync(path.join(folder, 'a.json'), text);
  expect(() => files.all()).toThrow(
    expect.objectContaining({ code: 'format-unknown', message: expect.stringContaining('a.json') }),
  );
  expect(readFileSync(path.join(folder, 'a.json'), 'utf8')).toBe(text);
});

test('the data folder is ORRERY_HOME, or the platform’s default', () => {
  expect(homeFolder({ ORRERY_HOME: '/somewhere' }, 'linux')).toBe(path.resolve('/somewhere'));
  expect(homeFolder({ XDG_DATA_HOME: '/data' }, 'linux')).toBe(path.normalize('/data/orrery'));
  expect(homeFolder({}, 'darwin')).toMatch(/Library[/\\]Application Support[/\\]orrery$/);
});

test('a data folder that cannot be created throws home-unwritable', () => {
  writeFileSync(path.join(folder, 'in-the-way'), '');
  expect(() => openHome(path.join(folder, 'in-the-way', 'home'))).toThrow(
    expect.objectContaining({ code: 'home-unwritable', message: expect.stringContaining('in-the-way') }),
  );
});
