/** PHP and others serve one request of a session at a time, which hides every race. The second request then needs a session of its own. */
import { requestsOf } from '../../resilience/experiments/report/conditions.ts';
import { tableOf } from '../../resilience/experiments/model/places.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import { headerOf } from '../../workload/learned-requests.ts';
import { logIn } from '../lab/logins.ts';
import { inNewSession } from '../journey/other-users.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { inState, type Pair } from './variants.ts';

/** Returns its experiments with a hold, or null unless both writes are valid. */
type Race = (...pair: Pair) => Promise<Experiment[] | null>;

/** How far the second request came: to no store, to one, or to its end. */
const reachIn = ({ isBlocked, isInForce }: Experiment): number => (isBlocked ? Number(isInForce) : 2);

export class SessionLocks {
  readonly #context: Context;
  readonly #tester: Tester;
  #areInUse = false;
  /** By the requests of a race, whether a lock has hidden it. Once they have met in two sessions, it has not. */
  readonly #isHidden = new Map<string, boolean>();
  /** The pairs of learned writes that have run both ways. */
  readonly #compared = new Set<string>();

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester] = [context, tester];
  }

  /** The writes of the races that got no second session. */
  get hidden(): string[] {
    return [...this.#isHidden].flatMap(([requests, isHidden]) => (isHidden ? requests.split('\n') : []));
  }

  /** Runs the race in as many sessions as it needs. Returns false unless both writes are valid. */
  async run(pair: Pair, race: Race): Promise<boolean> {
    const { experiments } = this.#context;
    const requests = requestsOf(experiments, { sent: pair }).toSorted().join('\n');
    const apart = async (): ReturnType<Race> => {
      const moved = await this.#inTwoSessions(pair);
      const held = moved && (await race(...moved));
      if (held) this.#isHidden.set(requests, false);
      return held;
    };
    if (this.#areInUse && (await apart())) return true;
    const together = await race(...pair);
    if (together === null) return false;
    if (!this.#mayHide(together)) return true;
    if (this.#areInUse) this.#isHidden.set(requests, this.#isHidden.get(requests) ?? true);
    else if (!this.#compared.has(requests)) {
      this.#compared.add(requests);
      this.#areInUse = ((await apart()) ?? []).some(
        (experiment, index) => reachIn(experiment) > reachIn(together[index] ?? experiment),
      );
    }
    return true;
  }

  /** Whether the second request has waited at each statement of the outcome. A row's lock looks the same. */
  #mayHide(held: readonly Experiment[]): boolean {
    const { experiments } = this.#context;
    const isOvertaken = ({ sent: [first = 0], action, isInForce, isBlocked }: Experiment): boolean =>
      isInForce &&
      !isBlocked &&
      experiments.normalOf(first).effect.some(({ table }) => action && table === tableOf(action.point));
    return (
      held.some(({ isBlocked }) => isBlocked) &&
      !held.some((experiment) => isOvertaken(experiment) || experiments.causesOf(experiment).length > 0)
    );
  }

  /** Null if the user cannot log in again, or the second write does not work in a new session. */
  async #inTwoSessions([write, partner]: Pair): Promise<Pair | null> {
    const { bench, experiments } = this.#context;
    const { template } = bench.writes.learned[experiments.parentOf(partner)] ?? {};
    const hasCookie = template && headerOf(template.captured, 'cookie') !== '';
    if (!hasCookie) return null;
    const { steps = [] } = bench.writes.freshCopyOf(partner) ?? {};
    const state = bench.writes.stateOf(write);
    // What the steps leave in a session is used up, so each experiment needs a new one.
    const isOnSameRecord = partner === write && template.carried.every(({ source }) => !steps.includes(source));
    const rival = steps.length > 0 && isOnSameRecord && inNewSession(template.history, template, steps);
    const renew = steps.length === 0 && (await logIn(bench, experiments.parentOf(partner), state));
    const session = rival ? { rival } : renew && { renew };
    if (!session) return null;
    const [isLast, lowered] = [experiments.isLast(write), experiments.loweredFor(write)];
    const moved = inState(this.#context, write, rival ? state : await bench.stores.save(), {
      setup: experiments.setupOf(write) ?? experiments.setupOf(partner) ?? 'sessions',
      ...(isLast && { isLast }),
      ...(lowered && { lowered }),
    });
    bench.writes.useSecondSession(moved, session);
    // A login may end the user's other sessions, which later experiments need.
    const first = await this.#tester.referOnce({ write: moved, sent: [moved] });
    if (!first.responses[0]?.isAcknowledged) return this.#tester.wasLoggedOut([write]).then(() => null);
    const alone = await this.#tester.referOnce({ write: moved, sent: [partner] });
    const hasEffect = experiments.normalOf(partner).compared(alone.changes).length > 0;
    return alone.responses[0]?.isAcknowledged && hasEffect ? [moved, partner === write ? moved : partner] : null;
  }
}
