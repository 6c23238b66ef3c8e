/** Finds and reads scenario files, and stores the user's saved scenarios in the data folder (`home`). */
import { ensureString } from 'ensure-string';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
} from 'node:fs';
import path from 'node:path';
import { writeAtomicSync } from '#containers/shared/atomic-write.ts';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { KeptScenario } from '#contract/scenarios-schema.ts';
import { readScenario, SCENARIO_BYTES_MAX, scenarioTooLarge } from '#core/shared/scenario/read-scenario.ts';
import type { Scenario } from '#core/shared/scenario/scenario-schema.ts';

export type ScenarioFile = { file: string; text: string; scenario: Scenario };

const SCENARIO = /\.ya?ml$/;
/** Matches Compose files, which may share a folder with scenarios and must not be read as scenarios. */
const COMPOSE = /^(docker-)?compose(\..*)?\.ya?ml$/;

/**
 * Reads the scenarios in the given files and folders. Folders are read recursively, in name order. Throws `bad-usage`
 * for a missing path or a folder without scenarios, and `bad-scenario` for an invalid file.
 */
export function readScenarios(paths: readonly string[]): ScenarioFile[] {
  return paths.flatMap(filesAt).map((file) => {
    const bytes = readUpToLimit(file);
    if (bytes === null) throw scenarioTooLarge(file);
    const text = ensureString(bytes);
    return { file, text, scenario: readScenario(text, file) };
  });
}

/** Reads a file, or returns null if it exceeds the size limit. Does not use `stat`, because a pipe has no size. */
function readUpToLimit(file: string): Uint8Array | null {
  const buffer = Buffer.allocUnsafe(SCENARIO_BYTES_MAX + 1);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    for (let length = 0; length < buffer.length;) {
      const read = readSync(descriptor, buffer, length, buffer.length - length, null);
      if (read === 0) return buffer.subarray(0, length);
      length += read;
    }
    return null;
  } catch (error) {
    throw new OrreryError('bad-usage', { reason: `${file} cannot be read: ${messageOf(error)}` });
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function filesAt(fileOrFolder: string): string[] {
  const stats = statSync(fileOrFolder, { throwIfNoEntry: false });
  if (stats === undefined) throw new OrreryError('bad-usage', { reason: `There is no file or folder ${fileOrFolder}` });
  if (!stats.isDirectory()) return [fileOrFolder];
  const files = filesIn(fileOrFolder).filter((name) => SCENARIO.test(name) && !COMPOSE.test(path.basename(name)));
  if (files.length === 0) throw new OrreryError('bad-usage', { reason: `The folder ${fileOrFolder} has no scenarios` });
  return files.sort();
}

/**
 * Lists all files under a folder. Recurses manually, because Electron's asar archive can only be listed one folder at a
 * time.
 */
function filesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const name = path.join(folder, entry.name);
    return entry.isDirectory() ? filesIn(name) : [name];
  });
}

const folderIn = (home: string): string => path.join(home, 'my-scenarios');

/**
 * Path of the `.folder` file next to a saved scenario. It stores the folder against which the scenario's relative
 * project path is resolved.
 */
const baseFolderFile = (home: string, id: string): string => path.join(folderIn(home), `${id}.folder`);

/** Lists the user's saved scenarios by name, including those that do not parse. */
export function savedScenarios(home: string): KeptScenario[] {
  const folder = folderIn(home);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  return readdirSync(folder)
    .filter((id) => SCENARIO.test(id))
    .sort()
    .map((id) => {
      const bytes = readUpToLimit(path.join(folder, id));
      if (bytes === null) return { id, text: '', isOwn: true, isTooLarge: true };
      const base = baseFolderFile(home, id);
      return {
        id,
        text: ensureString(bytes),
        isOwn: true,
        ...(existsSync(base) && { folder: readFileSync(base, 'utf8') }),
      };
    });
}

export function saveBaseFolder(home: string, id: string, folder: string): void {
  writeAtomicSync(baseFolderFile(home, id), folder, 0o600);
}

/** Null if there is no such file. Throws for one that is too large to be edited. */
function savedText(file: string): string | null {
  if (!existsSync(file)) return null;
  const bytes = readUpToLimit(file);
  if (bytes === null) throw scenarioTooLarge(file);
  return ensureString(bytes);
}

/**
 * Saves a scenario atomically, so that a crash leaves either the old or the new text. Throws `conflict` if another window
 * or program has saved something other than `replaces`.
 */
export function saveScenario(home: string, id: string, text: string, replaces: string | null): void {
  const file = path.join(folderIn(home), id);
  if (![null, replaces, text].includes(savedText(file)))
    throw new OrreryError('conflict', { reason: `${id} was changed elsewhere` });
  mkdirSync(folderIn(home), { recursive: true, mode: 0o700 });
  writeAtomicSync(file, text, 0o600);
}

/** Returns the text that it had. */
export function removeScenario(home: string, id: string): string | null {
  const file = path.join(folderIn(home), id);
  const text = savedText(file);
  for (const removed of [file, baseFolderFile(home, id)]) rmSync(removed, { force: true });
  return text;
}
