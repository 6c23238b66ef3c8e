/** The `run` command, which calls a user's function with each input. */
import path from 'node:path';
import type { Command } from 'commander';
import { OrreryError, ReportedError } from '#protocol/errors.ts';
import type { Client, ClusterOptions } from '#contract/contract.ts';
import { hasEnded, type PoolSize, type RunRequest, type RunState } from '#contract/function-schema.ts';
import { parseDuration } from '#core/shared/input/parse-values.ts';
import { pause } from '../../shared/engine/concurrency.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { hostPanel, printProgress } from '../../shared/command-line/hosted-panel.ts';
import { kubernetesFlags } from '../../shared/command-line/kubernetes-flags.ts';
import { withPanelOr } from '../../shared/command-line/panel-client.ts';
import type { CommandPorts, RunAction } from '../../shared/command-line/ports.ts';
import { checkOutputs, withInputFile } from '../../shared/command-line/user-files.ts';
import { withEngineOptions } from './cluster-options.ts';
import { functionRequestOf, parsePoolSize, withFunctionOptions, type FunctionFlags } from './function-options.ts';
import { openResults } from './results-file.ts';
import { describeRun, FAILURES_SHOWN, RunDisplay } from './run-text.ts';

type RunFlags = FunctionFlags &
  Pick<ClusterOptions, 'engine'> & {
    inputs?: string;
    out?: string;
    files?: string;
    workers?: PoolSize;
    timeout?: number;
    retryFailed?: true;
    fresh?: true;
  };

/** Another command may hold the data folder, and not accept connections yet. */
const PANEL_WAIT = { attempts: 100, everyMs: 100 };

export function addRunCommand(program: Command, act: RunAction): void {
  const command = program
    .command('run')
    .description('call your function with each input on the cluster; the same command again continues')
    .argument(
      '<function>',
      'a Python, JavaScript or TypeScript file, or an executable; count.py:words names a function',
    )
    .argument('[paths...]', 'files or folders; the function gets the path of each file')
    .option(
      '--inputs <file>',
      'the values of a .jsonl or .json file, the rows of a .csv file, or else lines; - reads stdin',
    )
    .option('--out <file>', 'write the results there instead of to stdout, as JSON lines in the order of the inputs')
    .option('--files <folder>', 'where the files go that the function writes into $ORRERY_OUTPUT')
    .option(
      '--workers <n>',
      'number of workers, or a range such as 1..8 for the autoscaler (default: cores)',
      parsePoolSize,
    )
    .option('--timeout <time>', 'time limit of each call', parseDuration)
    .option('--retry-failed', 'run only the inputs without a success, even after an edit')
    .option('--fresh', 'keep no earlier result');
  withEngineOptions(withFunctionOptions(command)).action((file: string, paths: string[], flags: RunFlags) =>
    act((ports) => withInputs(paths, flags.inputs, (inputs) => run(ports, requestOf(file, inputs, flags)))),
  );
}

const usage = (reason: string): OrreryError => new OrreryError('bad-usage', { reason });

function requestOf(file: string, inputs: RunRequest['inputs'], flags: RunFlags): RunRequest {
  const { out, files, workers, timeout, retryFailed, fresh, engine } = flags;
  if (retryFailed && fresh) throw usage('--retry-failed keeps results, and --fresh does not');
  if (timeout === 0) throw usage('--timeout must be above zero');
  checkOutputs({ '--out': out }, [
    file.replace(/:[^:\\/]+$/, ''),
    ...('paths' in inputs ? inputs.paths : [inputs.file]),
  ]);
  return {
    ...functionRequestOf(file, flags, workers),
    inputs,
    out: out && path.resolve(out),
    files: files && path.resolve(files),
    timeoutMs: timeout && Math.ceil(timeout),
    keep: fresh ? 'none' : retryFailed ? 'successes' : 'current',
    engine,
    ...kubernetesFlags(flags),
  };
}

