/** The flags that name a place on Kubernetes. */
import { Option, type Command } from 'commander';
import { OrreryError } from '#protocol/errors.ts';
import { parseChoice, type KubernetesChoice } from '#contract/kubernetes-schema.ts';

export type KubernetesFlags = { engine?: string; context?: string; namespace?: string; registry?: string };

export const withKubernetesFlags = (command: Command): Command =>
  command
    .option('--context <name>', 'Kubernetes context; required for any but a local cluster')
    .option('--namespace <name>', "Kubernetes namespace (default: the context's)")
    .option('--registry <address>', 'registry through which the image reaches Kubernetes');

/** For a command whose `--engine` knows only Kubernetes. */
export const withKubernetesTarget = (command: Command, description: string): Command =>
  withKubernetesFlags(command.addOption(new Option('--engine <name>', description).choices(['kubernetes'])));

/** The choice that the flags make, if any. Throws `bad-usage`. */
export function kubernetesFlags(flags: KubernetesFlags): { kubernetes?: KubernetesChoice } {
  const given = (['context', 'namespace', 'registry'] as const).filter((name) => flags[name] !== undefined);
  if (given.length === 0) return {};
  if (flags.engine !== 'kubernetes')
    throw new OrreryError('bad-usage', { reason: `--${given[0]} needs --engine kubernetes` });
  return { kubernetes: parseChoice(Object.fromEntries(given.map((name) => [name, flags[name]]))) };
}
