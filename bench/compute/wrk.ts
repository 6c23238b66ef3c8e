/** Runs wrk against Orrery or its peer. Both get the same script, the same number of connections and one thread. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';

const execute = promisify(execFile);

export type WrkLoad = { port: number; connections: number; seconds: number };
export type WrkResult = { perSecond: number; p50Ms: number; p99Ms: number; requests: number };

type Report = Record<'requests' | 'duration_us' | 'p50_us' | 'p99_us' | 'errors', number>;

/**
 * Runs a wrk script that prints a one-line JSON report; `settings` are its variables. Throws if any request failed,
 * timed out or failed the script's validation.
 */
export async function runWrk(
  script: string,
  { port, connections, seconds }: WrkLoad,
  settings: Record<string, string>,
): Promise<WrkResult> {
  const file = path.resolve(import.meta.dirname, '..', script);
  const { stdout } = await execute(
    'wrk',
    ['-t1', `-c${connections}`, `-d${seconds}s`, '--timeout', '5s', '-s', file, `http://127.0.0.1:${port}`],
    { env: { ...process.env, ...settings } },
  );
  const line = stdout.split('\n').findLast((text) => text.startsWith('{'));
  if (line === undefined) throw new Error(`wrk gave no report: ${stdout}`);
  const { requests, errors, ...us } = JSON.parse(line) as Report;
  if (errors > 0 || requests === 0) throw new Error(`wrk met errors at port ${port}: ${line}`);
  return { perSecond: (requests * 1e6) / us.duration_us, p50Ms: us.p50_us / 1e3, p99Ms: us.p99_us / 1e3, requests };
}
