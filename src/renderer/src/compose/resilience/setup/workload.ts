import type { LearnedRequest } from '#contract/learning-schema.ts';
import type { SeenWrite } from '#contract/sandbox-schema.ts';
import { isWrite } from '#core/compose/workload/marked-request.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';

/** The labels of the requests that the next run repeats. */
export type Workload = { writes: string[]; reads: string[] };

type Request = Pick<LearnedRequest, 'label' | 'isWrite'>;

/** On a copy nothing needs consent, so every request that was seen counts. */
export const learnedOnCopy = (learned: readonly Request[], seen: readonly SeenWrite[]): Request[] => [
  ...learned.filter((request) => !request.isWrite),
  ...seen.map(({ label }) => ({ label, isWrite: true })),
];

export function workloadOf(pasted: readonly RequestSpec[], learned: readonly Request[]): Workload {
  const all = [
    ...pasted.map((spec) => ({ label: `${spec.method} ${spec.address}`, isWrite: isWrite(spec) })),
    ...learned,
  ];
  const labels = (writes: boolean): string[] => [
    ...new Set(all.flatMap((one) => (one.isWrite === writes ? one.label : []))),
  ];
  return { writes: labels(true), reads: labels(false) };
}
