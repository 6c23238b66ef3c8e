/** A service that needed a repair is a weak spot of the check that broke it. Pure. */
import { inconclusive } from '../claims/claim.ts';
import { noRecovery } from '../claims/no-recovery.ts';
import { reasonForRepair } from '../claims/no-recovery-service.ts';
import { addEvidence, weaknessOf, type Attempt } from '../claims/verdict.ts';
import type { ServiceEdge } from '../edge.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message } from '../message.ts';
import type { EventOf } from '../recording/events.ts';

type Checked = { trial: number; subject: ServiceEdge; attempt: Attempt };

/** Adds the weak spot to a check of the last trial that involved the service, unless that trial has named the cause. */
export function attributeRepair(
  { service, reason }: EventOf<'repair'>,
  trials: ReadonlyMap<number, { services: ReadonlySet<string>; company: ReadonlySet<string> }>,
  checked: readonly Checked[],
  factsOf: (check: Checked) => CheckFacts,
): void {
  if (reason !== 'down' && reason !== 'requests' && reason !== 'calls') return;
  const [id, trial] = [...trials].findLast(([, { services }]) => services.has(service)) ?? [];
  const checks = checked.filter((one) => one.trial === id);
  const check = checks.find(({ subject }) => subject.from === service) ?? checks[0];
  // The second restart of a service leaves out the callers that the first has broken.
  const attempts = checked.filter(
    ({ trial: other, subject, attempt }) =>
      other === id ||
      (attempt.cell.fault === 'restarted' &&
        check?.attempt.cell.fault === 'restarted' &&
        subject.to === check.subject.to),
  );
  const isExplained = attempts.some(
    ({ attempt }) => attempt.needsRestart || attempt.cell.weaknesses.some(({ kind }) => kind === 'caller-ends'),
  );
  if (check === undefined || isExplained || trial?.company.has(service)) return;
  const facts = factsOf(check);
  const { repairs, gaps } = facts.timeline;
  // An earlier repair may itself have broken the service, and without its tap a service looks idle.
  const disturbances = [...repairs.slice(0, -1), ...gaps].filter((one) => trial?.services.has(one.service));
  const violation = disturbances.some(({ atMs }) => atMs >= facts.trial.atMs) ? null : reasonForRepair(facts, service);
  if (violation !== null)
    check.attempt = addEvidence(check.attempt, { weaknesses: [weaknessOf(noRecovery, violation, facts)] });
  else if (reason !== 'down')
    check.attempt = addEvidence(check.attempt, {
      doubt: inconclusive(message('resilience.said.unsettled'), { isContrary: true }),
    });
}
