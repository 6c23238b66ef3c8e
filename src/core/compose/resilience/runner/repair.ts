/** Brings a project back to normal operation, before and after a trial. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { STALE_ADDRESS_MS } from '../claims/no-recovery.ts';
import { edgeText, HOST } from '../edge.ts';
import { nameOf } from '../facts/calls.ts';
import { recoveryOf } from '../facts/recovery.ts';
import { isLoading, isSupplied, STALL_MS, stallOf, type Stall } from '../facts/stalls.ts';
import { haveClientsLeft, isStarting, STARTING_MS, symptomOf } from '../facts/symptoms.ts';
import { mostJobCallsWithin, operationKey, type Usage } from '../facts/usage.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { RepairReason } from '../recording/events.ts';
import type { Procedure, Run } from './run.ts';
import { isAnsweringStore, makesProgress } from './vital-signs.ts';
import type { Job } from '../planning/schedule.ts';

/** A service may just have moved to another address, so its callers' DNS caches must be able to expire. */
const STEADY_TIMEOUT_MS = STALE_ADDRESS_MS + 5_000;
/** Covers the requests of a service that is very slow. */
const LOOKBACK_MS = 20_000;
/** A worker has a backlog if its calls within this time exceed their normal maximum by this factor. */
const [RATE_MS, BACKLOG_RATIO] = [2_000, 1.5];
/** Maximum wait for a backlog, since the load may have risen for good. */
const BACKLOG_MS = 15_000;

/** The part of a project that has to work. */
export type Scope = Pick<Job, 'usages' | 'operations' | 'services'>;

/** Each service's addresses before the first fault. */
export type Addresses = ReadonlyMap<string, string>;

export function hasMoved({ timeline }: Run, addresses: Addresses, service: string): boolean {
  const [original = '', current = ''] = [addresses.get(service), timeline.services.get(service)?.addresses];
  return original !== '' && current !== '' && current !== original;
}

const waitFor = (what: 'restart' | 'busy' | 'traffic', names: readonly string[]): ResilienceMessage =>
  message(`resilience.wait.${what}`, { names: [...new Set(names)].join(', ') });

/** Waits for the effects of jobs that were dropped. */
export function* awaitEffects(run: Run): Procedure {
  while (run.hasEffectsInFlight) yield run.restarting.length > 0 ? waitFor('restart', run.restarting) : undefined;
}

/** Runs `procedure` as the only one that restarts services. A restarting container releases its address. */
export function* exclusively<Result>(run: Run, owner: object, procedure: () => Procedure<Result>): Procedure<Result> {
  if (run.restarter === owner) return yield* procedure();
  yield* run.waitingFor(
    message('resilience.wait.turn'),
    run.until(() => run.restarter === null),
  );
  run.restarter = owner;
  try {
    return yield* procedure();
  } finally {
    run.restarter = null;
  }
}

export const withReason = (services: readonly string[], reason: RepairReason): Map<string, RepairReason> =>
  new Map(services.map((service) => [service, reason]));

/** Restarts services one at a time, dependencies first, because a dependency's restart would break its callers again. */
export function* repair(run: Run, owner: object, reasons: ReadonlyMap<string, RepairReason>): Procedure {
  const layerOf = (service: string): number => run.assessment.plan?.layers.get(service) ?? 0;
  const known = [...reasons].filter(([service]) => run.timeline.services.has(service));
  if (known.length === 0) return;
  yield* exclusively(run, owner, function* () {
    const { step } = run;
    if (step === 'trying') run.step = 'restarting';
    for (const [service, reason] of known.toSorted(([a], [b]) => layerOf(b) - layerOf(a))) {
      run.record({ type: 'repair', service, reason });
      yield* run.waitingFor(waitFor('restart', [service]), run.perform({ type: 'restart', service }));
    }
    run.step = step;
  });
}

/** Whether calls that leave the project are no longer blocked as the user asked. No write may be sent then. */
export const hasLostBlock = ({ assessment }: Run): boolean =>
  assessment.notes.some(({ text }) => text === 'resilience.outside.block-failed');

