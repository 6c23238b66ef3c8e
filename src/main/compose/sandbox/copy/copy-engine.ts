/** The parts of the engine that copy a project. */
import { OrreryError } from '#protocol/errors.ts';
import type { CopierJob } from '#protocol/copier.ts';
import { runCopier, type CopierOptions } from '../../../shared/engine/docker/docker-engine-copier.ts';
import { DockerCopies } from '../../../shared/engine/docker/docker-engine-copies.ts';
import { DockerNetworks } from '../../../shared/engine/docker/docker-engine-networks.ts';
import { portsFollowNetworks } from '../../../shared/engine/docker/docker-engine-port-probe.ts';
import { DockerOriginals } from '../../../shared/engine/docker/docker-engine-originals.ts';
import type { ContainerEngine } from '../../../shared/engine/engine.ts';
import { startFileClient } from '../../../shared/engine/docker/docker-engine-file-client.ts';
import type { DataMount } from '#core/shared/services/original.ts';

export type CopyEngine = ReturnType<typeof copyEngine>;

/** Throws `engine-unavailable` for an engine without Compose projects. */
export function copyEngine(engine: ContainerEngine) {
  const { projects: docker, helpers } = engine;
  if (docker === undefined || helpers === undefined)
    throw new OrreryError('engine-unavailable', { reason: `${engine.kind} cannot run Compose projects` });
  const originals = new DockerOriginals(helpers.client);
  return {
    engine,
    docker,
    originals,
    /** A pause needs control groups. Podman keeps the ports of a container that it has disconnected, and others may. */
    canFreeze: async (): Promise<boolean> =>
      !(await engine.info()).lacksControlGroups && !(await originals.traits()).isPodman && portsFollowNetworks(helpers),
    networks: new DockerNetworks(helpers),
    copies: new DockerCopies(helpers),
    image: helpers.image,
    fileClient: (mounts: readonly DataMount[], labels: Record<string, string>) =>
      startFileClient(helpers, mounts, labels),
    copier: <Job extends CopierJob>(job: Job, options: CopierOptions) => runCopier(helpers, job, options),
  };
}
