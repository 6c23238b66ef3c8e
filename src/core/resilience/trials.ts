/**
 * Groups checks into trials, to shorten a run. A *check* is one fault on one connection. A *trial* is a group of checks
 * that run concurrently: the same fault on connections that cannot affect each other, or one restart for all callers of
 * a service. Pure.
 */
import type { FaultName } from './cell.ts';
import type { Origin } from './origins.ts';
import type { ConnectionRow, PlannedRow } from './report.ts';

type CallEdge = Pick<ConnectionRow, 'from' | 'to' | 'protocol'>;
export type Trial<Row extends ConnectionRow = PlannedRow> = { fault: FaultName; rows: Row[] };

/** Maximum number of connections that are faulty at once. More would slow the machine and distort the measurements. */
const MAX_CONCURRENT_ROWS = 4;

/**
 * Groups the checks of all `faults` on `rows` into trials. The checks within a trial run concurrently. `edges` lists
 * all connections of the project, including those that are not tested.
 */
export const trialsOf = <Row extends ConnectionRow>(
  rows: readonly Row[],
  faults: readonly FaultName[],
  edges: readonly CallEdge[] = rows,
): Trial<Row>[] =>
  faults.flatMap((fault) => concurrentGroups(rows, fault, edges).map((group) => ({ fault, rows: group })));

function concurrentGroups<Row extends ConnectionRow>(
  rows: readonly Row[],
  fault: FaultName,
  edges: readonly CallEdge[],
): Row[][] {
  // One restart tests all callers of a service.
  if (fault === 'restarted') return [...Map.groupBy(rows, ({ to }) => to).values()];
  const result: Row[][] = [];
  for (const row of rows) {
    const isIndependent = (other: ConnectionRow): boolean =>
      areDisjoint(row, other) && !feedsQueueOf(other, row, edges) && !feedsQueueOf(row, other, edges);
    const group = result.find((others) => others.length < MAX_CONCURRENT_ROWS && others.every(isIndependent));
    if (group === undefined) result.push([row]);
    else group.push(row);
  }
  return result;
}

const QUEUES: ReadonlySet<ConnectionRow['protocol']> = new Set(['redis', 'amqp', 'amqp-1.0', 'kafka', 'nats', 'mqtt']);

/**
 * Whether `producer.from` fills a queue, directly or through other services, that `worker.from` reads. If so, the two
 * connections cannot be checked concurrently: a fault on the producer would leave the worker without traffic.
 */
function feedsQueueOf(producer: ConnectionRow, worker: ConnectionRow, edges: readonly CallEdge[]): boolean {
  const downstream = new Set([producer.from]);
  // Collect all services downstream of the producer. Iterating a Set also visits entries added during the loop.
  for (const service of downstream) for (const { from, to } of edges) if (from === service) downstream.add(to);
  return edges.some(({ from, to, protocol }) => from === worker.from && downstream.has(to) && QUEUES.has(protocol));
}

/**
 * Whether two connections can be faulty at once. They must have different callers, and must not form a chain (`a → b`
 * and `b → c`). Their operations must be known and must not overlap.
 */
function areDisjoint(one: ConnectionRow, other: ConnectionRow): boolean {
  const areAdjacent = one.from === other.from || one.from === other.to || one.to === other.from;
  const keyOf = ({ name, from, to }: Origin): string => `${from}→${to} ${name}`;
  const originKeys = new Set(one.origins.map(keyOf));
  return (
    !areAdjacent &&
    Math.min(one.origins.length, other.origins.length) > 0 &&
    !other.origins.some((origin) => originKeys.has(keyOf(origin)))
  );
}
