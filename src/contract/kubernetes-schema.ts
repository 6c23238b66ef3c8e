/** Where on Kubernetes a cluster runs. */
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import { registryProblem } from '#core/cluster/kubernetes/local-cluster.ts';

const NAMESPACE = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

/** The user's choice. An omitted context or namespace comes from the kubeconfig. */
export const kubernetesChoice = z.strictObject({
  context: z.string().min(1).max(500).optional(),
  namespace: z.string().regex(NAMESPACE, 'a namespace is 1 to 63 of a-z, 0-9 and -').optional(),
  /** The registry through which the image reaches the cluster. A local cluster needs none. */
  registry: z
    .string()
    .superRefine((text, issues) => {
      const problem = registryProblem(text);
      if (problem !== null) issues.addIssue(problem);
    })
    .optional(),
});
export type KubernetesChoice = z.infer<typeof kubernetesChoice>;
export type KubernetesTarget = KubernetesChoice & { context: string; namespace: string };

/** Throws `bad-usage`. */
export function parseChoice(input: unknown): KubernetesChoice {
  const parsed = kubernetesChoice.safeParse(input);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new OrreryError('bad-usage', {
    reason: `Invalid Kubernetes ${issue?.path[0]?.toString() ?? 'choice'}: ${issue?.message}`,
  });
}

export type KubernetesState = {
  saved: KubernetesChoice;
  /** The contexts of the kubeconfig. */
  contexts: string[];
  /** Where the next cluster would run, or why it cannot. */
  next: { target: KubernetesTarget } | { error: string; todo: string };
};
