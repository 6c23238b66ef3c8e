/** Access to files given on the command line. */
import { closeSync, openSync, readSync, accessSync, constants, statSync } from 'node:fs';
import path from 'node:path';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';

/** Runs `use` and rethrows any error as bad-usage, naming the file. */
export function withFile<Result>(file: string, use: () => Result): Result {
  try {
    return use();
  } catch (error) {
    throw new OrreryError('bad-usage', { reason: `${file}: ${toOrreryError(error).details['reason']}` });
  }
}

/** Checks before a run that its output file is writable, so that the result is not lost. Throws bad-usage. */
export function checkOutput(file: string | undefined): void {
  if (file === undefined) return;
  withFile(file, () => {
    const stats = statSync(file, { throwIfNoEntry: false });
    if (stats?.isDirectory()) throw new Error('it is a folder');
    accessSync(stats === undefined ? path.dirname(file) : file, constants.W_OK);
  });
}

/**
 * Reads at most `limit` bytes of a file. Callers enforce size limits this way because a pipe or a device has no size to
 * check in advance.
 */
export function readAtMost(file: string, limit: number): Buffer {
  const buffer = Buffer.alloc(limit);
  const descriptor = openSync(file, 'r');
  try {
    let length = 0;
    for (let count = 1; count > 0 && length < limit; length += count)
      count = readSync(descriptor, buffer, length, limit - length, null);
    return buffer.subarray(0, length);
  } finally {
    closeSync(descriptor);
  }
}
