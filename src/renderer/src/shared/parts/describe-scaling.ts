/** Formats autoscaler decisions as text: the inputs, the result, and what would trigger the next change. */
import type {
  AutoscalerSnapshot,
  AutoscalerSettings,
  NextTrigger,
  ScalingDecision,
  ScalingMetrics,
} from '#protocol/autoscaler.ts';
import { formatElapsed, formatMs, formatRate } from '#core/shared/format.ts';
import { t } from '../messages/i18n.ts';

export const isChange = ({ from, to }: Pick<ScalingDecision, 'from' | 'to'>): boolean => from !== to;

/** Describes a decision: the change in worker count and its reason, or the reason why the count stayed the same. */
export function describeDecision({ from, to, verdict, facts }: ScalingDecision): string {
  const why = t(`scaling.verdict.${verdict}`);
  if (from !== to) return t('scaling.changed', { from, to, why });
  if (facts.need === null) return t('scaling.stays', { to, why });
  return t('scaling.unchanged', { need: facts.need, to, why });
}

/** Describes the metrics on which a decision was based. */
export function describeInputs(facts: ScalingMetrics): string {
  // `rate2` and `rate60` are the request rates over the last 2 s and 60 s.
  const { rate2, rate60, serviceMs, p95Ms, queued, waitMs } = facts;
  const parts = [t('scaling.rates', { now: formatRate(rate2), minute: formatRate(rate60) })];
  if (serviceMs !== null) parts.push(t('scaling.service', { service: formatMs(serviceMs) }));
  if (p95Ms !== null) parts.push(t('scaling.p95', { p95: formatMs(p95Ms) }));
  if (queued > 0) parts.push(t('scaling.queued', { queued, wait: formatMs(waitMs) }));
  return parts.join(', ');
}

/** Describes what would trigger the next scaling change; empty if no change is expected. */
export function describeNext({ growAtRate, shrinkTo, shrinkInMs }: NextTrigger): string {
  const parts: string[] = [];
  if (growAtRate !== null) parts.push(t('scaling.next-more', { rate: formatRate(growAtRate) }));
  if (shrinkTo !== null && shrinkInMs !== null)
    parts.push(t('scaling.next-fewer', { count: shrinkTo, in: formatElapsed(shrinkInMs) }));
  return parts.join('; ');
}

export function describeSettings({ enabled, policy, thresholdMs, minimum, maximum, standby }: AutoscalerSettings) {
  if (!enabled) return t('scaling.off');
  const name = t(`scaling.policy.${policy}`);
  return t('scaling.on', { policy: name, threshold: formatMs(thresholdMs), minimum, maximum, standby });
}

/** The autoscaler's current verdict. */
export function describeCurrentVerdict({ settings, verdict, active, desired }: AutoscalerSnapshot): string {
  // The verdict is about the desired workers, also those that are still starting.
  if (settings.enabled && verdict === 'enough' && active < desired)
    return t('scaling.waiting', { count: desired - active });
  return settings.enabled ? t(`scaling.verdict.${verdict}`) : t('scaling.off');
}
