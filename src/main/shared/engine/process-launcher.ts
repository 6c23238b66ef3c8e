/** Launches a node as a child process of plain Node. Electron may supply its own launcher. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import os from 'node:os';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import { pause } from './concurrency.ts';
import { isServed } from './control-pipe.ts';

type LaunchOptions = {
  /** The role's bundle. */
  bundle: string;
  /** Environment variables of the process. The launcher adds only the few inherited ones in INHERITED. */
  env: Record<string, string>;
  folder: string;
  /** File descriptors for its output. */
  stdout: number;
  stderr: number;
  /** Paths of the stdout and stderr files, for launchers that cannot pass file descriptors. */
  logs: { stdout: string; stderr: string };
};

export type LaunchedProcess = {
  pid: number;
  /** Resolves to the exit code, or 128 plus the number of the terminating signal. */
  exited: Promise<number>;
  /**
   * Lets the process begin its work. Call it once the process's record is on disk. If the panel dies before this call,
   * the process exits, so no untracked process is left behind.
   */
  go(): void;
};

export type ProcessLauncher = (options: LaunchOptions) => Promise<LaunchedProcess>;

/** Environment variables that nodes inherit: those that a program needs to run and to reach the network. */
const INHERITED =
  /^(PATH|HOME|LANG|LC_.*|TZ|TMPDIR|TEMP|TMP|SystemRoot|windir|NODE_EXTRA_CA_CERTS|(https?|no|all)_proxy)$/i;

/** Starts nodes detached, in their own session: they outlive a crash of the panel. */
export function childProcesses(): ProcessLauncher {
  return async ({ bundle, env, folder, stdout, stderr }) => {
    const child = spawn(process.execPath, [bundle], {
      cwd: folder,
      detached: true,
      stdio: ['pipe', stdout, stderr],
      env: { ...inheritedEnvironment(), ...env, ORRERY_AWAIT_GO: '1' },
      windowsHide: true,
    });
    const exited = new Promise<number>((resolve) => {
      child.once('exit', (code, signal) => resolve(code ?? 128 + (signal ? os.constants.signals[signal] : 0)));
    });
    await once(child, 'spawn').catch((error: unknown) => {
      throw new OrreryError('engine-failed', { reason: messageOf(error) }, { cause: error });
    });
    child.unref();
    const { stdin } = child;
    // Ignore write errors on stdin: if the process exited early, `exited` reports that.
    stdin?.on('error', () => undefined);
    return { pid: child.pid ?? 0, exited, go: () => void stdin?.end('go') };
  };
}

const PIPE_POLL_MS = 20;
const PIPE_TIMEOUT_MS = 60_000;

/**
 * Waits until a new process listens on its control pipe (Windows) or exits. Call this before adding the process to the
 * registry, because other panels consider a registered process dead if its pipe is not open.
 */
export async function awaitControlPipe(child: LaunchedProcess, pipe: string): Promise<void> {
  const exit = new AbortController();
  const onExit = (): void => exit.abort();
  child.exited.then(onExit, onExit);
  const deadlineMs = performance.now() + PIPE_TIMEOUT_MS;
  try {
    while (!exit.signal.aborted && !(await isServed(pipe))) {
      if (performance.now() > deadlineMs)
        throw new OrreryError('engine-failed', { reason: `a node did not start within ${PIPE_TIMEOUT_MS} ms` });
      await pause(PIPE_POLL_MS, exit.signal);
    }
  } catch (error) {
    // Kill the process here: it is not in the registry yet, so nothing else ever would.
    if (!exit.signal.aborted) process.kill(child.pid, 'SIGKILL');
    throw error;
  }
}

export function inheritedEnvironment(): Record<string, string> {
  return Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value]) =>
      value !== undefined && INHERITED.test(name) ? [[name, value]] : [],
    ),
  );
}
