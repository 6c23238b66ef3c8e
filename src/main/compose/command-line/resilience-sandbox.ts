/** Runs the `resilience` command on a disposable copy, as it does unless `--in-place` is given. */
import type { Client, OpenProjectInput } from '#contract/contract.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import type { ResilienceMessage } from '#core/compose/resilience/message.ts';
import { FAULT_NAMES, type AnyFault } from '#core/compose/resilience/recording/events.ts';
import { checkCountOf, worthwhileCopies } from '#core/compose/resilience/planning/sandbox-estimate.ts';
import { isOutage, sandboxFaults } from '#core/compose/resilience/planning/sandbox-faults.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { hostPanel, printProgress, withSeparateHome } from '../../shared/command-line/hosted-panel.ts';
import { withPanelOr } from '../../shared/command-line/panel-client.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { WRITES_NEED_COPY } from '../resilience/in-place.ts';
import { isOriginalDamaged } from '../sandbox/copy/original/original-project.ts';
import { announceProject, hasOpen } from './choose-project.ts';
import { parseCopies, withCopies, writesOf, type Copy, type Host, type Plan } from './resilience-copies.ts';
import { learns, withLearned, type LearnOptions } from './resilience-learn.ts';
import type { CopyRequest } from '#contract/copy-schema.ts';
import { portOf } from '#core/compose/sandbox/copy/host-app.ts';
import type { Shard } from '#core/compose/resilience/experiments/model/shards.ts';
import type { Covered } from '#core/compose/resilience/experiments/model/write-row.ts';

export type SandboxOptions = LearnOptions & {
  sandbox?: true;
  allowOutside?: true;
  yes?: true;
  app: string[];
  appPort?: string;
  shard?: string;
  copies?: string;
  reproduce?: string;
  faults?: AnyFault[];
  only: string[];
  skip: string[];
  /** A baseline's requests, and its checks that may wait. */
  preferred?: string[];
  covered?: Covered;
  stopsAtMs?: number;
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
  const { sandbox, inPlace, faults = [], only, write, skip } = options;
  if (appOf(options) && inPlace) throwUsageError('--app runs only in a copy, so it cannot be used with --in-place');
  if (options.reproduce !== undefined && inPlace)
    throwUsageError('--reproduce tries its scripts on a copy, so it cannot be used with --in-place');
  parseCopies(options.copies);
  if (sandbox && inPlace) throwUsageError('use either --sandbox or --in-place');
  if (inPlace && (write.length + skip.length > 0 || !faults.every(isOutage))) throwUsageError(WRITES_NEED_COPY);
  if (shardOf(options) && (inPlace || faultsOf(options).sandbox?.faults.length === 0))
    throwUsageError('--shard divides the writes, and this run tests none');
  const ofWrites = faults.find((fault) => !isOutage(fault));
  if (only.length > 0 && ofWrites !== undefined)
    throwUsageError(`the fault ${ofWrites} belongs to writes, so narrow it with --write, not with --only`);
}

export function faultsOf(options: SandboxOptions): Pick<ResilienceStart, 'faults' | 'sandbox'> {
  const { inPlace, faults, write: writes, skip: skipped, only, preferred, covered, stopsAtMs } = options;
  if (inPlace) return { faults: (faults ?? FAULT_NAMES).filter(isOutage) };
  const { ofWrites, underTraffic } = sandboxFaults(faults, only);
  const shard = shardOf(options);
  return {
    faults: (shard?.index ?? 1) === 1 ? underTraffic : [],
    sandbox: { faults: ofWrites, writes, skipped, preferred, covered, stopsAtMs, shard },
  };
}

type Options = SandboxOptions & Pick<ResilienceStart, 'storeLogin'>;

const printNotes = ({ stderr }: CommandPorts, notes: readonly ResilienceMessage[]): void =>
  notes.forEach((note) => stderr(`${englishText(note)}.\n`));

const withoutAssurance = (notes: readonly ResilienceMessage[]): ResilienceMessage[] =>
  notes.filter(({ text }) => text !== 'resilience.copy.back');

