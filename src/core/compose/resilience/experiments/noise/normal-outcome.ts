/** What a write changes and calls without a fault, learned from its plain repeats. Pure. */
import { destinationFilter } from '../../destination-filter.ts';
import type { EventOf } from '../../recording/events.ts';
import type { Change, ChangedCell, Experiment, ExperimentCall, Point } from '../../recording/experiment-events.ts';
import { columnOf, differencesOf, volatileColumns, type Difference } from '../model/differences.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import { Interchangeable } from './interchangeable.ts';
import { isOwnKey, mayMoveJob } from './queue-keys.ts';
import type { Sequence } from './sequences.ts';
import { Stamps } from './stamps.ts';
import { replacesRows, transientPlacesOf } from './undone-steps.ts';
import { callKey, isWrite, pointKey } from '../model/calls.ts';
import { FILES } from '#protocol/file-client.ts';

export type Setting = Omit<EventOf<'sandbox'>, 'type'> & Pick<EventOf<'background'>, 'shortLived'>;
/** A write call that every plain repeat has made. */
export type UsualCall = ExperimentCall & Pick<Point, 'nth'>;

/** Numbers each call among those of its name. */
function numbered(calls: readonly ExperimentCall[]): UsualCall[] {
  const counts = new Map<string, number>();
  return calls.map((call) => {
    const nth = counts.get(callKey(call)) ?? 0;
    counts.set(callKey(call), nth + 1);
    return { ...call, nth };
  });
}

/** Sidekiq acknowledges nothing: it pops the next job right after its work. What follows is its heartbeat. */
function popsNextJob({ calls }: Experiment, worker: string, queues: ReadonlySet<string>): boolean {
  const own = calls.filter((call) => call.from === worker && call.isJob && isWrite(call));
  return own[own.findLastIndex(({ to }) => !queues.has(to)) + 1]?.command === 'BRPOP';
}

/** A worker's job is over once it has acknowledged it, and blocks for the next. Later calls only depend on how long it was watched. */
function withoutIdlePolls(
  calls: readonly UsualCall[],
  queues: ReadonlySet<string>,
  repeats: readonly Experiment[],
): UsualCall[] {
  const workers = Map.groupBy(
    calls.filter(({ isJob }) => isJob),
    ({ from }) => from,
  );
  const idle = [...workers].flatMap(([worker, own]) => {
    const work = own.findLastIndex((call) => isWrite(call) && !queues.has(call.to));
    if (work >= 0 && repeats.every((one) => popsNextJob(one, worker, queues))) return own.slice(work + 1);
    const acknowledgement = own.findIndex((call, index) => index > work && isWrite(call) && !call.isBlocking);
    const wait = own.findIndex((call, index) => index > Math.max(work, acknowledgement) && call.isBlocking);
    // One that runs several jobs at once is blocked already, and polls again only after its timeout.
    const before = own.slice(0, work);
    const polls = new Set(
      acknowledgement >= 0 && before.some(({ isBlocking }) => isBlocking) ? before.map(callKey) : [],
    );
    const isIdle = (call: UsualCall, index: number): boolean =>
      index > wait || (index > acknowledgement && polls.has(callKey(call)));
    return work < 0 || wait < 0 ? [] : own.filter(isIdle);
  });
  return calls.filter((call) => !idle.includes(call));
}

/** The tables to which the background adds rows at its own pace, and for which the write has no call of its own. */
const backgroundTablesIn = ({ background }: Setting, calls: readonly ExperimentCall[]): string[] =>
  background.flatMap(({ to, command }) => {
    const table = /^INSERT (.+)/i.exec(command ?? '')?.[1];
    const isOwn = calls.some((call) => isWrite(call) && call.to === to && call.command?.endsWith(` ${table}`));
    return table === undefined || isOwn ? [] : placeOf({ store: to, table });
  });

