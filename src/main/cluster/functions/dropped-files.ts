/** Keeps copies of the files that were dropped on a window in a browser. */
import { appendFile, mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import type { InputOf } from '#contract/contract.ts';
import { refusal } from './refusal.ts';

/** Appends a part to its file, and returns the path of its folder. */
export async function storeDropped(root: string, part: InputOf<'functions.upload'>): Promise<string> {
  const folder = path.join(root, part.folder);
  const file = path.join(folder, part.file);
  if (path.dirname(folder) !== root || !file.startsWith(folder + path.sep))
    throw refusal(`${part.file} is no file name`);
  if (part.first) await rm(folder, { recursive: true, force: true });
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
  await appendFile(file, Buffer.from(part.base64, 'base64'));
  return folder;
}
