/** Handlers of the contract's `kubernetes.*` methods. */
import { toOrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { KubernetesState } from '#contract/kubernetes-schema.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import { completeChoice, readChoice, saveChoice } from './saved-choice.ts';

export function kubernetesHandlers(home: string, examine: () => Promise<MachineCheck[]>): HandlersOf<'kubernetes'> {
  return {
    'kubernetes.read': () => readState(home),
    'kubernetes.choose'(choice) {
      saveChoice(home, choice);
      return readState(home);
    },
    'kubernetes.examine': examine,
  };
}

async function readState(home: string): Promise<KubernetesState> {
  const { contextNames, selectContext } = await import('./kubeconfig.ts');
  const known: Omit<KubernetesState, 'next'> = { saved: {}, contexts: [] };
  try {
    known.saved = readChoice(home);
    known.contexts = contextNames();
    return { ...known, next: { target: selectContext(completeChoice({}, home)).target } };
  } catch (cause) {
    const { error, todo } = toOrreryError(cause).toBody();
    return { ...known, next: { error, todo } };
  }
}
