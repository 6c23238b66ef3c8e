/** For tests: a running project with one published port, and a panel that can copy it. Both end with the test. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freePort } from '#containers/shared/free-port.testing.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { PROGRAM_POLL } from '#scripts/test/timeouts.ts';
import { createPanel } from '../../../app/panel/panel.ts';
import { localClient } from '../../../shared/command-line/panel-client.ts';
import { shareCache } from '../../../shared/engine/shared-cache.testing.ts';
import { docker } from '../../tap/tapped-project.testing.ts';

/** `filesFor` returns the project's files by their names. */
export async function startProject(filesFor: (port: number, name: string) => Record<string, string>) {
  const [root, port] = [mkdtempSync(path.join(os.tmpdir(), 'orrery-small-')), await freePort()];
  const name = `small${root.slice(-6).toLowerCase()}`;
  const [folder, home] = [path.join(root, name), path.join(root, 'home')];
  const write = (file: string, text: string): void => writeFileSync(path.join(folder, file), text);
  mkdirSync(folder);
  for (const [file, text] of Object.entries(filesFor(port, name))) write(file, text);
  shareCache(home);
  const panel = await createPanel({ home, host: 'web' });
  const client = localClient(panel.handlers);
  onTestFinished(async () => {
    await panel.close();
    await docker('compose', '--project-name', name, 'down', '--volumes', '--rmi', 'local', '--timeout', '0');
    rmSync(root, { recursive: true, force: true });
  });
  const get = async (url = '/'): Promise<string> =>
    (await fetch(`http://127.0.0.1:${port}${url}`, { headers: { connection: 'close' } })).text();
  await client.call('projects.open', { path: folder });
  await expect.poll(() => get(), PROGRAM_POLL).toBeTruthy();
  return {
    name,
    folder,
    client,
    write,
    get,
    /** Opens a copy, gives it the port, and returns the notes of its plan. */
    async lendPorts(options: { update?: true } = {}): Promise<string[]> {
      const { plan } = await client.call('copy.open', { project: { name }, ...options });
      await client.call('learning.start', undefined);
      return plan.notes.map(englishText);
    },
    deleteCopy: async (): Promise<string[]> => (await client.call('copy.close', undefined)).map(englishText),
  };
}
