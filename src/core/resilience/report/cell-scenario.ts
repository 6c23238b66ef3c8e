/**
 * Exports one check (a fault on a connection) as a scenario file. The scenario injects the same fault, and sends load
 * to an operation that the fault affected. Pure.
 */
import { stringify } from 'yaml';
import { formatDuration } from '../../format.ts';
import { faultStep } from '../../scenario/record-scenario.ts';
import type { ClusterSnapshot } from '../../state/cluster-snapshot.ts';
import type { ServiceEdge } from '../edge.ts';
import { DELAY_MS } from '../facts/check-facts.ts';
import type { OperationResult } from '../facts/operations.ts';
import type { FaultName } from '../recording/events.ts';
import { describeCell, type Cell } from './cell.ts';
import { englishText, joinMessages } from './texts.ts';

const FAULT_AT_MS = 5_000;
const FAULT_MS = 10_000;
const LOAD_MS = 25_000;
const PER_S = 20;
/**
 * The scenario's expectations for each fault: what the caller should achieve once its weak spot is fixed. During a
 * restart, some requests may fail. During a hang, requests must end with a timeout.
 */
const EXPECTED: Partial<Record<FaultName, (normalMs: number) => object>> = {
  slow: (normalMs) => ({ p95: `under ${Math.ceil(normalMs) + 100}ms` }),
  hung: () => ({ errors: 'under 10%', p95: 'under 3s' }),
  refused: () => ({ errors: 'under 10%' }),
  restarted: () => ({ errors: 'under 25%' }),
};

/** Returns the scenario as YAML, or null if no affected operation is a GET request to a published port. */
export function cellScenario(snapshot: ClusterSnapshot, edge: ServiceEdge, cell: Cell): string | null {
  const load = cell.operations.flatMap((operation) => {
    const target = targetOf(snapshot, operation);
    return target === null ? [] : { target, normalMs: operation.beforeMs ?? 0 };
  })[0];
  const expected = EXPECTED[cell.fault];
  if (load === undefined || expected === undefined || snapshot.project === null) return null;
  const nodesOf = (service: string): string[] =>
    snapshot.nodes.flatMap((node) => ((node.service?.service || node.node) === service ? node.node : []));
  const link = {
    kind: 'link',
    from: nodesOf(edge.from),
    to: nodesOf(edge.to),
    port: edge.port,
    bothWays: false,
    forMs: FAULT_MS,
  } as const;
  const effect =
    cell.fault === 'slow'
      ? ({ delayMs: DELAY_MS, delayOn: 'requests' } as const)
      : cell.fault === 'hung'
        ? { hangShare: 1 }
        : { refusalShare: 1 };
  const nodeSpec =
    cell.fault === 'restarted' ? ({ kind: 'restart', nodes: nodesOf(edge.to) } as const) : { ...link, ...effect };
  return stringify({
    name: `${edge.from} → ${edge.to}, ${cell.fault}`,
    about: [joinMessages(describeCell(cell)), ...cell.weaknesses.map(({ said }) => englishText(said))].join('. '),
    open: { project: snapshot.project.folder === null ? snapshot.project.name : '.' },
    load: { target: load.target, rate: PER_S, duration: formatDuration(LOAD_MS) },
    steps: [{ at: formatDuration(FAULT_AT_MS), ...faultStep(nodeSpec) }],
    expect: expected(load.normalMs),
  });
}

/** A load target such as `web:8000/orders`. Null unless the operation is a GET and its service publishes a port. */
function targetOf({ nodes }: ClusterSnapshot, { name, to }: OperationResult): string | null {
  const [, path] = /^GET (\/[\w\-./?=&%~]*)$/.exec(name) ?? [];
  const service = nodes.find((node) => (node.service?.service || node.node) === to)?.service;
  const port = service?.ports.find(({ protocol }) => protocol === 'tcp')?.container;
  return path === undefined || port === undefined ? null : `${to}:${port}${path}`;
}
