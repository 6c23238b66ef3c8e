/** Runs `orrery resilience` on a project of e2e/compose/weak-projects, which is `market` unless another is named. */
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import type { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { fakePorts, RunningCommand } from '../../../app/command-line/command-line.testing.ts';
import { createPanel } from '../../../app/panel/panel.ts';
import { shareCache } from '../../../shared/engine/shared-cache.testing.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../../..');

type Report = ReturnType<typeof reportJson> & { code: number };
type Write = { request: string; states: Record<string, string> };

/** @param profile adds the services that the script needs beside the API and its database */
export function openMarket(
  script: string,
  profile = '',
  { hasTraffic = true, hasFailedWrite = false, project = 'market' } = {},
) {
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-market-'));
  // Compose names a project after its folder.
  const folder = path.join(home, path.basename(home).toLowerCase());
  cpSync(path.join(ROOT, 'e2e/compose/weak-projects', project), folder, { recursive: true });
  vi.stubEnv('NODE_MODULES', path.join(ROOT, 'node_modules'));
  vi.stubEnv('COMPOSE_PROFILES', profile);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true, force: true });
  });
  const openPanel = async (panelHome = home) => {
    if (!existsSync(path.join(panelHome, 'cache'))) shareCache(panelHome);
    const panel = await createPanel({ home: panelHome, host: 'web' });
    const start = panel.handlers['resilience.start'];
    if (!hasTraffic) panel.handlers['resilience.start'] = (input, context) => start({ ...input, faults: [] }, context);
    return panel;
  };
  async function run(...args: string[]): Promise<Report> {
    const ports = { ...fakePorts(path.join(home, 'panel')), openPanel };
    const { code, out, err } = await new RunningCommand(['resilience', ...args, '--json'], ports).ended;
    expect(out, err).not.toBe('');
    const report = JSON.parse(out) as Report;
    const hasWeakSpot = report.findings.some(({ isToReview }) => !isToReview);
    expect([report.end, report.leftWorking === false], err).toEqual(['complete', false]);
    expect(JSON.stringify(report.writes ?? []).includes('an experiment failed'), out).toBe(hasFailedWrite);
    expect(hasWeakSpot ? [1] : [0, 3], err).toContain(code);
    return { ...report, code };
  }
  const smoke = `"${process.execPath}" "${path.join(folder, script)}"`;
  return { home, folder, run, test: (...args: string[]) => run(folder, '--learn-from', smoke, ...args) };
}

const shortName = (request: string): string => request.replace(/ [\w-]+:\d+/, ' ');

/** Each check in this state, such as `POST /orders cut`. */
export const checksIn = ({ writes }: Report, wanted: string): string[] =>
  (writes as Write[]).flatMap(({ request, states }) =>
    Object.entries(states).flatMap(([fault, state]) => (state === wanted ? `${shortName(request)} ${fault}` : [])),
  );

/** The checks that a retest calls fixed. One may have had several kinds of weak spot. */
export const fixedIn = ({ fixed }: Report): Set<string> => new Set(fixed.map((line) => line.split(': ', 2).join()));
