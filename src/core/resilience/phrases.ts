/**
 * Gives descriptive names to the messages about a check. The message keys themselves cannot be renamed, because they
 * are stored in reports. Pure.
 */
import type { ServiceEdge } from './evidence.ts';
import { formatRoundedMs, message, type ResilienceMessage } from './messages.ts';

const withTime = (key: ResilienceMessage['text'], ms: number, edge?: ServiceEdge): ResilienceMessage =>
  message(key, { ...edge, time: formatRoundedMs(ms) });

export const phrases = {
  timesOutAfter: (ms: number) => withTime('resilience.said.gives-up', ms),
  noTimeoutWithin: (ms: number) => withTime('resilience.said.waits', ms),
  someCallsStillOpenAfter: (ms: number) => withTime('resilience.said.some-wait', ms),
  stillWaitsAfter: (edge: ServiceEdge, ms: number) => withTime('resilience.weak.no-timeout', ms, edge),
  waitsLongerThanItsClients: (edge: ServiceEdge, ms: number, clientTimeoutMs: number) =>
    message('resilience.weak.no-timeout.in-vain', {
      ...edge,
      time: formatRoundedMs(ms),
      left: formatRoundedMs(clientTimeoutMs),
    }),
  attempts: (count: number) => message('resilience.said.attempts', { count }),
  continuesWithoutResponse: message('resilience.said.lets-go'),
  callerExitedAndRestarted: message('resilience.said.revived'),
  noEffectUpstream: message('resilience.said.unnoticed'),
  connectionUnused: message('resilience.said.silent'),
  callsNotSeen: message('resilience.said.calls-unseen'),
  tooFewRequests: message('resilience.said.few'),
  tooBusyToMeasureBackoff: message('resilience.said.too-busy'),
  callerStalls: ({ from }: ServiceEdge) => message('resilience.said.stalls', { names: from }),
  errorsNotVisible: message('resilience.said.opaque'),
  healthChecksNotRun: message('resilience.said.health-unchecked'),
  recoveryNotSeen: message('resilience.said.recovery-unseen'),
  onlyLongPolls: message('resilience.said.long-polls'),
  faultNotInForce: message('resilience.said.not-in-force'),
  faultEndedEarly: message('resilience.said.ended-early'),
  calleeNotRestarted: message('resilience.said.not-restarted'),
  calleeStillStarting: message('resilience.said.starting'),
  callerRestartedByRun: message('resilience.said.disturbed'),
  projectDidNotSettle: message('resilience.said.unsettled'),
  notObserved: (names: string) => message('resilience.note.unobserved', { names }),
  error: (text: string) => message('resilience.said.quote', { text }),
} as const;
