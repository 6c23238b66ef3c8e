/** `--sandbox`: runs the `resilience` command on a disposable copy that takes the project's place. */
import type { Client, OpenProjectInput } from '#contract/contract.ts';
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { FAULT_NAMES, type AnyFault } from '#core/compose/resilience/recording/events.ts';
import { sandboxFaults } from '#core/compose/resilience/planning/sandbox-faults.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { hostPanel, printProgress, withSeparateHome } from '../../shared/command-line/hosted-panel.ts';
import { withPanelOr } from '../../shared/command-line/panel-client.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import { scriptEnvironment } from '../sandbox/copy/script-environment.ts';
import { announceProject, hasOpen } from './choose-project.ts';
import { learns, withLearned, type LearnOptions } from './resilience-learn.ts';

export type SandboxOptions = LearnOptions & { sandbox?: true; faults?: AnyFault[]; request: string[]; only: string[] };

/** Throws `bad-usage`. */
export function checkSandboxOptions(options: SandboxOptions): void {
  if (!options.sandbox && options.faults?.includes('pair')) throwUsageError('the fault pair needs --sandbox');
  if (options.only.length > 0 && options.faults?.includes('pair'))
    throwUsageError('the fault pair belongs to writes, so narrow it with --write, not with --only');
  if (options.sandbox && options.allowOutside)
    throwUsageError('a sandbox blocks the outside, so --allow-outside cannot be used with --sandbox');
  if (options.sandbox && !learns(options) && options.request.length === 0)
    throwUsageError('--sandbox needs writes to test: add --learn-from with a smoke test, --learn, or --request');
}

export function faultsOf({
  sandbox,
  faults,
  write,
  only,
}: SandboxOptions): Pick<ResilienceStart, 'faults' | 'sandbox'> {
  if (!sandbox) return { faults: faults?.filter((fault) => fault !== 'pair') ?? [...FAULT_NAMES] };
  const { ofWrites, underTraffic } = sandboxFaults(faults, only);
  return { faults: underTraffic, sandbox: { faults: ofWrites, writes: write } };
}

/** Opens the copy, learns its writes, and runs `test`. The original is back when this resolves. */
export async function inSandbox(
  ports: CommandPorts,
  project: OpenProjectInput,
  options: SandboxOptions & Pick<ResilienceStart, 'storeLogin'>,
  test: (client: Client, signal: AbortSignal) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { storeLogin } = options;
  const onCopy = async (client: Client, signal: AbortSignal): Promise<ExitCode> => {
    const request = { project, update: options.update === true };
    await announceProject(ports, client, project);
    const { notes, refusals } = await client.call('copy.plan', request, { signal });
    for (const note of refusals.length === 0 ? notes : []) ports.stderr(`${englishText(note)}.\n`);
    const { script } = await printProgress(ports, client, signal, () => client.call('copy.open', request, { signal }));
    try {
      await client.call('sandbox.prepare', { storeLogin }, { signal });
      const environment = scriptEnvironment(script, process.env);
      const context = { ports, client, signal, options, storeLogin, environment };
      return await (learns(options) ? withLearned(context, [], () => test(client, signal)) : test(client, signal));
    } finally {
      ports.stderr('deleting the copy\n');
      await client.call('copy.close', undefined);
      ports.stderr('The copy is deleted. Your data was not changed.\n');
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
