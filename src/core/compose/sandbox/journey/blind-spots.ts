/** Finds what keeps a write's experiments from vouching for it. They may still show a defect. Pure. */
import type { TrackedTable } from '#protocol/store-changes.ts';
import { placeOf, placeUsedBy, tableOf } from '../../resilience/experiments/model/places.ts';
import type { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { callKey, isInsert, isUpdate } from '../../resilience/experiments/model/calls.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { LearnedWrite } from './learned-writes.ts';

type Original = Pick<LearnedWrite, 'ownCalls' | 'changed' | 'transitions'>;
export type Evidence = {
  /** What the request did in the smoke test. */
  original: Original | undefined;
  tables: readonly TrackedTable[];
  /** The keys of the calls that timers and jobs make. They may have fallen into that request. */
  foreign: ReadonlySet<string>;
};

const callText = ({ to, command }: ExperimentCall): string => `${to}: ${command}`;

/** The table may be in a database for which Orrery has no login. */
function untrackedIn({ calls, repeats, setting }: NormalOutcome, { tables }: Evidence): string[] {
  const known = new Set([...tables, ...repeats.flatMap(({ changes }) => changes)].map(placeOf));
  const inserts = calls.filter((call) => isInsert(call) && setting.stores.includes(call.to));
  return inserts.map(placeUsedBy).filter((place) => !known.has(place));
}

/**
 * The steps of the smoke test's request that no repeat has made, as when the application remembers it in memory. A cache is filled
 * only once, and a time of last use is updated only now and then.
 */
function skippedIn(normal: NormalOutcome, { original, foreign }: Evidence): string[] {
  const { ownCalls = [], changed = [], transitions = [] } = original ?? {};
  const isToStore = ({ to }: ExperimentCall): boolean => normal.setting.stores.includes(to);
  // The path of a call may hold a name that differs each time.
  const stepOf = (call: ExperimentCall): string =>
    isToStore(call) ? callText(call) : `${call.to} ${call.command?.split(' ', 1).join()}`;
  const hasEffect = (call: ExperimentCall): boolean =>
    isToStore(call)
      ? changed.includes(placeUsedBy(call)) &&
        (!isUpdate(call) || transitions.some((transition) => transition.startsWith(`${tableOf(call)}.`)))
      : // A PUT may be how the next read fills its cache.
        !call.command?.startsWith('PUT ');
  const repeated = new Set(normal.repeats.flatMap(({ calls }) => calls.map(stepOf)));
  return ownCalls
    .filter((call) => call.write && !foreign.has(callKey(call)) && !normal.mayExpire(call))
    .filter((call) => hasEffect(call) && !repeated.has(stepOf(call)))
    .map(callText);
}

export function blindSpotOf(normal: NormalOutcome, evidence: Evidence): ResilienceMessage | null {
  const spots = {
    'other-code': skippedIn(normal, evidence),
    untracked: untrackedIn(normal, evidence),
  };
  const [cause, names = []] = Object.entries(spots).find(([, found]) => found.length > 0) ?? [];
  return cause ? message(`resilience.write.blind.${cause}`, { names: [...new Set(names)].join(', ') }) : null;
}
