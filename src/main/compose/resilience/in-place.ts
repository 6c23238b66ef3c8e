/** A run on the project itself causes outages under reads. It sends no write, and so judges no data. */
import type { ResilienceStart } from '#contract/resilience-schema.ts';
import { isOutage } from '#core/compose/resilience/planning/sandbox-faults.ts';
import { isWrite } from '#core/compose/workload/marked-request.ts';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';

export const WRITES_NEED_COPY = 'writes are tested only on a copy, not in place';

/** Throws `bad-usage`. */
export function checkInPlace({
  requests,
  reads = [],
  faults,
}: Pick<ResilienceStart, 'requests' | 'reads' | 'faults'>): void {
  const specs = requests.flatMap((one) => (typeof one === 'string' ? parseRequests(one) : one));
  if (specs.some(isWrite) || reads.length > 0 || !faults.every(isOutage)) throwUsageError(WRITES_NEED_COPY);
}
