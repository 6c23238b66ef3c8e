/** Stops and starts a project's containers as Compose does: with their hooks and grace periods. */
import { readFileSync } from 'node:fs';
import { OrreryError } from '#protocol/errors.ts';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import { gracePeriodMs, hasGracePeriod, readGracePeriods } from '#core/shared/services/grace-period.ts';
import { hasHooks, mayHaveHooks, readHooks, type HookKind, type Hooks } from '#core/shared/services/hooks.ts';
import type { ActionOptions, ContainerAction } from '../../shared/engine/docker/docker-engine-projects.ts';
import { ComposeRunner, type ProjectEngine } from './compose-runner.ts';
import { locationFromLabels } from './compose-tool.ts';
import { isStart } from './container-actions.ts';

export type HookOptions = Pick<ActionOptions, 'kills'> & { skips?: readonly HookKind[] };
/** What the Compose files say about stops and starts. `graceMsOf` is null if they set none, and undefined if unknown. */
type Settings = { hooks: ReadonlyMap<string, Hooks>; graceMsOf(service: string): number | null | undefined };
type Container = Pick<ProjectContainer, 'id' | 'service' | 'oneOff'> & Partial<Pick<ProjectContainer, 'facts'>>;

const NO_HOOKS: Hooks = { pre_stop: [], post_start: [] };
const UNKNOWN: Settings = { hooks: new Map(), graceMsOf: () => undefined };

export class ServiceHooks {
  /** Awaited between a container's start and its `post_start` hooks. */
  afterStart: ((id: string) => Promise<void>) | null = null;
  readonly #docker: Pick<ProjectEngine['docker'], 'act' | 'runHook'>;
  readonly #load: () => Promise<Settings>;
  #loaded: Promise<Settings> | null = null;
  /** The last attempt to load, even if it failed. */
  #attempt: Promise<Settings> | null = null;

  constructor(docker: Pick<ProjectEngine['docker'], 'act' | 'runHook'>, load: () => Promise<Settings>) {
    this.#docker = docker;
    this.#load = load;
  }

  /** Reads the Compose files again in the background, so that the next stop need not wait for that. */
  reload(): void {
    this.#startLoading().catch(() => undefined);
  }

  /** A failure is not cached, because the user may fix the files. */
  #startLoading(): Promise<Settings> {
    const loaded = this.#load();
    loaded.catch(() => (this.#loaded = null));
    this.#attempt = loaded;
    return (this.#loaded = loaded);
  }

  /** Throws `compose-failed` if the files have hooks, but Compose rejects them. */
  async of({ service, oneOff }: Container): Promise<Hooks> {
    return (oneOff ? undefined : (await (this.#loaded ?? this.#startLoading())).hooks.get(service)) ?? NO_HOOKS;
  }

  /** Replaces the runtime's stop timeouts by the configured grace periods, where those are known. */
  async withGracePeriods(containers: readonly ProjectContainer[]): Promise<ProjectContainer[]> {
    // Without containers, the project's files cannot be found.
    if (containers.length === 0) return [];
    const settings = await (this.#attempt ?? this.#startLoading()).catch(() => UNKNOWN);
    return containers.map((container) => {
      const { service, lifecycle } = container.facts;
      const configuredMs = service === '' ? undefined : settings.graceMsOf(service);
      if (lifecycle === undefined || configuredMs === undefined) return container;
      const graceMs = gracePeriodMs(configuredMs, lifecycle.graceMs);
      return { ...container, facts: { ...container.facts, lifecycle: { ...lifecycle, graceMs } } };
    });
  }

  /** As in Compose, the grace period begins after the `pre_stop` hooks, and one that fails prevents a stop. */
  async act(node: string, container: Container, action: ContainerAction, options: HookOptions = {}): Promise<void> {
    const { kills = false, skips = [] } = options;
    if (action === 'stop' || action === 'restart') {
      // Without its hooks, the container could not be brought back to its present state.
      await this.of(container);
      try {
        if (!kills && !skips.includes('pre_stop')) await this.run(node, container, 'pre_stop');
      } catch (error) {
        // The hook may have taken the service out of rotation, which the restart undoes.
        if (action === 'restart') await this.act(node, container, action, { skips: [...skips, 'pre_stop'] });
        throw error;
      }
    }
    const graceMs = container.facts?.lifecycle?.graceMs;
    const hasActed = await this.#docker.act(node, container.id, action, { kills, graceMs });
    if (hasActed && isStart(action)) await this.afterStart?.(container.id);
    if (hasActed && isStart(action) && !skips.includes('post_start')) await this.run(node, container, 'post_start');
  }

  /** Runs the hooks in order, until one fails or the container exits. Throws `hook-failed`. */
  async run(node: string, container: Container, kind: HookKind): Promise<void> {
    for (const hook of (await this.of(container))[kind]) {
      const exitCode = await this.#docker.runHook(node, container.id, hook);
      if (exitCode === null) return;
      if (exitCode !== 0) throw new OrreryError('hook-failed', { hook: kind, node, exitCode });
    }
  }
}

/** Containers have no label for their hooks, so these come from the files that the project was started from. */
export const hooksOfProject = (target: ProjectEngine, name: string): ServiceHooks =>
  new ServiceHooks(target.docker, () => loadSettings(target, name));

async function loadSettings(target: ProjectEngine, name: string): Promise<Settings> {
  const found = (await target.docker.projects()).find((project) => project.name === name);
  const place = found === undefined ? null : locationFromLabels(found);
  const texts = place?.files.map((file) => readFileSync(file, 'utf8')) ?? [];
  if (place === null) return UNKNOWN;
  if (!texts.some((text) => mayHaveHooks(text) || hasGracePeriod(text))) return { ...UNKNOWN, graceMsOf: () => null };
  const read = async (profiles: string[]): Promise<Settings> => {
    const lines: string[] = [];
    const compose = new ComposeRunner((line) => lines.push(line));
    await compose.run({ ...target, name, place: { ...place, profiles } }, ['config', '--format', 'json']);
    const periods = readGracePeriods(lines);
    return { hooks: readHooks(lines), graceMsOf: (service) => periods.get(service) };
  };
  try {
    // A profile that is not in use may be invalid on this machine.
    return await read(['*']).catch(() => read([]));
  } catch (error) {
    if (texts.some(hasHooks)) throw error;
    return UNKNOWN;
  }
}
