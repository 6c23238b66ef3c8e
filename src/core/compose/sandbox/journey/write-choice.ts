/** Which writes the user has chosen. */
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { Noted } from '../../workload/learned-requests.ts';

/** The patterns of `--write` and of `--skip`. */
export type Choice<Request = Noted> = {
  only: readonly string[];
  skipped: readonly string[];
  isNamed(pattern: string, request: Request): boolean;
};

export const EVERY_WRITE: Choice = { only: [], skipped: [], isNamed: () => false };

/** The patterns that name the request, and the reason if it is left out. */
export function chosenBy<Request>(
  { only, skipped, isNamed }: Choice<Request>,
  request: Request,
): { patterns: string[]; reason: ResilienceMessage | null } {
  const [naming = [], skipping = []] = [only, skipped].map((patterns) =>
    patterns.filter((pattern) => isNamed(pattern, request)),
  );
  const reason = skipping.length > 0 ? 'skipped' : only.length > 0 && naming.length === 0 && 'excluded';
  return {
    patterns: [...naming, ...skipping],
    reason: reason ? message(`resilience.write.untested.${reason}`) : null,
  };
}
