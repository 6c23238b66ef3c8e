/** The races whose data is right, but whose responses are those of neither order. Pure. */
import type { LogLine } from '../../logs/circumstances.ts';
import { message, type ResilienceMessage } from '../../message.ts';
import type { Experiment } from '../../recording/experiment-events.ts';
import type { Experiments } from '../judge/experiments.ts';
import { listOf } from '../model/names.ts';
import { isFollowUp, isRace } from '../model/plans.ts';
import { requestsOf } from './conditions.ts';
import { statementOrderOf } from './statement-order.ts';
import { logOf, whenOf } from './weaknesses.ts';

const isServerError = (response?: Experiment['responses'][number]): boolean => (response?.status ?? 0) >= 500;
const successesIn = ({ responses }: Experiment): number =>
  responses.filter(({ isAcknowledged }) => isAcknowledged).length;

/** A unique index that catches a race gives such an error. */
function serverErrorIn(experiments: Experiments, race: Experiment): ResilienceMessage | undefined {
  const failed = race.sent.filter((_, index) => isServerError(race.responses[index]));
  if (failed.length === 0 || experiments.referencesOf(race).some(({ responses }) => responses.some(isServerError)))
    return undefined;
  const status = listOf(race.responses.filter(isServerError).map((response) => String(response.status)));
  return message('resilience.write.review.server-error', {
    names: listOf(requestsOf(experiments, { sent: failed })),
    status,
  });
}

/** Two deletions may both succeed, because each has achieved what it asked for. */
function secondSuccessIn(experiments: Experiments, race: Experiment): ResilienceMessage | undefined {
  const inTurn = experiments.referencesOf(race).filter(({ sent }) => sent.length > 1);
  const hasMore = inTurn.length > 0 && inTurn.every((reference) => successesIn(reference) < successesIn(race));
  return hasMore && !isFollowUp(race) && !experiments.areDeletions(race)
    ? message('resilience.write.review.both')
    : undefined;
}

/** For each reason, the first of a check's races with it. */
export function raceReviewsOf(
  experiments: Experiments,
  checkRuns: readonly Experiment[],
  runMs: number,
): { said: ResilienceMessage[]; log: LogLine[] } {
  const races = checkRuns.filter((race) => isRace(race) && race.isInForce && experiments.judge(race).kind === null);
  const reviews = [serverErrorIn, secondSuccessIn].flatMap((reasonIn) =>
    races.flatMap((race) => [reasonIn(experiments, race) ?? []].flat().map((reason) => ({ race, reason }))).slice(0, 1),
  );
  return {
    said: reviews.flatMap(({ race, reason }) => [reason, whenOf(experiments, race), ...statementOrderOf(race)]),
    log: reviews.flatMap(({ race }) => logOf(experiments, race, runMs)),
  };
}
