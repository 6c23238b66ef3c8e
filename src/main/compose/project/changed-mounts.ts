/** Finds the containers whose bind-mounted files changed after they started, which `compose up` does not notice. */
import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import {
  isDataFolder,
  isDataMount,
  isEdit,
  isGeneratedFolder,
  isHostState,
  isWithin,
} from '#core/compose/project/update.ts';
import type { MountScan } from '#core/compose/project/update.ts';
import type { BindMount } from '#core/shared/services/container.ts';
import type { ProjectLocation } from './compose-tool.ts';
import { findHashedSources } from './wsl-mounts.ts';

/** Maximum number of files and folders that are examined in one mount. */
const ENTRIES_MAX = 20_000;

export type MountingContainer = { node: string; startedAtMs: number; mounts: readonly BindMount[] };
/** The most recent edit in a mount. `isComplete` is false if part of the mount was not examined. */
type Scan = { file: string; changedAtMs: number; isComplete: boolean };
type Rules = { mounts: readonly BindMount[]; composeFiles: string[]; dataFolders: string[]; entriesMax: number };

const withSlashes = (file: string): string => file.replaceAll(path.sep, '/');

/** Translates a mount's source from the path in Docker Desktop's virtual machine, if it is one. */
export function hostPathOf(source: string, platform: NodeJS.Platform = process.platform): string {
  if (platform !== 'win32') return source.replace(/^\/host_mnt(?=\/)/, '');
  return source
    .replaceAll('\\', '/')
    .replace(/^\/(?:run\/desktop\/mnt\/host|host_mnt)\/([a-z])(?=\/)/i, '$1:')
    .replace(/^[a-z]:/, (drive) => drive.toUpperCase());
}

/** Scans breadth first, so that a huge subfolder does not use up the limit before the files near the top are seen. */
async function scanMount(source: string, { mounts, composeFiles, dataFolders, entriesMax }: Rules): Promise<Scan> {
  const scan: Scan = { file: source, changedAtMs: 0, isComplete: true };
  const queue = [source];
  const visit = async (entry: string): Promise<void> => {
    const stats = await stat(entry);
    // Unlike the modification time, ctime also advances when an older file is moved or copied into place.
    if (stats.isFile() && !composeFiles.includes(entry) && stats.ctimeMs > scan.changedAtMs && isEdit(entry, mounts))
      Object.assign(scan, { file: entry, changedAtMs: stats.ctimeMs });
    if (!stats.isDirectory() || dataFolders.includes(entry)) return;
    const children = await readdir(entry, { withFileTypes: true });
    if (isDataFolder(children.map(({ name }) => name))) return;
    for (const child of children)
      if (child.isFile() || (child.isDirectory() && !isGeneratedFolder(child.name)))
        queue.push(`${entry}/${child.name}`);
  };
  for (const [index, entry] of queue.entries()) {
    if (index >= entriesMax) return { ...scan, isComplete: false };
    // An unreadable subfolder belongs to a container's user, so it holds no edits.
    await visit(entry).catch(() => (scan.isComplete &&= entry !== source));
  }
  return scan;
}

/** Returns the containers to restart, each with its most recently edited file, and those that could not be checked. */
export async function findChangedMounts(
  containers: readonly MountingContainer[],
  { folder, files }: ProjectLocation,
  entriesMax = ENTRIES_MAX,
): Promise<MountScan> {
  const projectFolder = withSlashes(folder);
  const sources = containers.flatMap((container) => container.mounts.map(({ source }) => source));
  const hashed = await findHashedSources(sources, folder, entriesMax);
  const relevantMounts = (container: MountingContainer): BindMount[] =>
    container.mounts
      .map((one) => ({ ...one, source: hostPathOf(hashed.get(one.source) ?? one.source) }))
      .filter((one) => !isHostState(one));
  const mounts = containers.flatMap(relevantMounts);
  // Compose itself applies changes of its files, and only to the services concerned.
  const composeFiles = files.map((file) => withSlashes(path.resolve(folder, file)));
  const dataFolders = mounts.filter((mount) => isDataMount(mount, projectFolder)).map(({ source }) => source);
  const scans = new Map<string, Scan>();
  for (const source of new Set(mounts.map((mount) => mount.source)))
    scans.set(source, await scanMount(source, { mounts, composeFiles, dataFolders, entriesMax }));
  const result: MountScan = { restarted: [], unchecked: [] };
  for (const container of containers) {
    const own = relevantMounts(container).flatMap(({ source }) => scans.get(source) ?? []);
    const [newest] = own.toSorted((a, b) => b.changedAtMs - a.changedAtMs);
    if (newest !== undefined && newest.changedAtMs > container.startedAtMs) {
      const file = isWithin(newest.file, projectFolder) ? path.posix.relative(projectFolder, newest.file) : newest.file;
      result.restarted.push({ node: container.node, file });
    } else if (own.some(({ isComplete }) => !isComplete)) result.unchecked.push(container.node);
  }
  return result;
}