/** The connections in the scope whose frequent traffic is not as before. */
export function abnormalIn(run: Run, { usages, operations }: Scope, sinceMs: number): Usage[] {
  const { normal } = run.assessment;
  // Requests that wait for a rate limit are no symptom, nor are writes that Orrery holds back.
  if (run.nowMs < run.timeline.responses.throttledUntilMs || hasLostBlock(run)) return [];
  const range = {
    startMs: Math.max(sinceMs, run.nowMs - LOOKBACK_MS - 2 * run.timeline.responses.roundMs),
    endMs: run.nowMs,
  };
  return (normal?.usages ?? []).filter((usage) => {
    // Other operations on the same connection may be under a concurrent fault.
    const origins = usage.origins.filter((origin) => operations.has(operationKey(origin)));
    const isWatched = (usages.includes(usage) || origins.length > 0) && usage.to !== OUTSIDE && usage.from !== usage.to;
    if (normal === null || !isWatched || !normal.isRegular(usage.traffic) || usage.failureRatio > 0.5) return false;
    const { subscriptionMs: _, ...frequent } = usage;
    return !recoveryOf(run.timeline, normal, { ...frequent, origins }, range).isSteady;
  });
}

export const downIn = (run: Run, { services }: Scope): string[] =>
  [...services].filter((service) => run.timeline.staysDown(service));

/** Waits for normal traffic, and returns the connections that still lack it. */
export function* settle(run: Run, scope: Scope, sinceMs: number, timeoutMs = STEADY_TIMEOUT_MS): Procedure<Usage[]> {
  let abnormal: Usage[] = [];
  const isOver = (): boolean =>
    (abnormal = abnormalIn(run, scope, sinceMs)).length === 0 || downIn(run, scope).length > 0;
  yield* run.waitingFor(() => waitFor('traffic', abnormal.map(edgeText)), run.until(isOver, timeoutMs));
  return abnormal;
}

/** Waits while a worker works through what an earlier fault left. Those jobs would fail together, like a retry storm. */
export function* awaitBacklog(run: Run, { usages }: Scope): Procedure {
  const isCatchingUp = (usage: Usage): boolean => {
    const recent = run.timeline.calls(usage, { startMs: run.nowMs - RATE_MS, endMs: run.nowMs });
    const ofJobs = recent.filter((call) => usage.roles.get(nameOf(call)) === 'background');
    return ofJobs.length > BACKLOG_RATIO * (mostJobCallsWithin(usage, RATE_MS) + 1);
  };
  const workers = usages.map(({ from }) => from);
  yield* run.waitingFor(
    waitFor('busy', workers),
    run.until(() => !usages.some(isCatchingUp), BACKLOG_MS),
  );
}

/** The background work that has stopped since `sinceMs`, although the service gets work. */
function stallSince(run: Run, service: string, sinceMs: number, quietMs = STALL_MS): Stall | null {
  const { timeline, nowMs } = run;
  const { normal } = run.assessment;
  if (normal === null || !isSupplied({ timeline, normal }, service, nowMs)) return null;
  return stallOf({ timeline, normal }, service, sinceMs, { startMs: nowMs - quietMs, endMs: nowMs });
}

/** Those of the services that are seen not to work, each with its symptom. */
function ailing(run: Run, services: Iterable<string>): Map<string, RepairReason> {
  const { normal } = run.assessment;
  return new Map(
    [...services].flatMap((service) => {
      const isStalled = stallSince(run, service, run.nowMs - STEADY_TIMEOUT_MS)?.isClear;
      const symptom = (normal && symptomOf(run.timeline, normal, service, run.nowMs)) ?? (isStalled ? 'calls' : null);
      return symptom ? [[service, symptom] as const] : [];
    }),
  );
}

/** Whether nothing in the scope is seen to be broken, but the requests that would show it have ended. */
export function lacksClients(run: Run, { services }: Scope): boolean {
  const { normal } = run.assessment;
  return normal !== null && haveClientsLeft(run.timeline, normal, run.nowMs) && ailing(run, services).size === 0;
}

