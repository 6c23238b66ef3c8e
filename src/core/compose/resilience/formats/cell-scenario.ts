/**
 * Exports a check as a scenario file that expects what the check tested: it fails while the weak spot exists, and passes
 * once it is fixed. A scenario sees only the responses to its own load, so it cannot express every claim. Pure.
 */
import { stringify } from 'yaml';
import { scenarioProject } from '../../../shared/services/project.ts';
import { formatDuration } from '../../../shared/format.ts';
import { faultStep } from '../../../shared/scenario/record-scenario.ts';
import type { ClusterSnapshot } from '../../../shared/state/cluster-snapshot.ts';
import { OVERDUE_MS } from '../claims/earlier-wait.ts';
import { RECOVERY_MS } from '../claims/no-recovery.ts';
import type { ServiceEdge } from '../edge.ts';
import { DELAY_MS } from '../facts/check-facts.ts';
import { isFailing, type OperationResult } from '../facts/operations.ts';
import { OUTLAST_MS } from '../facts/waiting-calls.ts';
import type { FaultName } from '../recording/events.ts';
import { isInconclusive, type Cell, type Weakness } from '../claims/cell.ts';

const PER_S = 10;
const FAULT_AT_MS = 3_000;
/** The duration of a fault, and of each period whose requests are judged. */
const PERIOD_MS = 10_000;
/** An error response ends a request as well as a page does. */
const RESPONSES = [200, 204, 301, 302, 303, 304, 307, 408, 429, 500, 502, 503, 504];

const EFFECTS: Partial<Record<FaultName, object>> = {
  slow: { delayMs: DELAY_MS, delayOn: 'requests' },
  hung: { hangShare: 1, halfway: 'some' },
  refused: { refusalShare: 1 },
};

/** How a scenario tests one claim. Any of `operations` would show its violation. */
type Test = {
  about: string;
  operations: OperationResult[];
  faultMs: number;
  loadMs: number;
  load?: object;
  expect: object;
};

const wholeSeconds = (ms: number): number => Math.ceil(ms / 1_000) * 1_000;

/** The load goes to the caller itself, because the timeout of a service upstream would hide a missing one. */
function requestsEnd({ from }: ServiceEdge, cell: Cell, weakness?: Weakness): Test | null {
  if (weakness?.said.text === 'resilience.weak.no-timeout.job') return null;
  const request = weakness?.evidence?.steps.filter((step) => step.type === 'call').find(({ to }) => to === from);
  // Another code path may have a timeout, so the operation must be the one that was seen to wait.
  const isCertain = weakness === undefined || cell.operations.length === 1;
  const patienceMs = request?.outcome === 'gave-up' ? (request.endMs ?? 0) - request.atMs : Infinity;
  const limitMs = Math.min(OVERDUE_MS, Math.floor((patienceMs + OUTLAST_MS) / 1_000) * 1_000);
  const faultMs = limitMs + PERIOD_MS;
  return {
    about: `Every request gets a response within ${formatDuration(limitMs)}, if only an error.`,
    operations: cell.operations.filter(({ to, name }) => to === from && (isCertain || name === request?.name)),
    faultMs,
    loadMs: FAULT_AT_MS + faultMs,
    load: { timeout: formatDuration(limitMs), good: RESPONSES },
    expect: { errors: 0 },
  };
}

const requestsSucceed = (operations: OperationResult[]): Test => ({
  about: 'No request fails.',
  operations,
  faultMs: PERIOD_MS,
  loadMs: FAULT_AT_MS + PERIOD_MS,
  expect: { errors: 0 },
});

/** Only an operation that fails without the connection can show that the connection works again. */
function requestsRecover(cell: Cell, weakness?: Weakness): Test {
  const faultMs = Math.max(PERIOD_MS, wholeSeconds(weakness?.evidence?.faultMs ?? cell.exposure?.outageMs ?? 0));
  const fromMs = FAULT_AT_MS + faultMs + RECOVERY_MS;
  const loadMs = fromMs + PERIOD_MS;
  return {
    about: `Requests may fail during the fault, and succeed again within ${formatDuration(RECOVERY_MS)}.`,
    operations: cell.operations.filter(isFailing),
    faultMs,
    loadMs,
    expect: { during: [{ from: formatDuration(fromMs), to: formatDuration(loadMs), errors: 0 }] },
  };
}

function testOfWeakness(edge: ServiceEdge, cell: Cell, weakness: Weakness): Test | null {
  const { kind, topic } = weakness;
  if (kind === 'no-timeout') return requestsEnd(edge, cell, weakness);
  if (kind === 'fails-when-slow' || kind === 'cache-needed') return requestsSucceed(cell.operations.filter(isFailing));
  // A scenario's restart keeps the service's address.
  if (kind === 'caller-ends' || (kind === 'no-recovery' && topic !== 'address')) return requestsRecover(cell, weakness);
  return null;
}

/** For a check that passed, the scenario guards the claim that its fault is mainly about. */
function testsOf(edge: ServiceEdge, cell: Cell): (Test | null)[] {
  const { fault, weaknesses, operations } = cell;
  if (weaknesses.length > 0) return weaknesses.map((weakness) => testOfWeakness(edge, cell, weakness));
  if (fault === 'hung') return [requestsEnd(edge, cell)];
  const unharmed = requestsSucceed(operations.filter(({ state }) => state === 'same' || state === 'slower'));
  return fault === 'slow' ? [unharmed] : [requestsRecover(cell), fault === 'refused' ? unharmed : null];
}

/** Returns the scenario as YAML, or null if no GET request to a published port would show the claim's violation. */
export function cellScenario(snapshot: ClusterSnapshot, edge: ServiceEdge, cell: Cell): string | null {
  const { project, nodes } = snapshot;
  const [from = [], to = []] = [edge.from, edge.to].map((service) =>
    nodes.flatMap((node) => ((node.service?.service || node.node) === service ? node.node : [])),
  );
  const effect = EFFECTS[cell.fault];
  if (project === null || isInconclusive(cell) || from.length === 0 || to.length === 0) return null;
  if (effect === undefined && cell.fault !== 'restarted') return null;
  const [found] = testsOf(edge, cell).flatMap(
    (test) =>
      test?.operations.flatMap((operation) => {
        const target = targetOf(snapshot, operation);
        return target === null ? [] : { ...test, target };
      }) ?? [],
  );
  if (found === undefined) return null;
  const { about, target, faultMs, loadMs, load, expect } = found;
  const link = { kind: 'link', from, to, port: edge.port, bothWays: false, forMs: faultMs, ...effect } as const;
  return stringify({
    name: `${edge.from} → ${edge.to}, ${cell.fault}`,
    about,
    open: { project: scenarioProject(project) },
    load: { target, rate: PER_S, duration: formatDuration(loadMs), ...load },
    steps: [{ at: formatDuration(FAULT_AT_MS), ...faultStep(effect ? link : { kind: 'restart', nodes: to }) }],
    expect,
  });
}

/** A load target such as `web:8000/orders`. Null unless the operation is a GET and its service publishes a port. */
function targetOf({ nodes }: ClusterSnapshot, { name, to }: OperationResult): string | null {
  const [, path] = /^GET (\/[\w\-./?=&%~]*)$/.exec(name) ?? [];
  const service = nodes.find((node) => (node.service?.service || node.node) === to)?.service;
  const port = service?.ports.find(({ protocol }) => protocol === 'tcp')?.container;
  return path === undefined || port === undefined ? null : `${to}:${port}${path}`;
}
