/** Takes files that were dropped or picked as a function or as its inputs. A browser hides their paths, so it uploads them. */
import { languageOf } from '#core/cluster/functions/languages.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { getClient, pathOf } from '../../shared/bridge.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { clusterStore } from '../../shared/stores/cluster-store.ts';
import { navigationStore, openPage } from '../../shared/stores/navigation-store.ts';
import { chosenPath, fileNameOf, functionStore, inputsAt, inputsOf, loadFunction, startRun } from './function-store.ts';

const PART_BYTES = 3 * 1024 * 1024;

/** `entry` is set for a dropped folder. */
export type Picked = { file: File; entry?: FileSystemEntry | null | undefined };

const isFunctionFile = ({ name }: File): boolean => languageOf(name) !== 'executable' || /\.sh$/i.test(name);

/** Returns false for a drop that is neither a function nor, on the Tasks page, the inputs of the chosen one. */
export function takeFunctionDrop({ items }: DataTransfer): boolean {
  const picked = [...items].flatMap((item): Picked[] => {
    const file = item.getAsFile();
    return file === null ? [] : [{ file, entry: item.webkitGetAsEntry() }];
  });
  if (clusterStore.getState().snapshot.project !== null) return false;
  const path = navigationStore.getState().page === 'tasks' ? chosenPath() : null;
  const main = picked.find(({ file }) => isFunctionFile(file));
  if (main !== undefined) fireAndForget(takeFunction(main.file, picked));
  else if (path !== null && !picked.some(({ file }) => /\.ya?ml$/i.test(file.name)))
    fireAndForget(takeInputs(path, picked));
  else return false;
  return true;
}

/** In a browser, only the files that were picked with the function come along. */
export async function takeFunction(main: File, picked: readonly Picked[]): Promise<void> {
  openPage('tasks');
  const folder = pathOf(main) === '' ? await upload(main.name, picked) : null;
  if (folder !== undefined) await loadFunction(folder === null ? pathOf(main) : `${folder}/${main.name}`);
}

export async function takeInputs(path: string, picked: readonly Picked[]): Promise<void> {
  const paths = picked.map(({ file }) => pathOf(file));
  if (!paths.includes('')) return startRun(path, inputsAt(paths));
  const folder = await upload(`${fileNameOf(path).replace(/:.*/, '')} inputs`, picked);
  const names = picked.map(({ file }) => file.name);
  if (folder !== undefined) await startRun(path, inputsOf(folder, names));
}

/** Resolves with the path of the folder that holds the copies, or undefined after an error notice. */
async function upload(folder: string, picked: readonly Picked[]): Promise<string | undefined> {
  if (functionStore.getState().isUploading) return undefined;
  functionStore.setState({ isUploading: true });
  const stored = await withErrorNotice(async () => {
    let path: string | undefined;
    for (const { file, entry } of picked)
      for await (const [name, content] of entry?.isDirectory === true ? filesIn(entry) : [[file.name, file] as const])
        for (let at = 0; at === 0 || at < content.size; at += PART_BYTES) {
          const base64 = await base64Of(content.slice(at, at + PART_BYTES));
          path = await getClient().call('functions.upload', { folder, file: name, base64, first: path === undefined });
        }
    return path;
  });
  functionStore.setState({ isUploading: false });
  return stored;
}

async function* filesIn(entry: FileSystemEntry): AsyncGenerator<readonly [string, File]> {
  if (entry.isFile) {
    yield [
      entry.fullPath.slice(1),
      await new Promise<File>((...settle) => (entry as FileSystemFileEntry).file(...settle)),
    ];
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  const nextEntries = () => new Promise<FileSystemEntry[]>((...settle) => reader.readEntries(...settle));
  for (let entries = await nextEntries(); entries.length > 0; entries = await nextEntries())
    for (const child of entries) if (!child.name.startsWith('.')) yield* filesIn(child);
}

function base64Of(part: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('load', () => resolve((reader.result as string).split(',')[1] ?? ''));
    reader.addEventListener('error', () => reject(reader.error));
    reader.readAsDataURL(part);
  });
}
