/** What the experiments have shown beside their verdicts, for the report's notes. Pure. */
import { requestsOf } from './conditions.ts';
import { placeOf } from '../model/places.ts';
import type { Experiments } from '../judge/experiments.ts';
import { isShared } from '../noise/log-tables.ts';
import { RESPONSE_TIMEOUT_MS } from '../model/times.ts';
import { distinct, listOf } from '../model/names.ts';
import { message, timed, type ResilienceMessage } from '../../message.ts';

/** The requests that got no response at all after a cut, although their service kept running. */
export const strandedByCuts = (experiments: Experiments): string[] =>
  distinct(
    experiments.all
      .filter(
        (experiment) =>
          experiments.faultOf(experiment) === 'cut' &&
          !experiment.hasCrashed &&
          experiment.responses[0]?.status === null,
      )
      .filter(({ startMs, endMs, waitedMs }) => endMs - waitedMs - startMs >= RESPONSE_TIMEOUT_MS)
      .flatMap((experiment) => requestsOf(experiments, experiment)),
  );

/** The edits that only add a row to a shared log, as one does whose record already has its values. */
export const idleEditsOf = (experiments: Experiments): string[] =>
  experiments.setting.writes.flatMap(({ request }, write) => {
    const { effect, counted } = experiments.normalOf(write);
    const onlyLogs = effect.every((row) => row.op === 'insert' && isShared(experiments.setting, placeOf(row)));
    return /^(?:PUT|PATCH) /.test(request) && effect.length > 0 && counted.length === 0 && onlyLogs ? request : [];
  });

/** The databases that have failed none of the statements that they were to fail. */
export function infallibleStoresOf(experiments: Experiments): string[] {
  const errors = experiments.all.filter(({ action }) => action?.type === 'error');
  const byStore = Map.groupBy(errors, ({ action }) => action?.point.to ?? '');
  return [...byStore].flatMap(([store, storeRuns]) => (storeRuns.some(({ isInForce }) => isInForce) ? [] : store));
}

export function runNotesOf(experiments: Experiments): ResilienceMessage[] {
  const request = strandedByCuts(experiments).join(', ');
  const lists = {
    'idle-edit': idleEditsOf(experiments).join(', '),
    infallible: listOf(infallibleStoresOf(experiments)),
  };
  return [
    ...(request ? [timed('resilience.write.stranded', RESPONSE_TIMEOUT_MS, { request })] : []),
    ...Object.entries(lists).flatMap(([name, names]) => (names ? message(`resilience.write.${name}`, { names }) : [])),
  ];
}
