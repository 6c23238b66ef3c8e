/** The folder of `orrery load --out`. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { OrreryError } from '#protocol/errors.ts';
import { checkOutputs, withFile } from './user-files.ts';

const PAGE = 'report.html';
const FILES = [
  'summary.csv',
  'per-server.csv',
  'throughput.svg',
  'p95.svg',
  'latency.svg',
  'per-server.svg',
  'speed-up.svg',
  PAGE,
];
/** Ends the page of a folder that Orrery has written. */
const MARKER = '<!-- orrery load --out -->\n';

/** Creates the folder. Throws `bad-usage` if the report would replace a file that is not of an earlier one. */
export function prepareFolder(folder: string, inputs: readonly (string | undefined)[]): void {
  withFile(folder, () => mkdirSync(folder, { recursive: true }));
  const files = FILES.map((name) => path.join(folder, name));
  for (const file of files) checkOutputs({ '--out': file }, inputs);
  const page = path.join(folder, PAGE);
  const foreign = files.find((file) => existsSync(file));
  if (foreign !== undefined && !(existsSync(page) && readFileSync(page, 'utf8').endsWith(MARKER)))
    throw new OrreryError('bad-usage', {
      reason: `--out would replace ${foreign}, which is not from an earlier report`,
    });
}

/** Also removes the charts of an earlier report, which would pass for this one's. Returns a line that lists the files. */
export function writeFolder(folder: string, files: Record<string, string>): string {
  for (const name of FILES) {
    const [file, text] = [path.join(folder, name), files[name]];
    if (text === undefined) rmSync(file, { force: true });
    else writeFileSync(file, name === PAGE ? text + MARKER : text);
  }
  return `${folder}: ${FILES.filter((name) => name in files).join(', ')}`;
}
