/**
 * Leases for pause faults. A file records which nodes are paused until when, and a watchdog process (fault-watchdog.ts)
 * resumes them at that time even if the panel has died.
 */
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { writeAtomicSync } from '#containers/shared/atomic-write.ts';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import { ROLES } from '#protocol/roles.ts';
import { entryFile } from '../own-files.ts';

const pauseLease = z.strictObject({
  engine: z.enum(['docker', 'kubernetes', 'process']),
  home: z.string(),
  nodes: z.array(
    z.strictObject({
      cluster: z.string(),
      run: z.string(),
      node: z.string(),
      role: z.enum(ROLES),
      host: z.string().optional(),
    }),
  ),
  /** Ids of the paused containers of a Compose project. Paused nodes of the built-in cluster are listed in `nodes`. */
  containers: z.array(z.string()).default([]),
  /** A store member that a failover trial killed. The watchdog starts it again as soon as the panel is gone. */
  killed: z.looseObject({ panelPid: z.number() }).optional(),
  /** Containers that are stopped for a restart. The watchdog restarts them as soon as the panel is gone. */
  stopped: z
    .strictObject({ panelPid: z.number(), project: z.string().optional(), containers: z.array(z.string()) })
    .optional(),
  /** A copy that runs in a project's place. The watchdog restores the original as soon as the panel is gone. */
  copy: z.strictObject({ panelPid: z.number(), name: z.string() }).optional(),
  /** Null until the fault is applied. */
  endsAtMs: z.number().nullable(),
});
export type PauseLease = z.infer<typeof pauseLease>;
export type PauseLeaseInput = z.input<typeof pauseLease>;

/** The line that the watchdog prints when it holds the lease. */
export const HELD = 'held';
/** The watchdog loads the engine's client and connects to it, which can take tens of seconds on a busy machine. */
const START_LIMIT_MS = 60_000;
const FILE_MODE = 0o600;
const NODE_COMMAND = [process.execPath, entryFile('../app/fault-watchdog.ts')];

export type LeaseHolder = {
  /**
   * Resolves when a process that outlives the panel holds the lease; rejects with `fault-not-held`. Call it before the
   * fault's clock starts, because the time that the process needs to start would otherwise shorten the fault.
   * @param secrets environment variables for that process, which must not be written to the lease file
   */
  hold(fault: string, lease: Omit<PauseLeaseInput, 'endsAtMs'>, secrets?: Record<string, string>): Promise<void>;
  /** Sets the end of a held lease. Call it before applying the fault. Throws `fault-not-held` if the lease is gone. */
  setEnd(fault: string, endsAtMs: number): void;
  /** Deletes the lease, which makes its watchdog exit. Call it after resuming the nodes. */
  release(fault: string): void;
};

/**
 * Keeps leases in a folder under `home`, with one watchdog process each.
 * @param command starts the watchdog; the lease file is appended as the last argument
 * @param environmentOf variables that point the watchdog to the panel's engine
 */
export function createLeaseHolder(
  home: string,
  command: readonly string[] = NODE_COMMAND,
  environmentOf: (engine: PauseLease['engine']) => Promise<Record<string, string>> = () => Promise.resolve({}),
): LeaseHolder {
  const folder = path.join(home, 'leases');
  const fileOf = (fault: string) => path.join(folder, `${fault}.json`);
  return {
    async hold(fault, lease, secrets = {}) {
      try {
        mkdirSync(folder, { recursive: true, mode: 0o700 });
        writeAtomicSync(fileOf(fault), JSON.stringify({ ...lease, endsAtMs: null }), FILE_MODE);
        await startWatchdog(command, fileOf(fault), { ...(await environmentOf(lease.engine)), ...secrets });
      } catch (error) {
        rmSync(fileOf(fault), { force: true });
        if (error instanceof OrreryError) throw error;
        throw new OrreryError('fault-not-held', { reason: String(toOrreryError(error).details['reason']) });
      }
    },
    setEnd(fault, endsAtMs) {
      const lease = readLease(fileOf(fault));
      if (lease === null) throw new OrreryError('fault-not-held', { reason: 'its lease is gone' });
      writeAtomicSync(fileOf(fault), JSON.stringify({ ...lease, endsAtMs }), FILE_MODE);
    },
    release(fault) {
      try {
        rmSync(fileOf(fault), { force: true });
      } catch {
        // Ignore a failed deletion. When the lease expires, the watchdog finds nothing to resume and exits.
      }
    },
  };
}

/** The lease in a file; null when it was released, or cannot be read. */
export function readLease(file: string): PauseLease | null {
  try {
    return pauseLease.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    return null;
  }
}

/** Starts the watchdog detached, so that it survives whatever kills the panel. */
async function startWatchdog(
  [program = '', ...args]: readonly string[],
  lease: string,
  environment: Record<string, string>,
): Promise<void> {
  const child = spawn(program, [...args, lease], {
    env: { ...process.env, ...environment },
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
    windowsHide: true,
  });
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const fail = (reason: string) => reject(new OrreryError('fault-not-held', { reason }));
  const timer = setTimeout(() => fail(`the watchdog did not start within ${START_LIMIT_MS} ms`), START_LIMIT_MS);
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    // Search all lines, because on Windows Electron prints an empty line first.
    if (output.split(/\r?\n/).includes(HELD)) resolve();
  });
  child.once('error', (error) => fail(error.message));
  child.once('exit', (code) => fail(`the watchdog ended with ${code}: ${output.trim()}`));
  try {
    await promise;
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  } finally {
    clearTimeout(timer);
    child.stdout.destroy();
    child.unref();
  }
}
