/** Disk usage of the process runtime's volumes, which are plain folders. */
import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import type { ProcessRegistry } from './process-registry.ts';

/** Returns each cluster's total volume size in bytes. */
export async function volumeBytesIn(registry: ProcessRegistry): Promise<Map<string, number>> {
  const sizes = new Map<string, number>();
  for (const cluster of await registry.clusters()) {
    let bytes = 0;
    for (const node of await registry.volumes(cluster))
      bytes += await folderBytes(registry.volumeFolder({ cluster, node }));
    sizes.set(cluster, bytes);
  }
  return sizes;
}

/** Sums the sizes of the files under a folder. Files that a running node deletes meanwhile count as empty. */
async function folderBytes(folder: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(folder, { recursive: true }).catch(() => [])) {
    const stats = await stat(path.join(folder, name)).catch(() => null);
    if (stats?.isFile()) bytes += stats.size;
  }
  return bytes;
}
