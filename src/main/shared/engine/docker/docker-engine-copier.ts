/** Runs the copier. It gets the original's data only as read-only mounts, on the engine's own machine. */
import type Docker from 'dockerode';
import { OrreryError } from '#protocol/errors.ts';
import { COPIER_FOLDERS, type CopierJob, type CopierResults } from '#protocol/copier.ts';
import type { DataMount } from '#core/shared/services/original.ts';
import { startOrRemove, tapOptions, type DockerTapsOptions } from './docker-engine-taps.ts';

export type CopierOptions = {
  /** `name` is the volume that receives the source. */
  sources?: readonly (Pick<DataMount, 'kind' | 'source'> & { name?: string })[];
  /** The container whose network namespace the copier joins. */
  beside?: string;
  labels?: Record<string, string>;
  signal: AbortSignal;
  /**
   * Takes over the wait for the container's removal, which follows the result. The engine then unmounts the container's
   * files, and that flushes all that was copied.
   */
  onRemoval?: (removal: Promise<void>) => void;
};

/** To read every file, and to give its copy the same owner and mode. */
export const CAPABILITIES = ['DAC_OVERRIDE', 'CHOWN', 'FOWNER', 'FSETID'];

/** Without `NoCopy`, the engine would fill an empty volume from the image. */
export const volumeMount = (Source: string, Target: string, ReadOnly: boolean): Docker.MountSettings =>
  ({ Type: 'volume', Source, Target, ReadOnly, VolumeOptions: { NoCopy: true } }) as Docker.MountSettings;

export const mountOf = (
  { kind, source }: Pick<DataMount, 'kind' | 'source'>,
  Target: string,
  ReadOnly: boolean,
): Docker.MountSettings =>
  kind === 'volume' ? volumeMount(source, Target, ReadOnly) : { Type: 'bind', Source: source, Target, ReadOnly };

/** Throws `sandbox-failed`, such as for a full disk. */
export async function runCopier<Job extends CopierJob>(
  { client, image, labels: helperLabels }: Omit<DockerTapsOptions, 'hasControlGroups'>,
  job: Job,
  { sources = [], beside, labels, signal, onRemoval }: CopierOptions,
): Promise<CopierResults[Job['kind']]> {
  const Mounts = sources.flatMap(({ kind, source, name }, index): Docker.MountSettings[] => {
    const [from, to] = [`${COPIER_FOLDERS.from}/${index}`, `${COPIER_FOLDERS.to}/${index}`];
    return [mountOf({ kind, source }, from, true), ...(name === undefined ? [] : [volumeMount(name, to, false)])];
  });
  const rights = { NetworkMode: beside === undefined ? 'none' : `container:${beside}`, CapAdd: CAPABILITIES };
  const base = tapOptions('copier', await image(), { ...helperLabels, ...labels }, { arguments: [], rights });
  const options: Docker.ContainerCreateOptions = {
    ...base,
    Cmd: ['copier', JSON.stringify(job)],
    // An anonymous volume shows how much room volumes have.
    ...(job.kind === 'measure' && { Volumes: { [COPIER_FOLDERS.to]: {} } }),
    HostConfig: {
      ...base.HostConfig,
      Mounts,
      // A memory limit includes the page cache, and so would slow the copy.
      Memory: 0,
      MemorySwap: 0,
      // Reads files with another container's SELinux label, without relabelling them.
      SecurityOpt: ['no-new-privileges', 'label=disable'],
    },
  };
  signal.throwIfAborted();
  const container = await client.call(client.docker.createContainer(options));
  const copier = await startOrRemove(client, container);
  const kill = (): void => void container.kill().catch(() => undefined);
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  try {
    for await (const line of copier.lines) return JSON.parse(line) as CopierResults[Job['kind']];
    signal.throwIfAborted();
    throw new OrreryError('sandbox-failed', { reason: copier.errors() || 'the copier ended without a result' });
  } finally {
    signal.removeEventListener('abort', kill);
    await (onRemoval ? onRemoval(copier.close()) : copier.close());
  }
}
