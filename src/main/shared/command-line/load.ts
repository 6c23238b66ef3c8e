/**
 * The `load` command: runs a load test in the running panel. Without a running panel, a test that targets a URL runs in
 * this process instead.
 */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { type Command, InvalidArgumentError } from 'commander';
import { OrreryError } from '#protocol/errors.ts';
import { describeIssues } from '#protocol/schema-issues.ts';
import { loadPlan } from '#core/shared/load/plan-schema.ts';
import { gatherRun } from '#core/shared/load/gather-run.ts';
import { type LoadPlan, PLAN_DEFAULTS, PLAN_LIMITS, type Threshold, type Work } from '#core/shared/load/load-plan.ts';
import type { LoadRun } from '#core/shared/load/load-run.ts';
import {
  headersOf,
  type LoadOptions,
  parseHeader,
  parseStatuses,
  parseTarget,
  parseThresholds,
  parseWork,
  planOf,
} from '#core/shared/load/plan-text.ts';
import { remoteHost } from '#core/shared/load/remote-host.ts';
import { reportCsv } from '#core/shared/load/report-csv.ts';
import { marksOf, reportHtml } from '#core/shared/load/report-html.ts';
import { runFigures } from '#core/shared/load/run-figures.ts';
import { servedFigure } from '#core/shared/load/served-by.ts';
import { figureSvg } from '#core/shared/chart/figure-svg.ts';
import { scalingFiles } from '#core/shared/sweep/scaling-report.ts';
import { scalingOf } from '#core/shared/sweep/scaling.ts';
import { sweepInEnglish } from '#core/shared/sweep/sweep-texts.ts';
import { parseSweep, STEP_DEFAULTS, type Sweep } from '#core/shared/sweep/sweep.ts';
import { parseDuration, parseNumber, parseRate, parsePercentage } from '#core/shared/input/parse-values.ts';
import { describeFailure, EXIT, EXIT_OF_VERDICT, type ExitCode } from './exit.ts';
import { prepareFolder, writeFolder } from './load-folder.ts';
import { withLoadHost } from './load-host.ts';
import { sweepLoad } from './load-sweep.ts';
import { describePlan, describeRun, progressPrinter } from './load-text.ts';
import { callPanel } from './panel-client.ts';
import type { RunAction, CommandPorts } from './ports.ts';
import { BODY_HELP, bodyFileOf, readBodyOption } from './request-body.ts';
import { checkOutputs, withInputFile } from './user-files.ts';

type Options = LoadOptions & {
  target: string;
  requests?: number;
  inFlight: number;
  threshold: Threshold[];
  work?: Work;
  method?: string;
  header: [string, string][];
  body?: string;
  insecure?: true;
  good?: number[];
  seed?: string;
  name?: string;
  json?: true;
  report?: string;
  csv?: string;
  allowRemote?: true;
  stop?: true;
  sweep?: Sweep;
  inputs?: string;
  out?: string;
};

type LoadOutput = Pick<Options, 'name' | 'json' | 'report' | 'csv' | 'out' | 'allowRemote' | 'sweep'>;

const HELP = `
Targets: sync (submit a task and wait for its result), durable (wait until it is persisted), record, record-get,
function:NAME (call a loaded function with --body), or a URL.
Placeholders in the URL, headers and body: {n}, {random}, and with --inputs {input} or a {field}; {{n}} sends {n}.
Sweeps: SERVICE=2..6, workers=1,2,4, rate=100..500:100, policy=random,p2c. A step lasts 15s, after a warm-up of 5s.
Shapes (rates in requests/s): constant, poisson, step:400@20s,800@40s, ramp:400, spike:2000@20s+5s, sine:100@20s.
Thresholds: 'p95<250ms', 'p99.9<1s', 'errors<1%', errors=0; quote them, because shells interpret <.
With --users the loop is closed: each user waits for its response, so a slow server also lowers the request rate.
Exit codes: 0 pass, 1 fail, 2 bad usage, 3 inconclusive, 4 invalid (the load generator was the bottleneck).
A test that was stopped or paused cannot pass.`;

