/** Starts the file client. It can write to what it mounts, so it must get only the volumes of a copy. */
import type Docker from 'dockerode';
import { FILE_CLIENT_FOLDERS } from '#protocol/file-client.ts';
import type { DataMount } from '#core/shared/services/original.ts';
import type { TapProcess } from '../tap-host.ts';
import { CAPABILITIES, mountOf } from './docker-engine-copier.ts';
import { startOrRemove, tapOptions, type DockerTapsOptions } from './docker-engine-taps.ts';

export async function startFileClient(
  { client, image, labels: helperLabels }: Omit<DockerTapsOptions, 'hasControlGroups'>,
  mounts: readonly DataMount[],
  labels: Record<string, string>,
): Promise<TapProcess> {
  // A lease shows whether another container has a file open.
  const rights = { NetworkMode: 'none', CapAdd: [...CAPABILITIES, 'LEASE'] };
  const base = tapOptions('file-client', await image(), { ...helperLabels, ...labels }, { arguments: [], rights });
  const options: Docker.ContainerCreateOptions = {
    ...base,
    Cmd: ['file-client'],
    Env: [`SQLITE_TMPDIR=${FILE_CLIENT_FOLDERS.scratch}`],
    Volumes: { [FILE_CLIENT_FOLDERS.scratch]: {} },
    HostConfig: {
      ...base.HostConfig,
      Mounts: mounts.map((mount) => mountOf(mount, mount.target, !mount.isWritable)),
      Memory: 0,
      MemorySwap: 0,
      SecurityOpt: ['no-new-privileges', 'label=disable'],
    },
  };
  return startOrRemove(client, await client.call(client.docker.createContainer(options)));
}
