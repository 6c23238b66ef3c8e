/**
 * The verdict on a guarantee. It is `kept` only if the test wrote values, read them back and checked the whole run. An
 * incomplete check gives `unknown`, with the reason.
 */

export type GuaranteeResult = {
  name: string;
  verdict: 'kept' | 'broken' | 'unknown';
  reason: string;
  /** The first violation. */
  violation: Violation | null;
  /** Wall-clock time at which the latest violation was found. Absent if there was none. */
  lastViolationAtMs?: number;
  counts: GuaranteeCounts;
  operations: number;
  /** Number of operations that may or may not have taken effect. */
  unknownOutcomes: number;
  coverage: GuaranteeCoverage;
};

type GuaranteeCounts = {
  /** Acknowledged writes. */
  acknowledged: number;
  /**
   * Number of acknowledged writes that the final read did not find. Null if the final read was incomplete, or if this
   * kind of guarantee cannot count losses.
   */
  lost: number | null;
  /** Requests that may or may not have taken effect. */
  unknown: number;
  /** Number of keys with a contradictory history. A key counts once, however many reads show its violation. */
  violations: number;
};

type GuaranteeCoverage = {
  /** The numbers of acknowledged writes and of successful reads. */
  writes: number;
  reads: number;
  /** Keys that were written, and how many of them the final read verified. */
  keys: number;
  keysReadAtEnd: number;
  /** Wall-clock time at which the first write was acknowledged. */
  firstWriteAtMs: number | null;
};

/** The smallest set of operations that contradict each other. Times are wall clock. */
export type Violation = {
  atMs: number;
  key: string;
  sentence: string;
  operations: readonly {
    process: string;
    call: string;
    /** The response as shown in reports; null if none arrived. */
    answer: string | null;
    startedAtMs: number;
    endedAtMs: number | null;
    kind?: 'read' | 'write';
    outcome?: 'done' | 'refused' | 'unknown';
    /** The node or address to which the request was sent; absent while it was in flight. */
    target?: string;
  }[];
};

type GuaranteeEvidence = GuaranteeCoverage & {
  operations: number;
  unknownOutcomes: number;
  lost: number | null;
  violations: number;
  lastViolationAtMs: number;
  /** Whether any read returned a value that this test wrote. */
  hasReadOwnWrite: boolean;
  /** The responses to the last successful read and to the last failed request. The report quotes them as hints. */
  lastRead: string | null;
  lastFailure: string | null;
  /** The reason why part of the run was not checked; null if all of it was. */
  gap: string | null;
};

export function guaranteeResult(
  { name }: { name: string },
  evidence: GuaranteeEvidence,
  violation: Violation | null,
): GuaranteeResult {
  const { operations, unknownOutcomes, writes, reads, keys, keysReadAtEnd, firstWriteAtMs } = evidence;
  const coverage = { writes, reads, keys, keysReadAtEnd, firstWriteAtMs };
  // Report losses and violations only if some read has returned a written value. Otherwise the read request itself may
  // be wrong.
  const isReadable = evidence.hasReadOwnWrite;
  const isFullyRead = keysReadAtEnd === keys;
  const counts = {
    acknowledged: writes,
    lost: isReadable && isFullyRead ? evidence.lost : null,
    unknown: unknownOutcomes,
    violations: isReadable ? evidence.violations : 0,
  };
  const result = { name, violation, counts, operations, unknownOutcomes, coverage };
  if (violation !== null) {
    const reason = isFullyRead ? `${describeCounts(counts)} First: ${violation.sentence}` : violation.sentence;
    return { ...result, verdict: 'broken', reason, lastViolationAtMs: evidence.lastViolationAtMs };
  }
  const missing = missingEvidence(evidence);
  if (missing !== null) return { ...result, verdict: 'unknown', reason: missing };
  const reason = `${writes} writes and ${reads} reads agree; the final read covered ${keysReadAtEnd} of ${keys} keys.`;
  return { ...result, verdict: 'kept', reason };
}

function describeCounts({ acknowledged, lost, unknown, violations }: GuaranteeCounts): string {
  const writes =
    lost === null ? `${acknowledged} acknowledged writes` : `${lost} of ${acknowledged} acknowledged writes lost`;
  const plural = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`;
  return `${writes}; ${plural(unknown, 'unknown outcome')}; ${plural(violations, 'violation')}.`;
}

function missingEvidence(evidence: GuaranteeEvidence): string | null {
  const { writes, reads, keys, keysReadAtEnd, hasReadOwnWrite, lastRead, lastFailure, gap } = evidence;
  if (writes === 0) return `No write was acknowledged.${lastResponse(lastFailure)}`;
  if (reads === 0) return `No read succeeded.${lastResponse(lastFailure)}`;
  if (gap !== null) return gap;
  if (!hasReadOwnWrite)
    return `No read returned a written value: check both requests, and \`value\`.${lastResponse(lastRead)}`;
  if (keysReadAtEnd < keys)
    return `The final read covered only ${keysReadAtEnd} of ${keys} keys.${lastResponse(lastFailure)}`;
  return null;
}

export const lastResponse = (text: string | null): string =>
  text === null ? '' : ` Last response: ${text.replace(/\.+$/, '')}.`;
