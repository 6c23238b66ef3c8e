import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { DiscoveredProject } from '#contract/contract.ts';
import { needsName, resolveProject, stateBefore } from './find-project.ts';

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

test('a project that was started through a symlink has the name of the link', () => {
  const [folder] = twoFolders();
  const link = path.join(path.dirname(folder), 'link');
  symlinkSync(folder, link, 'junction');
  expect(resolveProject([{ ...found(link, 1), name: 'link' }], { path: folder }, {}).found?.name).toBe('link');
});

describe('with several projects from one folder', () => {
  const AMBIGUOUS = expect.objectContaining({ code: 'project-ambiguous' }) as Error;
  function setUp(compose: string) {
    const [folder] = twoFolders();
    writeFileSync(path.join(folder, 'compose.yaml'), compose);
    const named = (name: string, running: number): DiscoveredProject => ({ ...found(folder, running), name });
    return { folder, named, paths: [folder, path.join(folder, 'compose.yaml')] };
  }

  test('the one that Compose names is chosen, although another is larger', () => {
    const { named, paths } = setUp('name: old');
    for (const typed of paths)
      expect(resolveProject([named('new', 2), named('old', 1)], { path: typed }, {})).toMatchObject({
        found: { name: 'old' },
        neighbours: ['new'],
      });
  });

  test('only the one that Compose names is identified by the folder', () => {
    const { named } = setUp('name: old');
    const [own, other] = [named('old', 1), named('x', 1)];
    expect([needsName([own, other], own), needsName([own, other], other), needsName([other], other)]).toEqual([
      false,
      true,
      true,
    ]);
  });

  test.each(['', 'name: old'])('one that was started with -p is neither taken nor duplicated (%j)', (compose) => {
    const { named, paths } = setUp(compose);
    for (const typed of paths)
      for (const stopped of [[], [named('app', 0), named('old', 0)]])
        expect(() => resolveProject([...stopped, named('x', 1)], { path: typed }, {})).toThrow(AMBIGUOUS);
    expect(resolveProject([named('x', 1)], { name: 'x' }, {}).found?.name).toBe('x');
  });

  test('a stopped one with another name is left alone', () => {
    const { folder, named } = setUp('');
    const expected = { name: 'app', found: undefined, neighbours: ['x'] };
    expect(resolveProject([named('x', 0)], { path: folder }, {})).toMatchObject(expected);
  });

  test('the caller’s variables choose one, or start it beside the others', () => {
    const { folder, named } = setUp('name: bug-${VARIANT:-old}');
    const choose = (env: Record<string, string>, project?: string) =>
      resolveProject([named('bug-old', 1), named('x', 1)], { path: folder, project }, env);
    expect(choose({}).found?.name).toBe('bug-old');
    expect(choose({ VARIANT: 'new' })).toMatchObject({ name: 'bug-new', found: undefined });
    expect(choose({ COMPOSE_PROJECT_NAME: 'x' }).found?.name).toBe('x');
    expect(choose({ COMPOSE_PROJECT_NAME: 'x' }, 'y')).toMatchObject({ name: 'y', found: undefined });
  });

  test('without a default file, each is named by the files that it was started from', () => {
    const { folder, named } = setUp('');
    rmSync(path.join(folder, 'compose.yaml'));
    const [dev, prod] = ['dev', 'prod'].map((name) => {
      const file = path.join(folder, `compose.${name}.yaml`);
      writeFileSync(file, `name: ${name}`);
      return { ...named(name, 1), files: [file] };
    }) as [DiscoveredProject, DiscoveredProject];
    expect(resolveProject([dev], { path: folder }, {}).found).toBe(dev);
    expect(() => resolveProject([dev, prod], { path: folder }, {})).toThrow(AMBIGUOUS);
    expect(() => resolveProject([{ ...dev, name: 'x' }], { path: folder }, {})).toThrow(AMBIGUOUS);
    expect(resolveProject([dev, prod], { path: folder }, { COMPOSE_PROJECT_NAME: 'prod' }).found).toBe(prod);
  });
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
