/**
 * The `calculator` task. An expression yields text (`4 * (2 + 3)` gives "20"), and an operation object yields a number.
 * Decimal arithmetic is exact and rounded once. The limits in containers/cluster/algorithms/expression.ts keep it cheap
 * enough for the main thread.
 */
import { evaluateProgram, formatValue, parseExpression } from '../../algorithms/expression.ts';
import { computeOperation } from '../../algorithms/operation.ts';
import type { OperationPayload } from '../../../shared/protocol/tasks.ts';
import type { RunKind } from './kind.ts';

export const calculator: RunKind<string | OperationPayload> = (payload) => {
  if (typeof payload !== 'string') {
    const outcome = computeOperation(payload);
    return outcome.ok ? { ok: true, result: outcome.value } : { ok: false, error: outcome.reason, retry: false };
  }
  const parsed = parseExpression(payload);
  const computed = parsed.ok ? evaluateProgram(parsed.program) : parsed;
  return computed.ok
    ? { ok: true, result: formatValue(computed.value) }
    : { ok: false, error: computed.reason, retry: false };
};
