/** Runs the experiments without a fault that the verdict on a suspect outcome needs. */
import { isOtherTime } from '../../resilience/experiments/model/differences.ts';
import { isFollowUp, isInterruption, isRace } from '../../resilience/experiments/model/plans.ts';
import type { Experiment, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import type { Context, Tester } from './tester.ts';
import { derive } from './derived-writes.ts';
import { FILES } from '#protocol/file-client.ts';

/** Times with a resolution of a second must differ between two repeats, to be recognized. */
const REPEAT_GAP_MS = 1_100;
/** A random digit that makes a name unique is the same in this many runs once in 10,000 times. */
const RUNS_MAX = 5;

type Send = (plan: ExperimentPlan) => Promise<Experiment>;

export class References {
  readonly #context: Context;
  readonly #tester: Tester;
  readonly #sendRead: Send;

  constructor(context: Context, tester: Tester, sendRead: Send) {
    [this.#context, this.#tester, this.#sendRead] = [context, tester, sendRead];
  }

  /** An outcome that equals one allowed outcome needs no other. Returns false if a needed one cannot be prepared. */
  async addNeeded(suspect: Experiment): Promise<boolean> {
    if (!suspect.isInForce || this.#context.experiments.judge(suspect).state === 'fine') return true;
    if (isInterruption(suspect)) await this.#readInPlaceOf(suspect);
    if (!isRace(suspect) || isFollowUp(suspect)) return true;
    for (const sent of [suspect.sent, suspect.sent.toReversed()])
      if (!(await this.#tester.referOnce({ write: suspect.write, sent })).isInForce) return false;
    return true;
  }

  /** Further runs show what differs by chance, such as a time, a random choice, or a cache that has expired. */
  async repeat(suspect: Experiment): Promise<void> {
    const { experiments } = this.#context;
    const { write, sent, action } = suspect;
    if (!suspect.isInForce) return;
    if (experiments.judge(suspect).kind !== null) {
      if (action?.type === 'read-during' || action?.type === 'write-during' || action?.expiresMs !== undefined)
        await this.#tester.refer({ write, sent, action: { type: 'read-around', point: action.point } });
      if (isRace(suspect)) await this.#repeatUpTo(2, suspect);
    }
    for (let runs = 3; runs <= RUNS_MAX && this.#mayDifferByChance(suspect); runs += 1)
      await this.#repeatUpTo(runs, suspect);
  }

  /** Whether only times, and values of new rows, differ. A few runs may have agreed on a random one. */
  #mayDifferByChance(suspect: Experiment): boolean {
    const { differences, reviews } = this.#context.experiments.judge(suspect);
    const all = [...differences, ...reviews.map(({ difference }) => difference)];
    return (
      all.length > 0 &&
      all.every((difference) => isOtherTime(difference) || (difference.op === 'insert' && difference.type === 'value'))
    );
  }

  async #repeatUpTo(runs: number, suspect: Experiment): Promise<void> {
    const { experiments, bench } = this.#context;
    const references = isRace(suspect)
      ? experiments.referencesOf(suspect).filter(({ sent }) => sent.length > 1)
      : experiments.normalOf(suspect.write).repeats;
    const gapMs = (references[0]?.endMs ?? 0) + REPEAT_GAP_MS - bench.clock.now();
    await bench.clock.sleep(Math.max(0, gapMs));
    for (const [{ write = 0, sent = [] } = {}, ...rest] of Map.groupBy(references, (experiment) =>
      String(experiment.sent),
    ).values())
      if (rest.length + 1 < runs) await this.#tester.refer({ write, sent });
  }

  /** Any request may count itself, note its address in the session, or begin one in a file. A read from the same state shows that. */
  async #readInPlaceOf(suspect: Experiment): Promise<void> {
    const { experiments, bench } = this.#context;
    const [{ write }, normal] = [suspect, experiments.normalOf(suspect.write)];
    const areUpdates = (rows: readonly { op: string; store: string }[]): boolean =>
      rows.length > 0 && rows.every(({ op, store }) => op === 'update' || (op === 'insert' && store === FILES));
    const mayBeRead = [normal.compared(suspect.changes), experiments.judge(suspect).differences].some(areUpdates);
    if (!mayBeRead || experiments.readsInPlaceOf(write).length > 0) return;
    // A POST that does the bookkeeping is no query.
    const inert = bench.writes.learned.flatMap(({ changed, original }, candidate) =>
      candidate > write && original && changed.length === 0 ? original.request : [],
    );
    // A public page uses no session.
    for (const request of [...bench.writes.ownReadsOf(write), ...inert.slice(0, 1)]) {
      const read = derive(this.#context, write, request, bench.writes.stateOf(write), { isRead: true });
      const byRead = await this.#sendRead({ write: read, sent: [read] });
      if (normal.compared(byRead.changes).length > 0) return;
    }
  }
}
