/** Writes files that only their owner can read, even if they already exist with other permissions. */
import { closeSync, fchmodSync, lstatSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import { writeAtomicSync } from '#containers/shared/atomic-write.ts';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';

const OWNER_ONLY = 0o600;

/** Makes a file accessible only to its owner. Creates a missing file first, so that it is never open to others. */
export function keepPrivate(file: string): void {
  const descriptor = openSync(file, 'a', OWNER_ONLY);
  try {
    fchmodSync(descriptor, OWNER_ONLY);
  } finally {
    closeSync(descriptor);
  }
}

export function writePrivateFile(file: string, content: string): void {
  // Do not follow a symlink, which would write the secret to an unintended file.
  if (lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(file);
  keepPrivate(file);
  writeFileSync(file, content);
}

/** Atomically writes state that must survive a crash. Throws `home-unwritable`. */
export function writeAtomically(file: string, content: object): void {
  try {
    writeAtomicSync(file, JSON.stringify(content, null, 2), OWNER_ONLY);
  } catch (error) {
    const reason = toOrreryError(error).details['reason'] ?? '';
    throw new OrreryError('home-unwritable', { reason }, { cause: error });
  }
}

/** Format version of the JSON files in the data folder. */
export const DATA_VERSION = 3;
const versioned = z.object({ version: z.number() });

/** Throws `format-unknown` if a later release wrote the file. */
export function rejectNewerFormat(file: string, json: unknown): void {
  const { data } = versioned.safeParse(json);
  if (data === undefined || data.version <= DATA_VERSION) return;
  throw new OrreryError('format-unknown', { what: file, version: data.version, newest: DATA_VERSION });
}
