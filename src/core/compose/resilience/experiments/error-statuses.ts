/**
 * Finds the writes that take an error status for a success. Only its owner knows whether a service ever sends one, so that is
 * a note. A service that passes the write on needs no such experiment, because the cuts of its own calls make it fail. Pure.
 */
import type { ExperimentPlan } from '../recording/experiment-events.ts';
import { requestsOf } from './conditions.ts';
import type { Experiments } from './experiments.ts';
import { callKey } from './normal-outcome.ts';
import { isFaulted } from './points.ts';
import { isConfirmed } from './write-results.ts';

/** One plan for each HTTP call at which the write has coped with every reset. */
export function errorStatusPlansOf(experiments: Experiments, write: number): ExperimentPlan[] {
  const normal = experiments.normalOf(write);
  return normal.calls
    .filter((call) => call.isHttp && call.nth === 0 && normal.isUnreadable(call.to))
    .flatMap((call): ExperimentPlan | [] => {
      const resets = experiments.from(write).filter((one) => isFaulted(one, call) && one.action?.type !== 'cut-after');
      const [first] = resets;
      if (first?.action?.type !== 'cut-before' || resets.some((one) => experiments.causesOf(one).length > 0)) return [];
      return { write, sent: first.sent, action: { ...first.action, isUnavailable: true } };
    });
}

type Ignored = { request: string; service: string; command: string };

export function ignoredStatusesOf(experiments: Experiments): Ignored[] {
  const found = new Map<string, Ignored>();
  for (const one of experiments.all) {
    if (!one.action?.isUnavailable || !isConfirmed(experiments, one)) continue;
    const { point } = one.action;
    const [request = ''] = requestsOf(experiments, one);
    found.set(`${request} ${callKey(point)}`, { request, service: point.to, command: point.command ?? '' });
  }
  return [...found.values()];
}
