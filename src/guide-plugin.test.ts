import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test, vi } from 'vitest';
import { guideFiles } from './guide-plugin.ts';
import { createSearch, type GuideSection } from './renderer/src/shared/guide/find-sections.ts';

test('the first search result answers a question', () => {
  const index = guideFiles().find(({ fileName }) => fileName === 'guide/search.json.gz');
  const search = createSearch(JSON.parse(String(gunzipSync(index?.source ?? ''))) as GuideSection[]);
  const answerTo = (question: string) => search(question)[0]?.section.href;
  expect(answerTo('How do I import a CSV file?')).toMatch(/^records\.html#.*import/);
  expect(answerTo('change language')).toBe('pages.html#change-the-language');
  expect(answerTo('--allow-remote')).toMatch(/^(?:load-tests|scenarios|command-line)\.html#(?!orrery-allow)/);
  expect(answerTo('dark mode')).toBe('pages.html#dark-mode');
  expect(answerTo('How can I compare two load tests?')).toBe('load-tests.html#compare-runs');
  expect(answerTo('where is my data stored')).toBe('install.html#where-your-data-is-stored');
  expect(answerTo('restart the tour')).toBe('first-minutes.html#start-and-restart-the-tour');
  expect(answerTo('how do I write a scenario')).toMatch(/^scenarios\.html/);
});

test('every link in the guide leads to one of its files', () => {
  const files = guideFiles();
  const names = new Set([...files.map(({ fileName }) => fileName), 'guide/search.js']);
  const broken = files
    .filter(({ fileName }) => fileName.endsWith('.html'))
    .flatMap(({ fileName, source }) =>
      [...source.toString().matchAll(/<[^>]* (?:href|src)="(?!https?:)([^"#]+)/g)]
        .filter(([, link = '']) => !names.has(path.posix.join(path.posix.dirname(fileName), link)))
        .map(([, link]) => `${fileName}: ${link}`),
    );
  expect(broken).toEqual([]);
});

test('every link to a section leads to a heading', () => {
  const pages = guideFiles().filter(({ fileName }) => fileName.endsWith('.html'));
  const headings = new Set(
    pages.flatMap(({ fileName, source }) =>
      [...source.toString().matchAll(/<h\d id="([^"]+)"/g)].map(([, id]) => `${fileName}#${id}`),
    ),
  );
  const links = pages.flatMap(({ fileName, source }) =>
    [...source.toString().matchAll(/<a href="(?!https?:)([^"#]*)#([^"]+)"/g)].map(([, file, id]) => ({
      from: fileName,
      to: `${file ? path.posix.join(path.posix.dirname(fileName), file) : fileName}#${id}`,
    })),
  );
  expect(links).not.toEqual([]);
  expect(links.filter(({ to }) => !headings.has(to))).toEqual([]);
});

test('the guide is the same when paths use backslashes', () => {
  const expected = guideFiles();
  const nested = expected.filter(({ fileName }) => /^guide\/[^/]+\/[^/]+\.html$/.test(fileName));
  expect(nested.length).toBeGreaterThan(0);
  for (const { source } of nested) expect(source).toContain('<link rel="stylesheet" href="../guide.css">');

  const { globSync } = fs;
  const asOnWindows = (pattern: string, { cwd }: { cwd: string }): string[] =>
    globSync(pattern, { cwd }).map((name) => name.replaceAll('/', '\\'));
  const glob = vi.spyOn(fs, 'globSync').mockImplementation(asOnWindows as typeof globSync);
  syncBuiltinESMExports();
  onTestFinished(() => {
    glob.mockRestore();
    syncBuiltinESMExports();
  });
  const texts = (files: typeof expected) => files.map(({ fileName, source }) => [fileName, source.toString()].join());
  expect(texts(guideFiles())).toEqual(texts(expected));
  expect(glob).toHaveBeenCalled();
});
