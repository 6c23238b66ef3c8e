/**
 * Keeps workers behind a request that hands work over before it has committed. A quick worker would otherwise overtake it in the
 * plain repeats too, and the defect would be learned as the normal outcome.
 */
import type { Bench } from './bench.ts';

/** The delay ends with the response, so this is only a limit. */
export const HEAD_START_MS = 2_000;

export function withHeadStart<Result>(
  { gates, services, writes }: Bench,
  write: number,
  send: () => Promise<Result>,
): Promise<Result> {
  const edges = writes.overtakersOf(write);
  if (edges.length === 0) return send();
  const [workers, stores] = [edges.map(({ from }) => from), edges.map(({ to }) => to)];
  const nodesOf = (names: string[]): string[] => [...new Set(names)].flatMap((name) => services.nodesOf(name));
  return gates.delay(nodesOf(workers), nodesOf(stores), HEAD_START_MS, send);
}
