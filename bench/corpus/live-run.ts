/** Runs the `orrery` command on one half of a case, with its own port, project name and data folder. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, open, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { freePort } from '#containers/shared/free-port.testing.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { CORPUS, recordingOf, type Case, type Half } from './cases.ts';

export type LiveOptions = {
  /** The clone of Orrery whose command runs. */
  orrery: string;
  /** Receives the progress, the report and the recording of each run. */
  output: string;
  /** Also receives the recordings. */
  recordings?: string;
  signal: AbortSignal;
};

/** Settles only when the command has exited, so that an interrupted run has deleted its copy by then. */
export async function runHalf({ name, args = [] }: Case, half: Half, options: LiveOptions): Promise<ResilienceReport> {
  const { orrery, output, recordings, signal } = options;
  const base = path.join(output, `${name}-${half}`);
  const recording = recordingOf(name, half, output);
  const port = await freePort();
  // The halves already run side by side.
  const env = {
    ORRERY_COPIES: '1',
    V: half,
    PORT: String(port),
    COMPOSE_PROJECT_NAME: `${name}-${half}-${port}`,
    ORRERY_HOME: base,
  };
  await using report = await open(`${base}.json`, 'w');
  await using log = await open(`${base}.log`, 'w');
  signal.throwIfAborted();
  const command = [path.join(orrery, 'scripts/orrery.mjs'), 'resilience', '.', ...args, '--json', '--save', recording];
  // In its own process group, Ctrl+C reaches it only once. A second signal would cut its cleanup short.
  const child = spawn(process.execPath, command, {
    cwd: path.join(CORPUS, name),
    env: { ...process.env, ...env },
    stdio: ['ignore', report.fd, log.fd],
    detached: true,
  });
  const interrupt = (): void => void child.kill('SIGINT');
  signal.addEventListener('abort', interrupt);
  const [code] = (await once(child, 'exit')) as [number | null];
  signal.removeEventListener('abort', interrupt);
  signal.throwIfAborted();
  // A weak spot and a failed run have the same exit code.
  const text = await readFile(`${base}.json`, 'utf8');
  const result = text === '' ? null : (JSON.parse(text) as ResilienceReport);
  if (result === null || result.end === 'aborted' || result.leftWorking === false)
    throw new Error(`exit code ${code}; see ${base}.log`);
  await rm(base, { recursive: true, force: true });
  if (recordings !== undefined) await keepRecording(recording, recordingOf(name, half, recordings));
  return result;
}

/** Stack traces in a recording name this clone's folder, which is replaced by that of the containers. */
export async function keepRecording(from: string, to: string): Promise<void> {
  const text = gunzipSync(await readFile(from)).toString();
  await mkdir(path.dirname(to), { recursive: true });
  await writeFile(to, gzipSync(text.replaceAll(CORPUS, '/cases'), { level: 9 }));
}
