/** The example that a project ships in place of its environment file, such as `.env.example`. */
import { constants, copyFileSync, existsSync } from 'node:fs';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';

const WORDS = ['example', 'sample', 'template', 'dist'];

/** The name of the example beside `file`; null if there is none, or if `file` exists. */
export function exampleOf(file: string): string | null {
  if (existsSync(file)) return null;
  const name = path.basename(file);
  const bare = name.replace(/^\./, '');
  const names = WORDS.flatMap((word) => [`${name}.${word}`, `${name}-${word}`, `${bare}.${word}`, `${word}.${bare}`]);
  return names.find((candidate) => existsSync(path.join(path.dirname(file), candidate))) ?? null;
}

/** Creates `file` from its example. It never replaces a file, which may hold the user's secrets. Throws `not-found`. */
export function copyExample(file: string): null {
  if (existsSync(file)) return null;
  const example = exampleOf(file);
  if (example === null) throw new OrreryError('not-found', { what: `An example for ${file}` });
  copyFileSync(path.join(path.dirname(file), example), file, constants.COPYFILE_EXCL);
  return null;
}
