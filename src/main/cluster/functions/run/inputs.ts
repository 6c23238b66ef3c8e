/** Reads a run's inputs as JSON text, in constant memory. */
import { accessSync, constants, globSync, readdirSync, statSync, type BigIntStats } from 'node:fs';
import path from 'node:path';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { RunRequest } from '#contract/function-schema.ts';
import { inBatches, readValues } from '../../../shared/read-values.ts';
import type { Input } from '../../../shared/store/result-store.ts';
import { refusal } from '../refusal.ts';

/** Yields the inputs in batches. `onTitle` gets the number of rows above a table's header. Throws `function-refused`. */
export async function* readInputs(
  inputs: RunRequest['inputs'],
  onTitle: (rows: number) => void,
): AsyncGenerator<Input[]> {
  try {
    if ('paths' in inputs) yield* inBatches(filesOf(inputs.paths, inputs.folder ?? '.'));
    else for await (const values of readValues(inputs.file, onTitle)) yield values.map((json) => ({ json, stamp: '' }));
  } catch (error) {
    if (error instanceof OrreryError) throw error;
    const reason = messageOf(error);
    throw refusal('file' in inputs ? `${path.basename(inputs.file)}: ${reason}` : reason);
  }
}

export const stampOf = ({ size, mtimeNs, ctimeNs }: BigIntStats): string => `${size} ${mtimeNs} ${ctimeNs}`;

/** A folder stands for its files, but for hidden ones. A pattern is expanded here if the shell has not done so. */
function* filesOf(paths: readonly string[], folder: string): Generator<Input> {
  for (const given of paths) {
    const file = path.resolve(folder, given);
    const stats = statSync(file, { bigint: true, throwIfNoEntry: false });
    if (stats === undefined) {
      const matches = /[*?]/.test(given) ? globSync(given, { cwd: folder }) : [];
      if (matches.length === 0) throw refusal(`There is no file ${given}`);
      yield* filesOf(matches.sort(), folder);
    } else if (stats.isDirectory()) {
      const names = readdirSync(file).filter((name) => !name.startsWith('.'));
      yield* filesOf(
        names.sort().map((name) => path.join(given, name)),
        folder,
      );
    } else if (stats.isFile()) {
      accessSync(file, constants.R_OK);
      yield { json: JSON.stringify(given), stamp: stampOf(stats) };
    } else throw refusal(`${given} is not a regular file`);
  }
}
