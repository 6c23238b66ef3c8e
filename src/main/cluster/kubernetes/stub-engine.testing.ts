/** For tests: a Kubernetes engine whose nodes are the stub of engine-role.testing.ts. */
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { findEngine } from '../../app/find-engine.ts';
import type { ContainerEngine } from '../../shared/engine/engine.ts';
import { writeTestBundles } from '../../shared/engine/engine-role.testing.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import type { TestNamespace } from './test-cluster.testing.ts';

export type StubEngine = { engine: ContainerEngine; end(): Promise<void> };

/** The image is built and pushed before this resolves. */
export async function stubEngine({ target, kubeconfig }: TestNamespace): Promise<StubEngine> {
  const home = await mkdtemp(path.join(os.tmpdir(), 'orrery-stub-'));
  shareCache(home);
  const bundlesFolder = path.join(home, 'bundles');
  await writeTestBundles(bundlesFolder);
  const engine = await findEngine(target, { home, bundlesFolder, env: { KUBECONFIG: kubeconfig } });
  await engine.prepare(() => undefined);
  const end = async (): Promise<void> => {
    await engine.clean();
    await engine.close();
    await rm(home, { recursive: true, force: true });
  };
  return { engine, end };
}
