/**
 * The `failover` command: makes the leader of a Compose project's replicated store fail while clients write to the
 * store. The command runs its own panel, separate from the user's.
 */
import { writeFileSync } from 'node:fs';
import { type Command, InvalidArgumentError } from 'commander';
import { OrreryError, type ErrorBody, type ErrorCode } from '#protocol/errors.ts';
import type { OpenProjectInput } from '#contract/contract.ts';
import type { FailoverStart, FailoverState } from '#contract/failover-schema.ts';
import { failoverReportHtml } from '#core/compose/failover/report-html.ts';
import { explanationLines, storeTitle, summaryLine, trialRows } from '#core/compose/failover/report-text.ts';
import {
  FAILOVER_FAULTS,
  type FailoverFault,
  type FailoverProgress,
  type FailoverReport,
} from '#core/compose/failover/report.ts';
import { parseNames } from '#core/shared/input/parse-values.ts';
import { tabulate } from '../../shared/command-line/cluster-report.ts';
import { describeFailure, EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import type { HostedPanel } from '../../shared/command-line/hosted-panel.ts';
import { parseProjectArgument, withProject } from './open.ts';
import type { CommandPorts, RunAction } from '../../shared/command-line/ports.ts';
import { givingVerdict } from '../../shared/command-line/verdict-command.ts';
import { checkOutputs, withFile } from '../../shared/command-line/user-files.ts';

type FailoverArguments = {
  faults: FailoverFault[];
  service?: string;
  clientOption?: Record<string, string>;
  user?: string;
  password?: string;
  sentinelUser?: string;
  sentinelPassword?: string;
  yes?: true;
  json?: true;
  report?: string;
};

const HELP = `
Works with Redis or Valkey Sentinel, etcd, PostgreSQL (Patroni or a plain standby) and MongoDB replica sets.
The test causes data loss on purpose. If the store holds your data, it asks first.
Exit codes: 0 nothing lost and every failover completed; 1 lost writes, no failover or an unsafe configuration;
2 bad usage, no supported store, a wrong password or no consent; 3 inconclusive.`;

/** Errors that the user can fix by changing the command. Any other error makes the run inconclusive. */
const USAGE_ERRORS: ReadonlySet<ErrorCode> = new Set([
  'bad-usage',
  'no-replicated-store',
  'store-unsupported',
  'store-login-failed',
  'consent-required',
]);

export function addFailoverCommand(program: Command, act: RunAction): void {
  program
    .command('failover')
    .description("fail the leader of a Compose project's replicated store, and report the outage and the lost writes")
    .argument('<project>', 'project folder, Compose file, or the name of a running project')
    .option('--faults <names>', 'faults to inject, separated by commas', parseFaults, [...FAILOVER_FAULTS])
    .option('--service <name>', 'a service of the store to test, if the project has several stores')
    .option('--client-option <name=value>', 'an option of the client, such as w=1; repeatable', parseClientOption)
    .option('--user <name>', "the store's user, if the containers' variables do not name it")
    .option('--password <password>', "the store's password; ORRERY_STORE_PASSWORD keeps it out of the shell history")
    .option('--sentinel-user <name>', "the Sentinels' user, if they have their own")
    .option(
      '--sentinel-password <password>',
      "the Sentinels' password, if they have their own; or ORRERY_SENTINEL_PASSWORD",
    )
    .option('--yes', 'run even if the store holds your data')
    .option('--json', 'print the report as JSON')
    .option('--report <file>', 'write the report as one HTML file, with sequence diagrams')
    .addHelpText('after', HELP)
    .action((project: string, options: FailoverArguments) => {
      const request = parseProjectArgument(project);
      return act(givingVerdict((ports) => failover(ports, request, options)));
    });
}

function parseFaults(text: string): FailoverFault[] {
  const names = parseNames(text.toLowerCase());
  const faults = names.flatMap((name) => FAILOVER_FAULTS.find((fault) => fault === name) ?? []);
  if (names.length === 0 || faults.length < names.length)
    throw new InvalidArgumentError(`Allowed choices are ${FAILOVER_FAULTS.join(', ')}.`);
  return [...new Set(faults)];
}

function parseClientOption(text: string, earlier: Record<string, string> = {}): Record<string, string> {
  const [, name, value] = /^\s*([\w.]+)\s*[=:]\s*(\S.*?)\s*$/.exec(text) ?? [];
  if (name === undefined || value === undefined) throw new InvalidArgumentError('Write it as name=value, such as w=1.');
  return { ...earlier, [name]: value };
}

async function failover(ports: CommandPorts, project: OpenProjectInput, options: FailoverArguments): Promise<ExitCode> {
  const { faults, service, user, sentinelUser, clientOption: clientOptions = {}, yes } = options;
  const password = options.password || process.env['ORRERY_STORE_PASSWORD'];
  const sentinelPassword = options.sentinelPassword || process.env['ORRERY_SENTINEL_PASSWORD'];
  checkOutputs({ '--report': options.report }, ['path' in project ? project.path : undefined]);
  const start: FailoverStart = {
    faults,
    clientOptions,
    acceptsDataLoss: yes === true,
    ...(service !== undefined && { service }),
    ...(user && { user }),
    ...(password && { password }),
    ...(sentinelUser && { sentinelUser }),
    ...(sentinelPassword && { sentinelPassword }),
  };
  let hasResult = false;
  const code = await withProject(ports, project, async (hosted) => {
    let { report, failure } = await run(ports, hosted, start);
    if (failure?.code === 'consent-required' && (await ports.confirm?.(`${failure.error}\nContinue?`)))
      ({ report, failure } = await run(ports, hosted, { ...start, acceptsDataLoss: true }));
    if (failure !== null) return printFailure(ports, failure);
    if (report === null) return EXIT.done;
    hasResult = true;
    return printReport(ports, report, options);
  });
  // If a signal stopped the run before it had a report, do not exit with success.
  if (hasResult || code !== EXIT.done) return code;
  ports.stderr('Inconclusive: stopped before the first trial.\n');
  return EXIT.inconclusive;
}

/**
 * Runs the failover test and prints its progress. If a signal arrives, stops the test and waits until the store is
 * restored.
 */
async function run(
  { stderr }: CommandPorts,
  { client, signal }: HostedPanel,
  start: FailoverStart,
): Promise<Pick<FailoverState, 'report' | 'failure'>> {
  signal.throwIfAborted();
  await client.call('failover.start', start);
  const stop = () => void client.call('failover.stop', undefined).catch(() => undefined);
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop, { once: true });
  let lastLine = '';
  for await (const state of client.stream('failover.follow', undefined, new AbortController().signal)) {
    if (state === null) continue;
    // Null progress means that the run has ended.
    if (state.progress === null) {
      // Another run is testing this project, so leave the project running even if this command started it.
      if (state.failure?.code === 'run-in-progress') await client.call('projects.close', { then: 'leave' });
      return state;
    }
    const line = describeProgress(state.progress);
    if (line !== lastLine) stderr(`${line}\n`);
    lastLine = line;
  }
  throw new OrreryError('panel-ended');
}

