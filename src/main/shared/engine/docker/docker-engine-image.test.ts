import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { IMAGE_PROGRAMS } from '#protocol/roles.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { findImage, ensureImage, type ImageOptions } from './docker-engine-image.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'orrery-image-'));
mkdirSync(path.join(folder, 'base'));
for (const file of ['Dockerfile', 'base/Dockerfile', ...IMAGE_PROGRAMS.map((role) => `${role}.mjs`)])
  writeFileSync(path.join(folder, file), file);
afterAll(() => rmSync(folder, { recursive: true }));

type Build = { t: string; labels: Record<string, string>; buildargs: Record<string, string> };

/** An engine of another architecture, so that the base image has to be pulled. */
function fakeEngine() {
  const reachable = { registry: true, npm: true };
  const builds: Build[] = [];
  const lines = (line: object): Readable => Readable.from([`${JSON.stringify(line)}\n`]);
  const docker = {
    pull: async () => lines(reachable.registry ? {} : { error: 'no such host' }),
    async buildImage(context: Readable, build: Build) {
      await context.toArray();
      if (build.buildargs['KOFFI'] === 'required' && !reachable.npm) return lines({ error: 'npm error network' });
      builds.push(build);
      return lines({});
    },
    listImages: async ({ filters: { label } }: { filters: { label: string[] } }) =>
      builds
        .filter(({ labels }) => label.includes(`dev.orrery.hash=${labels['dev.orrery.hash']}`))
        .map(({ t, labels }) => ({ RepoTags: [t], Labels: labels, Size: 1 })),
  };
  const options: ImageOptions = {
    client: { docker, call: (response: Promise<unknown>) => response } as unknown as DockerClient,
    platform: async () => ({ os: 'linux', processor: 's390x' }),
    labelPrefix: 'dev.orrery',
    bundlesFolder: folder,
    recipesFolder: folder,
    cacheFolder: folder,
  };
  const koffiOf = (tag: string): string | undefined => {
    const base = builds.find(({ t }) => t === tag)?.buildargs['BASE'];
    return builds.find(({ t }) => t === base)?.buildargs['KOFFI'];
  };
  return { reachable, builds, options, koffiOf, make: () => ensureImage(options, () => undefined) };
}

test('a base that was built without npm is replaced once npm can be reached', async () => {
  const { reachable, builds, options, koffiOf, make } = fakeEngine();
  reachable.npm = false;
  const degraded = await make();
  expect(koffiOf(degraded)).toBe('optional');
  expect(await findImage(options)).toMatchObject({ present: true });
  reachable.registry = false;
  expect(await make()).toBe(degraded);
  Object.assign(reachable, { registry: true, npm: true });
  const complete = await make();
  expect(koffiOf(complete)).toBe('required');
  const count = builds.length;
  expect([await make(), builds.length]).toEqual([complete, count]);
});

test('reports the failed pull if there is no base image', async () => {
  const { reachable, builds, make } = fakeEngine();
  reachable.registry = false;
  await expect(make()).rejects.toThrow(/could not be pulled \(no such host\)/);
  expect(builds).toEqual([]);
});
