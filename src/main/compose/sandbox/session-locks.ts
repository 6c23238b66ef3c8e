/** PHP and others serve one request of a session at a time, which hides every race. The second request then needs a session of its own. */
import type { Experiment } from '#core/compose/resilience/recording/experiment-events.ts';
import { headerOf } from '#core/compose/workload/learned-requests.ts';
import { logIn } from './logins.ts';
import type { Context, Tester } from './tester.ts';
import { inState, type Pair } from './variants.ts';

/** A row's lock blocks the second request in any session, so one race cannot rule a session's lock out. */
const COMPARISONS_MAX = 3;

/** Returns its experiments with a hold, or null unless both writes are valid. */
type Race = (...pair: Pair) => Promise<Experiment[] | null>;

/** How far the second request came: to no store, to one, or to its end. */
const reachIn = ({ isBlocked, isInForce }: Experiment): number => (isBlocked ? Number(isInForce) : 2);

export class SessionLocks {
  readonly #context: Context;
  readonly #tester: Tester;
  #areInUse = false;
  #comparisons = 0;

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester] = [context, tester];
  }

  /** Runs the race in as many sessions as it needs. Returns false unless both writes are valid. */
  async run(pair: Pair, race: Race): Promise<boolean> {
    const apart = async (): ReturnType<Race> => {
      const moved = await this.#inTwoSessions(pair);
      return moved && race(...moved);
    };
    if (this.#areInUse) return ((await apart()) ?? (await race(...pair))) !== null;
    const together = await race(...pair);
    if (together === null) return false;
    const { experiments } = this.#context;
    const mayBeHidden =
      together.some(({ isBlocked }) => isBlocked) && together.every((one) => experiments.causesOf(one).length === 0);
    const again = mayBeHidden && this.#comparisons < COMPARISONS_MAX ? await apart() : null;
    if (again === null) return true;
    this.#comparisons += 1;
    this.#areInUse = again.some((one, index) => reachIn(one) > reachIn(together[index] ?? one));
    return true;
  }

  /** Null if the user cannot log in again, or the second write does not work in a new session. */
  async #inTwoSessions([write, other]: Pair): Promise<Pair | null> {
    const { bench, experiments } = this.#context;
    const { template } = bench.writes.learned[experiments.parentOf(other)] ?? {};
    const hasCookie = template && headerOf(template.captured, 'cookie') !== '';
    if (!hasCookie || [write, other].some((one) => bench.writes.freshCopyOf(one)?.steps.length)) return null;
    const renew = await logIn(bench, experiments.parentOf(other), bench.writes.stateOf(write));
    if (!renew) return null;
    const [isLast, lowered] = [experiments.isLast(write), experiments.loweredFor(write)];
    const moved = inState(this.#context, write, await bench.stores.save(), {
      setup: experiments.setupOf(write) ?? experiments.setupOf(other) ?? 'sessions',
      ...(isLast && { isLast }),
      ...(lowered && { lowered }),
    });
    bench.writes.useSecondSession(moved, renew);
    const alone = await this.#tester.referOnce({ write: moved, sent: [other] });
    const hasEffect = experiments.normalOf(other).compared(alone.changes).length > 0;
    return alone.responses[0]?.isAcknowledged && hasEffect ? [moved, other === write ? moved : other] : null;
  }
}
