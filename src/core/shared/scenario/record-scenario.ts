/** Generates a scenario that replays the actions taken on a running system. */
import { stringify } from 'yaml';
import { isLoopbackHost } from '#protocol/browser-origin.ts';
import { scenarioProject } from '../services/project.ts';
import type { ClusterSnapshot } from '../state/cluster-snapshot.ts';
import { kindOf, type FaultSpec } from '../faults/fault-kinds.ts';
import { FAULT_MS_MIN, writeNames } from '../faults/spec-fields.ts';
import type { JournalEvent } from '../state/journal.ts';
import { REDACTED } from '../load/redact-plan.ts';
import type { HttpHeaders, LoadPlan } from '../load/load-plan.ts';
import type { LoadRunHead } from '../load/load-run.ts';
import { formatDuration } from '../format.ts';
import { describeTarget, formatShape, formatThreshold, quantileName } from '../load/plan-text.ts';

export type Recorded = {
  snapshot: ClusterSnapshot;
  /** Events of the journal, oldest first. */
  events: readonly JournalEvent[];
  /** The system's most recent load test. Step times are relative to its start. */
  load: LoadRunHead | null;
};

/**
 * Returns scenario YAML for the actions since the last load test began or, if there was none, since the system was
 * ready.
 */
export function recordScenario({ snapshot, events, load }: Recorded): string {
  const start = events.findLastIndex(({ body }) => body.type === 'cluster-starting');
  const runEvents = events.slice(Math.max(0, start));
  const readyAtMs = runEvents.find(({ body }) => body.type === 'cluster-ready')?.atMs ?? runEvents[0]?.atMs ?? 0;
  const zeroMs = load === null ? readyAtMs : load.startedAtMs + load.plan.warmupMs;
  const recordedEvents = runEvents.filter(({ atMs }) => atMs >= zeroMs);
  const recorded = stepsOf(recordedEvents, nodesBefore(snapshot, recordedEvents), zeroMs);
  const steps = load === null ? withoutIdleStart(recorded) : withoutIdleGaps(recorded, load.plan.durationMs);
  const project = snapshot.project && scenarioProject(snapshot.project);
  const expect = load === null ? {} : expectationsOf(load.plan);
  const hasExpectation = Object.keys(expect).length > 0;
  const scenario = {
    name: `Recorded from ${snapshot.name ?? 'a cluster'}`,
    open: project === null ? nodesBefore(snapshot, recordedEvents) : { project },
    ...(load !== null && { load: loadOf(extendedToCover(load.plan, steps), snapshot), seed: load.plan.seed }),
    steps: steps.map(({ atMs, action }) => ({ at: formatDuration(atMs), ...action })),
    ...(hasExpectation && { expect }),
  };
  const remarks = [
    'Run it with: orrery test <this file>',
    ...(project === '.' ? ['Keep this file in the folder of the project, so that it works on any machine.'] : []),
    ...(hasExpectation ? [] : ['Add `expect`: a run without expectations checks nothing and is inconclusive.']),
    ...unsupportedThresholds(load?.plan).map((threshold) => `Scenarios have no expectation for ${threshold}.`),
  ];
  return `${remarks.map((remark) => `# ${remark}\n`).join('')}${stringify(scenario)}`;
}

type TimedAction = { atMs: number; action: object };

/** Maximum idle time before the first step, and between steps after the load has ended. Longer gaps are shortened. */
const IDLE_MAX_MS = 5_000;

function withoutIdleStart(steps: readonly TimedAction[]): TimedAction[] {
  const shiftMs = Math.max(0, (steps[0]?.atMs ?? 0) - IDLE_MAX_MS);
  return steps.map(({ atMs, action }) => ({ atMs: atMs - shiftMs, action }));
}

function withoutIdleGaps(steps: readonly TimedAction[], loadMs: number): TimedAction[] {
  let shiftMs = 0;
  return steps.map(({ atMs, action }, index) => {
    const beforeMs = Math.max(loadMs, steps[index - 1]?.atMs ?? 0);
    shiftMs += Math.max(0, atMs - beforeMs - IDLE_MAX_MS);
    return { atMs: atMs - shiftMs, action };
  });
}

