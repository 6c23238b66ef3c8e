/** What an experiment needed beyond its write and its fault. A retest shows a fix only if it has had the same. Pure. */
import type { Experiment, Setup } from '../../recording/experiment-events.ts';
import { placeOf } from '../model/places.ts';
import type { Experiments } from '../judge/experiments.ts';
import { decisiveReadsOf } from '../cases/failed-reads.ts';
import { isRace } from '../model/plans.ts';
import type { Conditions, Coverage } from '../model/write-row.ts';

export const requestsOf = (experiments: Experiments, { sent }: Pick<Experiment, 'sent'>): string[] => [
  ...new Set(sent.map((write) => experiments.setting.writes[experiments.parentOf(write)]?.request ?? '')),
];

const setupOf = (experiments: Experiments, experiment: Experiment): Setup | undefined =>
  isRace(experiment) ? experiment.sent.flatMap((write) => experiments.setupOf(write) ?? [])[0] : undefined;

export function conditionsOf(experiments: Experiments, experiment: Experiment): Conditions {
  const setup = setupOf(experiments, experiment);
  const read = experiment.action?.isRead && !isRace(experiment) && experiment.action.point.command;
  const statement = experiment.action?.type === 'error' && experiment.action.point.command;
  const { shown, differences } = experiments.judge(experiment);
  const shownBy = experiment.action?.hasReads && [...new Set((shown ?? differences).map(placeOf))];
  return {
    requests: requestsOf(experiments, experiment),
    ...(setup && { setup }),
    ...(read && { read }),
    ...(statement && { statement }),
    ...(shownBy && { shownBy }),
  };
}

/** `checkRuns` are the experiments of one check. A race counts even if its hold was unmet, because a correct service may make the second request wait. */
export function coverageOf(experiments: Experiments, write: number, checkRuns: readonly Experiment[]): Coverage {
  const raced = checkRuns.filter(isRace).map((experiment) => conditionsOf(experiments, experiment));
  const races = [
    ...new Map(
      raced.map((conditions) => [String([conditions.requests.toSorted(), conditions.setup]), conditions]),
    ).values(),
  ];
  const cut = checkRuns.flatMap(
    (experiment) => (experiment.isInForce && conditionsOf(experiments, experiment).read) || [],
  );
  const reads = cut.length > 0 ? decisiveReadsOf(experiments.normalOf(write)) : [];
  const uncut = [...new Set(reads.flatMap(({ command }) => command ?? []))].filter((read) => !cut.includes(read));
  const statementsWhere = (isInForce: boolean): string[] =>
    checkRuns.flatMap(
      (experiment) => (experiment.isInForce === isInForce && conditionsOf(experiments, experiment).statement) || [],
    );
  const unfailed = [...new Set(statementsWhere(false))].filter(
    (statement) => !statementsWhere(true).includes(statement),
  );
  return {
    ...(races.length > 0 && { races }),
    ...(uncut.length > 0 && { uncut }),
    ...(unfailed.length > 0 && { unfailed }),
  };
}
