/** Finds the file that a user names as a function. */
import { closeSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import type { FunctionLanguage } from '#protocol/functions.ts';
import { languageOf } from '#core/cluster/functions/languages.ts';
import { refusal } from '../refusal.ts';

/** `path` is the same however the user spelled it. `entry` is the function's name in the file, or empty. */
export type FunctionSource = { path: string; folder: string; file: string; entry: string; language: FunctionLanguage };

/** Takes `/jobs/count.py` or `/jobs/count.py:words`. Throws `function-refused`. */
export function locateFunction(given: string): FunctionSource {
  const [, named = given, entry = ''] = /^(.+\.\w+):([\p{L}\p{N}_$]+)$/u.exec(given) ?? [];
  if (statSync(named, { throwIfNoEntry: false })?.isFile() !== true) throw refusal(`${named} is not a file`);
  const [folder, file] = [realpathSync(path.dirname(named)), path.basename(named)];
  const language = languageOf(file);
  if (language === 'executable' && !isProgram(named))
    throw refusal(`${file} is not Python, JavaScript, TypeScript, a binary, or a script that starts with #!`);
  return { path: path.join(folder, file) + (entry && `:${entry}`), folder, file, entry, language };
}

function isProgram(file: string): boolean {
  const head = Buffer.alloc(512);
  const descriptor = openSync(file, 'r');
  const length = readSync(descriptor, head);
  closeSync(descriptor);
  return head.toString('latin1', 0, 2) === '#!' || head.subarray(0, length).includes(0);
}
