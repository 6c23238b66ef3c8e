/** Opens a project for all tests of a file. */
import path from 'node:path';
import type { Client } from '#contract/contract.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';

/** The panel keeps its data in `home`/panel. */
export async function openProject(
  home: string,
  folder: string,
): Promise<{ client: Client; close: () => Promise<void> }> {
  shareCache(path.join(home, 'panel'));
  const panel = await createPanel({ home: path.join(home, 'panel'), host: 'web' });
  const client = localClient(panel.handlers);
  const close = async (): Promise<void> => {
    client.close();
    await panel.close();
  };
  await client.call('projects.open', { path: folder }).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  return { client, close };
}
