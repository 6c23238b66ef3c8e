/** Runs Compose commands on a project and forwards their output. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { imagesToBuild, portConflict, startStages, type ComposeConfig } from '#core/compose/project/images.ts';
import type { DockerProjects } from '../../shared/engine/docker/docker-engine-projects.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import {
  COMPOSE_FILES,
  findComposeTool,
  NO_LOCATION,
  serviceArguments,
  type ComposeTool,
  type ProjectLocation,
} from './compose-tool.ts';

/** The container engine on which Compose projects run, with its API for projects. */
export type ProjectEngine = { engine: ContainerEngine; docker: DockerProjects };
/**
 * The project on which a command runs. `place` locates the project's files. `name` is unset until the project has
 * containers.
 */
export type RunTarget = ProjectEngine & { place: ProjectLocation; name?: string | undefined };

export class ComposeRunner {
  readonly onLine: (line: string) => void;
  /** The installed Compose, cached because detecting its version takes half a second. */
  #tool: ComposeTool | null = null;

  constructor(onLine: (line: string) => void) {
    this.onLine = onLine;
  }

  /** Runs one Compose command on the project. Rejects with the errors of `ComposeTool.run`. */
  async run({ engine, place, name }: RunTarget, args: readonly string[], signal?: AbortSignal): Promise<void> {
    const tool = await this.#findTool();
    const env = await toolEnvironment(engine, place);
    await tool.run(place, args, { onLine: this.onLine, env, signal, ...(name !== undefined && { project: name }) });
  }

