import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { DiscoveredProject } from '#contract/contract.ts';
import { resolveProject, stateBefore, defaultProjectName } from './find-project.ts';

const found = (folder: string, running: number): DiscoveredProject => ({
  name: 'app',
  folder,
  files: [path.join(folder, 'compose.yaml')],
  envFiles: [],
  running,
  containers: 2,
});

function twoFolders(): [string, string] {
  const home = mkdtempSync(path.join(tmpdir(), 'orrery-find-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const folders = ['first', 'second'].map((name) => path.join(home, name, 'app')) as [string, string];
  for (const folder of folders) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(path.join(folder, 'compose.yaml'), '');
  }
  return folders;
}

test('a running project is found by its folder, even through a symlink', () => {
  const [first, second] = twoFolders();
  const link = path.join(path.dirname(first), 'link');
  symlinkSync(first, link, 'junction');
  for (const asked of [first, link])
    expect(resolveProject([found(first, 1)], { path: asked })).toMatchObject({ found: { folder: first } });
  expect(resolveProject([found(first, 1)], { path: second }).found).toBeUndefined();
});

test('a Compose file resolves to its own project, not to another in the same folder', () => {
  const [folder] = twoFolders();
  const file = path.join(folder, 'compose.yaml');
  const other = { ...found(folder, 1), name: 'dev', files: [path.join(folder, 'dev.yaml')] };
  expect(resolveProject([other], { path: file }).found).toBeUndefined();
  expect(resolveProject([other, found(folder, 0)], { path: file }).found?.name).toBe('app');
  const further = { ...found(folder, 0), files: [file, path.join(folder, 'prod.yaml')] };
  expect(resolveProject([further], { path: file }).found).toBe(further);
});

test('the default project name comes from the folder or COMPOSE_PROJECT_NAME', () => {
  expect(defaultProjectName('/home/ada/My App 2', {})).toBe('myapp2');
  expect(defaultProjectName('/home/ada/app', { COMPOSE_PROJECT_NAME: 'course' })).toBe('course');
});

test('a project is not started while one with the same name runs from another folder', () => {
  const [first, second] = twoFolders();
  const meant = { found: undefined, place: { folder: second, files: [] }, name: 'app' };
  expect(() => stateBefore([found(first, 1)], meant)).toThrow(expect.objectContaining({ code: 'project-name-taken' }));
  // Compose adopts stopped containers of that name, so closing must not remove them.
  expect(stateBefore([found(first, 0)], meant)).toBe('stopped');
  expect(stateBefore([], meant)).toBe('absent');
  // Services from another file in the same folder belong to the same project, and keep running after it is closed.
  expect(stateBefore([found(second, 1)], meant)).toBe('running');
  expect(stateBefore([found(second, 0)], { ...meant, found: found(second, 0) })).toBe('stopped');
});
