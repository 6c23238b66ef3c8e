/** Sends a write beside a second request: an equal one, a variant, a read, or another write. */
import { differencesOf, type Difference } from '../../resilience/experiments/model/differences.ts';
import { sharedRowsOf } from '../../resilience/experiments/model/places.ts';
import { followUpHoldsOf, mayCancel, staleEditsOf } from '../../resilience/experiments/cases/follow-ups.ts';
import { cacheHoldsOf, readHoldsOf } from '../../resilience/experiments/cases/cache-points.ts';
import { takesEffect } from '../../resilience/experiments/cases/pairs.ts';
import { holdsAtOnceOf, holdsOf, overlapsOf } from '../../resilience/experiments/cases/hold-points.ts';
import { isRace } from '../../resilience/experiments/model/plans.ts';
import { reloadHoldsOf } from '../../resilience/experiments/cases/reloads.ts';
import { readsShowing, showsSecond } from '../../resilience/experiments/cases/stale-reads.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import { besideSibling } from './clients.ts';
import { nearDuplicatesOf, stopsDuplicate } from './near-duplicates.ts';
import { SessionLocks } from './session-locks.ts';
import type { Context, Tester } from '../lab/tester.ts';
import { raceClients, type Gap } from './two-clients.ts';
import {
  asFollowUp,
  onOtherRecords,
  rewritesText,
  withOtherChoices,
  withOtherFields,
  withOtherKey,
  withOtherTexts,
  withOtherValues,
  withRecordsSwapped,
  withUsersSwapped,
} from './variants.ts';

/** How many later writes are sent during the jobs of one write. */
const FOLLOW_UPS_MAX = 4;

export class Races {
  readonly #context: Context;
  readonly #tester: Tester;
  readonly sessions: SessionLocks;

