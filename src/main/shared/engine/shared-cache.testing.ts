/** Shares one image build cache between tests on real engines, which each have a separate data folder. */
import { mkdirSync, symlinkSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';

/**
 * Links a data folder's cache to one shared by all tests, so that the base image's files are hashed and stripped once.
 */
export function shareCache(home: string): void {
  const cache = path.join(os.tmpdir(), 'orrery-test-cache');
  for (const folder of [cache, home]) mkdirSync(folder, { recursive: true });
  symlinkSync(cache, path.join(home, 'cache'), 'junction');
}
