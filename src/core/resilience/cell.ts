/**
 * The result of a check as it is stored and printed as JSON. The field names are a stored format and cannot change;
 * the code that evaluates a check uses the types of `check.ts`, and `toCell` maps them to these.
 *
 * - A *connection* is the traffic from a caller service to one port of a callee service. In code it is an `edge`.
 * - A *check* applies one fault to one connection.
 * - The report is a table with a *row* for each connection and a column for each fault. A *cell* is one check's result.
 */
import type { Assessment, Finding, Measurements } from './check.ts';
import { message, type ResilienceMessage } from './messages.ts';
import type { OperationResult } from './operations.ts';

/** The kinds of weak spots, the most harmful first. */
export const WEAKNESS_KINDS = [
  'caller-ends',
  'no-recovery',
  'misleading-status',
  'no-timeout',
  'retry-storm',
  'health-check-lies',
  'cache-needed',
  'fails-when-slow',
] as const;
export type WeaknessKind = (typeof WEAKNESS_KINDS)[number];
/** The stored form of `Finding`: a weak spot. `said` is its description. */
export type Weakness = { kind: WeaknessKind; said: ResilienceMessage };

/**
 * The result of a check.
 * - `fine`: the caller coped with the fault.
 * - `slower`: operations still succeed, with higher latency.
 * - `broken`: requests fail, as is expected without a required dependency.
 * - `weak`: the check found a weak spot.
 * - `unclear`: the check was inconclusive.
 */
export type CellState = 'fine' | 'slower' | 'broken' | 'weak' | 'unclear';

/** The outcome of a check. `said` holds the messages about what was observed, the most important first. */
export type Verdict = { state: CellState; said: ResilienceMessage[]; weaknesses: Weakness[] };

/**
 * The stored form of `CallerTiming`. `givesUpAfterMs` is the caller's timeout, and `pauseMs` its backoff between
 * attempts.
 */
type StoredTiming = {
  requests: number;
  givesUpAfterMs: number | null;
  longestWaitMs: number;
  attempts: number | null;
  pauseMs: number | null;
  perS: number;
};

/**
 * The stored result of one check: its verdict and measurements. `patience` is the caller's timeout and retry behaviour,
 * and `recoveredMs` the recovery time.
 */
export type Cell = Verdict & {
  fault: FaultName;
  operations: OperationResult[];
  patience: StoredTiming | null;
  recoveredMs: number | null;
};

export const FAULT_NAMES = ['slow', 'hung', 'refused', 'restarted'] as const;
export type FaultName = (typeof FAULT_NAMES)[number];

export function toCell(fault: FaultName, assessment: Assessment, measurements: Measurements): Cell {
  const { impact, observations, findings, inconclusiveReason } = assessment;
  const { operations, timing, recoveryMs } = measurements;
  const cell: Cell = {
    fault,
    state: inconclusiveReason === undefined ? impact : 'unclear',
    said: inconclusiveReason === undefined ? observations : [inconclusiveReason],
    weaknesses: [],
    operations,
    patience: timing && {
      requests: timing.callCount,
      givesUpAfterMs: timing.timeoutMs,
      longestWaitMs: timing.longestWaitMs,
      attempts: timing.attempts,
      pauseMs: timing.backoffMs,
      perS: timing.callsPerS,
    },
    recoveredMs: recoveryMs,
  };
  return withFindings(cell, findings);
}

export function withFindings(cell: Cell, findings: readonly Finding[]): Cell {
  if (findings.length === 0) return cell;
  const added = findings.map(({ kind, description }) => ({ kind, said: description }));
  return { ...cell, state: 'weak', weaknesses: [...cell.weaknesses, ...added] };
}

export const isInconclusive = ({ state }: Pick<Cell, 'state'>): boolean => state === 'unclear';

/** Whether the cell is inconclusive for this reason. */
export const hasReason = (cell: Cell, reason: ResilienceMessage): boolean =>
  isInconclusive(cell) && cell.said[0]?.text === reason.text;

/** Returns the messages shown in a cell: weak spots first, then observations. */
export const describeCell = ({ said, weaknesses }: Verdict): ResilienceMessage[] => [
  ...weaknesses.map(labelOf),
  ...said,
];

/**
 * Returns a short label for a weak spot. A label for a missing timeout or recovery says how long the check waited,
 * because the caller might still have timed out or recovered later.
 */
function labelOf({ kind, said: { text, values } }: Weakness): ResilienceMessage {
  if (text === 'resilience.weak.no-timeout') return message('resilience.said.waits', values);
  if (text === 'resilience.weak.no-timeout.in-vain') return message('resilience.kind.no-timeout.in-vain');
  if (text === 'resilience.weak.no-recovery.address') return message('resilience.kind.no-recovery.address', values);
  if (kind === 'no-recovery' && values?.['time'] !== undefined)
    return message('resilience.kind.no-recovery.within', values);
  return message(`resilience.kind.${kind}`);
}
