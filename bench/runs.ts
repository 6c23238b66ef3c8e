/** Whole resilience runs of this clone, against those of another clone of Orrery. */
import { execFile } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { describe, interleaved, logMachine, median, type Figures, type Options } from './measure.ts';

const OWN = path.resolve(import.meta.dirname, '..');
const MANY_WRITES = [path.join(OWN, 'bench/runs'), '--faults', 'cut,twice'];

/** Seconds from the command's start to its exit. */
async function time(clone: string, [folder = '', ...options]: readonly string[], say: Options['say']): Promise<number> {
  using home = mkdtempDisposableSync(path.join(os.tmpdir(), 'orrery-bench-'));
  const command = [path.join(clone, 'scripts/orrery.mjs'), 'resilience', '.', '--sandbox', '--learn-from', './smoke'];
  const env = { ...process.env, V: 'new', ORRERY_HOME: home.path };
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const startMs = performance.now();
  // A weak spot gives exit code 1, so only a missing report is a failure.
  execFile(
    process.execPath,
    [...command, ...options, '--json'],
    { cwd: folder, env, maxBuffer: Infinity },
    (error, stdout) => (stdout === '' ? reject(error ?? new Error('no report')) : resolve(stdout)),
  );
  const { end, sandbox, summary } = JSON.parse(await promise) as ReturnType<typeof reportJson>;
  const seconds = (performance.now() - startMs) / 1_000;
  if (end !== 'complete') throw new Error(`the run of ${clone} has ended as ${end}`);
  say(`${clone}: ${seconds.toFixed(0)} s, ${sandbox?.experiments} experiments; ${summary}`);
  return seconds;
}

export async function run({ quick, files = [], flags: { orrery } = {}, say }: Options): Promise<Figures> {
  if (orrery === undefined) throw new Error('name the other clone with --orrery');
  logMachine(say);
  const project = files.length > 0 ? files : MANY_WRITES;
  const { a, b } = await interleaved(
    quick ? 1 : 3,
    () => time(OWN, project, say),
    () => time(path.resolve(orrery), project, say),
  );
  say(`this clone ${describe(a, 0)} s, the other ${describe(b, 0)} s`);
  return { run_s: median(a), run_vs_other: median(a) / median(b) };
}
