import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { createLinter } from 'actionlint';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import manifest from '../../package.json' with { type: 'json' };

const root = path.resolve(import.meta.dirname, '../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
const FILES = globSync('.github/workflows/*.yml', { cwd: root }).map((file) => file.replaceAll('\\', '/'));
const RELEASE = '.github/workflows/release.yml';

test('actionlint accepts every workflow and rejects a broken one', async () => {
  const linter = await createLinter();
  // This version does not know the current runner labels.
  const complaints = (workflow: string) => linter(workflow, RELEASE).filter(({ kind }) => kind !== 'runner-label');
  expect(FILES).toContain(RELEASE);
  for (const file of FILES) expect(complaints(read(file)), file).toEqual([]);
  const broken = read(RELEASE).replace('needs: base', 'needs: bases');
  expect(complaints(broken).map(({ kind }) => kind)).toEqual(['job-needs']);
});

test("the guide's job is valid, tests writes against a baseline, and uses nothing that a fork lacks", async () => {
  const [, job = ''] = /^```yaml\r?\n([^]*?)^```/m.exec(read('docs/resilience-ci.md')) ?? [];
  expect((await createLinter())(job, RELEASE).filter(({ kind }) => kind !== 'runner-label')).toEqual([]);
  expect(job).toMatch(/resilience \. --learn-from \S+\s+--baseline /);
  expect(job).not.toMatch(/\b(vars|secrets)\./);
});

test('actions are pinned to commits', () => {
  const used = FILES.flatMap((file) => [...read(file).matchAll(/uses: ([^.]\S+)/g)].map(([, action]) => action));
  expect(used).not.toEqual([]);
  for (const action of used) expect(action).toMatch(/^[\w/-]+@[0-9a-f]{40}$/);
});

test('a release is published only as a draft, and signing depends on a configured certificate', () => {
  const text = read(RELEASE);
  expect(text).toMatch(/gh release create "\$TAG" --draft /);
  expect(text).not.toMatch(/--publish always/);
  expect(text).toContain('if [ -z "$CSC_LINK" ]');
});

type Job = { needs?: string; steps: { run?: string; uses?: string }[] };

test('packages are uploaded before any test, and each is then started', () => {
  const { jobs } = parse(read(RELEASE)) as { jobs: Record<'base' | 'package' | 'tarball', Job> };
  expect([jobs.base.needs, jobs.package.needs, jobs.tarball.needs]).toEqual([undefined, 'base', undefined]);
  const order = ({ steps }: Job): string[] =>
    steps.flatMap(
      ({ run = '', uses = '' }) =>
        /upload-artifact|test:smoke -- --app|npm (run )?(test|e2e)\b(?!:smoke)/.exec(run + uses)?.[0] ?? [],
    );
  // The .deb, the AppImage, the Windows installer and the .dmg.
  expect(order(jobs.package)).toEqual(['upload-artifact', ...Array<string>(4).fill('test:smoke -- --app')]);
  expect(order(jobs.tarball)).toEqual(['upload-artifact', 'test:smoke -- --app']);
});

test('npm scripts replace their shell and need no quoting in cmd.exe, and the workflows call only scripts that exist', () => {
  for (const script of Object.values(manifest.scripts)) expect(script).toMatch(/^(exec node [\w ./-]+)?$/);
  for (const text of FILES.map(read)) {
    expect(text).not.toContain('script-shell');
    for (const [, name] of text.matchAll(/npm(?:\.cmd)? run (\S+)/g))
      expect(Object.keys(manifest.scripts)).toContain(name);
  }
});