  constructor(context: Context, tester: Tester) {
    [this.#context, this.#tester, this.sessions] = [context, tester, new SessionLocks(context, tester)];
  }

  /** A counter that stops at zero hides that its last record was taken off twice. */
  async aboveZero(write: number): Promise<void> {
    const { experiments } = this.#context;
    const cells = experiments.normalOf(write).effect.flatMap((change) => Object.values(change.cells));
    const isKnown = (experiment: Experiment): boolean =>
      isRace(experiment) && experiments.judge(experiment).differences.some(({ op }) => op === 'update');
    if (!cells.some(({ isZero, by = 0 }) => isZero && by < 0) || experiments.from(write).some(isKnown)) return;
    const moved = await besideSibling(this.#context, write);
    if (moved !== null) await this.run(moved, moved);
  }

  async withReads(write: number): Promise<void> {
    const { experiments, bench } = this.#context;
    const normal = experiments.normalOf(write);
    const holds = readHoldsOf(normal);
    if (!holds[0] || bench.writes.readsOf(write).length === 0) return;
    // No restore reaches an unreadable cache, so the write has to clear what later ones have left there.
    if (normal.calls.some(({ to }) => normal.isUnreadable(to))) await this.#tester.refer({ write, sent: [write] });
    const alone = await this.#tester.refer({ write, sent: [write], action: { ...holds[0], type: 'read-around' } });
    if (readsShowing(alone).length > 0)
      for (const action of holds) if (await this.#tester.test({ write, sent: [write], action })) return;
    await this.#raceCacheWrites(write, alone);
  }

  /** Lets a second write overtake the first between the database and the cache. */
  async #raceCacheWrites(write: number, alone: Experiment): Promise<void> {
    const holds = cacheHoldsOf(this.#context.experiments.normalOf(write));
    if (!holds[0]) return;
    for await (const variant of withOtherValues(this.#context, write)) {
      const plan = { write, sent: [write, variant] };
      const reference = await this.#tester.refer({ ...plan, action: { ...holds[0], type: 'read-around' } });
      if (!showsSecond(alone, reference)) continue;
      for (const action of holds) if (await this.#tester.test({ ...plan, action })) break;
      return;
    }
  }

  /** Edits or deletes the write's record while its job waits. */
  async withLaterEdits(write: number, testable: readonly number[]): Promise<void> {
    const { experiments } = this.#context;
    let tried = 0;
    for (const later of testable.filter((candidate) => candidate > write)) {
      const normals = [experiments.normalOf(write), experiments.normalOf(later)] as const;
      const holds = followUpHoldsOf(...normals);
      if (holds.length === 0 || tried === FOLLOW_UPS_MAX) continue;
      const followUp = asFollowUp(this.#context, write, later) ?? (await this.#asNextStep(write, later));
      if (followUp === null) continue;
      const plan = { write, sent: [write, followUp] };
      const [first, second] = (await this.#tester.refer(plan)).responses;
      if (!first?.isAcknowledged || !(second?.isAcknowledged || mayCancel(...normals))) continue;
      tried += 1;
      for (const action of holds) if (await this.#tester.test({ ...plan, action })) break;
      for (const action of second?.isAcknowledged ? staleEditsOf(...normals) : [])
        await this.#tester.test({ ...plan, action });
    }
  }

  /** `later`, if it changes a row of the write, and is refused before it. Otherwise the two are an ordinary pair, or none. */
  async #asNextStep(write: number, later: number): Promise<number | null> {
    const [effect, laterEffect] = [write, later].map((index) => this.#context.experiments.normalOf(index).effect);
    if (sharedRowsOf(effect ?? [], laterEffect ?? []) === 0) return null;
    return (await this.#isValidBefore(write, later)) ? null : later;
  }

  async #isValidBefore(write: number, candidate: number): Promise<boolean> {
    const { responses, changes } = await this.#tester.referOnce({ write, sent: [candidate] });
    const hasEffect = candidate === write || takesEffect(this.#context.experiments.normalOf(candidate), changes);
    return responses[0]?.isAcknowledged === true && hasEffect;
  }

  /** Races the write with others of its own kind. */
  async withVariants(write: number): Promise<Set<Gap>> {
    const gaps = await raceClients(this.#context, this.#tester, write, (...pair) => this.run(...pair));
    const variants = [...withRecordsSwapped(this.#context, write), ...onOtherRecords(this.#context, write)];
    const reworded = rewritesText(this.#context, write) ? await withOtherTexts(this.#context, write) : null;
    for (const variant of [...variants, reworded])
      if (variant !== null && !(await this.run(write, variant))) gaps.add('one-client');
    for (const variant of withUsersSwapped(this.#context, write)) await this.run(write, variant);
    await this.#raceOtherField(write);
    await this.#raceNearDuplicates(write);
    for (const variant of [...withOtherChoices(this.#context, write), ...withOtherKey(this.#context, write)])
      if ((await this.#departuresOf(write, variant)).length > 0) await this.run(write, variant);
    return gaps;
  }

  async #raceNearDuplicates(write: number): Promise<void> {
    const { experiments } = this.#context;
    const [inTurn] = experiments.like({ write, sent: [write, write] });
    if (!experiments.hasIdentity(write) && !(inTurn && stopsDuplicate(this.#context, inTurn))) return;
    // If two equal ones do damage, these would only show the same again. A second row in a log does not show an overwritten value.
    const equal = experiments
      .from(write)
      .filter((experiment) => isRace(experiment) && experiment.sent[1] === experiment.sent[0]);
    if (equal.flatMap((experiment) => experiments.causesOf(experiment)).some(({ isShared }) => !isShared)) return;
    for await (const variant of nearDuplicatesOf(this.#context, write)) await this.run(write, variant);
  }

  /** Empty if the application ignores what tells the variant from the write. */
  async #departuresOf(write: number, variant: number): Promise<Difference[]> {
    const normal = this.#context.experiments.normalOf(write);
    const { changes } = await this.#tester.referOnce({ write, sent: [variant] });
    return differencesOf(normal.effect, normal.compared(changes));
  }

  /** Takes the first field that the application accepts, and does not ignore. */
  async #raceOtherField(write: number): Promise<void> {
    for (const variant of withOtherFields(this.#context, write)) {
      const edits = (await this.#departuresOf(write, variant)).some(
        ({ op, type }) => op === 'update' && type !== 'missing',
      );
      if (edits && (await this.run(write, variant))) return;
    }
  }

  /** Runs two writes at once, from the state before the first. Returns false unless both are valid in that state. */
  async run(write: number, partner: number): Promise<boolean> {
    if (!(await this.#isValidBefore(write, partner))) return false;
    return this.sessions.run([write, partner], (...pair) => this.#race(...pair));
  }

  async #race(write: number, partner: number): Promise<Experiment[] | null> {
    const { experiments } = this.#context;
    for (const racer of [partner, write]) if (!(await this.#isValidBefore(write, racer))) return null;
    if (!(await this.#tester.referOnce({ write, sent: [partner, write] })).isInForce) return null;
    const held: Experiment[] = [];
    const isSymmetric = experiments.parentOf(write) === experiments.parentOf(partner);
    const orders: [number, number][] = [
      [write, partner],
      [partner, write],
    ];
    for (const [first, second] of orders.slice(0, isSymmetric ? 1 : 2)) {
      const normals = [experiments.normalOf(first), experiments.normalOf(second)] as const;
      const choices = [holdsOf, holdsAtOnceOf, overlapsOf, ...(write === partner ? [] : [reloadHoldsOf])];
      for (const action of choices.flatMap((choose) => choose(...normals))) {
        const plan = { write, sent: [first, second], action };
        const isWrong = await this.#tester.test(plan);
        held.push(...experiments.like(plan).slice(-1));
        if (isWrong && write !== partner) return held;
      }
    }
    return held;
  }
}
