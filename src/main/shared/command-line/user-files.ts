/** Access to files given on the command line. */
import {
  closeSync,
  createReadStream,
  createWriteStream,
  openSync,
  readSync,
  accessSync,
  constants,
  realpathSync,
  statSync,
} from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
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

/** Equal for all names of one file, also of one that does not exist yet. Null for a device, such as /dev/stdout. */
function identityOf(file: string): string | null {
  try {
    const stats = statSync(file, { bigint: true, throwIfNoEntry: false });
    if (stats === undefined) return path.join(realpathSync(path.dirname(file)), path.basename(file));
    return stats.isFile() ? `${stats.dev}:${stats.ino}` : null;
  } catch {
    return null; // Whoever uses the file reports why it cannot be reached.
  }
}

/** As `checkOutput`, for each option's file. Also refuses one that would replace another, or one of the run's `inputs`. */
export function checkOutputs(
  outputs: Record<string, string | undefined>,
  inputs: readonly (string | undefined)[] = [],
): void {
  const used = new Set(inputs.flatMap((file) => (file === undefined ? [] : identityOf(file))));
  for (const [option, file] of Object.entries(outputs)) {
    if (file === undefined) continue;
    checkOutput(file);
    const identity = identityOf(file);
    if (identity !== null && used.has(identity))
      throw new OrreryError('bad-usage', { reason: `${option} would replace ${file}, which this command also uses` });
    used.add(identity);
  }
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

/** Gives `use` an absolute path. Standard input and pipes are copied to a file, which a panel in another process can read. */
export async function withInputFile<Result>(file: string, use: (file: string) => Promise<Result>): Promise<Result> {
  if (file !== '-' && !/^\/(?:dev|proc)\/(?!shm\/)/.test(file)) return use(path.resolve(file));
  const folder = await mkdtemp(path.join(tmpdir(), 'orrery-input-'));
  try {
    const copy = path.join(folder, 'stdin');
    await pipeline(file === '-' ? process.stdin : createReadStream(file), createWriteStream(copy));
    return await use(copy);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
