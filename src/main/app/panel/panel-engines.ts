/** Finds the panel's engines, and keeps them until it closes. */
import { OrreryError } from '#protocol/errors.ts';
import type { EngineChoice } from '../../cluster/supervisor/cluster-files.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { findBundlesFolder } from '../../shared/own-files.ts';
import { findEngine, type FindEngineOptions } from '../find-engine.ts';

/** Finds the engine for `choice`. Calls `onWaiting` if it has to wait for an engine that is not responding yet. */
export type EngineFinder = (choice: EngineChoice, onWaiting?: () => void) => Promise<ContainerEngine>;

type EngineOptions = { home: string; launcher?: FindEngineOptions['launcher'] };

export const findOptions = ({ home, launcher }: EngineOptions): FindEngineOptions => ({
  home,
  bundlesFolder: findBundlesFolder(),
  ...(launcher === undefined ? {} : { launcher }),
});

export function engineFinder(options: EngineOptions): EngineFinder {
  return (choice, onWaiting) => {
    if (choice === 'fake') throw new OrreryError('engine-unavailable', { reason: 'the fake engine is for tests' });
    return findEngine(choice, { ...findOptions(options), onWaiting });
  };
}

/**
 * Caches one engine of each kind, and one for each place on Kubernetes. `auto` reuses the cached Docker engine if it still responds.
 * Otherwise it repeats discovery, because Docker may have stopped or another engine may have started.
 */
export function engineCache(find: EngineFinder) {
  const engines = new Map<string, ContainerEngine>();
  return {
    async get(choice: EngineChoice, onWaiting?: () => void): Promise<ContainerEngine> {
      // A place on Kubernetes is resolved anew each time, because Settings and the kubeconfig can change.
      const ofKind = typeof choice === 'string' ? engines.get(choice) : undefined;
      const cached = choice === 'auto' ? await ifResponsive(engines.get('docker')) : ofKind;
      if (cached !== undefined) return cached;
      const discovered = await find(choice, onWaiting);
      // Discovery may find a kind of engine that is cached already. Keep the cached one and close the duplicate.
      const { kind, target } = discovered;
      const key = target === undefined ? kind : JSON.stringify([target.context, target.namespace, target.registry]);
      const cachedOfKind = engines.get(key);
      if (cachedOfKind !== undefined && cachedOfKind !== discovered) await discovered.close();
      else engines.set(key, discovered);
      return cachedOfKind ?? discovered;
    },
    async close() {
      for (const engine of engines.values()) await engine.close();
      engines.clear();
    },
  };
}

async function ifResponsive(engine: ContainerEngine | undefined): Promise<ContainerEngine | undefined> {
  const info = await engine?.info().catch(() => undefined);
  return info === undefined ? undefined : engine;
}

/** Calls `use` with access to this machine's engines and closes them afterwards. Needs no running panel. */
export async function withEngines<Result>(
  home: string,
  use: (engineFor: EngineFinder) => Promise<Result>,
): Promise<Result> {
  const engines = engineCache(engineFinder({ home }));
  try {
    return await use(engines.get);
  } finally {
    await engines.close();
  }
}
