import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import koffi from 'koffi';
import { onTestFinished, test as anywhere } from 'vitest';
import type { FileRoot } from '../../shared/protocol/file-client.ts';
import { kernelOf } from './kernel.ts';
import { Volumes } from './volumes.ts';

export const test = anywhere.runIf(process.platform === 'linux');

let kernel: ReturnType<typeof kernelOf> | undefined;

/** A volume that the services know as `/data`, and the host's folder of which it is a copy. */
export function makeVolume() {
  const home = mkdtempSync(path.join(os.tmpdir(), 'orrery-volumes-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const [folder, source, scratch] = ['volume', 'source', 'scratch'].map((name) => path.join(home, name)) as [
    string,
    string,
    string,
  ];
  for (const one of [folder, source, scratch]) mkdirSync(one);
  async function track(more: Partial<FileRoot> = {}) {
    const volumes = new Volumes([{ folder, target: '/data', source, ...more }], (kernel ??= kernelOf(koffi)), scratch);
    onTestFinished(() => volumes.close());
    return { volumes, listing: await volumes.save(0) };
  }
  return { folder, source, track };
}