  /** The project's resolved configuration; null if Compose cannot provide it. */
  async config({ engine, place, name }: RunTarget, signal: AbortSignal): Promise<ComposeConfig | null> {
    const env = await toolEnvironment(engine, place);
    return (await this.#findTool()).config(place, { env, signal, ...(name !== undefined && { project: name }) });
  }

  /** The resolved configuration as Compose prints it, secrets included. Rejects with the errors of `ComposeTool.run`. */
  async configLines(
    { engine, place, name }: RunTarget,
    variables: Record<string, string>,
    signal: AbortSignal,
  ): Promise<string[]> {
    const lines: string[] = [];
    const env = { ...variables, ...(await toolEnvironment(engine, place)) };
    const options = { env, signal, ...(name !== undefined && { project: name }) };
    const tool = await this.#findTool();
    await tool.run(place, ['config', '--format', 'json'], { ...options, onLine: (line) => lines.push(line) });
    return lines;
  }

  /**
   * Brings a project up from its current sources. As with `docker compose up`, pulled or loaded images are used as they
   * are, and missing ones are pulled or built.
   * @param onDependenciesUp awaited after the dependencies have started and before their dependents do
   */
  async up(
    target: RunTarget,
    config: ComposeConfig | null,
    signal: AbortSignal,
    onDependenciesUp?: () => Promise<void>,
  ): Promise<void> {
    if (config === null) return this.run(target, ['up', '-d', '--build'], signal);
    const build = imagesToBuild(config.services, await target.docker.builtImages());
    if (build.length > 0) await this.run(target, ['build', ...serviceArguments(build)], signal);
    const up = async (...args: string[]): Promise<void> => {
      try {
        await this.run(target, ['up', ...args], signal);
      } catch (error) {
        const { code, details } = toOrreryError(error);
        // If two of the project's own services publish the port, name them instead of reporting it as taken.
        const owners = code === 'port-taken' ? portConflict(config, Number(details['port'])) : null;
        if (owners === null) throw error;
        const reason = `${owners.join(' and ')} both publish port ${details['port']}`;
        throw new OrreryError('compose-failed', { reason, output: '' });
      }
    };
    const [first, second] = startStages(config.services);
    if (onDependenciesUp === undefined || first.length === 0 || second.length === 0) return up('-d');
    // `up` runs a finished job again, so the second stage leaves out its dependencies. A container that was created in
    // that way would lack them in its labels, so all are created beforehand.
    await up('--no-start');
    await up('-d', '--no-recreate', ...serviceArguments(first));
    await onDependenciesUp();
    await up('-d', '--no-recreate', '--no-deps', ...serviceArguments(second));
  }

  /**
   * Stops the project, or removes its containers and networks. `isNew` means that the project did not exist before
   * Orrery opened it. In that case `down` also deletes the project's anonymous volumes.
   */
  async end(target: RunTarget, end: 'stop' | 'down', isNew = false): Promise<void> {
    // `--remove-orphans` also removes project containers that were started from another Compose file.
    const args = end === 'down' ? ['down', '--remove-orphans'] : ['stop'];
    const runFrom = (place: ProjectLocation) => this.run({ ...target, place: { ...place, profiles: ['*'] } }, args);
    // If Compose can no longer parse the Compose file, retry without the file. Compose can find the containers by their
    // labels.
    const run = () => runFrom(target.place).catch(() => runFrom(NO_LOCATION));
    const removeUnnamedVolumes = () => this.run(target, ['rm', '--stop', '--force', '--volumes']);
    if (end === 'down' && isNew) await removeUnnamedVolumes().catch(() => undefined);
    try {
      await run();
    } catch (error) {
      // Treat `down` as successful if only shared resources remain. Compose 1 fails when it cannot remove a network
      // that another project's container still uses.
      const isDown =
        end === 'down' && target.name !== undefined && (await hasOnlySharedLeftovers(target.docker, target.name));
      if (!isDown) throw error;
    }
  }

  /** Lists the profiles that the project's services declare. */
  async profiles(place: ProjectLocation): Promise<string[]> {
    const lines: string[] = [];
    const tool = await this.#findTool();
    await tool.run(place, ['config', '--profiles'], { onLine: (line) => lines.push(line) }).catch(() => undefined);
    // Keep only profile names, because the output also contains Compose's warnings.
    return lines.filter((line) => /^[\w.-]+$/.test(line));
  }

  async isAtLeast(version: string): Promise<boolean> {
    const installed = (await this.#findTool()).version.replace(/^v/, '');
    return installed.localeCompare(version, 'en', { numeric: true }) >= 0;
  }

  async #findTool(): Promise<ComposeTool> {
    return (this.#tool ??= await findComposeTool());
  }
}

/** Whether the project's containers are gone and only resources that other containers use remain. */
async function hasOnlySharedLeftovers(docker: DockerProjects, name: string): Promise<boolean> {
  const { containers } = await docker.leftovers(name);
  const hasOwnContainers = (await docker.projects()).some((project) => project.name === name);
  return containers.length > 0 && !hasOwnContainers;
}

/**
 * Returns the environment variables for Compose. They point it at the engine that Orrery uses, regardless of the
 * current Docker context.
 */
async function toolEnvironment(engine: ContainerEngine, place: ProjectLocation): Promise<Record<string, string>> {
  return { ...engine.environment, ...(await exampleImage(engine, place)) };
}

/**
 * Returns the ORRERY_IMAGE variable, which names the image that lets the bundled examples run offline. Empty unless a
 * Compose file refers to the variable. The user's own value has precedence.
 */
async function exampleImage(
  engine: ContainerEngine,
  { folder, files }: ProjectLocation,
): Promise<Record<string, string>> {
  const composeFiles = files.length === 0 ? COMPOSE_FILES.map((name) => path.join(folder, name)) : files;
  const usesImage = composeFiles.some((name) => {
    try {
      return readFileSync(name, 'utf8').includes('${ORRERY_IMAGE');
    } catch {
      return false;
    }
  });
  if (!usesImage) return {};
  const { ORRERY_IMAGE } = process.env;
  if (ORRERY_IMAGE) return { ORRERY_IMAGE };
  const image = await engine.prepare(() => undefined);
  // The image exists only for the engine's own processor, and Docker refuses it if Compose requests another platform.
  return image === null ? {} : { ORRERY_IMAGE: image, DOCKER_DEFAULT_PLATFORM: '' };
}
