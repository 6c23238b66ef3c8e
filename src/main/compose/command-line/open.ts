/** `open`, `close` and `projects`: commands for the user's Compose projects. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { type Command, Option } from 'commander';
import { toOrreryError } from '#protocol/errors.ts';
import type { Client, OpenedProject, OpenProjectInput } from '#contract/contract.ts';
import { reportLines, type ProjectChanges } from '#core/shared/services/project-changes.ts';
import { homeFolder } from '../../shared/home.ts';
import { examplePath } from '../project/examples.ts';
import { announceProject } from './choose-project.ts';
import {
  describeClosed,
  describeCluster,
  describeStopped,
  reportCluster,
  tabulateNodes,
} from '../../shared/command-line/cluster-report.ts';
import type { ExitCode } from '../../shared/command-line/exit.ts';
import {
  type HostedPanel,
  hostPanel,
  printProgress,
  untilStopped,
  withSeparateHome,
} from '../../shared/command-line/hosted-panel.ts';
import { callPanel, withPanelOr } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';

/** Parses a project argument: a folder, a Compose file or a project name. `examples/shop` works from any folder. */
export function parseProjectArgument(project: string): { path: string } | { name: string } {
  const example = existsSync(project) ? null : examplePath(project, homeFolder(process.env, process.platform));
  if (example !== null) return { path: example };
  // Absolute path: the running panel may have a different working directory.
  return existsSync(project) || /[/\\]/.test(project) ? { path: path.resolve(project) } : { name: project };
}

export const collectValues = (value: string, before: readonly string[]): string[] => [...before, value];

/** Opening a project stops the built-in cluster. `report` prints the name under which its data was kept. */
type ReportingKept = <T>(ports: CommandPorts, run: (report: () => void) => Promise<T>) => Promise<T>;

export function addProjectCommands(program: Command, act: RunAction, reportingKept: ReportingKept): void {
  program
    .command('open')
    .description('open a Compose project: start it unless it is running, and show its containers and connections')
    .argument('<project>', 'project folder, Compose file, or the name of a running project')
    .option('--profile <name>', 'enable a Compose profile; repeatable', collectValues, [])
    .option('--json', 'print the project as JSON')
    .action((project: string, { json, profile: profiles }: { json?: true; profile: string[] }) => {
      const request = { ...parseProjectArgument(project), profiles };
      return act((ports) =>
        reportingKept(ports, (reportKept) => openProject(ports, request, { json, report: reportKept })),
      );
    });
  program
    .command('close')
    .description('close the open Compose project; it is taken down if Orrery started it')
    .addOption(new Option('--leave', 'always leave it running').conflicts('down'))
    .option('--down', 'always take it down')
    .option('--json', 'print the result as JSON')
    .action(({ leave, down, json }: { leave?: true; down?: true; json?: true }) => {
      const then = leave ? 'leave' : down ? 'down' : 'as-before';
      return act(async ({ home, stdout }) => {
        const closed = await callPanel(home, 'projects.close', { then });
        stdout(`${json ? JSON.stringify(closed) : describeClosed(closed)}\n`);
      });
    });
  program
    .command('projects')
    .description('list the Compose projects that have containers on this machine')
    .option('--json', 'print them as JSON')
    .action(({ json }: { json?: true }) => act((ports) => listProjects(ports, json === true)));
}

/** Needs no running Orrery, because a listing also resumes the projects that a killed one has left paused. */
function listProjects(ports: CommandPorts, isJson: boolean): Promise<ExitCode | void> {
  const print = async (client: Client): Promise<void> => {
    const projects = await client.call('projects.list', undefined);
    if (isJson) return ports.stdout(`${JSON.stringify(projects)}\n`);
    if (projects.length === 0) ports.stdout('no Compose projects found\n');
    for (const { name, folder, running, containers } of projects)
      ports.stdout(`${name}  ${running} of ${containers} running  ${folder ?? ''}\n`);
  };
  return withPanelOr(ports.home, print, () => hostPanel(withSeparateHome(ports), ({ client }) => print(client)));
}

