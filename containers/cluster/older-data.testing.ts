/** For tests: data that earlier releases wrote, made by scripts/generate/old-data.ts. */
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '../..');

/** Paths in the project. Each is named after the commit that wrote it. */
export const olderArchives = globSync('e2e/old-data/*.tgz', { cwd: root }).sort();

/** The old release's responses about its data. */
export type OlderResponses = {
  commit: string;
  records: { key: string; etag: string; type: string; length: number; sha256: string }[];
  tasks: { id: string; status: string; payload: unknown }[];
  batches: { id: string; state: string }[];
  detector: object;
  headnodeDetector: object;
  balancer: object;
  autoscaler: { settings: object };
  orders: object;
  settings: object;
  weather: object[];
  runs: object[];
};

/** Unpacks an archive into a temporary folder: a data folder `home`, and a recording `run.orrery`. */
export function unpackOlderData(archive: string): { folder: string; answers: OlderResponses } {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-older-data-'));
  execFileSync('tar', ['-xzf', path.join(root, archive), '-C', folder]);
  return { folder, answers: JSON.parse(readFileSync(path.join(folder, 'expected.json'), 'utf8')) as OlderResponses };
}
