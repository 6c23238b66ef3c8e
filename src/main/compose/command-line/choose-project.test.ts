import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Client, DiscoveredProject } from '#contract/contract.ts';
import { writeProject } from '../project/project-name.cases.ts';
import { hasOpen } from './choose-project.ts';

test.each([
  ['old', true, 'project old (not new, from the same folder)\n'],
  ['new', false, ''],
])('the folder of two projects means old; an Orrery with %s open is used: %s', async (open, isUsed, line) => {
  vi.stubEnv('COMPOSE_PROJECT_NAME', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { folder } = writeProject({ 'compose.yaml': 'name: old' });
  const files = [path.join(folder, 'compose.yaml')];
  const running = (name: string): DiscoveredProject => ({
    name,
    folder,
    files,
    envFiles: [],
    running: 1,
    containers: 1,
  });
  const responses: Record<string, unknown> = {
    'cluster.picture': { phase: 'running', project: { name: open, folder } },
    'projects.list': [running('new'), running('old')],
  };
  const client = { call: async (method: string) => responses[method] } as unknown as Client;
  let printed = '';
  expect(await hasOpen({ stderr: (text) => void (printed += text) }, client, { path: folder })).toBe(isUsed);
  expect(printed).toBe(line);
});
