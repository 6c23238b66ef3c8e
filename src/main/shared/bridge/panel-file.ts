/** panel.json in the data folder, through which the command line finds the running panel. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { writeAtomically } from '../store/private-file.ts';

export type PanelFile = z.infer<typeof panelFile>;
const panelFile = z.object({ pid: z.number().int().positive(), url: z.url(), token: z.string().min(1) });

const fileOf = (home: string) => path.join(home, 'panel.json');

/** Writes panel.json atomically. Only its owner can read the file, because it holds the token. */
export function writePanelFile(home: string, panel: PanelFile): void {
  mkdirSync(home, { recursive: true, mode: 0o700 });
  writeAtomically(fileOf(home), panel);
}

/** Reads panel.json. Returns null if no panel is running, including when a crashed panel left the file behind. */
export function readPanelFile(home: string): PanelFile | null {
  try {
    const panel = panelFile.parse(JSON.parse(readFileSync(fileOf(home), 'utf8')));
    return isAlive(panel.pid) ? panel : null;
  } catch {
    return null;
  }
}

/** Removes panel.json, unless another running panel has overwritten it. */
export function removePanelFile(home: string, pid: number): void {
  const panel = readPanelFile(home);
  if (panel && panel.pid !== pid) return;
  try {
    rmSync(fileOf(home), { force: true });
  } catch {
    // Failing to delete the file is harmless: `readPanelFile` ignores it once this process has exited.
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM: the process exists but belongs to another user.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}
