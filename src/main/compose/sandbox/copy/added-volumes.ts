/** The volumes that a copy has and its original lacks. */
import { hash } from 'node:crypto';
import { hostMountsOf, overlayName } from '#core/compose/sandbox/copy/host-app.ts';
import type { CopyImage } from '#core/compose/sandbox/copy/services.ts';
import type { DataMount } from '#core/shared/services/original.ts';
import { copyLabels, type CopyRef } from '../../../shared/engine/docker/docker-engine-copies.ts';
import type { CopyEngine } from './copy-engine.ts';
import type { Survey } from './survey.ts';

type Parts = { target: CopyEngine; copy: CopyRef; signal: AbortSignal };

/** An overlay's top folder has the owner and mode of its upper one. That of `/` is not mounted. */
export async function createOverlays({ host }: Survey, { target, copy, signal }: Parts): Promise<void> {
  const all = (host?.fileSystems ?? []).map((source, index) => ({ source, name: overlayName(copy.name, index) }));
  await Promise.all(all.map(({ name, source }) => target.copies.createOverlay(copy, name, source)));
  const sources = all.slice(1).map(({ name, source }) => ({ kind: 'folder' as const, source, name: `${name}-upper` }));
  if (sources.length > 0) await target.copier({ kind: 'root' }, { sources, labels: copyLabels(copy), signal });
}

/** By service. Docker fills a database's volume from the image, so another image gets another volume. */
export async function addedVolumesOf(
  { services, host, databaseFolders }: Survey,
  images: ReadonlyMap<string, CopyImage>,
  { target, copy }: Parts,
): Promise<Map<string, DataMount[]>> {
  const added = new Map<string, DataMount[]>();
  for (const { name, hostFolder, mounts } of services) {
    const folders = (databaseFolders.get(name) ?? []).filter((candidate) =>
      mounts.every(({ target: mounted }) => mounted !== candidate),
    );
    const image = folders.length > 0 ? await target.originals.image(images.get(name)?.name ?? '') : null;
    const databaseMounts = folders.map((folder): DataMount => {
      const source = `${copy.name}-own-${hash('sha256', String([name, folder, image?.layers])).slice(0, 12)}`;
      return { kind: 'volume', source, target: folder, isWritable: true };
    });
    for (const { source } of databaseMounts) await target.copies.createVolume(copy, source);
    added.set(name, host && hostFolder ? hostMountsOf(copy.name, host) : databaseMounts);
  }
  return added;
}
