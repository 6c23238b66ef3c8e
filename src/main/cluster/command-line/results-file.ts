/** The `--out` of a run. A file is replaced only by complete results, so that a part is never taken for the whole. */
import { open, realpath, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';

export type ResultsFile = AsyncDisposable & { write(text: string): Promise<void>; complete(): Promise<void> };

/** Without a file, the results go to `print`. */
export async function openResults(out: string | undefined, print: (text: string) => void): Promise<ResultsFile> {
  const nothing = async (): Promise<void> => undefined;
  if (out === undefined)
    return { write: async (text) => print(text), complete: nothing, [Symbol.asyncDispose]: nothing };
  const existing = await stat(out).catch(() => null);
  const isReplaced = !out.startsWith('/dev/std') && existing?.isFile() !== false;
  const target = isReplaced ? await realpath(out).catch(() => out) : out;
  const partial = isReplaced ? path.join(path.dirname(target), `.${path.basename(target)}.part`) : target;
  const file = await open(partial, isReplaced ? 'w' : 'a', existing?.mode);
  return {
    write: (text) => file.writeFile(text),
    async complete() {
      if (!isReplaced) return;
      await file.sync();
      await file.close();
      await rename(partial, target);
    },
    async [Symbol.asyncDispose]() {
      await file.close();
      if (isReplaced) await rm(partial, { force: true });
    },
  };
}
