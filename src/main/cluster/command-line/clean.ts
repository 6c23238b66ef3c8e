/** The `clean` command: removes the resources that Orrery created, after confirmation if data would be deleted. */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { OrreryError } from '#protocol/errors.ts';
import { readPanelFile } from '../../shared/bridge/panel-file.ts';
import { createClusterFiles } from '../supervisor/cluster-files.ts';
import { homeIn } from '../../shared/home.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import {
  kubernetesFlags,
  withKubernetesTarget,
  type KubernetesFlags,
} from '../../shared/command-line/kubernetes-flags.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';

type Options = KubernetesFlags & { yes?: true; all?: true };

export function addCleanCommand(program: Command, act: RunAction): void {
  withKubernetesTarget(program.command('clean'), "with --all, include everyone's Orrery clusters in the namespace")
    .description('remove the containers, networks, volumes and processes that Orrery created, including kept data')
    .option('--all', 'include resources of other Orrery instances, even running ones, and of old data folders')
    .option('--yes', 'do not prompt for confirmation')
    .action((options: Options) => act((ports) => clean(ports, options)));
}

/** `clean`: removes all resources created from this data folder, including kept data. Stops a running cluster first. */
async function clean(ports: CommandPorts, options: Options): Promise<ExitCode> {
  const { kubernetes = {} } = kubernetesFlags(options);
  const namespace = options.engine === 'kubernetes' && { kubernetes };
  if (options.yes !== true && !(await confirmClean(ports, options))) {
    ports.stderr('nothing was removed\n');
    return EXIT.failed;
  }
  if (readPanelFile(ports.home)) {
    ports.stderr('stopping the running cluster\n');
    await withPanel(ports.home, (client) => client.call('cluster.stop', { keepAs: null })).catch((error: unknown) => {
      if (!(error instanceof OrreryError && NOTHING_TO_STOP.has(error.code))) throw error;
    });
  }
  const { nodes, networks, volumes } = await ports.clean({ all: options.all === true, ...namespace });
  ports.stdout(`removed ${count(nodes, 'node')}, ${count(networks, 'network')}, ${count(volumes, 'volume')}\n`);
  return EXIT.done;
}

/** Asks the user to confirm if cleaning would delete data. Resolves to whether to go ahead. */
async function confirmClean(ports: CommandPorts, { all, engine }: Options): Promise<boolean> {
  const where = engine === 'kubernetes' ? 'on this machine and in the Kubernetes namespace' : 'on this machine';
  if (all) return confirmDeletion(ports, `Remove all Orrery clusters ${where}, with their data?`);
  const folder = homeIn(ports.home).clusters;
  const files = existsSync(folder) ? createClusterFiles(folder).all() : [];
  if (files.length === 0) return true;
  const keptNames = files.flatMap(({ name }) => name ?? []);
  const running = files.filter(({ running: runs, name }) => runs && name === null).length;
  const targets = [
    running > 0 && 'the running cluster',
    keptNames.length > 0 && `the kept data of ${keptNames.join(', ')}`,
  ];
  return confirmDeletion(ports, `Remove ${targets.filter(Boolean).join(' and ')}?`);
}

/**
 * Asks the user to confirm a deletion. A non-interactive run, such as a script, needs no confirmation. Throws bad-usage
 * if this build cannot read stdin, because a user may be present but unable to reply.
 */
export async function confirmDeletion({ confirm, isInputCutOff }: CommandPorts, question: string): Promise<boolean> {
  if (isInputCutOff === true)
    throw new OrreryError('bad-usage', { reason: 'This package cannot read a confirmation: add --yes to delete data' });
  return confirm?.(question) ?? true;
}

/**
 * Errors from `cluster.stop` that mean the cluster is already gone. These include a lost connection, because a panel
 * started by `up` exits with its cluster.
 */
const NOTHING_TO_STOP: ReadonlySet<string> = new Set(['no-cluster', 'panel-absent', 'panel-ended']);

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
