/** Creates one-time login links for the panel that is running on a data folder. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import { LINK_PATH } from '#contract/names.ts';
import { writePrivateFile } from '../store/private-file.ts';
import { readPanelFile } from './panel-file.ts';

const fileOf = (home: string): string => path.join(home, 'open.html');

/** Requests a one-time link from the running panel. Throws `panel-absent`. */
export async function newLink(home: string): Promise<string> {
  const panel = readPanelFile(home);
  if (panel === null) throw new OrreryError('panel-absent');
  const request = { method: 'POST', headers: { Authorization: `Bearer ${panel.token}` } };
  const response = await fetch(new URL(LINK_PATH, panel.url), request).catch((cause: unknown) => {
    throw new OrreryError('panel-absent', {}, { cause });
  });
  if (!response.ok) throw new OrreryError('panel-absent');
  return response.text();
}

/**
 * Writes a private page that redirects to `link` (a link of this web host), and returns its path. The link is not
 * passed to the browser as an argument, because every user of the machine can read process arguments.
 */
export function writeLinkFile(home: string, link: string): string {
  const file = fileOf(home);
  const head = `<meta charset="utf-8"><meta name="referrer" content="no-referrer"><meta http-equiv="refresh" content="0;url=${link}">`;
  writePrivateFile(file, `<!doctype html><html><head>${head}<title>Orrery</title></head></html>\n`);
  return file;
}

export function removeLinkFile(home: string): void {
  rmSync(fileOf(home), { force: true });
}

/** Writes a redirect page for the running panel and returns its path; null if no panel is running. */
export async function pageOfRunningPanel(home: string): Promise<string | null> {
  const link = await newLink(home).catch(() => null);
  return link === null ? null : writeLinkFile(home, link);
}
