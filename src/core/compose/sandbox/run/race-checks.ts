/** The checks that send a second request: the same one for `twice`, and another for `pair`. */
import { cursorHoldsOf, delaysOf } from '../../resilience/experiments/cases/hold-points.ts';
import { pairsOf, unpreparedPairsOf } from '../../resilience/experiments/cases/pairs.ts';
import { lagsOf } from '../../resilience/experiments/cases/replicas.ts';
import { listOf } from '../../resilience/experiments/model/names.ts';
import { whyNotOwn } from '../../resilience/experiments/model/shards.ts';
import { hasJobs } from '../../resilience/experiments/noise/steps.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import { Races } from '../cases/races.ts';
import { sendInTurn } from '../cases/repeats.ts';
import type { Gap } from '../cases/two-clients.ts';
import { onSameRecord } from '../cases/variants.ts';
import type { Context, Tester } from '../lab/tester.ts';
import type { Schedule } from './interruption-checks.ts';

export class RaceChecks {
  readonly #context: Context;
  readonly #tester: Tester;
  readonly #races: Races;
  /** The writes for which each kind of second request could not be made. */
  readonly #gaps: Record<Gap, string[]> = { 'one-client': [], 'one-user': [], unrestored: [], 'fixed-limit': [] };
  #pairsLeftOut = 0;

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester, this.#races] = [context, tester, new Races(context, tester)];
  }

  get notes(): ResilienceMessage[] {
    const [count, locked] = [this.#pairsLeftOut, listOf(this.#races.sessions.hidden)];
    return [
      count > 0 && message('resilience.write.pairs-left-out', { count }),
      ...Object.entries(this.#gaps).map(
        ([gap, names]) =>
          names.length > 0 && message(`resilience.write.${gap}`, { request: names.join(', '), count: names.length }),
      ),
      ...unpreparedPairsOf(this.#context.experiments).map((names) => message('resilience.write.unprepared', names)),
      locked && message('resilience.write.one-session', { names: locked }),
    ].flatMap((note) => note || []);
  }

  async twice(write: number): Promise<void> {
    const { experiments, bench } = this.#context;
    for (const action of lagsOf(experiments.normalOf(write), bench.gates.replication.sets, bench.gates.background))
      await this.#tester.test({ write, sent: [write], action });
    await sendInTurn(this.#context, this.#tester, write);
    // A hold lets the job overtake too. The delay comes first, so that it names that cause.
    for (const action of delaysOf(experiments.normalOf(write)))
      await this.#tester.test({ write, sent: [write], action });
    if (!(await this.#races.run(write, write))) return;
    await this.#races.aboveZero(write);
    for (const action of cursorHoldsOf(experiments.normalOf(write), bench.gates.background))
      await this.#tester.test({ write, sent: [write, write], action });
  }

  /** By write, what resolves once all races have run in which it takes part. All `writes` must have been learned. */
  pairs(writes: readonly number[], schedule: Schedule): Map<number, Promise<void>> {
    const { experiments } = this.#context;
    const { chosen, leftOut } = pairsOf(experiments, writes);
    this.#pairsLeftOut = leftOut;
    const run = (write: number, work: () => Promise<void>) => schedule({ round: 'pairs', write, fault: 'pair' }, work);
    const led = writes.map((write) => {
      const seconds = chosen.flatMap(([first, second]) => (first === write ? second : []));
      const edits = hasJobs(experiments.normalOf(write)) ? writes.filter((later) => later > write) : [];
      return { involved: [write, ...seconds, ...edits], done: run(write, () => this.#lead(write, seconds, writes)) };
    });
    const finish = async (write: number): Promise<void> => {
      await Promise.all(led.flatMap(({ involved, done }) => (involved.includes(write) ? done : [])));
      await run(write, () => this.#tester.checkRefusals(write));
    };
    return new Map(writes.map((write) => [write, finish(write)]));
  }

  /** A race of two shards' writes runs in both, because it belongs to the verdict of each. */
  async #lead(write: number, seconds: readonly number[], writes: readonly number[]): Promise<void> {
    const { setting, untested } = this.#context.experiments;
    const requestOf = (index: number): string => setting.writes[index]?.request ?? '';
    const isOwn = (index: number): boolean => whyNotOwn(requestOf(index), setting) === undefined;
    const partners = writes.filter((partner) => !untested.has(partner) && (isOwn(write) || isOwn(partner)));
    if (isOwn(write)) await this.#races.withReads(write);
    await this.#races.withLaterEdits(write, partners);
    for (const gap of isOwn(write) ? await this.#races.withVariants(write) : []) this.#gaps[gap].push(requestOf(write));
    for (const second of seconds.filter((partner) => partners.includes(partner))) {
      const variant = onSameRecord(this.#context, write, second);
      if (variant !== null) await this.#races.run(write, variant);
      if (!(await this.#races.run(write, second))) await this.#races.run(second, write);
    }
  }
}