export function addLoadCommand(program: Command, act: RunAction): void {
  program
    .command('load')
    .description('run a load test against the cluster or a URL, and check its thresholds')
    .option('--target <target>', 'target of the test', 'sync')
    .option('--rate <n>', 'requests per second', inRange(0.01, PLAN_LIMITS.rateMax, parseRate), PLAN_DEFAULTS.loop.rate)
    .option('--shape <shape>', 'arrival pattern', 'poisson')
    .option(
      '--users <n>',
      'simulate users instead of a rate: each waits for its response',
      inRange(1, PLAN_LIMITS.usersMax),
    )
    .option('--think <time>', 'think time between the requests of a user', duration, 0)
    .option('--requests <n>', 'stop after this many requests', inRange(1, 1e9))
    .option('--duration <time>', 'duration of the measurement', duration, PLAN_DEFAULTS.durationMs)
    .option('--warmup <time>', 'warm-up time, not measured (default: a sixth of the duration, at most 10s)', duration)
    .option('--timeout <time>', 'request timeout', duration, PLAN_DEFAULTS.timeoutMs)
    .option('--retries <n>', 'retries per failed request, without backoff', inRange(0, PLAN_LIMITS.retriesMax))
    .option(
      '--in-flight <n>',
      'maximum requests in flight',
      inRange(1, PLAN_LIMITS.inFlightMax),
      PLAN_DEFAULTS.inFlightMax,
    )
    .option(
      '--threshold <limit>',
      'pass or fail criterion; repeatable',
      repeatable(asArgumentParser(parseThresholds)),
      [],
    )
    .option('--work <time>', 'service time of each task: 20ms, or 20ms,exponential', asArgumentParser(parseWork))
    .option('--method <method>', 'HTTP method (GET, or POST with a body)')
    .option('--header <name: value>', 'HTTP header; repeatable', collectHeader, [])
    .option('--body <text>', BODY_HELP)
    .option('--inputs <file>', 'values for the placeholders: lines, CSV, JSON or JSON lines; - for standard input')
    .option(
      '--sweep <name=values>',
      'repeat the test for each value, such as server=2..6',
      asArgumentParser(parseSweep),
    )
    .option('--insecure', 'skip TLS certificate verification')
    .option(
      '--good <statuses>',
      'status codes that count as success, such as 302 (default: 200 to 399)',
      asArgumentParser(parseStatuses),
    )
    .option('--seed <text>', 'random seed; the same seed gives the same schedule')
    .option('--name <name>', 'name of the run')
    .option('--json', 'print the result as JSON')
    .option('--report <file>', 'write an HTML report')
    .option('--csv <file>', 'write the per-second time series as CSV; for a sweep, a row for each step')
    .option('--out <folder>', 'write the charts as SVG, their tables as CSV, and an HTML page')
    .option('--allow-remote', 'allow a target on another machine')
    .option('--stop', 'stop the running load test; it reports what it measured so far')
    .addHelpText('after', HELP)
    .action((options: Options, command: Command) => act(options.stop ? stopLoad : checkedLoad(options, command)));
}

/** Checks the options, and returns what runs the test. */
function checkedLoad(options: Options, command: Command): (ports: CommandPorts) => Promise<ExitCode> {
  const { sweep, inputs, out, requests } = options;
  const isStep = sweep !== undefined && requests === undefined;
  const isShortened = isStep && command.getOptionValueSource('duration') === 'default';
  const plan = checkedPlan({
    ...(isStep && { warmup: STEP_DEFAULTS.warmupMs }),
    ...options,
    ...(isShortened && { duration: STEP_DEFAULTS.durationMs }),
  });
  const read = [bodyFileOf(options.body), inputs];
  checkOutputs({ '--report': options.report, '--csv': options.csv }, read);
  if (out !== undefined) prepareFolder(out, read);
  return (ports) => {
    for (const text of ignoredOptionWarnings(command, plan)) ports.stderr(`${text}\n`);
    if (inputs === undefined) return load(ports, plan, options);
    return withInputFile(inputs, (file) => load(ports, { ...plan, inputs: file }, options));
  };
}

function checkedPlan(options: Options): LoadPlan {
  const { requests: requestsMax = null } = options;
  const target = parseTarget(
    options.target,
    {
      method: (options.method ?? (options.body === undefined ? 'GET' : 'POST')).toUpperCase(),
      headers: headersOf(options.header),
      ...readBodyOption(options.body),
      ...(options.insecure ? { insecure: true } : {}),
      ...(options.good && { good: options.good }),
    },
    options.work ?? null,
  );
  // With --requests, default to no warm-up, so that every request is measured.
  const warmup = options.warmup ?? (requestsMax === null ? undefined : 0);
  const plan = {
    ...planOf({ ...options, warmup }, options.seed ?? randomUUID().slice(0, 8), target),
    requestsMax,
    inFlightMax: options.inFlight,
    thresholds: options.threshold,
  };
  const checked = loadPlan.safeParse(plan);
  if (!checked.success) throw new OrreryError('bad-usage', { reason: describeIssues(checked.error.issues) });
  return checked.data;
}

