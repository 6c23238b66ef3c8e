/** Runs the `resilience` command on a disposable copy, as it does unless `--in-place` is given. */
import type { Client, OpenProjectInput } from '#contract/contract.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { FAULT_NAMES, type AnyFault } from '#core/compose/resilience/recording/events.ts';
import { isOutage, sandboxFaults } from '#core/compose/resilience/planning/sandbox-faults.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { hostPanel, printProgress, withSeparateHome } from '../../shared/command-line/hosted-panel.ts';
import { withPanelOr } from '../../shared/command-line/panel-client.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { WRITES_NEED_COPY } from '../resilience/in-place.ts';
import { announceProject, hasOpen } from './choose-project.ts';
import { learns, withLearned, type LearnOptions } from './resilience-learn.ts';
import type { CopyRequest } from '#contract/copy-schema.ts';
import { portOf } from '#core/compose/sandbox/copy/host-app.ts';
import type { Shard } from '#core/compose/resilience/experiments/model/shards.ts';

export type SandboxOptions = LearnOptions & {
  sandbox?: true;
  allowOutside?: true;
  yes?: true;
  app: string[];
  appPort?: string;
  shard?: string;
  reproduce?: string;
  faults?: AnyFault[];
  only: string[];
  /** A baseline's requests. */
  preferred?: string[];
};

/** Throws `bad-usage`. */
function appOf({ app: commands, appPort }: SandboxOptions): CopyRequest['app'] {
  if (commands.length === 0) return appPort === undefined ? undefined : throwUsageError('--app-port needs --app');
  if (commands.some((command) => command.trim() === '')) throwUsageError('--app needs a command');
  const port =
    portOf(appPort ?? '') ?? throwUsageError('--app needs --app-port, with the port on which it listens, such as 3000');
  return { commands, port, folder: process.cwd(), env: process.env as Record<string, string> };
}

/** Throws `bad-usage`. */
function shardOf({ shard: text }: SandboxOptions): Shard | undefined {
  if (text === undefined) return undefined;
  const [index = 0, count = 0] = /^\s*(\d{1,3})\s*\/\s*(\d{1,3})\s*$/.exec(text)?.slice(1).map(Number) ?? [];
  return index >= 1 && index <= count
    ? { index, count }
    : throwUsageError('--shard is written like 2/4, counted from 1');
}

/** Throws `bad-usage`. */
export function checkSandboxOptions(options: SandboxOptions): void {
  const { sandbox, inPlace, faults = [], only, write } = options;
  if (appOf(options) && inPlace) throwUsageError('--app runs only in a copy, so it cannot be used with --in-place');
  if (options.reproduce !== undefined && inPlace)
    throwUsageError('--reproduce tries its scripts on a copy, so it cannot be used with --in-place');
  if (sandbox && inPlace) throwUsageError('use either --sandbox or --in-place');
  if (inPlace && (write.length > 0 || !faults.every(isOutage))) throwUsageError(WRITES_NEED_COPY);
  if (shardOf(options) && (inPlace || faultsOf(options).sandbox?.faults.length === 0))
    throwUsageError('--shard divides the writes, and this run tests none');
  const ofWrites = faults.find((fault) => !isOutage(fault));
  if (only.length > 0 && ofWrites !== undefined)
    throwUsageError(`the fault ${ofWrites} belongs to writes, so narrow it with --write, not with --only`);
}

export function faultsOf(options: SandboxOptions): Pick<ResilienceStart, 'faults' | 'sandbox'> {
  const { inPlace, faults, write: writes, only, preferred } = options;
  if (inPlace) return { faults: (faults ?? FAULT_NAMES).filter(isOutage) };
  const { ofWrites, underTraffic } = sandboxFaults(faults, only);
  const shard = shardOf(options);
  return {
    faults: (shard?.index ?? 1) === 1 ? underTraffic : [],
    sandbox: { faults: ofWrites, writes, preferred, shard },
  };
}

/** Opens the copy, learns its writes, and runs `test`. The copy is gone when this resolves. */
export async function inSandbox(
  ports: CommandPorts,
  project: OpenProjectInput,
  options: SandboxOptions & Pick<ResilienceStart, 'storeLogin'>,
  test: (client: Client, signal: AbortSignal, commandFailure?: string) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { storeLogin } = options;
  const print = (notes: readonly ResilienceMessage[]): void =>
    notes.forEach((note) => ports.stderr(`${englishText(note)}.\n`));
  const onCopy = async (client: Client, signal: AbortSignal): Promise<ExitCode> => {
    const request = {
      project,
      update: options.update === true,
      allowsOutside: options.allowOutside === true,
      app: appOf(options),
    };
    await announceProject(ports, client, project);
    const { notes, losses, refusals } = await client.call('copy.plan', request, { signal });
    print(refusals.length === 0 ? notes : []);
    const question = `${losses.map(englishText).join('. ')}.\nContinue?`;
    const acceptsLoss =
      options.yes ?? (refusals.length === 0 && losses.length > 0 && (await ports.confirm?.(question)));
    const { script } = await printProgress(ports, client, signal, () =>
      client.call('copy.open', { ...request, acceptsLoss }, { signal }),
    );
    try {
      await client.call('sandbox.prepare', { storeLogin, hasCommand: options.learnFrom !== undefined }, { signal });
      const context = { ports, client, signal, options, script };
      return await (learns(options)
        ? withLearned(context, [], (failure) => test(client, signal, failure))
        : test(client, signal));
    } finally {
      ports.stderr('deleting the copy\n');
      print(await client.call('copy.close', undefined));
    }
  };
  const inRunningPanel = async (client: Client): Promise<ExitCode | null> => {
    if (!(await hasOpen(ports, client, project))) return null;
    const stop = new AbortController();
    ports.onSignal(() => stop.abort());
    return onCopy(client, stop.signal).catch((error: unknown) => {
      if (!stop.signal.aborted) throw error;
      return EXIT.done;
    });
  };
  return (
    (await withPanelOr(ports.home, inRunningPanel, () => Promise.resolve(null))) ??
    hostPanel(withSeparateHome(ports), ({ client, signal }) => onCopy(client, signal))
  );
}
