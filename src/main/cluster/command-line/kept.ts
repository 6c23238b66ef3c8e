/**
 * The `kept` command: lists and deletes stopped clusters whose data was kept. This file also prints a notice when
 * another command keeps a cluster's data.
 */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { OrreryError } from '#protocol/errors.ts';
import { createClusterFiles, isKept, type KeptFile } from '../supervisor/cluster-files.ts';
import { homeIn } from '../../shared/home.ts';
import { confirmDeletion } from './clean.ts';
import { parseName } from './cluster-options.ts';
import { tabulate } from '../../shared/command-line/cluster-report.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { withAnyPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';

export function addKeptCommands(program: Command, act: RunAction): void {
  const kept = program.command('kept').description('list or delete stopped clusters whose data is kept');
  kept
    .command('list', { isDefault: true })
    .description('list kept clusters and their sizes; restart one with orrery up --name <name>')
    .option('--json', 'print them as JSON')
    .action(({ json }: { json?: true }) => act((ports) => listKept(ports, json === true)));
  kept
    .command('delete')
    .description('delete a kept cluster and its data')
    .argument('<name>', 'cluster name', parseName)
    .option('--yes', 'do not prompt for confirmation')
    .action((name: string, { yes }: { yes?: true }) => act((ports) => deleteKept(ports, name, yes === true)));
}

async function listKept(ports: CommandPorts, isJson: boolean): Promise<void> {
  const clusters = await withAnyPanel(ports, async (client) => {
    const sizes = await client.call('cluster.kept-sizes', undefined);
    return (await client.call('cluster.kept', undefined)).map(({ name, engine, workers, datanodes }) => {
      return { name, engine, workers, datanodes, bytes: sizes[name] ?? null };
    });
  });
  if (isJson) return ports.stdout(`${JSON.stringify(clusters)}\n`);
  if (clusters.length === 0) return ports.stdout('no kept clusters\n');
  const rows = clusters.map(({ name, engine, workers, datanodes, bytes }) => {
    const size = bytes === null ? 'unknown' : `${(Math.ceil(bytes / 1e5) / 10).toFixed(1)} MB`;
    return [name, engine, String(workers), String(datanodes), size];
  });
  ports.stdout(`${tabulate([['NAME', 'RUNTIME', 'WORKERS', 'DATANODES', 'SIZE'], ...rows])}\n`);
}

async function deleteKept(ports: CommandPorts, name: string, isConfirmed: boolean): Promise<ExitCode> {
  const exists = keptFiles(ports.home).some((file) => file.name === name);
  if (exists && !isConfirmed && !(await confirmDeletion(ports, `Delete ${name} with its records and tasks?`))) {
    ports.stderr('nothing was deleted\n');
    return EXIT.failed;
  }
  await withAnyPanel(ports, (client) => client.call('cluster.delete-kept', { name }));
  ports.stdout(`deleted ${name}\n`);
  return EXIT.done;
}

/**
 * Runs a command, and tells the user how to restart each cluster that was stopped with its data kept during the
 * command. These notices are printed whenever the command calls `report`, and when it finishes.
 */
export async function reportingKept<T>(ports: CommandPorts, run: (report: () => void) => Promise<T>): Promise<T> {
  // Remember the reported clusters by their `run` id, which changes at every start. A cluster that is restarted and
  // kept again then gets a new notice.
  const reported = new Set(keptFiles(ports.home).map((file) => file.run));
  const report = (): void => {
    for (const { name, run: id } of keptFiles(ports.home).filter((file) => !reported.has(file.run))) {
      reported.add(id);
      ports.stderr(
        `the cluster's data is kept as ${name}: start it again from the start page or with "orrery up --name ${name}"; ` +
          `"orrery kept delete ${name}" deletes it\n`,
      );
    }
  };
  try {
    return await run(report);
  } finally {
    report();
  }
}

function keptFiles(home: string): KeptFile[] {
  try {
    const { clusters } = homeIn(home);
    return existsSync(clusters) ? createClusterFiles(clusters).all().filter(isKept) : [];
  } catch (error) {
    // A newer release wrote one of the cluster files. Ignore that here: opening the data folder reports the error
    // later.
    if (error instanceof OrreryError) return [];
    throw error;
  }
}
