/** The experiments of a recording, each with its verdict and its causes. Pure. */
import type { RecordedEvent } from '../../recording/events.ts';
import type { Experiment, ExperimentPlan } from '../../recording/experiment-events.ts';
import type { Difference } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import { ExperimentIndex, type Recorded } from '../noise/experiment-index.ts';
import { caseOf } from './allowed.ts';
import { damageOf, type Damage } from './damage.ts';
import { judge } from './judge.ts';
import { afterRetry, needsRetry } from './retry.ts';
import type { Verdict } from './verdict.ts';
import { isShared, lacksSharedCount } from '../noise/log-tables.ts';
import { meetsJob } from '../noise/steps.ts';
import { TRIGGERS, type Cause } from '../model/write-row.ts';
import { scheduledDoubtOf } from './scheduled-jobs.ts';

export type Judgement = Verdict & {
  /** Null unless the outcome is weak. */
  kind: Cause['kind'] | null;
  damage: Damage | null;
  /** What else differs. It may show that a job is still pending. */
  remarks: Difference[];
  /** For a request that has failed, what it has changed nevertheless. */
  kept: Difference[] | undefined;
  needsRetry: boolean;
};

export const retryOf = ({ write, action }: ExperimentPlan): ExperimentPlan => ({
  write,
  sent: [write, write],
  ...(action && { action: { ...action, isRetried: true } }),
});

export class Experiments extends ExperimentIndex {
  /** By write, its experiments from before its late job was known. */
  readonly superseded = new Map<number, Experiments>();
  /** By the write whose state they start from, until there is more to compare with. */
  readonly #judgements = new Map<number, WeakMap<Experiment, Judgement>>();

  override add(event: RecordedEvent): void {
    if (event.type === 'write-relearned' && event.hasLateJob) {
      const earlier = new Experiments(this.setting, this.logs);
      for (const recorded of this.events) earlier.add(recorded);
      this.superseded.set(event.write, earlier);
    }
    super.add(event);
    if (event.type === 'background' || event.type === 'write-relearned') this.#judgements.clear();
    if (event.type === 'experiment' && (this.faultOf(event) === null || !event.action || event.action.isRetried))
      this.#forgetJudgements(event);
  }

  /** A variant's reference concerns only that variant. That of a learned write, or of a read in its place, concerns all of them. */
  #forgetJudgements(reference: Recorded): void {
    const parent = this.parentOf(reference.write);
    const concernsAll = parent === reference.write || this.readsInPlaceOf(parent).includes(reference);
    for (const write of this.#judgements.keys())
      if (concernsAll ? this.parentOf(write) === parent : write === reference.write) this.#judgements.delete(write);
  }

  protected override noteJobTables(experiment: Experiment): boolean {
    const hasNew = super.noteJobTables(experiment);
    if (hasNew) this.#judgements.clear();
    return hasNew;
  }

  judge(experiment: Experiment): Judgement {
    this.noteJobTables(experiment);
    const { write } = experiment;
    const judgement = this.#judgements.get(write)?.get(experiment) ?? this.#judgeAnew(experiment);
    this.#judgements.set(write, (this.#judgements.get(write) ?? new WeakMap()).set(experiment, judgement));
    return judgement;
  }

  #judgeAnew(experiment: Experiment): Judgement {
    const judged = caseOf(this, experiment);
    const plainVerdict = judge(judged);
    const isOpen = needsRetry(judged, plainVerdict);
    const retry = isOpen ? this.like(retryOf(experiment)).findLast(({ isInForce }) => isInForce) : undefined;
    const final = isOpen ? afterRetry(judged, plainVerdict, retry && caseOf(this, retry)) : plainVerdict;
    const lacksWork = final.state === 'weak' && final.differences.some(({ type }) => type === 'missing');
    const doubt = lacksWork && scheduledDoubtOf(judged.normals[0], experiment);
    const verdict: Verdict = doubt ? { ...final, state: 'unclear', doubt } : final;
    const damage = verdict.state === 'weak' ? damageOf(judged, verdict, this.isDeletion(experiment.write)) : null;
    const differences = damage?.differences ?? [];
    const allDifferences = [
      ...verdict.differences,
      ...verdict.reviews.map(({ difference }) => difference),
      ...judged.pending,
    ];
    const remarks = allDifferences.filter((difference) => !differences.includes(difference));
    const kept = judged.comparisons.find(({ isNothing }) => isNothing)?.differences;
    return { ...verdict, kind: damage?.kind ?? null, damage, differences, remarks, kept, needsRetry: isOpen && !retry };
  }

  /** Whether it retries a request whose outcome was weak already. That one has the finding. */
  #followsWeak({ write, sent, action }: Experiment): boolean {
    if (!action?.isRetried) return false;
    const { isRetried: _, ...fault } = action;
    const firsts = [[write], sent].flatMap((writes) => this.like({ write, sent: writes, action: fault }));
    return firsts.some((experiment) => experiment.isInForce && this.judge(experiment).kind);
  }

  /** Empty unless the outcome is weak, or if the fault was not in force. */
  causesOf(experiment: Experiment): Cause[] {
    const { damage, isPossible } = this.judge(experiment);
    if (damage === null || !experiment.isInForce || this.#followsWeak(experiment)) return [];
    const { kind, differences, logs: logged } = damage;
    const trigger = TRIGGERS.find((type) => type === experiment.action?.type) ?? damage.trigger;
    const normal = this.normalOf(experiment.write);
    const isCount = (difference: Difference): boolean => kind !== 'race' && lacksSharedCount(normal, difference);
    const nameOf = (difference: Difference): string =>
      normal.isInQueue(difference) && !isCount(difference) ? difference.store : placeOf(difference);
    const isLogged = (difference: Difference): boolean =>
      isCount(difference) || (difference.op === 'insert' && isShared(this.setting, nameOf(difference)));
    const compared = new Set(normal.effect.map(placeOf));
    const { shared = [], own = [] } = Object.groupBy(differences, (difference) =>
      compared.size > 1 && isLogged(difference) ? 'shared' : 'own',
    );
    const placesIn = (listed: Difference[]): string[] => [...new Set(listed.map(nameOf))].toSorted();
    const isInJob = kind !== 'race' && meetsJob(normal, experiment);
    const cause = { kind, ...(isInJob && { isInJob }), ...(trigger && { trigger }) };
    // A success that no order allows is the damage, also if only a log shows a trace of it.
    if (!logged && (own.length > 0 || shared.length === 0 || !isPossible)) return [{ ...cause, places: placesIn(own) }];
    return (logged ?? placesIn(shared)).map((place) => ({ ...cause, places: [place], isShared: true }));
  }
}
