/**
 * The `up` and `serve` commands, which run a panel in this process and start a cluster in it. Both take a `report`
 * callback, which tells the user about clusters that were stopped with their data kept.
 */
import { Option, type Command } from 'commander';
import { clusterOptionsOf, restoreKeptSize, withClusterOptions } from './cluster-options.ts';
import { OrreryError } from '#protocol/errors.ts';
import type { ClusterOptions } from '#contract/contract.ts';
import type { FunctionRequest, PoolSize } from '#contract/function-schema.ts';
import { WORKERS_MAX } from '#contract/names.ts';
import { parsePoolSize, withFunctionOptions, type FunctionFlags } from './function-options.ts';
import { loadFunction, reportSaves, servedFunctionOf } from './served-function.ts';
import { newLink, pageOfRunningPanel, writeLinkFile } from '../../shared/bridge/links.ts';
import { sizeForMachine } from './cluster-options.ts';
import {
  describeClosed,
  describeCluster,
  describeStopped,
  reportCluster,
} from '../../shared/command-line/cluster-report.ts';
import type { ExitCode } from '../../shared/command-line/exit.ts';
import {
  type HostedPanel,
  hostPanel,
  startCluster,
  tryStartCluster,
  untilSignal,
  untilStopped,
} from '../../shared/command-line/hosted-panel.ts';
import { firstClusterOf } from '../../shared/desktop/next-start.ts';
import { reportingKept } from './kept.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';
import { wholeNumber } from '../../shared/command-line/whole-number.ts';

type UpFlags = Omit<ClusterOptions, 'workers'> &
  FunctionFlags & { workers: number | PoolSize; json?: true; function?: string };

export function addClusterCommands(program: Command, act: RunAction): void {
  const workers = new Option('--workers <n>', 'number of workers, or with --function a range such as 1..8');
  workers.argParser((text) => (text.includes('..') ? parsePoolSize(text) : wholeNumber(0, WORKERS_MAX)(text)));
  const upCommand = withClusterOptions(program.command('up'), workers)
    .description('start a cluster and run it until Ctrl-C, then remove it (a named cluster keeps its volumes)')
    .option('--json', 'print the ready cluster as JSON')
    .option('--function <file>', 'keep your function loaded in the workers, and replace them when it is saved');
  withFunctionOptions(upCommand).action((flags: UpFlags, command: Command) =>
    act(async (ports) => {
      const { workers: size } = flags;
      const options = { ...flags, workers: typeof size === 'number' ? size : size.min };
      const cluster = restoreKeptSize(ports.home, clusterOptionsOf(options), command);
      const served = servedFunctionOf(flags, typeof size === 'number' ? cluster.workers : size);
      const start = { ...cluster, disposable: 'on-exit' as const, ...(served !== null && { workers: 0 }) };
      return reportingKept(ports, (report) => up(ports, start, { ...flags, served, report }));
    }),
  );
  withClusterOptions(program.command('serve'))
    .description(
      'start a cluster and serve the window to a browser; prints the link. Data is kept on exit, and resumed',
    )
    .option('--port <n>', 'port on 127.0.0.1; 0 picks a free port', wholeNumber(0, 65_535), 0)
    .option('--open', 'open it in the browser')
    .action((options: ClusterOptions & { port: number; open?: true }, command: Command) =>
      act(async (ports) => {
        const cluster = restoreKeptSize(ports.home, clusterOptionsOf(options), command);
        const isSized = ['workers', 'datanodes'].some((name) => command.getOptionValueSource(name) === 'cli');
        return reportingKept(ports, (report) => serve(ports, cluster, { ...options, isSized, report }));
      }),
    );
}

const CONFLICT_CODES: ReadonlySet<string> = new Set(['cluster-running', 'project-open']);

/** `up`: runs a cluster for the lifetime of this command. Prints one line on stdout when it is ready. */
function up(
  ports: CommandPorts,
  cluster: ClusterOptions,
  options: { json?: true; served: FunctionRequest | null; report(): void },
): Promise<ExitCode> {
  return hostPanel(ports, async (hosted) => {
    ports.stderr(`window: ${hosted.host.newLink()}\n`);
    await startCluster(ports, hosted, cluster).catch(async (error: unknown) => {
      if (!(error instanceof OrreryError && CONFLICT_CODES.has(error.code))) throw error;
      // A crash left a different cluster or a project running: stop it and retry.
      const leftover = await hosted.client.call('cluster.picture', undefined);
      if (leftover.project === null) {
        await hosted.client.call('cluster.stop', {});
        ports.stderr(`${describeStopped(leftover)}\n`);
      } else ports.stderr(`${describeClosed(await hosted.client.call('projects.close', { then: 'as-before' }))}\n`);
      await startCluster(ports, hosted, cluster);
    });
    options.report();
    if (options.served !== null) await loadFunction(ports, hosted, options.served);
    const snapshot = await hosted.client.call('cluster.picture', undefined);
    ports.stdout(`${options.json ? JSON.stringify(reportCluster(snapshot)) : describeCluster(snapshot)}\n`);
    if (options.served !== null) reportSaves(ports, hosted).catch(() => undefined);
    await untilStopped(ports, hosted);
    ports.stderr('the cluster was stopped\n');
  });
}

/**
 * The `serve` command: starts a cluster and serves the window to a browser. The only line on stdout is the one-time
 * link. If the cluster fails to start, the panel stays up and the window shows the error. If `--open` is given and a
 * panel is already running, opens that panel in the browser instead.
 */
async function serve(
  ports: CommandPorts,
  cluster: ClusterOptions,
  options: { port: number; open?: true; isSized: boolean; report(): void },
): Promise<ExitCode | void> {
  if (options.open && (await showRunning(ports))) return;
  const use = async (hosted: HostedPanel) => {
    ports.stdout(`${hosted.host.newLink()}\n`);
    options.report();
    if (options.open) ports.openBrowser(writeLinkFile(ports.home, hosted.host.newLink()));
    const first = await firstClusterOf(hosted.client, cluster);
    if (first.name !== cluster.name) ports.stderr(`resuming the kept cluster ${first.name}\n`);
    // Adapt the node counts to the machine only in interactive use (--open), because scripts rely on the default
    // counts.
    const sizedOptions = options.open ? await sizeForMachine(hosted.client, first, options.isSized) : first;
    await Promise.all([tryStartCluster(ports, hosted, sizedOptions), untilSignal(hosted)]);
  };
  return hostPanel(ports, use, options.port);
}

/** Opens an already running panel in the browser. Returns false if there is none. */
async function showRunning(ports: CommandPorts): Promise<boolean> {
  const page = await pageOfRunningPanel(ports.home);
  if (page === null) return false;
  ports.stderr('Orrery is already running: opening its window in the browser\n');
  ports.stdout(`${await newLink(ports.home)}\n`);
  ports.openBrowser(page);
  return true;
}
