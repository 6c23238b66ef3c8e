/** Finds the experiments behind a finding that a trigger in PostgreSQL can repeat. Pure. */
import { edgeText } from '../resilience/edge.ts';
import type { Experiments } from '../resilience/experiments/judge/experiments.ts';
import { placeOf } from '../resilience/experiments/model/places.ts';
import { isSameSighting, type WriteWeakness } from '../resilience/experiments/model/write-row.ts';
import type { Recorded } from '../resilience/experiments/noise/experiment-index.ts';
import { requestsOf } from '../resilience/experiments/report/conditions.ts';
import { message, type ResilienceMessage } from '../resilience/message.ts';
import type { Action } from '../resilience/recording/experiment-events.ts';
import { triggerAt, type Measure, type Trigger } from './postgres.ts';

export type Subject = {
  /** Learned writes: the one from whose state it starts, and those that are sent. */
  start: number;
  sent: number[];
  /** Set if two clients have sent the same write with different records. */
  isApart: boolean;
  action: Action;
  store: string;
  trigger: Trigger;
  measures: Measure[];
  said: ResilienceMessage;
};

/** In every other experiment the application must lose a response or a process, which no statement can cause. */
const BY_TRIGGER = new Set<Action['type']>(['error', 'cut-before', 'cut-always', 'hold']);

function measuresOf(experiments: Experiments, one: Recorded, { places }: WriteWeakness, store: string): Measure[] {
  const { differences } = experiments.judge(one);
  const wrong = differences
    .filter((difference) => difference.store === store && (places.length === 0 || places.includes(placeOf(difference))))
    .map(({ table, ...rest }) => ({
      table,
      ...(rest.column !== undefined && { column: rest.column, cell: rest.expected ?? rest.seen }),
    }));
  if (one.action?.type === 'hold') return wrong;
  // Without one of the changes that were kept, half a write would look like none.
  const kept = experiments
    .normalOf(one.write)
    .compared(one.changes)
    .filter((change) => change.store === store)
    .flatMap(({ table, op, cells }): Measure[] =>
      op === 'update'
        ? Object.entries(cells).flatMap(([column, cell]) =>
            cell.isTime && !cell.wasNull ? [] : { table, column, cell },
          )
        : [{ table }],
    )
    .find((measure) => !wrong.some(({ table, column }) => table === measure.table && column === measure.column));
  return wrong.length > 0 && kept ? [...wrong, kept] : wrong;
}

/** `weaknesses` are those of one finding, and `stores` run PostgreSQL. Returns why there is no subject, if there is none. */
export function subjectsOf(
  experiments: Experiments,
  weaknesses: readonly WriteWeakness[],
  stores: readonly string[],
): Subject[] | ResilienceMessage {
  const subjects = weaknesses.flatMap((weakness) =>
    experiments.all.flatMap((one): Subject | [] => {
      const { action, write, sent } = one;
      if (!action || !BY_TRIGGER.has(action.type) || action.isRetried || !stores.includes(action.point.to)) return [];
      if (String(requestsOf(experiments, one)) !== String(weakness.requests)) return [];
      if (!experiments.causesOf(one).some((cause) => isSameSighting(cause, weakness))) return [];
      const [store, trigger] = [action.point.to, triggerAt(action, experiments.normalOf(sent[0] ?? write).calls)];
      const measures = measuresOf(experiments, one, weakness, store);
      if (!trigger || (measures.length === 0 && weakness.places.length > 0)) return [];
      const [start = 0, ...learned] = [write, ...sent].map((some) => experiments.parentOf(some));
      const isApart = action.type === 'hold' && sent[0] !== sent[1] && learned[0] === learned[1];
      return { start, sent: learned, isApart, action, store, trigger, measures, said: weakness.said };
    }),
  );
  const distinct = Map.groupBy(subjects, ({ start, sent, isApart, trigger }) =>
    JSON.stringify([start, sent, isApart, trigger]),
  );
  if (distinct.size > 0) return [...distinct.values()].flatMap((same) => same.slice(0, 1));
  const [first] = weaknesses;
  const isRelayed = weaknesses.every(({ when }) => /\.(?:cut-after|refuse|hang)$/.test(when.text));
  return first && isRelayed
    ? message('resilience.script.relay', { edge: edgeText(first.edge) })
    : message('resilience.script.no-trigger');
}
