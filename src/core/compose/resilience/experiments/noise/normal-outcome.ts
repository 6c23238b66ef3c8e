/** What a write changes and calls without a fault, learned from its plain repeats. Pure. */
import { destinationFilter } from '../../destination-filter.ts';
import type { EventOf } from '../../recording/events.ts';
import type { Change, ChangedCell, Experiment, ExperimentCall, Point } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, isOtherTime, STAMP, volatileColumns, type Difference } from '../model/differences.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import { Interchangeable } from './interchangeable.ts';
import { withoutIdlePolls } from './idle-polls.ts';
import { cellKey, constantColumnsOf, steadyCellsOf, withoutValue } from './steady-values.ts';
import { isBesideQueue, isCounter, isOwnKey, mayMoveJob } from './queue-keys.ts';
import { countersOf, movedElsewhere, partedColumnsIn } from './repeat-differences.ts';
import type { Sequence } from './sequences.ts';
import { Stamps } from './stamps.ts';
import { replacesRows, transientPlacesOf } from './undone-steps.ts';
import { callKey, isWrite, pointKey } from '../model/calls.ts';
import { FILES } from '#protocol/file-client.ts';

export type Setting = Omit<EventOf<'sandbox'>, 'type'> & Pick<EventOf<'background'>, 'shortLived'>;
/** A write call that every plain repeat has made. */
export type UsualCall = ExperimentCall & Pick<Point, 'nth'>;

/** An experiment's changes without its noise, by how they can be compared. */
export type Classified = {
  /** By their values. */
  changes: Change[];
  /** The cells whose values vary by themselves. They must still be written. */
  varying: Change[];
  /** The keys and sessions that expire. */
  expiring: Change[];
};

/** Numbers each call among those of its name. */
function numbered(calls: readonly ExperimentCall[]): UsualCall[] {
  const counts = new Map<string, number>();
  return calls.map((call) => {
    const nth = counts.get(callKey(call)) ?? 0;
    counts.set(callKey(call), nth + 1);
    return { ...call, nth };
  });
}

/** The tables to which the background adds rows at its own pace, and for which the write has no call of its own. */
const backgroundTablesIn = ({ background }: Setting, calls: readonly ExperimentCall[]): string[] =>
  background.flatMap(({ to, command }) => {
    const table = /^INSERT (.+)/i.exec(command ?? '')?.[1];
    const isOwn = calls.some((call) => isWrite(call) && call.to === to && call.command?.endsWith(` ${table}`));
    return table === undefined || isOwn ? [] : placeOf({ store: to, table });
  });

export class NormalOutcome {
  readonly setting: Setting;
  /** The changes that are compared. */
  readonly effect: Change[];
  /** In the order of the last of the first two repeats, without background calls. */
  readonly calls: UsualCall[];
  /** The tables in which the repeats change different rows. They are not compared. */
  readonly unsteady: Set<string>;
  /** The tables in which it changes only what varies by itself, such as a time of last use. */
  readonly touched: Set<string>;
  /** How long after the response its jobs take. */
  readonly lateMs: number;
  readonly repeats: readonly Experiment[];
  /** Those of them that show what varies by itself. */
  readonly completeRepeats: readonly Experiment[];
  /** Whether it changes a key that expires, but outlives the longest wait. */
  readonly hasExpiring: boolean;
  /** The tables in which one service adds a row that another then deletes. What is left depends on how far that has come. */
  jobTables: ReadonlySet<string> = new Set();
  /** The counter from which it draws the number of a new row. */
  sequence: Sequence | null = null;
  /** The columns of its new rows that a second request moves on, as an upsert does with a counter. */
  readonly counters: Set<string>;
  /** Beside the unsteady tables, the lists in which a job waits in one repeat and has left in the other. */
  readonly #leftOut: Set<string>;
  readonly #volatile: Set<string>;
  /** Within those, the cells on which the repeats agree. */
  readonly #steady: Set<string>;
  /** The columns of new rows that hold no id, although they may equal one. */
  readonly #constant: Set<string>;
  readonly #varyingInExpiring: Set<string>;
  /** The columns that are compared by their outline, where they have one. */
  readonly #outlined: Set<string>;
  /** The columns whose outline varies too, and that are compared path by path. */
  readonly #parted = new Set<string>();
  readonly #interchangeable: Interchangeable;
  readonly #stamps: Stamps;
  readonly #background: Set<string>;
  readonly #polls: Set<string>;
  readonly #queues: Set<string>;
  /** What it keeps beside a queue's keys: data of its own, or what reads show of a key that expires. */
  readonly #besideQueue: Change[];
  /** The keys that it deletes itself, if their store holds a queue. */
  readonly #ownDeletions: Set<string>;
  readonly #isIgnored: ReturnType<typeof destinationFilter>;

