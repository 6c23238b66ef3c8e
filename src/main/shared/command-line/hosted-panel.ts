/** Runs a panel and its web server in this process, for commands such as `up` and `serve`. */
import { once } from 'node:events';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Client, ClusterOptions, ProgressStep } from '#contract/contract.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { publishPanel } from '../bridge/published-panel.ts';
import type { WebHost } from '../bridge/websocket-host.ts';
import { testHomesIn } from '../home.ts';
import { describeClosed } from './cluster-report.ts';
import { toExitCode, describeFailure, EXIT, type ExitCode, exitCodeOf } from './exit.ts';
import { localClient } from './panel-client.ts';
import type { CommandPorts } from './ports.ts';
import { lentAddresses } from '../system/lent-ports.ts';
import { type ClusterUpdate, startAndWait, throwIfFailed, waitFor } from '../system/wait-for.ts';

const STEPS: Readonly<Record<ProgressStep, string>> = {
  engine: 'detecting the runtime',
  waking: 'waiting for Docker to respond; it may be starting',
  check: 'checking the image',
  strip: 'preparing the base image',
  base: 'building the base image',
  pull: 'pulling the base image',
  image: 'building the image',
  copy: 'copying the image to the other machines',
  ready: 'the image is ready',
  nodes: 'starting the nodes',
  opening: 'opening the project',
  compose: 'waiting for Compose',
};

export type HostedPanel = { client: Client; host: WebHost; signal: AbortSignal };

/**
 * Opens the panel and its web host, runs `use`, and shuts everything down when `use` returns or a signal arrives.
 * Further signals are ignored, so that cleanup always completes.
 */
export async function hostPanel(
  ports: CommandPorts,
  use: (hosted: HostedPanel) => Promise<ExitCode | void>,
  port = 0,
): Promise<ExitCode> {
  const stopping = new AbortController();
  /** Aborts on SIGTERM or SIGHUP. These signals mean that no user is present, so shutdown must not prompt. */
  const unattended = new AbortController();
  ports.onSignal((signal) => {
    if (signal !== 'SIGINT') unattended.abort();
    if (!stopping.signal.aborted) ports.stderr('stopping\n');
    stopping.abort(new Stopped());
  });
  const cleanups: (() => void | Promise<unknown>)[] = [];
  let code: ExitCode = EXIT.done;
  const reportError = (error: unknown) => {
    if (error instanceof Stopped) return;
    ports.stderr(`${describeFailure(error)}\n`);
    // A failed cleanup does not hide a failed test.
    if (code !== EXIT.failed) code = exitCodeOf(error, ports.givesVerdict);
  };
  try {
    const panel = await ports.openPanel();
    cleanups.unshift(() => panel.close('exit'));
    stopping.signal.throwIfAborted();
    const host = await publishPanel({
      home: ports.home,
      handlers: panel.handlers,
      folder: ports.rendererFolder,
      port,
      onFault: (method, error) => ports.stderr(`${method}: ${stackOf(error)}\n`),
    });
    // Close the web server after the panel, so that the window still sees the cluster stop.
    cleanups.push(() => host.close());
    const client = localClient(panel.handlers);
    cleanups.unshift(
      () => warnOfTabs(ports, client, unattended.signal),
      () => leaveProject(ports, client, unattended.signal),
      () => client.close(),
    );
    code = toExitCode(await use({ client, host, signal: stopping.signal }));
  } catch (error) {
    reportError(error);
  }
  for (const cleanup of cleanups) {
    try {
      await cleanup();
    } catch (error) {
      reportError(error);
    }
  }
  return code;
}

/** The ports stay with the copy until an interactive user has closed the application's tabs. */
async function warnOfTabs(ports: CommandPorts, client: Client, unattended: AbortSignal): Promise<void> {
  const addresses = (await lentAddresses(client)).join(', ');
  if (addresses === '') return;
  ports.stderr(`warning: close your tabs of ${addresses}, which will lead to the real project again\n`);
  const signalled = once(unattended, 'abort').then(() => true);
  if (ports.confirm !== null && !unattended.aborted)
    await Promise.race([ports.confirm('Continue once they are closed.'), signalled]);
}

/**
 * On exit, asks an interactive user whether to stop a Compose project that Orrery started. If the user declines, the
 * project is left running. Otherwise it is stopped when the panel closes.
 */
async function leaveProject(ports: CommandPorts, client: Client, unattended: AbortSignal): Promise<void> {
  const { project, phase } = await client.call('cluster.picture', undefined);
  if (ports.confirm === null || unattended.aborted || project === null || phase !== 'running') return;
  if (project.before === 'running') return;
  const question =
    project.before === 'stopped'
      ? `Orrery started ${project.name}. Stop it?`
      : `Orrery started ${project.name}. Take it down? Its volumes are kept.`;
  const confirmedBySignal = once(unattended, 'abort').then(() => true);
  if (await Promise.race([ports.confirm(question), confirmedBySignal])) return;
  ports.stderr(`${describeClosed(await client.call('projects.close', { then: 'leave' }))}\n`);
}

