/** The commands `fault`, `heal` and `faults`, which inject, remove and list the faults of the running system. */
import { type Command, Option } from 'commander';
import type { FaultCommand, FaultKind } from '#core/shared/faults/fault-kind.ts';
import { FAULT_KINDS } from '#core/shared/faults/fault-kinds.ts';
import { isVerified, type FaultSpec } from '#core/shared/faults/fault.ts';
import { resolveOutside, withLeftOut } from '#core/shared/faults/link-ends.ts';
import { parseNames } from '#core/shared/input/parse-values.ts';
import { resolveFault } from '#core/shared/faults/role-targets.ts';
import type { ExitCode } from './exit.ts';
import { describeActiveFault, describeHealed, describeInjectedFault } from './fault-report.ts';
import { duration as parseDuration, percentage as parsePercentage } from './load.ts';
import { callPanel } from './panel-client.ts';
import type { RunAction, CommandPorts } from './ports.ts';

const DEFAULT_DURATION_MS = 30_000;
const FAULT_HELP = `
Each fault is measured before and after. It expires after --for (at most 1h); orrery heal ends it sooner.
Separate several nodes with commas: orrery fault partition worker-1,worker-2 master --for 30s
In a Compose project, leader, follower and followers name the members of a replicated store by their current role, and
rest names all other running containers: orrery fault partition leader rest
outside names the host and third parties, which all leaves out: orrery fault hang web outside:443 --share 100%
Exit codes: 0 injected (marked "Not verified" if no effect could be measured), 1 failed (and rolled back), 2 bad usage.`;
const HEAL_HELP = `
Exit codes: 0 healed (and verified, unless other faults are active), 1 not healed or not verified, 2 bad usage.`;

type JsonOption = { json?: true };

export function addFaultCommands(program: Command, run: RunAction): void {
  const fault = program.command('fault').description('inject a fault for a limited time');
  fault.addHelpText('after', FAULT_HELP);
  for (const kind of FAULT_KINDS) for (const declaration of kind.commands) addSubcommand(fault, kind, declaration, run);
  program
    .command('heal')
    .description('remove one fault or all faults, and verify the cleanup')
    .argument('[fault]', 'all, or an id from orrery faults', 'all')
    .option('--json', 'print the checks as JSON')
    .addHelpText('after', HEAL_HELP)
    .action((id: string, options: JsonOption) => run((ports) => healFaults(ports, id, options)));
  program
    .command('faults')
    .description('list active faults')
    .option('--json', 'print them as JSON')
    .action((options: JsonOption) => run((ports) => listFaults(ports, options)));
}

/**
 * Adds a subcommand such as `orrery fault pause`. Each argument and option maps to a field of the scenario step for
 * this kind of fault. The command builds such a step, and `kind.step.read` converts it to a fault spec.
 */
function addSubcommand(parent: Command, kind: FaultKind<FaultSpec>, declaration: FaultCommand, run: RunAction): void {
  const command = parent.command(declaration.name).description(declaration.summary);
  const readArguments = addNodeArguments(command, declaration.arguments);
  const readOptions = addFaultOptions(command, declaration.options ?? {});
  const hasDuration = 'for' in kind.step.fields;
  if (hasDuration) command.option('--for <time>', 'duration of the fault', parseDuration, DEFAULT_DURATION_MS);
  command.option('--json', 'print the measurements as JSON').action(() => {
    const options = command.opts<JsonOption & { for?: number }>();
    const stepFields = { ...declaration.fixed, ...readArguments(), ...readOptions(), for: options.for };
    // The cast is needed because each kind of fault has its own step type, which the registry's type cannot express.
    const spec = kind.step.read(stepFields as never);
    return run((ports) => injectFault(ports, spec, options));
  });
}

type StepFields = Record<string, unknown>;

/**
 * Adds the arguments that name nodes. Call the returned function after parsing to get their values as fields of a
 * scenario step.
 */
function addNodeArguments(command: Command, declared: FaultCommand['arguments']): () => StepFields {
  for (const [usage, summary] of Object.values(declared)) {
    // An optional argument is written as `[name]` and defaults to all nodes.
    const isOptional = usage.startsWith('[');
    command.argument(usage, summary, isOptional ? 'all' : undefined);
  }
  const readNodes = ([usage]: readonly [string, string], index: number): string[] | 'all' => {
    // A variadic argument has several words, and each word may be a comma-separated list.
    const words = [command.processedArgs[index] as string | string[]].flat();
    return usage.startsWith('[') && words[0] === 'all' ? 'all' : words.flatMap(parseNames);
  };
  return () =>
    Object.fromEntries(Object.entries(declared).map(([field, usage], index) => [field, readNodes(usage, index)]));
}

/**
 * Adds a fault's own options. Call the returned function after parsing to get their values as fields of a scenario
 * step.
 */
function addFaultOptions(command: Command, declared: NonNullable<FaultCommand['options']>): () => StepFields {
  const options = Object.entries(declared).map(([field, { flags, summary, isRequired = false }]) => {
    const option = new Option(flags, summary).makeOptionMandatory(isRequired);
    if (flags.endsWith('<time>')) option.argParser(parseDuration);
    if (flags.endsWith('<share>')) option.argParser(parsePercentage);
    command.addOption(option);
    return { field, option };
  });
  const valueOf = (option: Option): unknown => {
    const value: unknown = command.getOptionValue(option.attributeName());
    return option.isBoolean() ? value === true : value;
  };
  return () => Object.fromEntries(options.map(({ field, option }) => [field, valueOf(option)]));
}

async function injectFault({ home, stdout }: CommandPorts, requested: FaultSpec, { json }: JsonOption): Promise<void> {
  const snapshot = await callPanel(home, 'cluster.picture', undefined);
  const spec = resolveOutside(resolveFault(snapshot, requested), snapshot.nodes);
  const injected = await callPanel(home, 'faults.inject', spec);
  const verified = isVerified(injected.measured.find(({ phase }) => phase === 'during')?.measures ?? []);
  const result = { ...injected, spec: withLeftOut(spec, injected.measured[0]?.measures ?? []), verified };
  stdout(`${json ? JSON.stringify(result) : describeInjectedFault(result).join('\n')}\n`);
}

async function healFaults({ home, stdout }: CommandPorts, fault: string, { json }: JsonOption): Promise<ExitCode> {
  const result = await callPanel(home, 'faults.heal', { fault });
  const { lines, code } = describeHealed(result);
  stdout(`${json ? JSON.stringify(result) : lines.join('\n')}\n`);
  return code;
}

async function listFaults({ home, stdout }: CommandPorts, { json }: JsonOption): Promise<void> {
  const faults = await callPanel(home, 'faults.list', undefined);
  const lines =
    faults.length === 0 ? ['no active faults'] : faults.map((active) => describeActiveFault(active, Date.now()));
  stdout(`${json ? JSON.stringify(faults) : lines.join('\n')}\n`);
}