/** Extends the load to cover actions taken after its end, so that their effect is measured. */
function extendedToCover(plan: LoadPlan, steps: readonly TimedAction[]): LoadPlan {
  const lastMs = steps.at(-1)?.atMs ?? 0;
  const neededMs = Math.ceil((lastMs + 2 * IDLE_MAX_MS) / 1_000) * 1_000;
  return lastMs < plan.durationMs ? plan : { ...plan, durationMs: neededMs };
}

type Counts = { workers: number; datanodes: number };
const SCALED = { worker: 'workers', datanode: 'datanodes' } as const;
const isScaled = (role: string): role is keyof typeof SCALED => Object.hasOwn(SCALED, role);

/** The node counts before `events`: the current counts minus the nodes that the events added. */
function nodesBefore({ nodes }: ClusterSnapshot, events: readonly JournalEvent[]): Counts {
  const count = (role: string) =>
    nodes.filter((node) => node.role === role).length -
    events.filter(({ body }) => body.type === 'node-wanted' && body.role === role).length +
    events.filter(({ body }) => body.type === 'node-removed' && body.node.startsWith(`${role}-`)).length;
  return { workers: count('worker'), datanodes: count('datanode') };
}

/** Nodes that were spawned within this time of each other are recorded as one `scale` step. */
const BULK_WINDOW_MS = 500;

/** Converts the user's actions to steps. Their times are relative to `zeroMs`, and rounded to 100 ms. */
function stepsOf(events: readonly JournalEvent[], before: Counts, zeroMs: number): TimedAction[] {
  const counts = { ...before };
  const steps: { atMs: number; action: object; scale?: Partial<Counts> }[] = [];
  /**
   * The nodes that each active kill fault targets, by fault id. Their individual kill events are skipped, because the
   * fault is already recorded as a step.
   */
  const activeKills = new Map<string, readonly string[]>();
  /** The recorded faults that have a duration and have not ended yet, by fault id. */
  const activeFaults = new Map<string, { step: TimedAction; spec: Extract<FaultSpec, { forMs: number }> }>();
  for (const { atMs, body } of events) {
    if (body.type === 'fault-asked' && body.spec.kind === 'kill') activeKills.set(body.fault, body.spec.nodes);
    if (body.type === 'fault-ended') activeKills.delete(body.fault);
    const isKillByFault = body.type === 'node-kill-asked' && [...activeKills.values()].flat().includes(body.node);
    if (isKillByFault) continue;

    // Record a spawned node as a `scale` step. Nodes spawned in quick succession share one step.
    if (body.type === 'node-wanted' && isByUser(body.by) && isScaled(body.role)) {
      const name = SCALED[body.role];
      counts[name] += 1;
      const last = steps.at(-1);
      const extendsLastStep = last?.scale !== undefined && atMs - last.atMs < BULK_WINDOW_MS;
      if (extendsLastStep) steps.pop();
      const scale = { ...(extendsLastStep && last.scale), [name]: counts[name] };
      steps.push({ atMs, action: { scale }, scale });
      continue;
    }

    if (body.type === 'fault-ended') {
      const ended = activeFaults.get(body.fault);
      activeFaults.delete(body.fault);
      // A `heal` step ends all faults. To end only one of several faults early, shorten its duration instead.
      if (activeFaults.size > 0) {
        if (ended !== undefined && body.reason === 'healed')
          ended.step.action = faultStep({
            ...ended.spec,
            forMs: Math.max(FAULT_MS_MIN, rounded(atMs - ended.step.atMs)),
          });
        continue;
      }
    }

    const action = actionOf(body);
    if (action === null) continue;
    const step = { atMs, action };
    steps.push(step);
    if (body.type === 'fault-asked' && 'forMs' in body.spec) activeFaults.set(body.fault, { step, spec: body.spec });
  }
  return steps.map(({ atMs, action }) => ({ atMs: rounded(atMs - zeroMs), action }));
}

const rounded = (ms: number): number => Math.round(ms / 100) * 100;

const isByUser = (by: string): boolean => by === 'user' || by === 'command-line';

