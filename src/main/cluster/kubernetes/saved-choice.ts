/** The context, namespace and registry that the user chose. A file of the data folder, so that commands can read it. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import { parseChoice, type KubernetesChoice } from '#contract/kubernetes-schema.ts';
import { DATA_VERSION, rejectNewerFormat, writeAtomically } from '../../shared/store/private-file.ts';

const VARIABLES = {
  context: 'ORRERY_KUBERNETES_CONTEXT',
  namespace: 'ORRERY_KUBERNETES_NAMESPACE',
  registry: 'ORRERY_KUBERNETES_REGISTRY',
} as const;
const FIELDS = ['context', 'namespace', 'registry'] as const;

const fileIn = (home: string): string => path.join(home, 'kubernetes.json');

/** Throws `bad-usage` for a damaged file: without it, pods would be created in another place. */
export function readChoice(home: string): KubernetesChoice {
  const file = fileIn(home);
  if (!existsSync(file)) return {};
  try {
    const json = JSON.parse(readFileSync(file, 'utf8')) as { choice?: unknown };
    rejectNewerFormat(file, json);
    return parseChoice(json.choice);
  } catch (error) {
    if (error instanceof OrreryError && error.code === 'format-unknown') throw error;
    throw new OrreryError('bad-usage', { reason: `${file} is damaged, so delete it: ${messageOf(error)}` });
  }
}

export const saveChoice = (home: string, choice: KubernetesChoice): void =>
  writeAtomically(fileIn(home), { version: DATA_VERSION, choice });

/** Fills the gaps of `choice` from `defaults`, unless those are meant for another context. */
export function withDefaults(choice: KubernetesChoice, defaults: KubernetesChoice = {}): KubernetesChoice {
  const isElsewhere = choice.context !== undefined && (defaults.context ?? choice.context) !== choice.context;
  const values = FIELDS.map((field) => [field, choice[field] ?? (isElsewhere ? undefined : defaults[field])]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}

/** Completes a choice from the environment, and then from Settings. */
export function completeChoice(choice: KubernetesChoice, home: string, env = process.env): KubernetesChoice {
  const fromEnvironment = parseChoice(
    Object.fromEntries(FIELDS.map((field) => [field, env[VARIABLES[field]] || undefined])),
  );
  return withDefaults(withDefaults(choice, fromEnvironment), readChoice(home));
}

/** The variables that give another Orrery process the same choice. */
export const variablesOf = (choice: KubernetesChoice): Record<string, string> =>
  Object.fromEntries(FIELDS.map((field) => [VARIABLES[field], choice[field] ?? '']));
