/** The marks in one place, and what has happened to them. Pure. */
import type { RowState } from '#protocol/row-state.ts';
import type { EventOf } from '../recording/events.ts';
import type { Place } from '../recording/reading.ts';

type MarkChanges = Omit<EventOf<'counted'>['marks'][number], keyof Place>;
type Transition = NonNullable<MarkChanges['transitions']>[number];

/** A reading at which writes had disappeared. */
export type Loss = {
  period: number;
  count: number;
  /** How many of the oldest writes were among them, without a gap, and whether the newest was. */
  oldest: number;
  isNewest: boolean;
  /** When the reading before it began. */
  keptMs: number;
};

/** Its maps are by serial number. */
export class Holdings {
  readonly place: Place;
  expires = false;
  isQueue = false;
  /** At the last reading. */
  readonly counts = new Map<number, number>();
  /** The most copies that a write ever had, when it got them, and the last reading with them if some have gone since. */
  readonly peaks = new Map<number, { count: number; atMs: number; keptMs?: number }>();
  /** The last known states of a write's rows, and when they were first read. */
  readonly states = new Map<number, { rows: RowState[]; atMs: number }>();
  readonly transitions: Transition[] = [];
  readonly losses: Loss[] = [];
  changedMs = -Infinity;
  /** When its last reading began. */
  readMs = -Infinity;

  constructor(place: Place) {
    this.place = place;
  }

  add(read: MarkChanges, { startMs, atMs }: Record<'startMs' | 'atMs', number>, period: number): void {
    const { changes, states = [], transitions = [] } = read;
    this.expires ||= read.expires === true;
    this.isQueue ||= read.isQueue === true;
    this.#noteLoss(new Set(changes.flatMap(([serial, count]) => (count === 0 ? serial : []))), period);
    for (const [serial, count] of changes) {
      const peak = this.peaks.get(serial);
      if (count === 0) this.counts.delete(serial);
      else this.counts.set(serial, count);
      if (count > (peak?.count ?? 0)) this.peaks.set(serial, { count, atMs });
      else if (peak !== undefined && count < peak.count) peak.keptMs ??= this.readMs;
    }
    for (const { rows, serials } of states) for (const serial of serials) this.states.set(serial, { rows, atMs });
    this.transitions.push(...transitions);
    if (states.length > 0 || changes.some(([, count]) => count > 0)) this.changedMs = atMs;
    this.readMs = startMs;
  }

  #noteLoss(gone: ReadonlySet<number>, period: number): void {
    if (gone.size === 0) return;
    const held = [...this.counts.keys()].toSorted((a, b) => a - b);
    const survivor = held.findIndex((serial) => !gone.has(serial));
    const oldest = survivor === -1 ? held.length : survivor;
    this.losses.push({ period, count: gone.size, oldest, isNewest: gone.has(held.at(-1) ?? -1), keptMs: this.readMs });
  }
}

/** What has changed in the shards since `whole` was last brought up to date. */
export function changesOfShards(whole: Holdings, shards: readonly Holdings[]): MarkChanges {
  const serials = new Set(shards.flatMap(({ peaks }) => [...peaks.keys()]));
  const states = new Map(shards.flatMap((shard) => [...shard.states]));
  return {
    changes: [...serials]
      .map((serial): [number, number] => [serial, shards.reduce((sum, one) => sum + (one.counts.get(serial) ?? 0), 0)])
      .filter(([serial, count]) => count !== (whole.counts.get(serial) ?? 0)),
    states: [...states].flatMap(([serial, { rows }]) =>
      whole.states.get(serial)?.rows === rows ? [] : { rows, serials: [serial] },
    ),
    transitions: shards.flatMap(({ transitions }) => transitions).filter((one) => !whole.transitions.includes(one)),
    ...(shards.every(({ isQueue }) => isQueue) && { isQueue: true }),
  };
}
