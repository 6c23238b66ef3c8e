/** The end of a run: heals every fault, and restores the project. Pure. */
import { connectionKey } from '../edge.ts';
import type { Normal } from '../facts/normal.ts';
import { operationKey } from '../facts/usage.ts';
import { message } from '../message.ts';
import {
  awaitEffects,
  downIn,
  exclusively,
  hasMoved,
  lacksClients,
  repair,
  restore,
  settle,
  withReason,
  type Addresses,
  type Scope,
} from './repair.ts';
import type { Procedure, Run } from './run.ts';

type Ending = {
  addresses: Addresses;
  isTemporary: boolean;
  /** When the last fault or repair ended. */
  calmMs: number;
  /** The connections that an earlier repair could not restore. If set, no request can check the project any more. */
  unrepaired: string[] | undefined;
};

/** Restores the project, and returns whether it works as before; null if it is taken down anyway, or that cannot be checked. */
export function* leave(run: Run, normal: Normal, ending: Ending): Procedure<boolean | null> {
  const { addresses, isTemporary, calmMs, unrepaired } = ending;
  [run.step, run.restarter] = ['restoring', null];
  run.start({ type: 'hurry', requests: [] });
  // Heal before and after the effects in flight: a restart may wait for a health check that a fault fails, and an
  // injection may end after the first healing.
  yield* run.perform({ type: 'heal', trial: null });
  yield* awaitEffects(run);
  yield* run.perform({ type: 'heal', trial: null });
  if (isTemporary) return null;
  const { writers } = run.timeline.responses;
  if (writers.length > 0) yield* run.perform({ type: 'send-writes', requests: writers });
  const moved = (): string[] => [...addresses.keys()].filter((service) => hasMoved(run, addresses, service));
  // Both drop a job before its second restart, which would have restored the address.
  if (run.isInterrupted || run.timeline.responses.limit !== null)
    yield* repair(run, ending, withReason(moved(), 'address'));
  const services = new Set(
    [...run.timeline.services.values()].flatMap(({ service }) =>
      addresses.get(service) === '' && !normal.usages.some(({ from }) => from === service) ? [] : service,
    ),
  );
  const all: Scope = {
    usages: normal.usages,
    services,
    operations: new Set(normal.usages.flatMap(({ origins }) => origins.map(operationKey))),
  };
  const sinceMs = run.isInterrupted ? run.nowMs : calmMs;
  if (unrepaired !== undefined) yield* repair(run, ending, withReason(downIn(run, all), 'down'));
  const abnormal =
    unrepaired ??
    (yield* exclusively(run, all, function* () {
      return yield* restore(run, all, yield* settle(run, all, sinceMs, 20_000), sinceMs);
    })).map(connectionKey);
  const names = [...new Set([...downIn(run, all), ...abnormal])].join(', ');
  if (moved().length > 0)
    run.record({ type: 'note', note: message('resilience.note.moved', { names: moved().join(', ') }) });
  if (names === '') return unrepaired === undefined ? true : null;
  const isUnknown = unrepaired === undefined && lacksClients(run, all);
  run.record({
    type: 'note',
    note: message(`resilience.note.${isUnknown ? 'left-untested' : 'left-broken'}`, { names }),
  });
  return isUnknown ? null : false;
}