/** Opens a copy, learns its writes, and calls `use`. The copy is gone when this settles, and `onClosed` gets what was checked then. */
async function onCopy(
  { ports, client, signal }: Host,
  request: CopyRequest,
  options: Options,
  { use, onClosed }: { use(copy: Copy): Promise<ExitCode>; onClosed(notes: ResilienceMessage[]): void },
): Promise<ExitCode> {
  const { name, script } = await printProgress(ports, client, signal, () =>
    client.call('copy.open', request, { signal }),
  );
  let isOriginalBack = true;
  try {
    const { storeLogin, learnFrom } = options;
    await client.call('sandbox.prepare', { storeLogin, hasCommand: learnFrom !== undefined }, { signal });
    const useIt = (commandFailure?: string) => use({ client, home: ports.home, name, commandFailure });
    return await (learns(options) ? withLearned({ ports, client, signal, options, script }, [], useIt) : useIt());
  } catch (error) {
    // That may also be the error of another copy, of which this one knows nothing.
    isOriginalBack = !isOriginalDamaged(error);
    throw error;
  } finally {
    ports.stderr('deleting the copy\n');
    const notes = await client.call('copy.close', undefined);
    if (isOriginalBack) onClosed(notes);
  }
}

/** `setupMs` is how long the first one has taken. Two copies that may call the outside would disturb each other there. */
async function countCopies(first: Copy, options: Options, setupMs: number): Promise<number> {
  const { faults = [], shard } = faultsOf(options).sandbox ?? {};
  if (options.learnFrom === undefined || faults.length === 0) return 1;
  const writes = Math.ceil((await writesOf(first)).length / (shard?.count ?? 1));
  const chosen = parseCopies(options.copies);
  if (chosen !== undefined) return Math.min(chosen, writes);
  if (options.write.length > 0 || options.allowOutside) return 1;
  const worthwhile = worthwhileCopies(checkCountOf(writes, faults), setupMs);
  return worthwhile === 1 ? 1 : Math.min(worthwhile, await first.client.call('copy.room', undefined));
}

/** Opens the copies, and runs `test` on them. They are gone when this resolves. */
export async function inSandbox(
  ports: CommandPorts,
  project: OpenProjectInput,
  options: Options,
  test: (copies: readonly [Copy, ...Copy[]], signal: AbortSignal) => Promise<ExitCode>,
): Promise<ExitCode> {
  const onCopies = async (client: Client, signal: AbortSignal): Promise<ExitCode> => {
    const wanted = {
      project,
      update: options.update === true,
      allowsOutside: options.allowOutside === true,
      app: appOf(options),
    };
    await announceProject(ports, client, project);
    const { notes, losses, refusals } = await client.call('copy.plan', wanted, { signal });
    printNotes(ports, refusals.length === 0 ? notes : []);
    const question = `${losses.map(englishText).join('. ')}.\nContinue?`;
    const acceptsLoss =
      options.yes ?? (refusals.length === 0 && losses.length > 0 && (await ports.confirm?.(question)));
    const [host, request, startMs] = [{ ports, client, signal }, { ...wanted, acceptsLoss }, Date.now()];
    // A copy that fails while it opens resumes the project without checking it.
    let unchecked = 0;
    const open: Plan['open'] = (other, beside, use) => {
      unchecked += 1;
      return onCopy(other, { ...request, beside: beside.map(({ name }) => name) }, options, {
        use,
        onClosed(checked) {
          unchecked -= 1;
          printNotes(ports, withoutAssurance(checked));
        },
      });
    };
    return onCopy(host, request, options, {
      async use(first) {
        const count = await countCopies(first, options, Date.now() - startMs);
        return withCopies(host, { count, open }, [first], (copies) => test(copies, signal));
      },
      onClosed: (checked) => printNotes(ports, unchecked === 0 ? checked : withoutAssurance(checked)),
    });
  };
  const inRunningPanel = async (client: Client): Promise<ExitCode | null> => {
    if (!(await hasOpen(ports, client, project))) return null;
    const stop = new AbortController();
    ports.onSignal(() => stop.abort());
    return onCopies(client, stop.signal).catch((error: unknown) => {
      if (!stop.signal.aborted || isOriginalDamaged(error)) throw error;
      return EXIT.done;
    });
  };
  return (
    (await withPanelOr(ports.home, inRunningPanel, () => Promise.resolve(null))) ??
    hostPanel(withSeparateHome(ports), ({ client, signal }) => onCopies(client, signal))
  );
}
