/** What takes the ✓ from a write whose experiments have all ended right. Pure. */
import { edgeText } from '../../edge.ts';
import { message, type ResilienceMessage } from '../../message.ts';
import type { WriteFault } from '../../recording/experiment-events.ts';
import { isConfirmed } from '../judge/confirmation.ts';
import { differencesOf, isOtherState } from '../model/differences.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import type { Experiments } from '../judge/experiments.ts';
import { listOf } from '../model/names.ts';
import { isWrite } from '../model/calls.ts';
import { amountsMovedAgain } from '../cases/second-transitions.ts';

/** What Orrery could not see of the write, such as tables whose rows differ between its plain repeats, or calls under TLS. */
export function gapsOf(experiments: Experiments, write: number): ResilienceMessage[] {
  const { calls, unsteady, jobTables, setting } = experiments.normalOf(write);
  const written = calls.filter(isWrite);
  const names = {
    uncompared: written.map(placeUsedBy).filter((place) => unsteady.has(place) && !jobTables.has(place)),
    encrypted: written.filter(({ to, command }) => setting.stores.includes(to) && command === null).map(edgeText),
  };
  const gaps = Object.entries(names).map(
    ([gap, gapNames]) => gapNames.length > 0 && message(`resilience.write.${gap}`, { names: listOf(gapNames) }),
  );
  return [experiments.blindSpots.get(write), ...gaps].flatMap((gap) => gap || []);
}

const requestOf = ({ setting }: Experiments, write: number): string => setting.writes[write]?.request ?? '';

/** Only its owner knows whether a service ever sends an error status. */
function ignoredStatusOf(experiments: Experiments, write: number): ResilienceMessage[] {
  const { action } =
    experiments
      .from(write)
      .find((experiment) => experiment.action?.isUnavailable && isConfirmed(experiments, experiment)) ?? {};
  const values = action && { service: action.point.to, command: action.point.command ?? '' };
  return values ? [message('resilience.write.status', { request: requestOf(experiments, write), ...values })] : [];
}

/** A second cancellation must not refund again, but a second run of a report may cost another credit. */
function unguardedTransitionOf(experiments: Experiments, write: number): ResilienceMessage[] {
  const [inTurn] = experiments.like({ write, sent: [write, write] });
  if (!inTurn || experiments.hasIdentity(write) || experiments.isDeletion(write)) return [];
  const columns = listOf(amountsMovedAgain(experiments.normalOf(write), inTurn).map(({ column }) => column));
  const names = `${requestOf(experiments, write)} (${columns})`;
  return columns ? [message('resilience.write.unguarded', { names })] : [];
}

/** Only its sender knows whether a webhook can arrive after a later one. */
function orderedDeliveryOf(experiments: Experiments, write: number): ResilienceMessage[] {
  const isUndoing = experiments.all.some(({ action, sent, responses, changes }) => {
    const [later = 0, earlier] = sent;
    const areDeliveries =
      earlier === write && write < later && sent.every((sentWrite) => experiments.hasIdentity(sentWrite));
    if (action || !areDeliveries || !responses.every(({ isAcknowledged }) => isAcknowledged)) return false;
    const normal = experiments.normalOf(later);
    return differencesOf(normal.effect, normal.compared(changes)).some(
      (difference) => difference.op === 'update' && isOtherState(difference),
    );
  });
  return isUndoing ? [message('resilience.write.ordered', { request: requestOf(experiments, write) })] : [];
}

/** The request's own steps have their verdict, so that a fix of those can be confirmed. */
function untestedJobOf(experiments: Experiments, write: number): ResilienceMessage[] {
  const places = experiments.normalOf(write).repeats.flatMap(({ changes }) => changes.map(placeOf));
  const names = listOf(places.filter((place) => experiments.stoppedQueues.has(place)));
  return names ? [message('resilience.write.stopped-queue', { names })] : [];
}

const ASSUMPTIONS: Partial<Record<WriteFault, typeof ignoredStatusOf>> = {
  cut: ignoredStatusOf,
  twice: unguardedTransitionOf,
  pair: orderedDeliveryOf,
};

/** What is damage only if something can happen that Orrery cannot know. */
export const assumptionsOf = (experiments: Experiments, write: number, fault: WriteFault): ResilienceMessage[] => [
  ...(ASSUMPTIONS[fault]?.(experiments, write) ?? []),
  ...untestedJobOf(experiments, write),
];
