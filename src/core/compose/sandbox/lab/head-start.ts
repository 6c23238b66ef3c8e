/**
 * Keeps workers behind a request that hands work over before it has committed. A quick worker would otherwise overtake it in the
 * plain repeats too, and the defect would be learned as the normal outcome.
 */
import { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { callKey } from '../../resilience/experiments/model/calls.ts';
import { overtakersOf } from '../../resilience/experiments/cases/hold-points.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import type { Bench } from './bench.ts';
import type { Context } from './tester.ts';

/** The delay ends with the response, so this is only a limit. */
const HEAD_START_MS = 2_000;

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

/** Gives a write a head start if a worker could overtake it, and takes that back if the request waits for the worker. */
export class HeadStarts {
  readonly #context: Pick<Context, 'bench' | 'experiments'>;
  /** By write that has been given one, how long its request took before, and whether its latest repeat was slowed. */
  readonly #given = new Map<number, { usualMs: number; wasSlowed: boolean }>();

  constructor(context: Pick<Context, 'bench' | 'experiments'>) {
    this.#context = context;
  }

  /** Whether this plain repeat must be discarded and sent again. */
  needsRepeat(repeat: Experiment): boolean {
    const { experiments, bench } = this.#context;
    const { write, startMs, endMs, waitedMs, responses } = repeat;
    const [tookMs, hasFailed] = [endMs - startMs - waitedMs, !responses[0]?.isAcknowledged];
    const given = this.#given.get(write);
    if (given === undefined) {
      const normal = new NormalOutcome(experiments.setting, [repeat], []);
      const overtakers = overtakersOf(normal).filter((call) => !bench.gates.background.has(callKey(call)));
      if (overtakers.length === 0 || hasFailed) return false;
      this.#given.set(write, { usualMs: tookMs, wasSlowed: false });
      bench.writes.setOvertakers(write, overtakers);
      return true;
    }
    if (bench.writes.overtakersOf(write).length === 0) return false;
    // A request that waits for the worker takes the whole delay, and does so each time. A busy machine does neither.
    const isSlowed = hasFailed || tookMs >= Math.max(HEAD_START_MS, given.usualMs + HEAD_START_MS / 2);
    if (isSlowed && given.wasSlowed) bench.writes.setOvertakers(write, []);
    return (given.wasSlowed = isSlowed);
  }
}
