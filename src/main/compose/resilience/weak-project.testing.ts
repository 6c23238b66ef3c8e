/** Opens a copy of a project from e2e/compose/weak-projects in its own panel. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { TEST_TIMEOUT_MS } from '#scripts/test/timeouts.ts';
import type { Client } from '#contract/contract.ts';
import type { FaultName } from '#core/compose/resilience/recording/events.ts';
import { weaknessesOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';
import { docker } from '../tap/tapped-project.testing.ts';
import { runResilience, type ResilienceOptions } from './run-resilience.ts';

const PROJECTS = path.resolve(import.meta.dirname, '../../../../e2e/compose/weak-projects');

/**
 * Time limit for a test's run, only to catch a hang. It is generous because a run waits for recovery and repeats
 * inconclusive checks, which takes much longer on a busy machine.
 */
export const RUN_LIMIT_MS = 3 * TEST_TIMEOUT_MS;

export type WeakProject = {
  name: string;
  /** Holds the project's copy under its name, and the data folder as `panel`. */
  home: string;
  client: Client;
  /** Runs a resilience test of the given faults on the given connections. */
  report(edges: string[], faults: FaultName[], options?: Partial<ResilienceOptions>): Promise<ResilienceReport>;
  containers(): Promise<string>;
  close(): Promise<void>;
};

/** Kinds of the weak spots in a report, by caller. */
export function weakSpots(report: ResilienceReport): Record<string, string[]> {
  const callers = Map.groupBy(weaknessesOf(report), ({ edge }) => edge.from);
  return Object.fromEntries([...callers].map(([caller, spots]) => [caller, spots.map(({ kind }) => kind).toSorted()]));
}

/** States of the connections of a caller, by fault. */
export const statesOf = ({ rows }: ResilienceReport, caller: string): Record<string, string> =>
  Object.fromEntries(
    rows.filter(({ from }) => from === caller).flatMap(({ cells }) => cells.map(({ fault, state }) => [fault, state])),
  );

export async function openWeakProject(project: string, parent = PROJECTS): Promise<WeakProject> {
  const home = mkdtempSync(path.join(os.tmpdir(), `orrery-${project}-`));
  // Compose names a project after its folder.
  const name = path.basename(home).toLowerCase();
  const folder = path.join(home, name);
  cpSync(path.join(parent, project), folder, { recursive: true });
  shareCache(path.join(home, 'panel'));
  const panel = await createPanel({ home: path.join(home, 'panel'), host: 'web' });
  const client = localClient(panel.handlers);
  await client.call('projects.open', { path: folder });
  return {
    name,
    home,
    client,
    report: (edges, faults, options) =>
      runResilience({
        client,
        signal: new AbortController().signal,
        faults,
        requests: [],
        only: edges,
        onProgress: () => undefined,
        ...options,
      }),
    containers: () => docker('ps', '--quiet', '--no-trunc', '--filter', `label=com.docker.compose.project=${name}`),
    async close() {
      client.close();
      await panel.close();
      rmSync(home, { recursive: true, force: true });
    },
  };
}
