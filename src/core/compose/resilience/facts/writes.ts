/** Which calls and requests may write, and which calls a callee has served. Pure. */
import { isReadCommand } from '#containers/compose/protocol/read-commands.ts';
import { isSetupCommand } from '#containers/compose/protocol/setup-commands.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { ServiceEdge } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { isBlockingRead, isHousekeeping, nameOf } from './calls.ts';

/** Moving or closing a cursor only reads. */
const CURSOR = /^(?:DECLARE|FETCH|MOVE|CLOSE)\b/;

/** A statement without a name may write, and so may any encrypted call. */
export const mayWrite = (call: Call): boolean =>
  call.write !== undefined ||
  !(
    nameOf(call).startsWith('SELECT') ||
    (call.protocol === 'postgres' && CURSOR.test(nameOf(call))) ||
    isReadCommand(call.protocol, call.command) ||
    isHousekeeping(call) ||
    isBlockingRead(call) ||
    isSetupCommand(call.protocol, call.command)
  );

/** Whether a request or an operation of this name asks for a change. */
export const isWriteRequest = (name: string): boolean => /^(?:POST|PUT|PATCH|DELETE) /.test(name);

/** The calls under `cut` as the callee saw them. A third party has no tap, so the caller's resets stand for its cuts. */
export const servedCalls = (timeline: Timeline, edge: ServiceEdge, range: TimeRange): Call[] =>
  timeline
    .seen(edge, range, 'callee')
    .map((call) =>
      edge.to === OUTSIDE && call.outcome === 'reset' && !call.isUnserved
        ? { ...call, outcome: 'answered', isCut: true }
        : call,
    );
