import { expect, test } from 'vitest';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectEngine } from './compose-runner.ts';
import { findOrphanedProject } from './orphaned-project.ts';

const shop = { name: 'shop', folder: '/home/ada/shop', before: 'absent' } as const;
const atMs = 1_000_000;

/** An engine that reports a shop whose container started at `startedAtMs`. */
function engineWith(startedAtMs: number, folder: string = shop.folder): ProjectEngine {
  return {
    engine: { info: () => Promise.resolve({ title: 'Docker 29.0.1 (unix:///run/docker.sock)' }) },
    docker: {
      projects: () => Promise.resolve([{ name: 'shop', folder, running: 1, containers: 1 }]),
      containers: () => Promise.resolve([{ service: 'web', startedAtMs }]),
    },
  } as unknown as ProjectEngine;
}
const leftOn = (title: string) => {
  const snapshot = { project: shop, engine: { name: 'docker', title } } as unknown as ClusterSnapshot;
  return { snapshot, atMs };
};
const here = leftOn('Docker 28.5.2 (unix:///run/docker.sock)');

test('an untouched project keeps the earlier state that the killed panel recorded', async () => {
  expect(await findOrphanedProject(engineWith(atMs - 60_000), here)).toMatchObject({ before: 'absent' });
});

test('a project that the user has since restarted keeps running when it is closed', async () => {
  expect(await findOrphanedProject(engineWith(atMs + 60_000), here)).toMatchObject({ before: 'running' });
});

test('a same-named project on another engine or in another folder does not match', async () => {
  expect(
    await findOrphanedProject(engineWith(atMs), leftOn('Docker 28.5.2 (unix:///run/user/1000/docker.sock)')),
  ).toBeNull();
  expect(await findOrphanedProject(engineWith(atMs, '/srv/shop'), here)).toBeNull();
});
