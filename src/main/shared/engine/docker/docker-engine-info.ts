/** Reads the engine's version and capabilities from `docker info`. */
import { z } from 'zod';
import type { DockerCandidate } from './docker-discovery.ts';
import type { DockerClient } from './docker-engine-client.ts';
import type { EngineInfo } from '../engine.ts';

const infoSchema = z.object({
  ServerVersion: z.string(),
  /** Reported only by Podman. */
  BuildahVersion: z.string().optional(),
  OSType: z.string(),
  Architecture: z.string(),
  NCPU: z.number(),
  /** Whether CPU quotas are supported. Engines that omit this field support them. */
  CpuCfsQuota: z.boolean().default(true),
  MemTotal: z.number(),
  CgroupDriver: z.string().optional(),
  /** The engine's ID. Not stable in Podman, which generates a new ID for each response. */
  ID: z.string().optional(),
});

/** Maps the kernel's architecture names, which Docker reports, to the names used in image platforms. */
const PROCESSORS: Record<string, string> = { x86_64: 'amd64', aarch64: 'arm64' };

/**
 * The engine's info, and the platform of the images that it runs: for example, `os` is `linux` and `processor` is
 * `amd64`.
 */
export type DockerInfo = { engine: EngineInfo; os: string; processor: string };

/**
 * Reads the engine's version, platform and capabilities from `/info`. Skips `/version` to save time: in Podman, `/info`
 * already takes half a second of CPU. Throws engine-unavailable.
 */
export async function dockerInfo(client: DockerClient, { url }: DockerCandidate): Promise<DockerInfo> {
  const info = infoSchema.parse(await client.info());
  const { ServerVersion: version, NCPU: cpus, CpuCfsQuota: cpuQuota, MemTotal: memoryBytes } = info;
  const product = info.BuildahVersion === undefined ? 'Docker' : 'Podman';
  const processor = PROCESSORS[info.Architecture] ?? info.Architecture;
  return {
    engine: {
      kind: 'docker',
      title: `${product} ${version} (${url})`,
      id: product === 'Docker' ? info.ID : product,
      architecture: processor,
      cpus,
      cpuQuota,
      memoryBytes,
      lacksControlGroups: info.CgroupDriver === 'none',
    },
    os: info.OSType,
    processor,
  };
}
