/** Shows whether a write is stored several times because every replica of a service runs its job. Pure. */
import { learnDestinations } from '../audit/destinations.ts';
import { writePath } from '../audit/write-path.ts';
import { maxOf, nameOf } from '../facts/calls.ts';
import { mayWrite } from '../facts/writes.ts';
import { message } from '../message.ts';
import type { Procedure, Run } from './run.ts';

const ALONE_WRITES = 5;
/** The other replicas stay down for the writes, and for several times the delay of their jobs. */
const [DOWN_MS, LAG_FACTOR, DOWN_MS_MAX] = [6_000, 3, 60_000];

type Suspects = { services: string[]; lagMs: number };

/** The replicated services whose background work may store the write, if it is stored more than once. Otherwise null. */
export function suspectsFor({ assessment: { audit, normal, faults }, timeline }: Run, own: number): Suspects | null {
  // Such a run promises to restart nothing.
  if (normal === null || faults.every((fault) => fault === 'twice')) return null;
  // On a busy machine, the role of a job's call may be unknown.
  const working = [...writePath(normal, [own])].filter(
    ({ from, calls, roles }) =>
      timeline.services.get(from)?.replicas !== undefined &&
      calls.some((call) => mayWrite(call) && roles.get(nameOf(call)) !== 'request'),
  );
  if (working.length === 0) return null;
  const { destinations = [] } = learnDestinations(audit.ledger, audit.brokers).find((one) => one.own === own) ?? {};
  const multiple = destinations.filter(({ amount }) => Math.abs(amount) > 1);
  const services = [...new Set(working.map(({ from }) => from))];
  return multiple.length === 0 ? null : { services, lagMs: maxOf(multiple.map(({ lagMs }) => lagMs)) };
}

/** Sends a few writes while the services have one replica each. Returns those services, or none if that did not last. */
export function* sendToOneReplica(run: Run, request: number, { services, lagMs }: Suspects): Procedure<string[]> {
  const names = services.join(', ');
  const isAlone = (): boolean => services.every((one) => run.timeline.services.get(one)?.replicas === undefined);
  const forMs = Math.ceil(Math.min(DOWN_MS_MAX, DOWN_MS + LAG_FACTOR * lagMs));
  const stop = run.start({ type: 'keep-one-replica', services, forMs });
  const wait = message('resilience.wait.restart', { names });
  yield* run.waitingFor(
    wait,
    run.until(() => isAlone() || run.outcomes.has(stop)),
  );
  if (!isAlone()) return [];
  run.record({ type: 'note', note: message('resilience.note.one-replica', { names }) });
  yield* run.perform({ type: 'send-burst', request, count: ALONE_WRITES });
  const hasLasted = isAlone();
  yield* run.waitingFor(
    wait,
    run.until(() => run.outcomes.has(stop)),
  );
  return hasLasted ? services : [];
}