/** Options that have no effect on the plans for which `isIdle` is true. `reason` is the end of the warning text. */
const IGNORED_OPTIONS: { options: string[]; isIdle: (plan: LoadPlan) => boolean; reason: string }[] = [
  {
    options: ['--rate', '--shape', '--in-flight', '--retries'],
    isIdle: ({ loop }) => loop.kind === 'closed',
    reason: 'with --users',
  },
  { options: ['--think'], isIdle: ({ loop }) => loop.kind === 'open', reason: 'without --users' },
  {
    options: ['--method', '--header', '--insecure', '--good'],
    isIdle: ({ target }) => target.kind !== 'http',
    reason: 'on a target that is not a URL',
  },
  {
    options: ['--body', '--inputs'],
    isIdle: ({ target }) => target.kind !== 'http' && target.kind !== 'function',
    reason: 'on a target that is not a URL',
  },
  {
    options: ['--work'],
    isIdle: ({ target }) => target.kind !== 'sync' && target.kind !== 'durable',
    reason: 'on targets other than sync and durable',
  },
];

/** Returns a warning for each specified option that the plan ignores, so that users do not assume it applied. */
function ignoredOptionWarnings(command: Command, plan: LoadPlan): string[] {
  const specified = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli');
  return IGNORED_OPTIONS.filter(({ isIdle }) => isIdle(plan)).flatMap(({ options, reason }) =>
    specified.flatMap(({ long }) => (options.includes(long ?? '') ? [`${long} has no effect ${reason}`] : [])),
  );
}

function inRange(min: number, max: number, parse = parseNumber): (text: string) => number {
  return (text) => {
    const value = asArgumentParser(parse)(text);
    if (value >= min && value <= max) return value;
    throw new InvalidArgumentError(`It must be a number from ${min} to ${max}.`);
  };
}

/** Wraps a parser so that its errors become Commander's InvalidArgumentError. */
function asArgumentParser<T>(parse: (text: string) => T): (text: string) => T {
  return (text) => {
    try {
      return parse(text);
    } catch (error) {
      if (error instanceof OrreryError) throw new InvalidArgumentError(`${error.details['reason']}.`);
      throw error;
    }
  };
}

export const duration = asArgumentParser(parseDuration);
export const percentage = asArgumentParser(parsePercentage);

export const collectHeader = repeatable((text) => [asArgumentParser(parseHeader)(text)]);

function repeatable<T>(parse: (text: string) => T[]): (text: string, before: T[]) => T[] {
  return (text, before) => [...before, ...parse(text)];
}

async function load(ports: CommandPorts, plan: LoadPlan, output: LoadOutput): Promise<ExitCode> {
  const { name = null, allowRemote, json, report, csv, out, sweep } = output;
  const remote = allowRemote ? remoteHost(plan.target) : null;
  if (sweep !== undefined) return sweepLoad(ports, { plan, name, allowRemote: remote, sweep }, output);
  const run = await withLoadHost(ports, { plan }, async (host) => {
    const id = await host.start({ plan, name, allowRemote: remote });
    ports.stderr(`${describePlan(plan)}\n`);
    ports.onSignal(() => {
      // Stop the test instead of exiting, so that the measurements taken so far are still reported.
      host.stop().catch((error: unknown) => ports.stderr(`${describeFailure(error)}\n`));
    });
    return gatherRun(id, (signal) => host.follow(signal), progressPrinter(ports));
  });
  const { summary, failure } = run;
  if (report !== undefined) writeFileSync(report, pageOf(run));
  if (csv !== undefined) writeFileSync(csv, reportCsv(run));
  if (summary === null) throw new OrreryError('internal', { reason: failure ?? 'no result', node: 'the generator' });
  if (failure !== null) ports.stderr(`${failure}\n`);
  if (out !== undefined) ports.stderr(`${writeFolder(out, filesOf(run))}\n`);
  if (json) ports.stdout(`${JSON.stringify(resultOf(run))}\n`);
  else ports.stdout(`${describeRun(run, summary)}\n`);
  return EXIT_OF_VERDICT[summary.verdict];
}

const pageOf = (run: LoadRun): string => reportHtml(run, { formatTime: (atMs) => new Date(atMs).toISOString() });

/** The tables of a sweep of one step, with the run's own charts and page. */
function filesOf(run: LoadRun): Record<string, string> {
  const tables = Object.entries(scalingFiles(scalingOf([run]), sweepInEnglish)).filter(([name]) =>
    name.endsWith('.csv'),
  );
  const figures = { ...runFigures(run, sweepInEnglish, marksOf(run)), 'per-server': servedFigure(run, sweepInEnglish) };
  const charts = Object.entries(figures).flatMap(([name, figure]) =>
    figure ? [[`${name}.svg`, `${figureSvg(figure)}\n`]] : [],
  );
  return { ...Object.fromEntries([...tables, ...charts]), 'report.html': pageOf(run) };
}

/** Stops the panel's load test, whoever started it. */
async function stopLoad(ports: CommandPorts): Promise<ExitCode> {
  await callPanel(ports.home, 'load.stop', undefined);
  ports.stderr('the load test is stopping\n');
  return EXIT.done;
}

function resultOf({ seconds, marks, summary, ...head }: LoadRun) {
  return { ...head, ...summary, seconds: seconds.length, marks: marks.length };
}