/** Starts a cluster and resolves when all of it is ready; prints its progress on stderr. */
export async function startCluster(
  ports: Pick<CommandPorts, 'stderr'>,
  { client, signal }: Omit<HostedPanel, 'host'>,
  options: Partial<ClusterOptions>,
): Promise<void> {
  const report = (events: JournalEvent[]) => {
    for (const { body } of events)
      if (body.type === 'volumes-lost')
        ports.stderr(`${body.lost} of the ${body.of} volumes of ${body.name} are missing: their data is lost\n`);
  };
  await printProgress(ports, client, signal, () => startAndWait(client, options, signal, report));
}

/** Like `startCluster`, but never rejects: a failure is shown in the window and on stderr, and the panel stays up. */
export async function tryStartCluster(...args: Parameters<typeof startCluster>): Promise<void> {
  const [{ stderr }, { client, signal }] = args;
  try {
    await startCluster(...args).catch(async (error: unknown) => {
      const { code, message } = toOrreryError(error);
      // After either, a cluster is still on its way: one that survived a crash of Orrery, or a slow one.
      if (code !== 'cluster-running' && code !== 'not-ready') throw error;
      stderr(code === 'not-ready' ? `still starting: ${message}\n` : 'continuing with the cluster that is running\n');
      const { seq } = await client.call('cluster.picture', undefined, { signal });
      await waitFor(client, { afterSeq: seq, signal }, ({ events, snapshot: { phase } }) => {
        throwIfFailed(
          events.filter(({ body }) => body.type !== 'node-not-ready'),
          () => true,
        );
        if (phase === 'stopped') throw new OrreryError('no-cluster');
        return phase === 'running';
      });
    });
    stderr('the cluster is ready\n');
  } catch (error) {
    if (!signal.aborted) stderr(`the cluster did not start: ${describeFailure(error)}\n`);
  }
}

/**
 * Resolves when the user stops the current cluster or project, in the window or with `orrery clean`. Rejects on a
 * signal such as Ctrl-C. If a scenario stopped the cluster to start a new one, the panel is still in use, so this keeps
 * waiting until a signal arrives.
 */
export async function untilStopped(ports: Pick<CommandPorts, 'stderr'>, hosted: HostedPanel): Promise<void> {
  const { client, signal } = hosted;
  const { seq, cluster } = await client.call('cluster.picture', undefined, { signal });
  const isStopped = ({ snapshot }: ClusterUpdate) => snapshot.phase === 'stopped' && snapshot.cluster === cluster;
  await waitFor(client, { afterSeq: seq, signal }, isStopped);
  if (!(await isScenarioRunning(hosted))) return;
  ports.stderr('a scenario replaced it; Orrery keeps running until Ctrl-C\n');
  await untilSignal(hosted);
}

async function isScenarioRunning({ client, signal }: HostedPanel): Promise<boolean> {
  for await (const state of client.stream('scenarios.follow', undefined, signal))
    return state !== null && state.phase !== 'over';
  return false;
}

/** Waits for a signal such as Ctrl-C, then rejects. Never resolves. */
export async function untilSignal({ signal }: HostedPanel): Promise<never> {
  if (!signal.aborted) await once(signal, 'abort');
  throw signal.reason;
}

/** Thrown when a signal such as Ctrl-C requests shutdown. It is not reported as a failure. */
class Stopped extends Error {}

export async function printProgress<T>(
  ports: Pick<CommandPorts, 'stderr'>,
  client: Client,
  signal: AbortSignal | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const done = new AbortController();
  const progress = followProgress(ports, client, signal ? AbortSignal.any([done.signal, signal]) : done.signal);
  try {
    return await work();
  } finally {
    done.abort();
    await progress;
  }
}

async function followProgress(ports: Pick<CommandPorts, 'stderr'>, client: Client, signal: AbortSignal): Promise<void> {
  let step: string | null = null;
  try {
    for await (const state of client.stream('cluster.progress', undefined, signal)) {
      const current = state?.text ?? state?.step ?? null;
      if (!state || current === step) continue;
      step = current;
      ports.stderr(`${state.text ?? STEPS[state.step]}\n`);
    }
  } catch {
    // Ignore a failure of the progress stream: only progress messages are lost. The operation itself reports its own
    // errors.
  }
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

/**
 * Returns a copy of `ports` whose `openPanel` uses a test data folder: the first one that no other panel has locked.
 * This keeps a command from affecting the user's running panel or concurrent commands.
 */
export function withSeparateHome(ports: CommandPorts): CommandPorts {
  const isolated = {
    ...ports,
    home: '',
    // Never prompt: a project that the command started is always closed on exit.
    confirm: null,
    async openPanel() {
      let lockError: unknown;
      for (const home of testHomesIn(ports.home)) {
        isolated.home = home;
        try {
          return await ports.openPanel(home);
        } catch (error) {
          if (!(error instanceof OrreryError && error.code === 'panel-running')) throw error;
          lockError = error;
        }
      }
      throw lockError;
    },
  };
  return isolated;
}
