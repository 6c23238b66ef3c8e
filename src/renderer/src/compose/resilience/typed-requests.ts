/** The requests that the user has typed or pasted. Pure. */
import { isWrite } from '#core/compose/workload/marked-request.ts';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import type { RequestSpec } from '#core/shared/input/request-spec.ts';

/** The requests of the input. Text that is still being typed may be invalid, and then has none. */
export function requestsIn(text: string): RequestSpec[] {
  try {
    return parseRequests(text);
  } catch {
    return [];
  }
}

export const writesIn = (text: string): RequestSpec[] => requestsIn(text).filter(isWrite);
