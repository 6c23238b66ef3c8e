/** The `doctor` command: checks this machine, and prints each finding with its remedy. */
import type { Command } from 'commander';
import { findingInEnglish, findingMessage, summariseChecks, type MachineCheck } from '#core/shared/doctor/findings.ts';
import { EXIT, EXIT_OF_VERDICT, type ExitCode } from './exit.ts';
import { withPanelOr } from './panel-client.ts';
import { kubernetesFlags, withKubernetesTarget, type KubernetesFlags } from './kubernetes-flags.ts';
import type { RunAction, CommandPorts } from './ports.ts';

type Options = KubernetesFlags & { json?: true; strict?: true };

export function addDoctorCommand(program: Command, act: RunAction): void {
  withKubernetesTarget(program.command('doctor'), 'check Kubernetes instead of this machine')
    .description('check this machine for problems and suggest fixes')
    .option('--json', 'print the findings as JSON')
    .option('--strict', 'exit with 1 if a check fails, and with 3 if one is inconclusive')
    .action((options: Options) => act((ports) => doctor(ports, options)));
}

/**
 * Runs and prints the machine checks. Without `strict`, exits with 0 even if checks fail, because scripts call the
 * command to collect diagnostics.
 */
async function doctor(ports: CommandPorts, options: Options): Promise<ExitCode> {
  const { json, strict } = options;
  const print = async (checks: AsyncIterable<MachineCheck>): Promise<ExitCode> => {
    const all: MachineCheck[] = [];
    for await (const check of checks) {
      all.push(check);
      if (!json) printCheck(ports, check);
    }
    printSummary(ports, all, json);
    return strict ? EXIT_OF_VERDICT[summariseChecks(all).verdict] : EXIT.done;
  };
  const { kubernetes } = kubernetesFlags(options);
  if (options.engine === 'kubernetes') return print(ports.doctor(kubernetes ?? {}));
  // Prefer the running panel, because it knows which ports and folders are its own and does not mistake them for
  // another program's.
  return withPanelOr(
    ports.home,
    (client) => print(client.stream('host.doctor', undefined, new AbortController().signal)),
    () => print(ports.doctor()),
  );
}

export function printChecks(ports: CommandPorts, checks: MachineCheck[], json?: true): void {
  if (!json) for (const check of checks) printCheck(ports, check);
  printSummary(ports, checks, json);
}

function printCheck(ports: CommandPorts, { id, ok, found, fix }: MachineCheck): void {
  const verdict = ok === 'unknown' ? 'unknown' : ok ? 'ok' : 'wrong';
  ports.stdout(`${verdict.padEnd(8)} ${id}: ${findingInEnglish(found)}\n`);
  if (fix !== null) ports.stdout(`${' '.repeat(9)}fix: ${findingInEnglish(fix)}\n`);
}

/** Prints the summary line or, with `json`, one object that holds both the summary and the checks. */
function printSummary(ports: CommandPorts, checks: readonly MachineCheck[], json?: true): void {
  const summary = summariseChecks(checks);
  if (!json) return ports.stdout(`${findingInEnglish(findingMessage('finding.summary', summary.coverage))}\n`);
  const translated = checks.map((check) => ({
    ...check,
    found: findingInEnglish(check.found),
    fix: check.fix && findingInEnglish(check.fix),
  }));
  ports.stdout(`${JSON.stringify({ checks: translated, ...summary })}\n`);
}