/** The step that reproduces an event; null if the user did not cause it. */
function actionOf(body: JournalEvent['body']): object | null {
  switch (body.type) {
    case 'fault-asked':
      return faultStep(body.spec);
    case 'fault-ended':
      return body.reason === 'healed' ? { heal: 'all' } : null;
    case 'node-kill-asked':
      return isByUser(body.by) ? { kill: body.node } : null;
    case 'node-respawn-asked':
      return isByUser(body.by) ? { respawn: body.node } : null;
    default:
      return null;
  }
}

/** Converts a fault to a scenario step. A kill is written as a `kill` step, all others as a `fault` step. */
export function faultStep(spec: FaultSpec): object {
  const { kind, step } = kindOf(spec);
  return spec.kind === 'kill' ? { kill: writeNames(spec.nodes) } : { fault: { kind, ...step.write(spec) } };
}

/**
 * Rewrites a URL with a published host port to `service:port`, because the host port changes on every start. Other URLs
 * are returned unchanged.
 */
function addressIn({ nodes }: ClusterSnapshot, url: string): string {
  const { protocol, hostname, port, pathname, search } = new URL(url);
  if (protocol !== 'http:' || !isLoopbackHost(hostname)) return url;
  for (const { service } of nodes) {
    const published = service?.ports.find(({ host }) => host === Number(port || 80));
    if (service && published) return `${service.service}:${published.container}${pathname}${search}`;
  }
  return url;
}

/**
 * Converts a plan's headers for the scenario file. Redacted headers are omitted; the user has to fill them in again.
 */
function headersOf(headers: HttpHeaders): { headers?: Record<string, string> } {
  const unredacted = Object.entries(headers).filter(([, value]) => value !== REDACTED);
  return unredacted.length === 0
    ? {}
    : { headers: Object.fromEntries(unredacted.map(([name, value]) => [name, [value].flat().join(', ')])) };
}

/** The `target` of the scenario's load: an address, or the name of a built-in target. */
function targetTextOf(target: LoadPlan['target'], snapshot: ClusterSnapshot): string {
  if (target.kind === 'http') return addressIn(snapshot, target.url);
  return target.kind === 'record' ? describeTarget(target) : target.kind;
}

function loadOf(plan: LoadPlan, snapshot: ClusterSnapshot): object {
  const { target, loop, durationMs, warmupMs, timeoutMs, retries } = plan;
  const http = target.kind === 'http' && {
    method: target.method,
    ...headersOf(target.headers),
    ...(target.body !== null && { body: target.body }),
    ...(target.bodyEncoding && { bodyEncoding: target.bodyEncoding }),
    ...(target.good && { good: target.good }),
  };
  const work = 'work' in target &&
    target.work !== null && { work: `${target.work.serviceMs}ms,${target.work.distribution}` };
  return {
    target: targetTextOf(target, snapshot),
    ...http,
    ...work,
    ...(loop.kind === 'open'
      ? { rate: loop.rate, shape: formatShape(loop.shape) }
      : { users: loop.users, think: formatDuration(loop.thinkMs) }),
    duration: formatDuration(durationMs),
    warmup: formatDuration(warmupMs),
    timeout: formatDuration(timeoutMs),
    ...(retries !== undefined && { retries }),
  };
}

const EXPECTED_QUANTILES = new Set(['p50', 'p90', 'p95', 'p99', 'p99.9']);

const unsupportedThresholds = (plan: LoadPlan | undefined): string[] =>
  (plan?.thresholds ?? [])
    .filter((threshold) => threshold.metric === 'latency' && !EXPECTED_QUANTILES.has(quantileName(threshold.quantile)))
    .map(formatThreshold);

function expectationsOf({ thresholds }: LoadPlan): object {
  const entries = thresholds.flatMap((threshold): [string, string][] => {
    if (threshold.metric === 'errors' && threshold.limitShare === 0) return [['errors', '0%']];
    if (threshold.metric === 'errors') return [['errors', `under ${Number((threshold.limitShare * 100).toFixed(3))}%`]];
    const name = quantileName(threshold.quantile);
    return EXPECTED_QUANTILES.has(name) ? [[name, `under ${formatDuration(threshold.limitMs)}`]] : [];
  });
  return Object.fromEntries(entries);
}