async function withInputs(
  paths: string[],
  file: string | undefined,
  use: (inputs: RunRequest['inputs']) => Promise<ExitCode>,
): Promise<ExitCode> {
  if (paths.length > 0 === (file !== undefined)) throw usage('Give the inputs either as paths or with --inputs');
  if (file === undefined) return use({ paths, folder: process.cwd() });
  return withInputFile(file, (readable) => use({ file: readable }));
}

/** Uses the running Orrery, or else is one for as long as it has runs. */
async function run(ports: CommandPorts, request: RunRequest): Promise<ExitCode> {
  const interrupt = new AbortController();
  ports.onSignal(() => interrupt.abort());
  const use = (client: Client) => follow(ports, client, request, interrupt.signal);
  for (let attempt = 1; !interrupt.signal.aborted; attempt++) {
    const code = await withPanelOr(ports.home, use, async () => {
      const panel = await ports.openPanel().catch((error: unknown) => {
        if (error instanceof OrreryError && error.code === 'panel-running' && attempt < PANEL_WAIT.attempts)
          return null;
        throw error;
      });
      if (panel === null) return null;
      let own: ExitCode = EXIT.failed;
      const hosted = await hostPanel({ ...ports, openPanel: async () => panel }, async ({ client, signal }) => {
        try {
          own = await use(client);
        } finally {
          await untilNoRuns(ports, client, signal);
        }
      });
      return hosted === EXIT.done ? own : hosted;
    });
    if (code !== null) return code;
    await pause(PANEL_WAIT.everyMs, interrupt.signal);
  }
  return EXIT.failed;
}

/** Other commands may have started their runs in this panel. */
async function untilNoRuns({ stderr }: CommandPorts, client: Client, signal: AbortSignal): Promise<void> {
  let isAnnounced = false;
  for await (const { runs } of client.stream('functions.follow', undefined, signal)) {
    if (runs.every((state) => hasEnded(state) && !state.isAttached)) return;
    if (!isAnnounced && !runs.every(hasEnded)) stderr('waiting for another run on this cluster\n');
    isAnnounced ||= !runs.every(hasEnded);
  }
}

async function follow(
  ports: CommandPorts,
  client: Client,
  request: RunRequest,
  interrupt: AbortSignal,
): Promise<ExitCode> {
  const { run: id } = await client.call('runs.start', request);
  const attached = new AbortController();
  const stop = (): void => void client.call('runs.stop', { run: id }).catch(() => undefined);
  interrupt.addEventListener('abort', stop);
  if (interrupt.aborted) stop();
  const display = new RunDisplay(ports);
  try {
    await using results = await openResults(request.out, display.print);
    const copyResults = async (): Promise<void> => {
      for (let page = await client.call('runs.lines', { run: id, after: 0 }); page !== null;) {
        await results.write(page.text);
        page = await client.call('runs.lines', { run: id, after: page.after });
      }
    };
    const states = client.stream('runs.attach', { run: id }, attached.signal)[Symbol.asyncIterator]();
    const [state] = await printProgress({ stderr: (step) => ports.status?.(step.trim()) }, client, undefined, () =>
      Promise.all([showUntilEnd(states, display), copyResults()]),
    );
    if (state.phase === 'done') await results.complete();
    display.note(
      describeRun(state, await client.call('runs.results', { run: id, which: 'failed', limit: FAILURES_SHOWN })),
    );
    if (state.error !== null) throw new ReportedError(state.error.code, state.error.error, state.error.details);
    return state.phase === 'done' && state.failed === 0 ? EXIT.done : EXIT.failed;
  } finally {
    attached.abort();
  }
}

/** Leaves the stream open, because the results stay readable only as long as it is. */
async function showUntilEnd(states: AsyncIterator<RunState>, display: RunDisplay): Promise<RunState> {
  for (let next = await states.next(); next.done !== true; next = await states.next()) {
    display.show(next.value);
    if (hasEnded(next.value)) return next.value;
  }
  throw new OrreryError('disconnected');
}
