/** Brings a project back to normal operation, before and after a trial. Pure. */
import { OUTSIDE } from '../../compose/traffic.ts';
import { STALE_ADDRESS_MS } from '../claims/no-recovery.ts';
import { HOST } from '../edge.ts';
import { recoveryOf } from '../facts/recovery.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import { operationKey, type Usage } from '../facts/usage.ts';
import type { Procedure, Run } from './run.ts';
import type { Job } from './schedule.ts';

/** A service may just have moved to another address, so its callers' DNS caches must be able to expire. */
const STEADY_TIMEOUT_MS = STALE_ADDRESS_MS + 5_000;
/** Older traffic says nothing about the present state. */
const LOOKBACK_MS = 12_000;

/** The part of a project that has to work. */
export type Scope = Pick<Job, 'usages' | 'operations' | 'services'>;

/** Runs `procedure` as the only one that restarts services. A restarting container releases its address. */
export function* exclusively<Result>(run: Run, owner: object, procedure: () => Procedure<Result>): Procedure<Result> {
  if (run.restarter === owner) return yield* procedure();
  yield* run.until(() => run.restarter === null);
  run.restarter = owner;
  try {
    return yield* procedure();
  } finally {
    run.restarter = null;
  }
}

/** Restarts services one at a time, dependencies first, because a dependency's restart would break its callers again. */
export function* repair(run: Run, owner: object, services: Iterable<string>): Procedure {
  const layerOf = (service: string): number => run.assessment.plan?.layers.get(service) ?? 0;
  const known = [...new Set(services)].filter((service) => run.timeline.services.has(service));
  if (known.length === 0) return;
  yield* exclusively(run, owner, function* () {
    const { step } = run;
    if (step === 'trying') run.step = 'restarting';
    for (const service of known.toSorted((a, b) => layerOf(b) - layerOf(a))) {
      run.record({ type: 'repair', service });
      yield* run.perform({ type: 'restart', service });
    }
    run.step = step;
  });
}

/** The connections in the scope whose frequent traffic is not as before. */
export function abnormalIn(run: Run, { usages, operations }: Scope, sinceMs: number): Usage[] {
  const { normal } = run.assessment;
  const range = { startMs: Math.max(sinceMs, run.nowMs - LOOKBACK_MS), endMs: run.nowMs };
  return (normal?.usages ?? []).filter((usage) => {
    // Other operations on the same connection may be under a concurrent fault.
    const origins = usage.origins.filter((origin) => operations.has(operationKey(origin)));
    const isWatched = (usages.includes(usage) || origins.length > 0) && usage.to !== OUTSIDE && usage.from !== usage.to;
    if (normal === null || !isWatched || isRare(usage.traffic) || usage.failureRatio > 0.5) return false;
    const { subscriptionMs: _, ...frequent } = usage;
    return !recoveryOf(run.timeline, normal, { ...frequent, origins }, range).isSteady;
  });
}

export const downIn = (run: Run, { services }: Scope): string[] =>
  [...services].filter((service) => run.timeline.staysDown(service));

/** Waits for normal traffic, and returns the connections that still lack it. */
export function* settle(run: Run, scope: Scope, sinceMs: number, timeoutMs = STEADY_TIMEOUT_MS): Procedure<Usage[]> {
  let abnormal: Usage[] = [];
  yield* run.until(
    () => (abnormal = abnormalIn(run, scope, sinceMs)).length === 0 || downIn(run, scope).length > 0,
    timeoutMs,
  );
  return abnormal;
}

/**
 * Restarts what is down, then the callers of the `abnormal` connections, then every service in the scope, until traffic
 * is normal. Returns the connections that stay abnormal.
 */
export function* restore(
  run: Run,
  scope: Scope,
  abnormal: readonly Usage[],
  broken: readonly string[] = [],
): Procedure<readonly Usage[]> {
  const deepestCallers = (): string[] => {
    const callers = abnormal.map(({ from }) => from).filter((from) => from !== OUTSIDE);
    // An upstream connection is abnormal whenever one downstream of it is.
    const deepest = abnormal.filter(({ to }) => !callers.includes(to));
    return deepest.map(({ from, to }) => (from === OUTSIDE ? to : from));
  };
  const remedies = [() => broken, deepestCallers, () => [...scope.services], () => []];
  for (const [index, remedy] of remedies.entries()) {
    if (index > 0 && abnormal.length === 0 && downIn(run, scope).length === 0) break;
    const services = [...downIn(run, scope), ...remedy()];
    // Orrery cannot restart a program on the host.
    if (services.includes(HOST)) return abnormal.length > 0 ? abnormal : scope.usages;
    if (services.length === 0) continue;
    yield* repair(run, scope, services);
    abnormal = yield* settle(run, scope, run.nowMs);
  }
  return abnormal;
}