/** Those of them that a restart may help: no store that answers, and no service that makes progress since `sinceMs`. */
function restartable(run: Run, services: Iterable<string>, sinceMs: number): Map<string, RepairReason> {
  const isWorking = (service: string, reason: RepairReason): boolean =>
    isAnsweringStore(run, service, sinceMs) ||
    (reason === 'calls' &&
      makesProgress(run, service, sinceMs) &&
      stallSince(run, service, run.nowMs - STEADY_TIMEOUT_MS)?.isClear !== true);
  return new Map([...ailing(run, services)].filter(([one, reason]) => reason === 'down' || !isWorking(one, reason)));
}

/** Whether the service is starting, or working through a batch. A restart would only set it back. */
export function needsTime(run: Run, service: string): boolean {
  const { timeline, nowMs } = run;
  const { normal } = run.assessment;
  return (
    isStarting(timeline, service, nowMs) ||
    (normal !== null && isLoading({ timeline, normal }, service, nowMs)) ||
    (ailing(run, [service]).get(service) === 'calls' &&
      stallSince(run, service, -Infinity, BACKLOG_MS)?.mayBeBusy === true)
  );
}

/** An upstream connection is abnormal whenever one downstream of it is. */
function deepestCallers(abnormal: readonly Usage[]): string[] {
  const callers = abnormal.map(({ from }) => from).filter((from) => from !== OUTSIDE);
  return abnormal.filter(({ to }) => !callers.includes(to)).map(({ from, to }) => (from === OUTSIDE ? to : from));
}

/**
 * Restarts what is down and the `broken` services, which a check has shown not to recover. Until traffic is normal, it
 * then restarts the callers of the `abnormal` connections, and then the rest of the scope, but never a service without
 * a symptom. `calmMs` is the end of the last fault. Returns the connections that stay broken, or that lack their clients.
 */
export function* restore(
  run: Run,
  scope: Scope,
  abnormal: readonly Usage[],
  calmMs: number,
  broken: readonly string[] = [],
): Procedure<readonly Usage[]> {
  const remedies = [
    () => withReason(broken, 'weak-spot'),
    () => restartable(run, deepestCallers(abnormal), calmMs),
    () => restartable(run, scope.services, calmMs),
    () => withReason([], 'down'),
  ];
  const repaired = new Set<string>();
  const busy = (): string[] => [...scope.services].filter((service) => needsTime(run, service));
  for (const [index, remedy] of remedies.entries()) {
    if (index > 0 && abnormal.length > 0 && busy().length > 0) {
      yield* run.waitingFor(
        waitFor('busy', busy()),
        run.until(() => busy().length === 0, STARTING_MS),
      );
      abnormal = yield* settle(run, scope, run.nowMs);
    }
    if (index > 0 && abnormal.length === 0 && downIn(run, scope).length === 0) break;
    const reasons = new Map([...remedy(), ...withReason(downIn(run, scope), 'down')]);
    // Orrery cannot restart a program on the host.
    if (reasons.has(HOST)) return abnormal.length > 0 ? abnormal : scope.usages;
    // The same restart again would not help.
    if ([...reasons].every(([service, reason]) => repaired.has(service) && reason !== 'down')) continue;
    for (const service of reasons.keys()) repaired.add(service);
    yield* repair(run, scope, reasons);
    abnormal = yield* settle(run, scope, run.nowMs);
  }
  const isBroken = ({ services }: Usage): boolean => restartable(run, services, calmMs).size > 0;
  if (abnormal.length === 0 || abnormal.some(isBroken) || lacksClients(run, scope)) return abnormal;
  if (broken.some((service) => stallSince(run, service, -Infinity))) return abnormal;
  const edges = [...new Set(abnormal.filter(({ from }) => from !== OUTSIDE).map(edgeText))].join(', ');
  if (edges !== '' && !run.assessment.notes.some(({ values }) => values?.['edges'] === edges))
    run.record({ type: 'note', note: message('resilience.note.not-repaired', { edges }) });
  return [];
}
