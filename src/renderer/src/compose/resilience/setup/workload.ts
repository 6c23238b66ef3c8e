import type { LearnedRequest } from '#contract/learning-schema.ts';
import { isWrite } from '#core/compose/workload/marked-request.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';

/** The labels of the requests that the next run repeats. */
export type Workload = { writes: string[]; reads: string[] };

export function workloadOf(pasted: readonly RequestSpec[], learned: readonly LearnedRequest[]): Workload {
  const all = [
    ...pasted.map((spec) => ({ label: `${spec.method} ${spec.address}`, isWrite: isWrite(spec) })),
    ...learned,
  ];
  const labels = (writes: boolean): string[] => [
    ...new Set(all.flatMap((one) => (one.isWrite === writes ? one.label : []))),
  ];
  return { writes: labels(true), reads: labels(false) };
}
