/** Cluster options, shared by every command that starts a cluster and by the desktop app. */
import { existsSync } from 'node:fs';
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import type { Client, ClusterOptions } from '#contract/contract.ts';
import { CLUSTER_NAME, DATANODES_MAX, ENGINES, WORKERS_MAX } from '#contract/names.ts';
import { COURSE_PORTS, courseConflict, type CoursePort } from '#core/cluster/course/course-ports.ts';
import { DEFAULT_NODES } from '#core/shared/doctor/preflight.ts';
import { createClusterFiles } from '../supervisor/cluster-files.ts';
import { homeIn } from '../../shared/home.ts';
import { usageError } from '../../shared/command-line/exit.ts';
import { kubernetesFlags, withKubernetesFlags } from '../../shared/command-line/kubernetes-flags.ts';
import { wholeNumber } from '../../shared/command-line/whole-number.ts';

/**
 * Sizes a new cluster to what this machine can run smoothly. The size is left unchanged if the user specified a node
 * count (`isSized`), or if the cluster has a name or course ports.
 */
export async function sizeForMachine(
  client: Client,
  options: ClusterOptions,
  isSized: boolean,
): Promise<ClusterOptions> {
  if (isSized || options.name !== null || options.coursePorts?.length) return options;
  const { workers, datanodes } = (await client.call('host.preflight', undefined)).offer;
  return { ...options, workers, datanodes };
}

/** Applies the previous node counts of a kept cluster to `options`, except counts set on the command line. */
export function restoreKeptSize(home: string, options: ClusterOptions, command: Command): ClusterOptions {
  const { clusters } = homeIn(home);
  if (options.name === null || !existsSync(clusters)) return options;
  const kept = createClusterFiles(clusters)
    .all()
    .find(({ name }) => name === options.name);
  if (kept === undefined) return options;
  const countOf = (role: string): number => kept.desired.nodes.filter((node) => node.role === role).length;
  const isGiven = (option: string): boolean => command.getOptionValueSource(option) === 'cli';
  return {
    ...options,
    workers: isGiven('workers') ? options.workers : countOf('worker'),
    datanodes: isGiven('datanodes') ? options.datanodes : countOf('datanode'),
  };
}

/**
 * Parses cluster options from the desktop app's arguments, ignoring all others (Chromium switches, a link).
 * Throws bad-usage.
 */
export function readClusterOptions(args: readonly string[]): ClusterOptions {
  const command = withClusterOptions(new Command()).helpOption(false).exitOverride();
  command
    .allowUnknownOption()
    .allowExcessArguments()
    .configureOutput({ writeErr: () => {} });
  // Drop the `--` that the `orrery` scripts pass as the first argument; it is meant for Electron.
  const withoutSeparator = args.filter((argument) => argument !== '--');
  try {
    return clusterOptionsOf(command.parse(withoutSeparator, { from: 'user' }).opts<ClusterOptions>());
  } catch (error) {
    throw error instanceof CommanderError ? usageError(error) : error;
  }
}

export function withEngineOptions(command: Command): Command {
  command.addOption(
    new Option('--engine <name>', 'runtime for the nodes (auto: docker if available, otherwise process)')
      .choices(ENGINES)
      .default('auto'),
  );
  return withKubernetesFlags(command);
}

const workersOption = (): Option =>
  new Option('--workers <n>', 'number of workers').argParser(wholeNumber(0, WORKERS_MAX));

export function withClusterOptions(command: Command, workers = workersOption()): Command {
  return withEngineOptions(command)
    .addOption(workers.default(DEFAULT_NODES.workers))
    .option('--datanodes <n>', 'number of datanodes', wholeNumber(0, DATANODES_MAX), DEFAULT_NODES.datanodes)
    .option(
      '--course-ports <names>',
      `also publish these course ports: ${COURSE_PORTS.join(', ')}`,
      parseCoursePorts,
      [],
    )
    .option('--quit-stops', 'let line-mode clients stop the cluster by sending quit')
    .option('--name <name>', 'keep its volumes under this name when it stops', parseName, null);
}

export function clusterOptionsOf(options: ClusterOptions & { quitStops?: true }): ClusterOptions {
  const { engine, workers, datanodes, name, coursePorts, quitStops } = options;
  const master = quitStops === true ? { master: { lines: { quitStops } } } : {};
  return { engine, workers, datanodes, name, coursePorts, ...master, ...kubernetesFlags(options) };
}

/** Parses a list of course port names. No two of them may use the same port. */
export function parseCoursePorts(text: string): CoursePort[] {
  const names = new Set(text.split(','));
  const selected = COURSE_PORTS.filter((name) => names.delete(name));
  if (names.size > 0)
    throw new InvalidArgumentError(`It must be a comma-separated list of: ${COURSE_PORTS.join(', ')}.`);
  const clash = courseConflict(selected);
  if (clash !== null) throw new InvalidArgumentError(`Two of them use port ${clash}; choose one.`);
  return selected;
}

export function parseName(text: string): string {
  if (CLUSTER_NAME.test(text)) return text;
  throw new InvalidArgumentError('It must be 1 to 31 characters (a-z, 0-9 and -) and must not start with -.');
}
