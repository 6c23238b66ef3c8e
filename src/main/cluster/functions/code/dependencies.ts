/** Installs a function's dependencies on this machine, with the user's own npm or Python. */
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { isWindows } from '#containers/shared/platform.ts';
import { OrreryError } from '#protocol/errors.ts';
import { KeyedMutex } from '../../../shared/engine/concurrency.ts';
import { runProgram } from '../../../shared/run-program.ts';
import { toolFolders, withFolders } from '../../../shared/tool-folders.ts';
import { filesNamedIn, hashOfFiles, withNamedFiles, type CodeFile } from './function-folder.ts';

const LINES_SHOWN = 20;

/** `file` is the function's, for errors. */
export type Installer = { file: string; cache: string; onLine(line: string): void; signal: AbortSignal };

const installs = new KeyedMutex();

/**
 * Installs what the folder's package.json depends on, and returns the folder that has the `node_modules`. Null if it
 * depends on nothing. For an image of the given `architecture`, no install script runs, since it would run outside it.
 */
export async function installPackages(
  files: readonly CodeFile[],
  architecture: string | null,
  installer: Installer,
): Promise<string | null> {
  const manifest = files.find((file) => file.path === 'package.json')?.content.toString() ?? '';
  if (!/"(?:optionalD|d)ependencies"\s*:\s*\{\s*"/.test(manifest)) return null;
  const cpu = architecture?.replace('amd64', 'x64');
  const target = cpu === undefined ? [] : ['--ignore-scripts', '--os=linux', '--libc=glibc', `--cpu=${cpu}`];
  // Only the local dependencies: a manifest also names its `main` file, whose edits need no new installation.
  const local = [...manifest.matchAll(/"file:([^"]+)"/g)].map(([, name]) => name);
  const needed = filesNamedIn(['package.json', 'package-lock.json', ...local].join(' '), files);
  const npm: [string, ...string[]] = isWindows() ? ['cmd', '/c', 'npm'] : ['npm'];
  return installOnce(needed, target, installer, (folder) =>
    runTool(
      [...npm, 'install', '--omit=dev', '--install-links', '--no-audit', '--no-fund', ...target],
      folder,
      installer,
    ),
  );
}

/** Returns the user's Python, or that of an environment which adds the folder's requirements.txt to it. */
export async function installRequirements(files: readonly CodeFile[], installer: Installer): Promise<string> {
  const python = await locate(
    isWindows() ? 'python' : 'python3',
    ['-c', 'import sys; print(sys.executable)'],
    installer,
  );
  const needed = withNamedFiles('requirements.txt', files);
  if (needed.length === 0) return python;
  const inEnvironment = (folder: string): string =>
    path.join(folder, isWindows() ? '.venv/Scripts' : '.venv/bin', 'python');
  const installed = await installOnce(needed, [python], installer, async (folder) => {
    await runTool([python, '-m', 'venv', '--system-site-packages', '.venv'], folder, installer);
    await runTool([inEnvironment(folder), '-m', 'pip', 'install', '-r', 'requirements.txt'], folder, installer);
  });
  return inEnvironment(installed);
}

/** The user's Node. Electron cannot stand in for it. */
export const locateNode = async (installer: Installer): Promise<string> =>
  process.versions['electron'] === undefined ? process.execPath : locate('node', ['-p', 'process.execPath'], installer);

/** Asks a program for its own path, which a worker then starts without the user's version manager. */
const locate = async (program: string, args: string[], installer: Installer): Promise<string> =>
  (await runTool([program, ...args], undefined, { ...installer, onLine: () => undefined })).at(-1) ?? program;

async function installOnce(
  files: readonly CodeFile[],
  settings: readonly string[],
  { cache }: Installer,
  install: (folder: string) => Promise<unknown>,
): Promise<string> {
  const folder = path.join(cache, hashOfFiles(files, settings).slice(0, 16));
  const marker = path.join(folder, '.installed');
  return installs.run(folder, async () => {
    if (existsSync(marker)) return folder;
    await rm(folder, { recursive: true, force: true });
    for (const { path: relative, content, mode } of files) {
      await mkdir(path.dirname(path.join(folder, relative)), { recursive: true });
      await writeFile(path.join(folder, relative), content, { mode });
    }
    await install(folder);
    await writeFile(marker, '');
    return folder;
  });
}

async function runTool(
  [program, ...args]: [string, ...string[]],
  folder: string | undefined,
  { file, onLine, signal }: Installer,
): Promise<string[]> {
  const options = { env: withFolders(process.env, toolFolders()), onLine, signal, ...(folder && { folder }) };
  const { code, lines } = await runProgram(program, args, options).catch(() => {
    throw new OrreryError('function-failed', { file, reason: `It needs ${program}, which is not on the PATH.` });
  });
  signal.throwIfAborted();
  if (code === 0) return lines;
  const reason = [`${path.basename(program)} ${args.slice(0, 3).join(' ')} failed:`, ...lines.slice(-LINES_SHOWN)].join(
    '\n',
  );
  throw new OrreryError('function-failed', { file, reason });
}
