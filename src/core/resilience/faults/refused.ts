/** The `refused` fault: the callee rejects connections. Reveals error handling and backoff. */
import { findRequiredCache } from '../cache.ts';
import type { Assessment, FaultDefinition, Measurements } from '../check.ts';
import type { Evidence } from '../evidence.ts';
import { findMisleadingHealthCheck } from '../health-checks.ts';
import { assessMessages } from '../message-flows.ts';
import { describeOperations, hasSampledFault, impactOn, isEvaluated } from '../operations.ts';
import { phrases } from '../phrases.ts';
import { describeRecovery } from '../recovery.ts';
import { findRetryStorm } from '../retries.ts';
import { measureCallerTiming, type CallerTiming } from '../timeouts.ts';
import { hasCalls } from '../traffic-pattern.ts';

export const refused: FaultDefinition = {
  name: 'refused',
  summary: 'connections are refused, open ones are reset',
  minDurationMs: 4_000,
  maxDurationMs: 8_000,
  checksHealth: true,
  spec: ({ from, to }, forMs) => ({ kind: 'link', from: [from], to: [to], bothWays: false, refusalShare: 1, forMs }),
  hasEnoughEvidence(evidence) {
    const timing = measureCallerTiming(evidence);
    // Keep the fault active until a retry storm is detected or the maximum duration is reached.
    if (timing !== null && retriesRepeatedly(timing)) return findRetryStorm(evidence, timing).length > 0;
    return hasSampledFault(evidence);
  },
  // No call can succeed on a refused connection, so every successful call has bypassed the fault.
  successBypassedFault: () => true,
  assess(evidence, measurements) {
    const { operations, timing, recoveryMs } = measurements;
    const effect = assessEffect(evidence, measurements);
    // A caller that waits for the CPU makes fewer attempts and seems to back off, so a storm cannot be ruled out.
    const mayHideStorm = evidence.isMachineOverloaded === true && timing !== null && retriesRepeatedly(timing);
    return {
      ...effect,
      ...(mayHideStorm && { inconclusiveReason: phrases.tooBusyToMeasureBackoff }),
      observations: [...effect.observations, ...describeRecovery(evidence, recoveryMs)],
      findings: [
        ...(timing === null ? [] : findRetryStorm(evidence, timing)),
        ...findRequiredCache(evidence, operations),
        ...findMisleadingHealthCheck(evidence),
      ],
    };
  },
};

const retriesRepeatedly = ({ attempts }: CallerTiming): boolean => (attempts ?? 1) > 2;

function assessEffect(evidence: Evidence, { operations }: Measurements): Assessment {
  // Treat slower operations as `fine`. A caller that uses a slower fallback has still coped with the outage.
  const impact = impactOn(operations) === 'broken' ? 'broken' : 'fine';
  const effect: Assessment = { impact, observations: describeOperations(operations), findings: [] };
  if (!hasCalls(evidence.traffic)) {
    const messages = assessMessages(evidence);
    // The connection carries only one-way messages. If those messages kept flowing, the fault had no effect.
    if (messages.impact === 'fine') return { ...effect, inconclusiveReason: phrases.faultNotInForce };
    return { ...messages, observations: [...messages.observations, ...effect.observations] };
  }
  const isConclusive = evidence.callerRestarted || operations.some(isEvaluated);
  return isConclusive ? effect : { ...effect, inconclusiveReason: phrases.tooFewRequests };
}
