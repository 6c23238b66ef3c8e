/** Runs a Compose lifecycle hook in a container. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Hook } from '#core/shared/services/hooks.ts';
import type { DockerClient } from './docker-engine-client.ts';

/** Compose has no limit. This one is below that of the lease that covers a restart. */
const HOOK_LIMIT_MS = 240_000;
/** The API cannot wait for a detached command. */
const POLL_MS = 50;
/** When process 1 exits, the kernel kills the hook, possibly before the runtime reports the container's exit. */
const KILLED = 137;

/**
 * Resolves with the hook's exit code; null if the container is not running, or exited meanwhile. Throws `engine-failed`
 * if the hook exceeds its limit.
 */
export async function runHook(client: DockerClient, node: string, id: string, hook: Hook): Promise<number | null> {
  const currentRun = async (): Promise<string | null> => {
    const { State: state } = await client.call(client.docker.getContainer(id).inspect(), { node });
    return state.Status === 'running' ? state.StartedAt : null;
  };
  const run = await currentRun();
  if (run === null) return null;
  try {
    const code = await execute(client, node, id, hook);
    return code === KILLED || (code !== 0 && (await currentRun()) !== run) ? null : code;
  } catch (error) {
    if ((await currentRun()) === run) throw error;
    return null;
  }
}

async function execute({ docker, call }: DockerClient, node: string, id: string, hook: Hook): Promise<number> {
  const options = {
    Cmd: hook.command,
    User: hook.user ?? '',
    WorkingDir: hook.working_dir ?? '',
    Privileged: hook.privileged ?? false,
    Env: Object.entries(hook.environment ?? {}).map(([name, value]) => (value === null ? name : `${name}=${value}`)),
  };
  const exec = await call(docker.getContainer(id).exec(options), { node });
  // Detached, because a process that the hook leaves in the background would keep its output open.
  try {
    (await call(exec.start({ Detach: true }), { node })).resume();
  } catch (error) {
    // Compose ignores a hook that cannot be started, such as one whose program is missing.
    if (toOrreryError(error).code === 'engine-failed') return 0;
    throw error;
  }
  const limit = AbortSignal.timeout(HOOK_LIMIT_MS);
  while (!limit.aborted) {
    const { Running: isRunning, ExitCode: code } = await call(exec.inspect(), { node });
    if (!isRunning && code !== null) return code;
    await delay(POLL_MS);
  }
  throw new OrreryError('engine-failed', { reason: `a hook of ${node} still runs after ${HOOK_LIMIT_MS / 1_000} s` });
}
