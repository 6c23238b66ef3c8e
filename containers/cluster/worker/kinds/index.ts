/**
 * The registry of task kinds. To add one, put its name and schema in protocol/tasks.ts, a file here and an entry below.
 */
import { messageOf } from '../../../shared/protocol/errors.ts';
import type { TaskOutcome } from '../../protocol/compute-messages.ts';
import type { TaskKind } from '../../../shared/protocol/tasks.ts';
import { calculator } from './calculator.ts';
import { echo } from './echo.ts';
import { fruit } from './fruit.ts';
import type { KindContext, RunKind } from './kind.ts';
import { weather } from './weather.ts';
import { work } from './work.ts';

/** The implementation of each task kind. The master has already validated each payload against its kind's schema. */
const KINDS: Record<TaskKind, RunKind<never>> = { calculator, echo, work, fruit, weather };

export const KIND_NAMES = Object.keys(KINDS);

/** Runs a task of any kind. Never throws and never rejects. */
export function runKind(kind: string, payload: unknown, context: KindContext): TaskOutcome | Promise<TaskOutcome> {
  // A newer master may send a kind that this build does not know.
  if (!Object.hasOwn(KINDS, kind)) return { ok: false, error: `the kind ${kind} is not known here`, retry: false };
  try {
    const outcome = KINDS[kind as TaskKind](payload as never, context);
    return outcome instanceof Promise ? outcome.catch(failure) : outcome;
  } catch (error) {
    return failure(error);
  }
}

function failure(error: unknown): TaskOutcome {
  return { ok: false, error: messageOf(error), retry: true };
}
