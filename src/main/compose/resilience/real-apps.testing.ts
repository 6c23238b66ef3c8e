/**
 * Opens a copy of an application from e2e/compose/real-apps in its own panel, and runs resilience tests as the window
 * does.
 */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { TEST_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import type { Client, InputOf } from '#contract/contract.ts';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { weaknessesOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { adviceFor } from '#core/compose/resilience/advice/settings.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';

const APPS = path.resolve(import.meta.dirname, '../../../../e2e/compose/real-apps');

export const REAL_APP_TEST = { tags: ['real-apps', 'curl'], timeout: 3 * TEST_TIMEOUT_MS };

export type RealApp = {
  client: Client;
  /** The copy of the project. */
  folder: string;
  run(start: InputOf<'resilience.start'>): Promise<ResilienceReport>;
  /** Closes the panel, and returns the content of every file in its data folder. */
  storedData(): Promise<string>;
};

/**
 * Opens the application with its default settings, or with the fixes that the report suggests. The application is
 * closed after the test.
 */
export async function openRealApp(app: string, settings: 'default' | 'fixed'): Promise<RealApp> {
  const root = mkdtempSync(path.join(os.tmpdir(), `orrery-${app}-`));
  // Compose names a project after its folder.
  const [folder, home] = [path.join(root, path.basename(root).toLowerCase()), path.join(root, 'panel')];
  cpSync(path.join(APPS, app), folder, { recursive: true });
  writeFileSync(path.join(folder, '.env'), `SETTINGS=${settings}\n`);
  shareCache(home);
  const panel = await createPanel({ home, host: 'web' });
  const client = localClient(panel.handlers);
  let closing: Promise<void> | null = null;
  const close = (): Promise<void> => (closing ??= panel.close().finally(() => client.close()));
  onTestFinished(async () => {
    await close();
    rmSync(root, { recursive: true, force: true });
  });
  await client.call('projects.open', { path: folder });
  return { client, folder, run: (start) => run(client, start), storedData: () => close().then(() => readAll(home)) };
}

async function run(client: Client, start: InputOf<'resilience.start'>): Promise<ResilienceReport> {
  await client.call('resilience.start', start);
  for await (const state of client.stream('resilience.follow', undefined, new AbortController().signal)) {
    if (state?.failure) throw new Error(state.failure.error);
    if (state?.progress !== null || !state.run?.report) continue;
    // The report is published before it is stored. This call waits until the run has ended completely.
    await client.call('resilience.stop', undefined);
    return state.run.report;
  }
  throw new Error('the run ended without a report');
}

function readAll(folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map(({ parentPath, name }) => readFileSync(path.join(parentPath, name), 'latin1')).join('\n');
}

/** Maps each weak spot, such as `web → db no-timeout`, to the settings that the report names for it. */
export const settingsByWeakSpot = (report: ResilienceReport): Record<string, string[]> =>
  Object.fromEntries(
    weaknessesOf(report).map((weakness) => [
      `${edgeText(weakness.edge)} ${weakness.kind}`,
      adviceFor(report, weakness).map(({ setting }) => setting),
    ]),
  );

/** Maps each check, such as `web → db hung`, to its state. */
export const statesByCheck = ({ rows }: ResilienceReport): Record<string, string> =>
  Object.fromEntries(rows.flatMap((row) => row.cells.map(({ fault, state }) => [`${edgeText(row)} ${fault}`, state])));
