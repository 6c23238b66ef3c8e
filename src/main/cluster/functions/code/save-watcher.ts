/** Watches a function's folder for saved code. */
import { watch, type FSWatcher } from 'node:fs';
import path from 'node:path';
import { isSourceFile } from '#core/cluster/functions/languages.ts';
import type { CodeFile } from './function-folder.ts';
import type { FunctionSource } from './function-source.ts';

/** An editor saves in several steps, and may save several files at once. */
const SETTLE_MS = 100;

/** Other files do not count, because a log that Orrery's own output goes to would never let it rest. Returns a function that stops. */
export function watchSaves(source: FunctionSource, files: readonly CodeFile[], onSaved: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const onChange = (_: string, name: string | null): void => {
    if (name !== null && name !== source.file && !isSourceFile(name)) return;
    clearTimeout(timer);
    timer = setTimeout(onSaved, SETTLE_MS);
  };
  const folders = new Set([
    '.',
    ...files.filter((file) => isSourceFile(file.path)).map((file) => path.dirname(file.path)),
  ]);
  const watchers = [...folders].flatMap((folder): FSWatcher[] => {
    try {
      return [watch(path.join(source.folder, folder), onChange).on('error', () => undefined)];
    } catch {
      // The folder was deleted after it was read.
      return [];
    }
  });
  return () => {
    clearTimeout(timer);
    for (const watcher of watchers) watcher.close();
  };
}
