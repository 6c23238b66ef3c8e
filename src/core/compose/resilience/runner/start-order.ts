/**
 * Decides whether a service is also started while the names of its dependencies do not resolve. That takes stopping them,
 * which disturbs their other callers, so it is done only where a refusal is not the same test. Pure.
 */
import { PROGRAMS } from '../advice/settings-programs.ts';
import type { Normal } from '../facts/normal.ts';
import { message } from '../message.ts';
import type { Procedure, Run } from './run.ts';
import { jobOf, type Job } from '../planning/schedule.ts';

/** The job, if any, that follows the service's first `start`. */
export function* startWithoutNames(run: Run, normal: Normal, job: Job): Procedure<Job[]> {
  const { services } = run.timeline;
  const [subject] = job.subjects;
  const service = services.get(subject?.from ?? '');
  if (subject === undefined || service?.restart !== 'no' || service.dependsOn === undefined) return [];
  if (run.assessment.cell(subject, 'start')?.state === 'weak') return [];
  // Compose starts these first, so their names resolve. The loop also visits what it adds.
  const earlier = new Set([service.service]);
  for (const name of earlier) for (const next of services.get(name)?.dependsOn ?? []) earlier.add(next);
  const connections = job.usages.filter(
    ({ from, to }) => from === service.service && services.has(to) && !earlier.has(to),
  );
  if (connections.length === 0) return [];
  yield* run.perform({ type: 'identify', connections });
  const without = [...new Set(connections.map(({ to }) => to))];
  const programs = run.assessment.callers.filter(({ from }) => from === service.service);
  if (programs.length === 0) {
    const note = message('resilience.unseen.start-names', { names: without.join(', ') });
    run.record({ type: 'note', note, unseen: { subject, fault: 'start', kind: 'fails-at-start' } });
  }
  if (!programs.some(({ program }) => PROGRAMS.find(({ id }) => id === program)?.resolvesAtStart)) return [];
  const jobs = [job, ...connections.map((connection) => jobOf(normal, 'restarted', [connection]))];
  return [
    {
      ...job,
      usages: [...new Set(jobs.flatMap(({ usages }) => usages))],
      operations: new Set(jobs.flatMap(({ operations }) => [...operations])),
      services: new Set(jobs.flatMap((one) => [...one.services])),
      isAlone: true,
      isFollowUp: true,
      without,
    },
  ];
}
