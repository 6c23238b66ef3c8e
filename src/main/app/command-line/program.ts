/** Assembles the command line. Each command's options and action are defined in its own file. */
import { Command, CommanderError } from 'commander';
import { formatDuration } from '#core/shared/format.ts';
import { newLink } from '../../shared/bridge/links.ts';
import { addCleanCommand } from '../../cluster/command-line/clean.ts';
import { addDoctorCommand } from '../../shared/command-line/doctor.ts';
import {
  toExitCode,
  describeFailure,
  EXIT,
  type ExitCode,
  exitCodeOf,
  usageError,
} from '../../shared/command-line/exit.ts';
import { addExportCommand } from '../../cluster/command-line/export.ts';
import { addFaultCommands } from '../../shared/command-line/fault.ts';
import { addHostsCommands } from '../../cluster/command-line/hosts.ts';
import { addKeptCommands, reportingKept } from '../../cluster/command-line/kept.ts';
import { addLoadCommand } from '../../shared/command-line/load.ts';
import { addProjectCommands } from '../../compose/command-line/open.ts';
import { callPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';
import { addPsCommand } from '../../shared/command-line/ps.ts';
import { addRecordCommand } from '../../shared/command-line/record.ts';
import { addRecordsCommands } from '../../cluster/command-line/records.ts';
import { addFailoverCommand } from '../../compose/command-line/failover.ts';
import { addResilienceCommand } from '../../compose/command-line/resilience.ts';
import { addRunCommand } from '../../cluster/command-line/run.ts';
import { addScaleCommand } from '../../cluster/command-line/scale.ts';
import { addNodeCommands } from '../../cluster/command-line/spawn.ts';
import { addTestCommand } from './test.ts';
import { addTraceCommand } from '../../compose/command-line/trace.ts';
import { addClusterCommands } from '../../cluster/command-line/up.ts';

/** Runs the command in `args` (without interpreter and script). Resolves to its exit code; never rejects. */
export async function runCommandLine(args: string[], ports: CommandPorts): Promise<ExitCode> {
  let code: ExitCode = EXIT.done;
  const program = createProgram(ports, async (run) => {
    code = toExitCode(await run(ports));
  });
  try {
    await program.parseAsync(args, { from: 'user' });
    return code;
  } catch (error) {
    if (!(error instanceof CommanderError)) {
      ports.stderr(`${describeFailure(error)}\n`);
      return exitCodeOf(error);
    }
    if (error.exitCode === 0) return EXIT.done;
    // If no command was given, Commander has already printed the help on stderr.
    if (error.code !== 'commander.help') ports.stderr(`${describeFailure(usageError(error))}\n`);
    return EXIT.usage;
  }
}

/** Defines all commands; `act` runs the action of the parsed one. Also used by scripts/generate/docs.ts. */
export function createProgram({ version, stdout, stderr }: CommandPorts, act: RunAction): Command {
  const program = new Command('orrery')
    .description('A lab for distributed systems: starts a real cluster on this machine to observe and break.')
    .version(version)
    .exitOverride()
    .configureOutput({ writeOut: stdout, writeErr: stderr, outputError: () => {} })
    .showSuggestionAfterError(true)
    .addHelpText(
      'after',
      '\nExit codes: 0 done, 1 failed, 2 bad usage. Results go to stdout, everything else to stderr.',
    );

  addRunCommand(program, act);
  addClusterCommands(program, act);
  addPsCommand(program, act);
  addNodeCommands(program, act);
  addScaleCommand(program, act);
  addFaultCommands(program, act);
  addProjectCommands(program, act, reportingKept);
  addHostsCommands(program, act);
  addLoadCommand(program, act);
  addTestCommand(program, act);
  addRecordsCommands(program, act);
  addExportCommand(program, act);
  addRecordCommand(program, act);
  addKeptCommands(program, act);
  addCleanCommand(program, act);
  addDoctorCommand(program, act);
  addResilienceCommand(program, act);
  addFailoverCommand(program, act);
  addTraceCommand(program, act);
  addBrowserCommands(program, act);
  formatDurationDefaults(program);
  return program;
}

/** Makes the help show the default of each duration option as users type it (`30s`) instead of in ms. */
function formatDurationDefaults(command: Command): void {
  for (const option of command.options)
    if (option.flags.includes('<time>') && typeof option.defaultValue === 'number')
      option.defaultValueDescription = formatDuration(option.defaultValue);
  command.commands.forEach(formatDurationDefaults);
}

/** Adds `allow-origin`, which lets web pages call the cluster, and `link`, which signs a browser in to the panel. */
function addBrowserCommands(program: Command, act: RunAction): void {
  program
    .command('allow-origin')
    .description('allow web pages from an origin, such as http://localhost:5173, to call the running cluster')
    .argument('<origin>', 'scheme, host and port, without a path')
    .option('--remove', 'revoke the permission')
    .action((origin: string, { remove }: { remove?: true }) =>
      act(async ({ home, stdout }) => {
        const origins = await callPanel(home, 'cluster.allow-origin', { origin, isAllowed: remove !== true });
        stdout(`${origins.length === 0 ? 'no origins are allowed' : `allowed: ${origins.join(', ')}`}\n`);
      }),
    );
  program
    .command('link')
    .description('print a one-time link that signs another browser in to Orrery')
    .action(() => act(async ({ home, stdout }) => stdout(`${await newLink(home)}\n`)));
}
