/** Decides which data is copied, and what each mount of the copy gets in its place. Pure. */
import { SINGLE_FILE } from '#protocol/copier.ts';
import type { DataMount } from '../../../shared/services/original.ts';
import { isHostState, isWithin } from '../../project/update.ts';

/** A volume or folder of the original. */
export type Source = Pick<DataMount, 'kind' | 'source'>;
/** A volume of the copy. It starts empty if its source is `missing`. */
export type CopyVolume = Source & { name: string; content: 'folder' | 'file' | 'missing' };

const contains = (outer: Source, inner: Source): boolean =>
  outer.kind === inner.kind &&
  (outer.kind === 'folder' ? isWithin(inner.source, outer.source) : outer.source === inner.source);

/** Often mounted to hide a file. A device can be written to through a read-only mount. */
export const isHarmlessDevice = (source: string): boolean => /^\/dev\/(null|zero|u?random)$/.test(source);

export const isSameSource = (source: Source, counterpart: Source): boolean =>
  source.kind === counterpart.kind && source.source === counterpart.source;

/**
 * The sources that get a volume: all that a container can write, and those that Docker would create. A folder within
 * another is a part of that volume, so that containers which share files still do.
 */
export function sourcesToCopy(mounts: readonly DataMount[], exists: (source: Source) => boolean): Source[] {
  const sources = mounts
    .filter((mount) => mount.source !== '' && !isHarmlessDevice(mount.source) && (mount.isWritable || !exists(mount)))
    .map(({ kind, source }) => ({ kind, source }))
    .filter((source, index, all) => all.findIndex((candidate) => isSameSource(source, candidate)) === index);
  return sources.filter(
    (inner) => !exists(inner) || !sources.some((outer) => outer !== inner && contains(outer, inner)),
  );
}

/** A mount of the copy. `isOwn` if its volume is the copy's; otherwise it is the original's, and read-only. */
export type CopyMount = DataMount & { isOwn: boolean; isFromImage: boolean };

export function copyMounts(mounts: readonly DataMount[], volumes: readonly CopyVolume[]): CopyMount[] {
  const into = (volume: CopyVolume, mount: DataMount): CopyMount => {
    const inner = volume.content === 'file' ? SINGLE_FILE : mount.source.slice(volume.source.length).replace(/^\//, '');
    const subpath = [inner, mount.subpath].filter(Boolean).join('/') || undefined;
    return {
      ...mount,
      kind: 'volume',
      source: volume.name,
      subpath,
      isOwn: true,
      isFromImage: mount.kind === 'volume',
    };
  };
  return mounts.flatMap((mount): CopyMount[] => {
    if (mount.source === '') return [{ ...mount, isOwn: true, isFromImage: true }];
    const volume = volumes.find((candidate) => isSameSource(candidate, mount)) ?? volumeAround(mount, volumes);
    if (volume !== undefined) return [into(volume, mount)];
    // What another container writes within a read-only folder has to show there too.
    const inner = volumes
      .filter((nested) => nested.content !== 'missing' && contains(mount, nested) && !isHostState(mount))
      .map((nested) => {
        const target = `${mount.target}/${nested.source.slice(mount.source.length)}`.replaceAll(/\/+/g, '/');
        return into(nested, { ...mount, source: nested.source, target });
      })
      .filter(
        ({ target }) =>
          !mounts.some(
            (candidate) => candidate.target.length > mount.target.length && isWithin(target, candidate.target),
          ),
      );
    return [{ ...mount, isWritable: false, isOwn: false, isFromImage: false }, ...inner];
  });
}

const volumeAround = (mount: Source, volumes: readonly CopyVolume[]): CopyVolume | undefined =>
  volumes.find((volume) => volume.content === 'folder' && contains(volume, mount));
