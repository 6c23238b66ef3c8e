/** Runs `orrery resilience` on e2e/compose/weak-projects/market. */
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import type { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';
import { createPanel } from '../../app/panel/panel.ts';
import { shareCache } from '../../shared/engine/shared-cache.testing.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');

type Report = ReturnType<typeof reportJson>;
type Write = { request: string; states: Record<string, string> };

/** @param profile adds the services that the script needs beside the API and its database */
export function openMarket(script: string, profile = '', exitCode = 0) {
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-market-'));
  // Compose names a project after its folder.
  const folder = path.join(home, path.basename(home).toLowerCase());
  cpSync(path.join(ROOT, 'e2e/compose/weak-projects/market'), folder, { recursive: true });
  vi.stubEnv('NODE_MODULES', path.join(ROOT, 'node_modules'));
  vi.stubEnv('COMPOSE_PROFILES', profile);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true, force: true });
  });
  const openPanel = (own = home) => {
    if (!existsSync(path.join(own, 'cache'))) shareCache(own);
    return createPanel({ home: own, host: 'web' });
  };
  async function run(...args: string[]): Promise<Report> {
    const ports = { ...fakePorts(path.join(home, 'panel')), openPanel };
    const { code, out, err } = await new RunningCommand(['resilience', ...args, '--json'], ports).ended;
    expect(code, err).toBe(exitCode);
    return JSON.parse(out) as Report;
  }
  const smoke = `"${process.execPath}" "${path.join(folder, script)}"`;
  return { home, run, test: (...args: string[]) => run(folder, '--learn-from', smoke, ...args) };
}

const shortName = (request: string): string => request.replace('api:8000', '');

/** Each check in this state, such as `POST /orders cut`. */
export const checksIn = ({ writes }: Report, wanted: string): string[] =>
  (writes as Write[]).flatMap(({ request, states }) =>
    Object.entries(states).flatMap(([fault, state]) => (state === wanted ? `${shortName(request)} ${fault}` : [])),
  );
