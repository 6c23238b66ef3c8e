/** Decides which folders of a copy the file client tracks, and how it mounts them. Pure. */
import { FILE_CLIENT_FOLDERS, PROGRAM_FOLDERS, type FileRoot } from '#protocol/file-client.ts';
import type { DataMount } from '../../../shared/services/original.ts';
import { isWithin } from '../../project/update.ts';
import type { CopyVolume } from './layout.ts';

/** `services` are those that can write to it. */
export type SharedRoot = FileRoot & { services: string[] };

const placeOf = ({ source, subpath }: DataMount): string => [source, subpath ?? []].flat().join('/');

/** `mirrored` are the volumes that follow their folder of the host. A folder within another belongs to that one. */
export function fileRootsOf(
  all: readonly (DataMount & { service: string; hostFolder?: string })[],
  mirrored: readonly CopyVolume[],
): { roots: SharedRoot[]; mounts: DataMount[] } {
  const writable = all.filter(
    ({ isWritable, target }) => isWritable && !PROGRAM_FOLDERS.some((name) => target.endsWith(`/${name}`)),
  );
  const outermost = writable
    .toSorted((a, b) => placeOf(a).length - placeOf(b).length)
    .filter((mount, index, sorted) => sorted.findIndex((outer) => isWithin(placeOf(mount), placeOf(outer))) === index);
  const mounts: DataMount[] = [];
  const roots = outermost.map((mount, index): SharedRoot => {
    const [volume, source] = [`${FILE_CLIENT_FOLDERS.volumes}/${index}`, `${FILE_CLIENT_FOLDERS.sources}/${index}`];
    const copied = mirrored.find(
      ({ name, kind, content }) => name === mount.source && kind === 'folder' && content === 'folder',
    );
    const host = mount.hostFolder ?? copied?.source;
    mounts.push({ ...mount, target: volume });
    if (host !== undefined) mounts.push({ kind: 'folder', source: host, target: source, isWritable: false });
    return {
      folder: placeOf({ ...mount, source: volume }),
      target: mount.target,
      ...(copied && { source: placeOf({ ...mount, source }) }),
      // A baseline must not depend on where the project lies.
      ...(mount.hostFolder !== undefined && { target: '.', source, isOverlay: true }),
      services: [
        ...new Set(writable.flatMap((inner) => (isWithin(placeOf(inner), placeOf(mount)) ? inner.service : []))),
      ],
    };
  });
  return { roots, mounts };
}

/** The changes that the commands of `--app` make elsewhere on the host. Each of `uppers` holds those of one file system. */
export function searchedRootsOf(
  uppers: readonly DataMount[],
  { hostFolder, services }: { hostFolder: string; services: string[] },
): { roots: SharedRoot[]; mounts: DataMount[] } {
  const folderOf = (index: number): string => `${FILE_CLIENT_FOLDERS.volumes}/host-${index}`;
  return {
    roots: uppers.map(({ target }, index) => ({
      folder: folderOf(index),
      target: target.replace(/\/$/, ''),
      searchedExcept: hostFolder,
      services,
    })),
    mounts: uppers.map((mount, index) => ({ ...mount, target: folderOf(index) })),
  };
}

const SQLITE_FILE = /^(\/.+)\/[^/]+\.(?:sqlite3?|db)$/;
/** The system keeps indexes of its own there. */
const SYSTEM_FOLDER = /^\/(?:etc|usr\/(?:lib|share)|var\/(?:cache|lib\/(?:rpm|dnf|dpkg)))(?:\/|$)/;

/** Among a container's own files, the folders that may hold a SQLite database. Each needs a volume to be tracked. */
export const databaseFoldersIn = (files: readonly string[]): string[] =>
  [...new Set(files.flatMap((file) => SQLITE_FILE.exec(file)?.[1] ?? []))]
    .filter(
      (folder) => !SYSTEM_FOLDER.test(folder) && !PROGRAM_FOLDERS.some((name) => folder.split('/').includes(name)),
    )
    .filter((folder, _, all) => !all.some((outer) => outer !== folder && isWithin(folder, outer)));
