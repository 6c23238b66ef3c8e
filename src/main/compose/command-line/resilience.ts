/**
 * The `resilience` command: injects faults into a copy of a Compose project, or into the project itself. It runs in the Orrery that has the
 * project open, or else in one of its own.
 */
import { copyFileSync } from 'node:fs';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { ReportedError } from '#protocol/errors.ts';
import type { Client, OpenProjectInput } from '#contract/contract.ts';
import { resilienceStart, type ResilienceStart, type ResilienceState } from '#contract/resilience-schema.ts';
import { parseDuration, parseNames, throwUsageError } from '#core/shared/input/parse-values.ts';
import { GAP } from '#core/compose/resilience/formats/credentials.ts';
import { FAULTS } from '#core/compose/resilience/planning/faults.ts';
import { gapOfRate } from '#core/compose/resilience/planning/request-rate.ts';
import { FAULT_NAMES, TRAFFIC_FAULTS, type AnyFault } from '#core/compose/resilience/recording/events.ts';
import { RECORDING_BYTES_MAX } from '#core/compose/resilience/formats/recording-text.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { readRecording } from '../resilience/recording-file.ts';
import { checkInPlace } from '../resilience/in-place.ts';
import { hasOpen } from './choose-project.ts';
import { describeFailure, EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { collectValues, describeChanges, parseProjectArgument, withProject } from './open.ts';
import { withPanelOr } from '../../shared/command-line/panel-client.ts';
import type { CommandPorts, RunAction } from '../../shared/command-line/ports.ts';
import { describeInPlace } from './resilience-in-place.ts';
import { checkLearnOptions, learns, withLearned } from './resilience-learn.ts';
import { printNothingToTest } from './resilience-offer.ts';
import { outsidePolicyOf, withOutsidePolicy, type OutsideOptions } from './resilience-outside.ts';
import { progressPrinter } from './resilience-progress.ts';
import { loadBaseline } from './resilience-baseline.ts';
import { startOthers, type Copy } from './resilience-copies.ts';
import { Heartbeat } from './resilience-heartbeat.ts';
import { reportPrinter, type OutputOptions, type PrintReport } from './resilience-report.ts';
import { checkSandboxOptions, faultsOf, inSandbox, type SandboxOptions } from './resilience-sandbox.ts';
import { commandFor } from './resilience-check-command.ts';
import { filesNamedBy, readRequestOptions, servicesNamedIn } from './resilience-requests.ts';
import { givingVerdict } from '../../shared/command-line/verdict-command.ts';
import { checkOutputs, readAtMost, withFile } from '../../shared/command-line/user-files.ts';
import { createScriptFolder, writeScripts } from './resilience-scripts.ts';
import { limitTime, type TimeLimit } from './resilience-time-limit.ts';
import { coveredBy } from '#core/compose/resilience/baseline/rotation.ts';

type ResilienceArguments = OutputOptions &
  OutsideOptions &
  SandboxOptions & {
    request: string[];
    header: string[];
    read: string[];
    ignoreDestination: string[];
    expect: string[];
    rate?: string;
    time?: string;
    arrivalTimeout?: string;
    user?: string;
    password?: string;
    update?: true;
    save?: string;
    replay?: string;
  };

const HELP = `
Faults: ${TRAFFIC_FAULTS.map((name) => `${name} (${FAULTS[name].summary})`).join('; ')}; kill (a service is killed during a write); twice (a write is sent twice); pair (two different writes at once).
The test runs on a disposable copy that cannot call the outside. The project is paused while it is copied, and while requests are learned.
--in-place breaks and restarts the project itself. It sends no write, and judges no data.
Without --request, only / and health paths are requested; the links of / are listed, and never followed.
Requests can end with curl's options, as in "POST web:8000/orders -b session=1 --json @order.json". --request @file reads them
from a file. Their headers, bodies and query values are never stored; the terminal's Check command repeats them without credentials.
--learn and --learn-from capture headers and bodies on the published ports, and keep them in memory only.
Experiments compare what each write stores. Traffic tests how the services cope; {value} in a write gives each copy a new text.
Each trial starts once the project has recovered from the previous one.
Exit codes: 0 passed; 1 a weak spot that no baseline accepts, something else is worse than the baseline, or the project is refused or broken; 2 bad usage;
3 inconclusive: a write without a verdict that no baseline knows, a baseline entry that could not be compared, a fix that is not confirmed, or a run that could not finish.`;

export function addResilienceCommand(program: Command, act: RunAction): void {
  const command = program
    .command('resilience')
    .description('try every fault on a copy of a Compose project, and report its weak spots')
    .argument('[project]', 'project folder, Compose file, or the name of a running project')
    .option('--faults <names>', 'faults to inject, separated by commas (default: all)', parseFaults)
    .option('--sandbox', 'test a disposable copy of the project (the default)')
    .option('--in-place', 'test outages on the project itself, with reads only')
    .option('--yes', 'stop the project even if that loses what it has in memory, where the runtime cannot pause it')
    .option(
      '--only <connection>',
      'only this connection ("api -> store") or service (api); repeatable',
      collectValues,
      [],
    )
    .option(
      '--request <request>',
      'repeat a request: "GET web:8000/orders", a curl command, or a HAR file; repeatable',
      collectValues,
      [],
    );
  addLearnOptions(command)
    .addOption(
      new Option(
        '--copies <count>',
        'divide the writes of --learn-from among this many copies (default: as many as pay off and fit)',
      ).env('ORRERY_COPIES'),
    )
    .option('--write <pattern>', 'test only this write: "POST /orders/*/items"; repeatable', collectValues, [])
    .option('--skip <pattern>', 'leave this write out; repeatable', collectValues, [])
    .option(
      '--expect <text>',
      'a write has succeeded only if its response contains this; repeatable',
      collectValues,
      [],
    )
    .option('--arrival-timeout <duration>', 'how long to wait for the job of a write')
    .option('--time <duration>', 'end the whole command within this time, and report what was reached')
    .option(
      '--shard <index/count>',
      'test only one part of the writes, such as 2/4; the first also tests under traffic',
    )
    .option('--rate <rate>', 'the rate of all requests together, such as 30/min or 2/s')
    .option('--header <name: value>', 'add this header to every request; repeatable', collectValues, [])
    .option(
      '--read <request>',
      'a read that shows data outside the stores, which is reported as not tested; repeatable',
      collectValues,
      [],
    )
    .option(
      '--ignore-destination <name>',
      'do not compare this table, collection or key pattern; repeatable',
      collectValues,
      [],
    )
    .option(
      '--user <name>',
      "the user with which Orrery tracks a store, if the project's environment does not show one",
    )
    .option('--password <password>', "that user's password; ORRERY_STORE_PASSWORD keeps it out of the shell history")
    .option('--allow-outside', 'let the project call hosts outside it, such as real mail or payment providers')
    .option('--block-outside', 'refuse connections that leave the project; a copy does that by default')
    .option('--update', 'test the current files of a running project, not the code that it runs');
  addOutputOptions(command)
    .addHelpText('after', HELP)
    .action((project: string | undefined, options: ResilienceArguments) =>
      act(givingVerdict((ports) => runOrReplay(ports, project, options))),
    );
}

const addLearnOptions = (command: Command): Command =>
  command
    .option('--learn', 'learn the requests while you use the application, until Enter')
    .option('--learn-from <command>', 'learn the requests while this command runs, such as a smoke test')
    .option(
      '--app <command>',
      'run this command of the host in the copy, such as "npm run dev"; repeat it for a worker',
      collectValues,
      [],
    )
    .option('--app-port <port>', 'the port on which the first --app listens, also given to it as PORT and {port}');

const addOutputOptions = (command: Command): Command =>
  command
    .option('--baseline <file>', 'compare with this file, which is written if it does not exist')
    .option('--accept <id>', 'add this one finding to the baseline')
    .option('--reason <text>', 'why it is accepted, which the baseline keeps')
    .option('--save <file>', 'keep the recording of the run in this file')
    .option('--replay <file>', 'judge a recording again, without a project or Docker')
    .option('--report <file>', 'also write the findings as one HTML page, or as Markdown if the name ends in .md')
    .option('--reproduce <folder>', 'also write a script for each finding, which shows it without Orrery')
    .option('--junit <file>', 'also write the checks as JUnit XML, for CI')
    .option('--verbose', 'also list every check and every setting')
    .option('--json', 'print the report as JSON');

const REPLAYS_ALL = '--replay judges the whole recording, so it takes no option that changes a run';

async function runOrReplay(
  ports: CommandPorts,
  project: string | undefined,
  options: ResilienceArguments,
): Promise<ExitCode> {
  const { replay: file } = options;
  if ((file === undefined) === (project === undefined))
    throwUsageError('name either a project, or a recording with --replay');
  checkLearnOptions(ports, options);
  if (file === undefined) checkSandboxOptions(options);
  if (options.rate !== undefined) gapOfRate(options.rate);
  const baseline = loadBaseline(options);
  const inputs = [
    project,
    file,
    options.baseline,
    options.learnFrom,
    ...filesNamedBy([...options.request, ...options.read]),
  ];
  checkOutputs({ '--save': options.save, '--report': options.report, '--junit': options.junit }, inputs);
  const printerFor = (run: ResilienceArguments) =>
    reportPrinter(ports, options, baseline, commandFor(project ?? '.', run));
  if (file === undefined)
    return resilience(
      ports,
      parseProjectArgument(project ?? ''),
      { ...options, preferred: baseline?.requests ?? [], ...(baseline && { covered: coveredBy(baseline) }) },
      printerFor(options),
    );
  if (
    options.only.length + options.request.length + options.read.length + options.ignoreDestination.length > 0 ||
    learns(options) ||
    options.expect.length + options.skip.length > 0 ||
    options.rate !== undefined ||
    options.time !== undefined ||
    options.shard !== undefined ||
    options.reproduce !== undefined ||
    options.arrivalTimeout !== undefined ||
    options.allowOutside ||
    options.blockOutside ||
    options.save ||
    options.sandbox ||
    options.app.length > 0 ||
    options.inPlace ||
    options.update
  )
    throwUsageError(REPLAYS_ALL);
  const bytes = withFile(file, () => readAtMost(file, RECORDING_BYTES_MAX + 1));
  const report = replay(readRecording(bytes, file));
  if ([...report.faults, ...(report.sandbox?.faults ?? [])].some((fault) => options.faults?.includes(fault) === false))
    throwUsageError(REPLAYS_ALL);
  // A recording lacks the smoke test's command.
  return printerFor({ ...options, ...(report.writes?.length && { learnFrom: GAP }) })(report);
}

function parseArrivalTimeout(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const { data } = resilienceStart.shape.arrivalMs.safeParse(parseDuration(text));
  return data ?? throwUsageError('--arrival-timeout must be between 1s and 1h');
}

function parseFaults(text: string): AnyFault[] {
  const names = [...FAULT_NAMES, 'pair'] as const;
  return parseNames(text.toLowerCase()).map((name) => {
    const match = names.find((fault) => fault === name);
    if (match === undefined) throw new InvalidArgumentError(`Allowed choices are ${names.join(', ')}.`);
    return match;
  });
}

/** Reads the options that configure a run. Throws `bad-usage`. */
function settingsOf(ports: CommandPorts, options: ResilienceArguments) {
  const { requests, notes } = readRequestOptions(options.request, options.header);
  for (const note of notes) ports.stderr(`${note}\n`);
  const policy = outsidePolicyOf(ports, options);
  return {
    ...faultsOf(options),
    only: options.only,
    requests,
    reads: options.read.length === 0 ? [] : readRequestOptions(options.read, options.header).requests,
    storeLogin: {
      user: options.user || process.env['ORRERY_STORE_USER'],
      password: options.password || process.env['ORRERY_STORE_PASSWORD'],
    },
    ignoredDestinations: options.ignoreDestination,
    expected: options.expect,
    rate: options.rate,
    arrivalMs: parseArrivalTimeout(options.arrivalTimeout),
    outside: options.inPlace ? policy : policy === 'allow' ? policy : 'block',
  } satisfies ResilienceStart;
}

/** `isOwn`: this command has opened the project. */
async function startOf(
  client: Client,
  settings: ResilienceStart,
  options: ResilienceArguments,
  { isOwn, commandFailure }: { isOwn: boolean; commandFailure: string | undefined },
): Promise<ResilienceStart> {
  const isTemporary =
    !options.inPlace || (isOwn && (await client.call('cluster.picture', undefined)).project?.before !== 'running');
  return {
    ...(learns(options) && { usesLearned: true }),
    ...settings,
    sandbox: settings.sandbox && { ...settings.sandbox, commandFailure },
    isTemporary,
    update: options.update === true && !isTemporary && !learns(options),
  };
}

const NO_REQUEST_REACHES = 'None of the requests made one service call another, so there is nothing to test.';

async function resilience(
  quietPorts: CommandPorts,
  project: OpenProjectInput,
  options: ResilienceArguments & { preferred: string[] },
  print: PrintReport,
): Promise<ExitCode> {
  const { save } = options;
  createScriptFolder(options.reproduce);
  const limit = limitTime(quietPorts, options.time);
  using heartbeat = new Heartbeat(limit.ports, options.learn === true);
  const { ports } = heartbeat;
  const settings = settingsOf(ports, { ...options, ...(options.time && { stopsAtMs: limit.stopsAtMs }) });
  const { requests, storeLogin, outside } = settings;
  if (options.inPlace) checkInPlace(settings);
  let hasReport = false;
  const test = async (
    [{ client, commandFailure }, ...others]: readonly [Pick<Copy, 'client' | 'commandFailure'>, ...Copy[]],
    signal: AbortSignal,
    isOwn: boolean,
  ): Promise<ExitCode> => {
    const start = await startOf(client, settings, options, { isOwn, commandFailure });
    const { run, failure } = await follow({ heartbeat, limit }, client, signal, await startOthers(start, others));
    if (save !== undefined && run?.recording) withFile(save, () => copyFileSync(run.recording ?? '', save));
    if (failure === null) {
      hasReport = Boolean(run?.report);
      const code = run?.report ? print(run.report, { ...run, hasMetLimit: limit.isReached() }) : EXIT.done;
      if (run?.report && options.reproduce)
        await writeScripts(
          ports,
          { clients: [client, ...others.map((one) => one.client)], signal },
          run.report,
          options.reproduce,
        );
      return code;
    }
    const error = new ReportedError(failure.code, failure.error, failure.details);
    // Another run is already testing this project, so leave it running even if this command started it.
    if (failure.code === 'run-in-progress' && isOwn) await client.call('projects.close', { then: 'leave' });
    if (failure.code !== 'no-traffic') throw error;
    // The default message advises passing a request.
    const hasRequests = requests.length > 0 || learns(options);
    ports.stderr(`${hasRequests ? `${failure.code}: ${NO_REQUEST_REACHES}` : describeFailure(error)}\n`);
    printNothingToTest(ports, run, options);
    return EXIT.inconclusive;
  };
  const testLearned = async (client: Client, signal: AbortSignal, isOwn: boolean): Promise<ExitCode> => {
    ports.stderr(`${describeInPlace(await client.call('cluster.picture', undefined), settings)}\n`);
    const run = () => test([{ client, commandFailure: undefined }], signal, isOwn);
    const learnAndRun = () => withLearned({ ports, client, signal, options, isOwn }, options.preferred, run);
    return withOutsidePolicy(ports, client, outside, learns(options) ? learnAndRun : run);
  };
  const inRunningPanel = async (client: Client): Promise<ExitCode | null> => {
    if (!(await hasOpen(ports, client, project))) return null;
    const stop = new AbortController();
    ports.onSignal(() => stop.abort());
    return testLearned(client, stop.signal, false);
  };
  // `asked` names the services that the requests go to. The project is not started if it lacks one of them.
  const wanted = { ...project, asked: servicesNamedIn(requests) };
  const code = options.inPlace
    ? ((await withPanelOr(ports.home, inRunningPanel, () => Promise.resolve(null))) ??
      (await withProject(ports, wanted, ({ client, signal }) => testLearned(client, signal, true))))
    : await inSandbox(ports, wanted, { ...options, storeLogin }, (copies, signal) => test(copies, signal, false));
  // If a signal stopped the run before it had a report, do not exit with success.
  if (hasReport || code !== EXIT.done) return code;
  ports.stderr(
    `Inconclusive: ${limit.isReached() ? `--time ${options.time} ended` : 'stopped'} before the first check.\n`,
  );
  return EXIT.inconclusive;
}

/** Starts the run, prints its progress, and resolves with its last state. */
async function follow(
  { heartbeat, limit }: { heartbeat: Heartbeat; limit: TimeLimit },
  client: Client,
  signal: AbortSignal,
  start: ResilienceStart,
): Promise<ResilienceState> {
  const { ports } = heartbeat;
  await client.call('resilience.start', start);
  const stop = (): void => void client.call('resilience.stop', undefined).catch(() => undefined);
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop, { once: true });
  const printProgress = progressPrinter(ports.stderr);
  let hasShownChanges = false;
  for await (const state of client.stream('resilience.follow', undefined, new AbortController().signal)) {
    if (state?.run?.changes && !hasShownChanges) ports.stderr(`${describeChanges(state.run.changes)}\n`);
    hasShownChanges ||= state?.run?.changes !== undefined;
    if (state?.progress) printProgress(state.progress);
    heartbeat.follow(state?.progress ?? null, limit.stopsAtMs);
    if (state?.progress !== null) continue;
    // A stream may skip states, and the warnings about the user's requests explain a failure.
    const { notes: warnings = [], requests = [] } = state.run?.report ?? {};
    if (state.failure !== null)
      printProgress({ step: 'trying', trial: null, done: 0, of: 0, leftMs: 0, warnings, requests });
    signal.removeEventListener('abort', stop);
    return state;
  }
  throw new ReportedError('disconnected', 'the run ended without a report');
}