function describeProgress({ step, fault, leader, done, of }: FailoverProgress): string {
  const text = {
    detecting: 'looking for a replicated store',
    waiting: 'waiting until the cluster is healthy',
    writing: 'two clients are writing',
    holding: `waiting for another member to replace ${leader}`,
    recovering: `waiting for ${leader} to rejoin`,
    reading: 'reading everything back',
    cleaning: 'removing the test data',
  }[step];
  return fault === null ? text : `${done + 1} of ${of}  ${fault}: ${text}`;
}

function printFailure({ stderr }: CommandPorts, { code, details }: ErrorBody): ExitCode {
  stderr(`${describeFailure(new OrreryError(code, details))}\n`);
  return USAGE_ERRORS.has(code) ? EXIT.usage : EXIT.inconclusive;
}

function printReport(
  { stdout }: CommandPorts,
  report: FailoverReport,
  { json, report: file }: FailoverArguments,
): ExitCode {
  const explanations = explanationLines(report).join('\n');
  const blocks = [storeTitle(report), tabulate(trialRows(report)), explanations, summaryLine(report)];
  stdout(`${json ? JSON.stringify(report) : blocks.filter(Boolean).join('\n\n')}\n`);
  if (file !== undefined) withFile(file, () => writeFileSync(file, failoverReportHtml(report)));
  return EXIT[report.outcome];
}