/** At a terminal, offers to create a missing environment file from its example, and then opens the project again. */
async function offeringExample<T>(
  ports: Pick<CommandPorts, 'confirm'>,
  client: Pick<Client, 'call'>,
  open: () => Promise<T>,
): Promise<T> {
  try {
    return await open();
  } catch (error) {
    const { code, details } = toOrreryError(error);
    const file = String(details['file']);
    const question = `The project has no ${file}. Copy ${details['example']} to it?`;
    if (code !== 'env-file-missing' || !(await ports.confirm?.(question))) throw error;
    await client.call('projects.copy-example', { file });
    return offeringExample(ports, client, open);
  }
}

/**
 * Opens a project in the running panel. If no panel is running, hosts one until Ctrl-C, and then restores the project
 * to its previous state.
 */
async function openProject(
  ports: CommandPorts,
  request: OpenProjectInput,
  { json, report: reportKept }: { json: true | undefined; report(): void },
): Promise<ExitCode | void> {
  const open = async (client: Client, input: OpenProjectInput, signal?: AbortSignal) => {
    const before = await client.call('cluster.picture', undefined);
    const opened = await offeringExample(ports, client, () =>
      printProgress(ports, client, signal, () =>
        client.call('projects.open', input, signal === undefined ? {} : { signal }),
      ),
    );
    if (before.project === null && (before.phase === 'running' || before.phase === 'starting'))
      ports.stderr(`${describeStopped(before)}\n`);
    reportKept();
    const snapshot = await client.call('cluster.picture', undefined);
    ports.stderr(`${describeOpened(opened)}\n`);
    if (json) ports.stdout(`${JSON.stringify({ ...opened, ...reportCluster(snapshot) })}\n`);
    else ports.stdout(`${describeCluster(snapshot)}\n${tabulateNodes(snapshot)}\n`);
  };
  const host = () =>
    hostPanel(ports, async (hosted) => {
      await announceProject(ports, hosted.client, request);
      ports.stderr(`window: ${hosted.host.newLink()}\n`);
      await open(hosted.client, request, hosted.signal);
      ports.stderr('open until Ctrl-C: run other commands in another terminal\n');
      await untilStopped(ports, hosted);
    });
  const openInRunningPanel = async (client: Client): Promise<void> => {
    const project = await announceProject(ports, client, request);
    // That panel would derive the name from its own variables.
    return open(client, 'path' in request && project !== '' ? { ...request, project } : request);
  };
  return withPanelOr(ports.home, openInRunningPanel, host);
}

/** Opens a project in a separate panel, independent of any running one, and runs `use`. */
export const withProject = (
  ports: CommandPorts,
  project: OpenProjectInput,
  use: (hosted: HostedPanel) => Promise<ExitCode | void>,
): Promise<ExitCode> =>
  hostPanel(withSeparateHome(ports), async (hosted) => {
    const { client, signal } = hosted;
    await offeringExample(ports, client, () =>
      printProgress(ports, client, signal, async () => {
        await announceProject(ports, client, project);
        await client.call('projects.open', project, { signal });
      }),
    );
    return use(hosted);
  });

export function describeChanges(changes: ProjectChanges): string {
  const lines = reportLines(changes).map(({ kind, names, file }) => {
    if (kind === 'nothing') return 'nothing changed';
    if (kind === 'unchecked') return `could not check the mounted files of ${names}`;
    return kind === 'restarted' ? `restarted ${names} (${file} changed)` : `${kind} ${names}`;
  });
  return lines.join('; ');
}

function describeOpened({ project: { name, before }, changes }: OpenedProject): string {
  if (changes !== undefined) return `${name} was already open; ${describeChanges(changes)}`;
  if (before === 'running') return `${name} was already running; nothing was changed`;
  return `${name} was started; closing it ${before === 'stopped' ? 'stops it' : 'takes it down'} again`;
}
