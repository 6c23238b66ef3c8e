/** In WSL, Docker Desktop may report a mount's source as the SHA-256 of its path. */
import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { isGeneratedFolder } from '#core/compose/project/update.ts';

const HASHED = /^\/run\/desktop\/mnt\/host\/wsl\/docker-desktop-bind-mounts\/[^/]+\/([\da-f]{64})$/;

/**
 * The paths of the hashed `sources`, as far as they are among the first `entriesMax` in `folder` or beside one of its
 * ancestors.
 */
export async function findHashedSources(
  sources: readonly string[],
  folder: string,
  entriesMax: number,
): Promise<Map<string, string>> {
  const wanted = new Map(sources.flatMap((source) => (HASHED.test(source) ? [[source.slice(-64), source]] : [])));
  const found = new Map<string, string>();
  if (wanted.size === 0) return found;
  for await (const candidate of pathsNear(folder, entriesMax)) {
    for (const spelling of [candidate, `${candidate}/`]) {
      const source = wanted.get(createHash('sha256').update(spelling).digest('hex'));
      if (source !== undefined) found.set(source, candidate);
    }
    if (found.size === wanted.size) break;
  }
  return found;
}

const childrenOf = (folder: string) => readdir(folder, { withFileTypes: true }).catch(() => []);

async function* pathsNear(folder: string, entriesMax: number): AsyncGenerator<string> {
  for (let inner = folder; inner !== path.dirname(inner); inner = path.dirname(inner))
    for (const { parentPath, name } of await childrenOf(path.dirname(inner))) yield path.join(parentPath, name);
  yield path.parse(folder).root;
  const queue = [folder];
  let count = 0;
  for (const parent of queue)
    for (const child of await childrenOf(parent)) {
      if (++count > entriesMax) return;
      yield path.join(parent, child.name);
      if (child.isDirectory() && !isGeneratedFolder(child.name)) queue.push(path.join(parent, child.name));
    }
}
