import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isWindows } from '#containers/shared/platform.ts';
import { ComposeRunner, type RunTarget } from './compose-runner.ts';

// The fake `docker` is a shell script.
test.skipIf(isWindows()).each([
  ['${ORRERY_IMAGE:-node:24-slim}', '', 'orrery:1 []'],
  ['${ORRERY_IMAGE:-node:24-slim}', 'own:2', 'own:2 [linux/amd64]'],
  ['node:24-slim', '', ' [linux/amd64]'],
])('with the image %s and ORRERY_IMAGE=%s, Compose sees the image and platform %s', async (image, own, seen) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'orrery-compose-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  writeFileSync(path.join(folder, 'docker'), '#!/bin/sh\necho "$ORRERY_IMAGE [$DOCKER_DEFAULT_PLATFORM]"\n', {
    mode: 0o755,
  });
  writeFileSync(path.join(folder, 'compose.yaml'), `services: { web: { image: "${image}" } }`);
  vi.stubEnv('PATH', folder).stubEnv('DOCKER_DEFAULT_PLATFORM', 'linux/amd64').stubEnv('ORRERY_IMAGE', own);
  const engine = { prepare: () => Promise.resolve('orrery:1') };
  const target = { engine, place: { folder, files: [] } } as unknown as RunTarget;
  const lines: string[] = [];
  await new ComposeRunner((line) => lines.push(line)).run(target, ['up']);
  expect(lines).toEqual([seen]);
});