/** The JSON columns that differ between two repeats, and have the same paths in both. A random key would be new each time. */
function partedColumnsIn(repeats: readonly Change[][]): string[] {
  const pathsIn = (changes: readonly Change[], column: string): string =>
    changes
      .flatMap((row) => Object.entries(row.cells).filter(([name]) => columnOf(row, name) === column))
      .flatMap(([, { parts = {} }]) => Object.keys(parts))
      .toSorted()
      .join();
  const [first = [], second = []] = repeats;
  return volatileColumns(repeats).filter((column) => {
    const paths = pathsIn(first, column);
    return paths !== '' && paths === pathsIn(second, column);
  });
}

/** The rows of `two` with a number that has moved as in `one`, but in another row, such as a random shard of a counter. */
function movedElsewhere(one: readonly Change[], two: readonly Change[]): Change[] {
  const movesOf = (row: Change): string[] =>
    Object.entries(row.cells).flatMap(([name, { by }]) =>
      row.op === 'update' && by ? `${columnOf(row, name)} ${by}` : [],
    );
  const [moves, varying] = [new Set(one.flatMap(movesOf)), volatileColumns([one, two])];
  return two.filter((row) =>
    movesOf(row).some((move) => moves.has(move) && varying.includes(move.replace(/ \S+$/, ''))),
  );
}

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
  /** The tables in which one service adds a row that another then deletes. What is left depends on how far that has come. */
  jobTables: ReadonlySet<string> = new Set();
  /** The counter from which it draws the number of a new row. */
  sequence: Sequence | null = null;
  /** The columns of its new rows that a second request moves on, as an upsert does with a counter. */
  readonly counters: Set<string>;
  /** Beside the unsteady tables, the lists in which a job waits in one repeat and has left in the other. */
  readonly #leftOut: Set<string>;
  readonly #volatile: Set<string>;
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
    this.#background = new Set(idle.flatMap(({ changes }) => changes.flatMap(backgroundKeys)));
    this.#interchangeable = new Interchangeable(repeats.map(({ changes }) => changes));
    this.#outlined = new Set(volatileColumns(repeats.map(({ changes }) => this.#interchangeable.unnamed(changes))));
    for (const column of partedColumnsIn(repeats.slice(0, 2).map(({ changes }) => this.#generalized(changes))))
      this.#parted.add(column);
    const [one = [], two = one] = repeats.slice(0, 2).map(({ changes }) => this.#generalized(changes));
    this.#polls = new Set(background.map(callKey));
    const earlier = new Set(numbered(first?.calls ?? []).map(pointKey));
    const calls = numbered(second?.calls ?? []).filter(
      (call) => !isWrite(call) || (!this.isPoll(call) && earlier.has(pointKey(call))),
    );
    // A slow poll can fall into both repeats, so a queue counts only if the write gives it something.
    const fed = new Set([
      ...two.map(({ store }) => store),
      ...calls.flatMap((one) => (one.write || !one.isJob ? one.to : [])),
    ]);
    this.calls = withoutIdlePolls(calls, this.#queues, repeats.slice(0, 2)).filter(
      ({ to }) => !this.isQueue(to) || fed.has(to),
    );
    const foreign = backgroundTablesIn(setting, this.calls).filter((place) =>
      two.some((row) => placeOf(row) === place),
    );
    const counts = differencesOf(one, two).filter(({ column }) => column === undefined);
    const moved = [...counts, ...movedElsewhere(one, two)];
    this.unsteady = new Set([...moved.filter(({ store }) => !this.isQueue(store)).map(placeOf), ...foreign]);
    this.#leftOut = new Set([...counts.map(placeOf), ...foreign, ...(setting.shortLived ?? [])]);
    // A number that differs in a later repeat is evidence against that repeat, and stays compared.
    const later = repeats
      .slice(2)
      .filter((repeat) => this.#isComplete(repeat))
      .flatMap(({ changes }) => differencesOf(one, this.#generalized(changes)).filter(isOtherText));
    this.#volatile = new Set([
      ...volatileColumns([one, two]),
      ...later.map((cell) => columnOf(cell, cell.column ?? '')),
    ]);
    this.#stamps = new Stamps(setting, [one, two], this.#volatile, this.calls);
    for (const column of this.#volatile) if (this.#stamps.has(column)) this.#volatile.delete(column);
    const isOwn = (row: Change): boolean => isOwnKey(row, this.calls.filter(isWrite));
    this.#ownDeletions = new Set(two.filter((row) => row.op === 'delete' && isOwn(row)).map(placeOf));
    this.effect = this.compared(two);
    this.#besideQueue = this.effect.filter((row) => this.isQueue(row.store) && (second?.shown || isOwn(row)));
    const doubled = differencesOf(this.effect, this.compared(inTurn?.changes ?? two));
    const grown = new Set(doubled.filter(({ column }) => column === undefined).map(placeOf));
    this.counters = new Set(
      doubled.flatMap((cell) =>
        cell.op === 'insert' && cell.column && !cell.seen?.isLabel && !grown.has(placeOf(cell))
          ? columnOf(cell, cell.column)
          : [],
      ),
    );
    const places = new Set(this.effect.map(placeOf));
    const holdsOutcome = (change: Change): boolean =>
      places.has(placeOf(change)) ||
      (replacesRows(this.calls, change) && !setting.shortLived?.includes(placeOf(change)));
    this.touched = new Set(two.flatMap((change) => (holdsOutcome(change) ? [] : change.table)));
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
    return this.isQueue(row.store) && !this.#besideQueue.some((one) => placeOf(one) === placeOf(row));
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
    return transientPlacesOf(this.calls).flatMap((place) => (this.#isLeftOut(place) ? [] : placeOf(place)));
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
    return this.#interchangeable.unnamed(changes).map((change) => {
      if (Object.values(change.cells).every(({ outline, parts }) => !outline && !parts)) return change;
      const cells = Object.entries(change.cells).flatMap(([name, cell]): [string, ChangedCell][] => {
        if (cell.parts && this.#parted.has(columnOf(change, name)))
          return Object.entries(cell.parts).map(([path, part]) => [`${name}.${path}`, part]);
        const outline = this.#outlined.has(columnOf(change, name)) ? cell.outline : undefined;
        return outline === 'same' ? [] : [[name, { ...cell, ...outline }]];
      });
      return { ...change, cells: Object.fromEntries(cells) };
    });
  }

  /** Leaves out the background, and what varies by itself. */
  compared(changes: readonly Change[], volatile: ReadonlySet<string> = new Set()): Change[] {
    return this.#generalized(changes).flatMap((change) => {
      const { store, op } = change;
      // A worker may take what an earlier write has left in its queue.
      const isTaken = op === 'delete' && this.isQueue(store) && !this.#ownDeletions.has(placeOf(change));
      if (this.#isLeftOut(change) || isTaken) return [];
      if (op !== 'update' && this.#background.has(backgroundKey(change))) return [];
      const left = Object.entries(change.cells).flatMap(([name, cell]): [string, ChangedCell][] => {
        const column = columnOf(change, name);
        if (this.#volatile.has(column) || volatile.has(column)) return [];
        const stamped = !this.#background.has(backgroundKey(change, name)) && this.#stamps.compared(column, cell);
        return stamped ? [[name, stamped]] : [];
      });
      return op === 'update' && left.length === 0 ? [] : { ...change, cells: Object.fromEntries(left) };
    });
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

const backgroundKey = (change: Change, column?: string): string =>
  column === undefined ? `${change.op} ${placeOf(change)}` : `${columnOf(change, column)} ${change.key}`;
const backgroundKeys = (change: Change): string[] =>
  change.op === 'update'
    ? Object.keys(change.cells).map((column) => backgroundKey(change, column))
    : [backgroundKey(change)];

const isOtherText = (difference: Difference): boolean =>
  difference.type === 'value' && difference.column !== undefined && difference.seen?.by === undefined;