  /** `idle` are the experiments that sent nothing, and `inTurn` sent the write twice. Later `repeats` reveal more of what varies, such as a minute. */
  constructor(setting: Setting, repeats: readonly Experiment[], idle: readonly Experiment[], inTurn?: Experiment) {
    [this.setting, this.repeats] = [setting, repeats];
    this.#isIgnored = destinationFilter(setting.ignored);
    const [first, second = first] = repeats;
    const background = [...setting.background, ...idle.flatMap(({ calls }) => calls.filter(isWrite))];
    const jobs = repeats.flatMap(({ calls }) => calls.filter((call) => call.isJob && isWrite(call)));
    const polled = [...background, ...jobs].filter(mayMoveJob).map(({ to }) => to);
    this.#queues = new Set(polled.filter((to) => setting.keyStores.includes(to)));
    this.#background = new Set(
      idle.flatMap(({ changes, expiring = [] }) => [...changes, ...expiring].flatMap(backgroundKeys)),
    );
    this.#constant = constantColumnsOf(second?.changes ?? [], inTurn?.changes ?? []);
    this.#interchangeable = new Interchangeable(repeats.map(({ changes }) => changes));
    this.#outlined = new Set(volatileColumns(repeats.map(({ changes }) => this.#interchangeable.unnamed(changes))));
    for (const column of partedColumnsIn(repeats.slice(0, 2).map(({ changes }) => this.#generalized(changes))))
      this.#parted.add(column);
    const [firstChanges = [], secondChanges = firstChanges] = repeats
      .slice(0, 2)
      .map(({ changes }) => this.#generalized(changes));
    this.#polls = new Set(background.map(callKey));
    const earlier = new Set(numbered(first?.calls ?? []).map(pointKey));
    const calls = numbered(second?.calls ?? []).filter(
      (call) => !isWrite(call) || (!this.isPoll(call) && earlier.has(pointKey(call))),
    );
    // A slow poll can fall into both repeats, so a queue counts only if the write gives it something.
    const fed = new Set([
      ...secondChanges.map(({ store }) => store),
      ...calls.flatMap((call) => (call.write || !call.isJob ? call.to : [])),
    ]);
    this.calls = withoutIdlePolls(calls, this.#queues, repeats.slice(0, 2)).filter(
      ({ to }) => !this.isQueue(to) || fed.has(to),
    );
    const foreign = backgroundTablesIn(setting, this.calls).filter((place) =>
      secondChanges.some((row) => placeOf(row) === place),
    );
    const counts = differencesOf(firstChanges, secondChanges).filter(({ column }) => column === undefined);
    const moved = [...counts, ...movedElsewhere(firstChanges, secondChanges)];
    this.unsteady = new Set([...moved.filter(({ store }) => !this.isQueue(store)).map(placeOf), ...foreign]);
    this.#leftOut = new Set([...counts.map(placeOf), ...foreign]);
    this.completeRepeats = repeats.filter((repeat, index) => index < 2 || this.#isComplete(repeat));
    const all = [
      firstChanges,
      secondChanges,
      ...this.completeRepeats.slice(2).map(({ changes }) => this.#generalized(changes)),
    ];
    const later = all.slice(2).flatMap((changes) => differencesOf(firstChanges, changes).filter(showsVariation));
    this.#steady = steadyCellsOf(all);
    this.#varyingInExpiring = new Set(volatileColumns(this.completeRepeats.map(({ expiring = [] }) => expiring)));
    this.#volatile = new Set([
      ...volatileColumns([firstChanges, secondChanges]),
      ...later.map((cell) => columnOf(cell, cell.column ?? '')),
    ]);
    this.#stamps = new Stamps(setting, [firstChanges, secondChanges], this.#volatile, this.calls);
    for (const column of this.#volatile) if (this.#stamps.has(column)) this.#volatile.delete(column);
    const isOwn = (row: Change): boolean => isOwnKey(row, this.calls.filter(isWrite));
    const deleted = [...secondChanges, ...(second?.expiring ?? [])].filter(({ op }) => op === 'delete');
    this.#ownDeletions = new Set(deleted.filter(isOwn).map(placeOf));
    const classified = this.classify({ changes: second?.changes ?? [], varying: [], expiring: second?.expiring ?? [] });
    [this.effect, this.hasExpiring] = [
      classified.changes,
      classified.expiring.some(({ store }) => setting.keyStores.includes(store)),
    ];
    this.#besideQueue = this.effect.filter((row) => this.isQueue(row.store) && (second?.shown || isOwn(row)));
    this.counters = countersOf(this.effect, inTurn ? this.compared(inTurn.changes) : this.effect);
    const places = new Set(this.effect.map(placeOf));
    const holdsOutcome = (change: Change): boolean =>
      places.has(placeOf(change)) || (replacesRows(this.calls, change) && !this.#isShortLived(change));
    this.touched = new Set(secondChanges.flatMap((change) => (holdsOutcome(change) ? [] : change.table)));
    this.lateMs = Math.max(first?.lateMs ?? 0, second?.lateMs ?? 0);
  }

  /** The plain repeat with which other outcomes are compared. */
  get model(): Experiment | undefined {
    return this.repeats.slice(0, 2).at(-1);
  }

  /** Whether the idle project makes this call too. */
  isPoll(call: ExperimentCall): boolean {
    return this.#polls.has(callKey(call));
  }

  /** Whether it is a write to an unreadable service that no plain repeat has made. */
  isUnusualWrite(call: ExperimentCall): boolean {
    const isAlike = ({ to, command }: ExperimentCall): boolean => to === call.to && command === call.command;
    return this.#isCounted(call, -1) && !this.isPoll(call) && !this.repeats.some(({ calls }) => calls.some(isAlike));
  }

  /** Whether the store holds keys that workers poll. Their bookkeeping differs whenever a job is retried. */
  isQueue(store: string): boolean {
    return this.#queues.has(store);
  }

  isInQueue(row: Pick<Change, 'store' | 'table'>): boolean {
    return this.isQueue(row.store) && !this.#besideQueue.some((change) => placeOf(change) === placeOf(row));
  }

  /** Whether the request writes to a queue's store, in which it also keeps data of its own. */
  mayWriteBesideQueue({ to, isJob }: ExperimentCall): boolean {
    return !isJob && this.#besideQueue.some(({ store }) => store === to);
  }

  /** Whether the call goes to a key store, or to a table of sessions or of a cache. */
  mayExpire(call: ExperimentCall): boolean {
    return this.setting.keyStores.includes(call.to) || this.setting.shortLived?.includes(placeUsedBy(call)) === true;
  }

  /**
   * Whether the service is neither a store that is read, nor passes the write on to one. A webhook passes nothing on if it comes
   * before the call at `index`, or goes back to a caller after the response.
   */
  isUnreadable(service: string, index = -1): boolean {
    const { stores } = this.setting;
    const callsBack = ({ isJob, to }: UsualCall): boolean =>
      isJob === true && this.calls.some((call) => call.from === to && call.to === service);
    const passesOn = (call: UsualCall, at: number): boolean =>
      isWrite(call) && call.to !== FILES && ((at > index && !callsBack(call)) || stores.includes(call.to));
    return !stores.includes(service) && !this.calls.some((call, at) => call.from === service && passesOn(call, at));
  }

  /** The writes to unreadable services. They are compared by how often they are served. */
  get counted(): UsualCall[] {
    return this.calls.filter((call, index) => this.#isCounted(call, index));
  }

  #isCounted({ write, to: store, command }: ExperimentCall, index: number): boolean {
    const name = command ?? '';
    const isIgnored = this.#isIgnored(`${store}: ${name}`, { store, name, kind: 'table' });
    return write !== undefined && this.isUnreadable(store, index) && !isIgnored;
  }

  /** The tables that are compared although it may take its steps in them back. */
  get transient(): string[] {
    return transientPlacesOf(this.calls).flatMap((place) =>
      this.#isLeftOut(place) || this.#isShortLived(place) ? [] : placeOf(place),
    );
  }

  /** A repeat that fails, or lacks its job, may still suffer from an earlier fault. Its values do not show what varies by itself. */
  #isComplete(repeat: Experiment): boolean {
    return (
      repeat.responses.every(({ isAcknowledged }) => isAcknowledged) &&
      unservedIn(this, repeat).every((call) => this.mayExpire(call))
    );
  }

  #isLeftOut({ store, table }: Pick<Change, 'store' | 'table'>): boolean {
    const place = placeOf({ store, table });
    return this.#leftOut.has(place) || this.#isIgnored(place, { store, name: table, kind: 'table' });
  }

  #generalized(changes: readonly Change[]): Change[] {
    return this.#interchangeable.unnamed(changes).map((change) => this.#outlineOf(change));
  }

  /** Replaces each JSON value that varies with its outline, or with its parts. */
  #outlineOf(change: Change): Change {
    if (Object.values(change.cells).every(({ outline, parts }) => !outline && !parts)) return change;
    const cells = Object.entries(change.cells).flatMap(([name, cell]): [string, ChangedCell][] => {
      if (cell.parts && this.#parted.has(columnOf(change, name)))
        return Object.entries(cell.parts).map(([path, part]) => [`${name}.${path}`, part]);
      const outline = this.#outlined.has(columnOf(change, name)) ? cell.outline : undefined;
      return outline === 'same' ? [] : [[name, { ...cell, ...outline }]];
    });
    return { ...change, cells: Object.fromEntries(cells) };
  }

  #isShortLived(table: Pick<Change, 'store' | 'table'>): boolean {
    return this.setting.shortLived?.includes(placeOf(table)) === true;
  }

  /** The changes that are compared by their values. */
  compared(changes: readonly Change[], volatile?: ReadonlySet<string>): Change[] {
    return this.classify({ changes: [...changes], varying: [], expiring: [] }, volatile).changes;
  }

  /** Takes out the noise, and moves on what cannot be compared by its value. `volatile` are further columns that vary. */
  classify({ changes, varying, expiring }: Classified, volatile: ReadonlySet<string> = new Set()): Classified {
    const result: Classified = {
      changes: [],
      varying: [...varying],
      expiring: expiring.flatMap((key) => this.#asExpiring(key)),
    };
    for (const named of this.#interchangeable.unnamed(changes)) {
      const row = this.#withoutNoise(named);
      if (row === null) continue;
      const cells = this.#isShortLived(row) ? null : this.#comparedCellsOf(row, volatile);
      if (cells && (row.op !== 'update' || Object.keys(cells).length > 0)) result.changes.push({ ...row, cells });
      const isCompared = (name: string): boolean =>
        cells !== null &&
        (name in cells || Object.keys(row.cells[name]?.parts ?? {}).some((path) => `${name}.${path}` in cells));
      const rest = mapCells(row, (name, cell) =>
        isCompared(name) ? null : cells && this.#steady.has(cellKey(row, name, cell)) ? cell : withoutValue(cell),
      );
      if (cells === null) result.expiring.push(rest);
      else if (Object.keys(rest.cells).length > 0 && !this.#isQueued(row)) result.varying.push(rest);
    }
    return result;
  }

  /** Null for a change that the idle project makes too, that a worker makes at its own pace, or whose table is left out. */
  #withoutNoise(row: Change): Change | null {
    // A worker may take what an earlier write has left in its queue.
    const isTaken = row.op === 'delete' && this.isQueue(row.store) && !this.#ownDeletions.has(placeOf(row));
    if (this.#isLeftOut(row) || isTaken || (row.op !== 'update' && this.#background.has(backgroundKey(row))))
      return null;
    if (this.#background.size === 0) return row;
    const withoutBackground = mapCells(row, (name, cell) =>
      this.#background.has(backgroundKey(row, name)) ? null : cell,
    );
    return row.op === 'update' && Object.keys(withoutBackground.cells).length === 0 ? null : withoutBackground;
  }

  #comparedCellsOf(row: Change, volatile: ReadonlySet<string>): Change['cells'] {
    const isCount = row.op === 'insert' && this.setting.keyStores.includes(row.store) && isCounter(row, this.calls);
    return mapCells(this.#outlineOf(row), (name, cell) => {
      const column = columnOf(row, name);
      if (volatile.has(column)) return null;
      if (row.op === 'update' && this.#steady.has(cellKey(row, name, cell))) return cell;
      if (this.#volatile.has(column)) return null;
      const holdsNoId = isCount || (row.op === 'insert' && this.#constant.has(column));
      return this.#stamps.compared(column, holdsNoId ? unmasked(cell) : cell);
    }).cells;
  }

  #isQueued(row: Change): boolean {
    return (
      this.jobTables.has(placeOf(row)) || (this.isQueue(row.store) && !isBesideQueue(row, this.calls.filter(isWrite)))
    );
  }

  #asExpiring(key: Change): Change[] {
    const row = this.#isQueued(key) ? null : this.#withoutNoise(key);
    const varies = (name: string, { isTime }: ChangedCell): boolean =>
      isTime ?? this.#varyingInExpiring.has(columnOf(key, name));
    return row ? [mapCells(row, (name, cell) => (varies(name, cell) ? withoutValue(cell) : cell))] : [];
  }
}

/** The usual write calls that the experiment has not had served. */
export function unservedIn({ calls }: NormalOutcome, experiment: Experiment): UsualCall[] {
  const served = Map.groupBy(
    experiment.calls.filter(({ isUnserved }) => !isUnserved),
    callKey,
  );
  return calls.filter((call) => isWrite(call) && (served.get(callKey(call))?.length ?? 0) <= call.nth);
}

/** `map` returns null to drop a cell. */
function mapCells(row: Change, map: (name: string, cell: ChangedCell) => ChangedCell | null): Change {
  const cells: Change['cells'] = {};
  for (const [name, cell] of Object.entries(row.cells)) {
    const mapped = map(name, cell);
    if (mapped !== null) cells[name] = mapped;
  }
  return { ...row, cells };
}

function unmasked(cell: ChangedCell): ChangedCell {
  if (cell.masked === undefined || cell.masked === STAMP) return cell;
  const { masked: _, ...rest } = cell;
  return rest;
}

const backgroundKey = (change: Change, column?: string): string =>
  column === undefined ? `${change.op} ${placeOf(change)}` : `${columnOf(change, column)} ${change.key}`;
const backgroundKeys = (change: Change): string[] =>
  change.op === 'update'
    ? Object.keys(change.cells).map((column) => backgroundKey(change, column))
    : [backgroundKey(change)];

/** A number that differs in a later repeat is evidence against that repeat, and stays compared, unless it is a time. */
const showsVariation = (difference: Difference): boolean =>
  isOtherTime(difference) ||
  (difference.type === 'value' && difference.column !== undefined && difference.seen?.by === undefined);
