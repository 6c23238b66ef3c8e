import { statSync, truncateSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../folder.testing.ts';
import { FOLDER_LIMITS, readFunctionFolder, withNamedFiles, type RunFiles } from './function-folder.ts';
import { locateFunction } from './function-source.ts';

const empty = (...names: string[]) => Object.fromEntries(names.map((name) => [name, '']));
const read = (folder: string, used: Partial<RunFiles> = {}) =>
  readFunctionFolder(locateFunction(path.join(folder, 'f.py')), { inputs: [], outputs: [], redirects: [], ...used });
const namesOf = (files: { path: string }[]) => files.map((file) => file.path);

test("neighbours come along, but not secrets, installed packages, or the run's inputs and outputs", async () => {
  const kept = ['data/words.json', 'f.py', 'lib/util.py', 'stop.txt'];
  const left = [
    '.env',
    '.git/x',
    'node_modules/x/i.js',
    'env/pyvenv.cfg',
    'env/x.py',
    'a.log',
    'out/x',
    'r.jsonl',
    'err',
  ];
  const folder = folderWith(empty(...kept, ...left, 'data/1.txt', 'data/2.txt', 'top.txt'));
  const inFolder = (...names: string[]) => names.map((name) => path.join(folder, name));
  const { dev, ino } = statSync(path.join(folder, 'err'), { bigint: true });
  const inputs = inFolder('data/1.txt', 'top.txt', 'lib/util.py');
  const { files, redirected } = await read(folder, {
    inputs,
    outputs: inFolder('out', 'r.jsonl'),
    redirects: [`${dev}:${ino}`],
  });
  expect([namesOf(files), redirected]).toEqual([kept, inFolder('err')]);
});

test('a .dockerignore leaves out more, and brings back what would be left out', async () => {
  const folder = folderWith({
    ...empty('f.py', '.env', 'big/x', 'a.bin'),
    '.dockerignore': '# why\r\nbig/\r\n*.bin\r\n!.env\r\n',
  });
  expect(namesOf((await read(folder)).files)).toEqual(['.env', 'f.py']);
});

test('a folder past the limit is refused, with its largest part', async () => {
  const folder = folderWith(empty('f.py', 'models/weights'));
  truncateSync(path.join(folder, 'models/weights'), FOLDER_LIMITS.bytes + 1);
  await expect(read(folder)).rejects.toThrow(/more than 100.* above all in models\./);
});

test('dependencies are installed from their manifest and the files that it names', async () => {
  const requirements = '# f.py\n--find-links=./wheels/\nnumpy==2\n';
  const others = { 'requirements.txt': requirements, Dockerfile: 'FROM x\nCOPY ["req*.txt", "/app/"]\n' };
  const { files } = await read(folderWith({ ...empty('f.py', 'wheels/a.whl'), ...others }));
  expect(namesOf(withNamedFiles('requirements.txt', files))).toEqual(['requirements.txt', 'wheels/a.whl']);
  expect(namesOf(withNamedFiles('Dockerfile', files))).toEqual(['Dockerfile', 'requirements.txt']);
});

test('a function is named by its file, and optionally a name in it', () => {
  const folder = folderWith({ 'f.py': '', 'notes.txt': 'text', tool: '#!/bin/sh\n' });
  expect(locateFunction(`${folder}/./f.py:größe`)).toMatchObject({ path: `${folder}/f.py:größe`, entry: 'größe' });
  expect(locateFunction(`${folder}/tool`).language).toBe('executable');
  expect(() => locateFunction(`${folder}/notes.txt`)).toThrow('notes.txt is not Python');
});
