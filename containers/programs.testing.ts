/** For tests: bundles the nodes from the current sources. A bundle starts four times faster than its source. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rolldown } from 'rolldown';
import { isBuilt } from '../scripts/launcher/build.mjs';
import { IMAGE_PROGRAMS, sourceOf } from './shared/protocol/roles.ts';
import { httpAlone } from './rolldown.config.ts';

const FOLDER = 'ORRERY_TEST_PROGRAMS';

/** Global setup: writes the bundles and removes them afterwards, or reuses the build if it is up to date. */
export default async function setUp(): Promise<(() => Promise<void>) | undefined> {
  if (isBuilt()) {
    process.env[FOLDER] = path.resolve('out/containers');
    return undefined;
  }
  const folder = await mkdtemp(path.join(tmpdir(), 'orrery-programs-'));
  await Promise.all(
    IMAGE_PROGRAMS.map(async (program) => {
      const bundle = await rolldown({ input: sourceOf(program), platform: 'node', plugins: [httpAlone] });
      await bundle.write({ file: path.join(folder, `${program}.mjs`), format: 'esm', codeSplitting: false });
      await bundle.close();
    }),
  );
  process.env[FOLDER] = folder;
  return () => rm(folder, { recursive: true, force: true });
}

/** Folder of the built programs. Throws outside a test run. */
export function programsFolder(): string {
  const folder = process.env[FOLDER];
  if (folder === undefined) throw new Error('the set-up of the tests has not written the programs');
  return folder;
}

/** The entry file for a node of this role. Outside a test run, this is the source file. */
export function programOf(role: string): string {
  const folder = process.env[FOLDER];
  return folder === undefined ? path.join(import.meta.dirname, '..', sourceOf(role)) : path.join(folder, `${role}.mjs`);
}
