import { pathToFileURL } from 'node:url';
import path from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';

const CONFIG = pathToFileURL(path.resolve(import.meta.dirname, '../../build/electron-builder.mjs')).href;
let loaded = 0;

afterEach(() => vi.unstubAllEnvs());

async function publishOf(repository: string | undefined, certificate: string | undefined): Promise<unknown[]> {
  vi.stubEnv('GITHUB_REPOSITORY', repository);
  for (const name of ['CSC_LINK', 'WIN_CSC_LINK']) vi.stubEnv(name, certificate);
  const file = `${CONFIG}?${++loaded}`;
  const { default: config } = (await import(file)) as { default: { publish: unknown; linux: { publish: unknown } } };
  return [config.publish, config.linux.publish];
}

test('only signed release packages have an update source', async () => {
  expect(await publishOf(undefined, undefined)).toEqual([null, null]);
  expect(await publishOf('somebody/fork', undefined)).toEqual([null, null]);
  expect(await publishOf(undefined, 'certificate')).toEqual([null, null]);
  const signed = [expect.objectContaining({ owner: 'lab', repo: 'orrery' })];
  expect(await publishOf('lab/orrery', 'certificate')).toEqual([signed, null]);
});
