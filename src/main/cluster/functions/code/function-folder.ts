/** Reads the files that come along with a function. */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import { messageOf } from '#protocol/errors.ts';
import { isSourceFile } from '#core/cluster/functions/languages.ts';
import { formatBytes, formatCount } from '#core/shared/format.ts';
import { refusal } from '../refusal.ts';
import type { FunctionSource } from './function-source.ts';

export const FOLDER_LIMITS = { bytes: 100_000_000, files: 10_000 };
const LEFT_OUT = /^\.|^(?:node_modules|__pycache__)$|\.log$|~$/;

/** `path` is relative to the function's folder, with `/`. */
export type CodeFile = { path: string; mode: number; content: Buffer; hash: string };

/** What a run uses in the function's folder. It would otherwise make the function differ from run to run. */
export type RunFiles = { inputs: readonly string[]; outputs: readonly string[]; redirects: readonly string[] };

/** `redirected` has the paths of the files among `redirects`. */
export type FunctionFolder = { files: CodeFile[]; redirected: string[] };

/** Throws `function-refused`. */
export async function readFunctionFolder(source: FunctionSource, used: RunFiles): Promise<FunctionFolder> {
  const [isIgnored, isRunFile] = [await ignoreRules(source.folder), await runFileRules(source.folder, used)];
  const found: { path: string; mode: number; size: number }[] = [];
  const redirected: string[] = [];
  let bytes = 0;
  const visit = async (folder: string): Promise<void> => {
    for (const name of (await readdir(path.join(source.folder, folder))).sort()) {
      const relative = path.posix.join(folder, name);
      const file = path.join(source.folder, relative);
      const isFunction = relative === source.file;
      const isLeftOut = isIgnored(relative) ?? (LEFT_OUT.test(name) || isRunFile(relative));
      // A broken link is left out too.
      const stats = isLeftOut && !isFunction ? null : await stat(file, { bigint: true }).catch(() => null);
      if (stats?.isDirectory() === true && !existsSync(path.join(file, 'pyvenv.cfg'))) await visit(relative);
      if (stats?.isFile() !== true) continue;
      if (used.redirects.includes(`${stats.dev}:${stats.ino}`)) redirected.push(file);
      else {
        found.push({
          path: relative,
          mode: isFunction || stats.mode & 0o100n ? 0o755 : 0o644,
          size: Number(stats.size),
        });
        bytes += Number(stats.size);
        if (bytes > FOLDER_LIMITS.bytes || found.length > FOLDER_LIMITS.files) throw tooLarge(source, found);
      }
    }
  };
  try {
    await visit('');
    const files: CodeFile[] = [];
    for (const { path: relative, mode } of found) {
      const content = await readFile(path.join(source.folder, relative));
      files.push({ path: relative, mode, content, hash: hash('sha256', content) });
    }
    return { files, redirected };
  } catch (error) {
    throw error instanceof Error && 'syscall' in error ? refusal(messageOf(error)) : error;
  }
}

function tooLarge({ file }: FunctionSource, found: readonly { path: string; size: number }[]): Error {
  const isTooMany = found.length > FOLDER_LIMITS.files;
  const totals = new Map<string, number>();
  for (const { path: relative, size } of found) {
    const [top = ''] = relative.split('/');
    totals.set(top, (totals.get(top) ?? 0) + (isTooMany ? 1 : size));
  }
  const [[largest] = ['']] = [...totals].sort(([, a], [, b]) => b - a);
  const limit = isTooMany ? `${formatCount(FOLDER_LIMITS.files)} files` : formatBytes(FOLDER_LIMITS.bytes);
  return refusal(
    `The folder of ${file} comes along with it, and holds more than ${limit}, above all in ${largest}. Give the function a folder of its own, or list what it does not need in a .dockerignore`,
  );
}

/** Whether the folder's .dockerignore leaves a path out. Undefined if no line matches it. */
async function ignoreRules(folder: string): Promise<(relative: string) => boolean | undefined> {
  const text = await readFile(path.join(folder, '.dockerignore'), 'utf8').catch(() => '');
  const lines = text.split('\n').map((line) => line.trim());
  const rules = lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => ({ isIgnored: !line.startsWith('!'), pattern: path.posix.join('.', line.replace(/^!|\/$/g, '')) }));
  return (relative) => rules.findLast(({ pattern }) => path.posix.matchesGlob(relative, pattern))?.isIgnored;
}

/** The other files of an input's type in its subfolder count as inputs too, so that a run on some of them has the same function. */
async function runFileRules(folder: string, { inputs, outputs }: RunFiles): Promise<(relative: string) => boolean> {
  const parents = new Map<string, string>();
  for (const parent of new Set([...inputs, ...outputs].map((file) => path.dirname(file))))
    parents.set(parent, await realpath(parent).catch(() => parent));
  const relativeOf = (file: string): string =>
    path
      .relative(folder, path.join(parents.get(path.dirname(file)) ?? '', path.basename(file)))
      .replaceAll(path.sep, '/');
  const typeOf = (relative: string): string => `${path.posix.dirname(relative)}/*${path.extname(relative)}`;
  const given = inputs.map(relativeOf);
  const excluded = new Set([
    ...given,
    ...outputs.map(relativeOf),
    ...given.filter((file) => file.includes('/')).map(typeOf),
  ]);
  return (relative) => !isSourceFile(relative) && (excluded.has(relative) || excluded.has(typeOf(relative)));
}

/** The files that `text` names by path, folder or pattern, such as a wheel in requirements.txt or the source of a COPY. */
export function filesNamedIn(text: string, files: readonly CodeFile[]): CodeFile[] {
  const words = text.replace(/^\s*#.*/gm, '').split(/[\s"',=[\]]/);
  const names = new Set(words.filter(Boolean).map((word) => path.posix.join('.', word).replace(/\/$/, '')));
  const patterns = [...names].filter((name) => name.includes('*'));
  const isNamed = (relative: string): boolean =>
    names.has(relative) ||
    patterns.some((pattern) => path.posix.matchesGlob(relative, pattern)) ||
    (relative !== '.' && isNamed(path.posix.dirname(relative)));
  return files.filter((file) => isNamed(file.path));
}

/** A manifest and the files that it names. Empty if the folder has no such manifest. */
export function withNamedFiles(manifest: string, files: readonly CodeFile[]): CodeFile[] {
  const text = files.find((file) => file.path === manifest)?.content.toString();
  return text === undefined ? [] : filesNamedIn(`${manifest}\n${text}`, files);
}

/** Equal for equal files. */
export const hashOfFiles = (files: readonly CodeFile[], ...settings: unknown[]): string =>
  hash('sha256', JSON.stringify([files.map((file) => [file.path, file.hash]), settings]));
