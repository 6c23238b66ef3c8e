/** The data of a simulated project, the user's writes to it, and the readings that an audit takes. */
import { fieldOfChecksum } from '#protocol/number-fields.ts';
import { fieldOfState, STATES } from '#protocol/row-state.ts';
import { Footprint } from '../../workload/footprint.ts';
import type { Action } from '../runner/run.ts';
import { CountRecorder } from '../recording/count-recorder.ts';
import { numberKey, placeKey, type Place, type Reading } from '../recording/reading.ts';
import type { Task } from './clock.testing.ts';
import type { Addition, AuditModel, QueueConsumer, Step } from './model.testing.ts';
import type { Cause, Message, Reply } from './network.testing.ts';
import type { Process } from './process.testing.ts';
import type { World } from './world.testing.ts';

/** A job that a worker has taken is given to another after this time. */
const LOCK_MS = 5_000;
/** How long a job computes before its first call. */
const JOB_MS = 300;
/** The jobs of a batch begin this far apart. */
const TAKE_MS = 5;

/** `cause` is the request that wrote it. A job is not handed out before `lockedUntilMs`. */
type Row = { cause: Cause; atMs: number; lockedUntilMs: number; state: string | undefined; isAnonymous: boolean };

const serialsOf = (rows: readonly Row[]): number[] =>
  rows.flatMap(({ cause, isAnonymous }) => (isAnonymous ? [] : cause.id));

export class Stores {
  /** The indexes of the write requests that are not being sent. */
  readonly paused = new Set<number>();
  readonly #world: World;
  readonly #model: AuditModel | undefined;
  readonly #tables = new Map<string, { place: Place; rows: Row[] }>();
  /** The writes of open transactions, by the caller's port. */
  readonly #uncommitted = new Map<number, Message>();
  readonly #expiring = new Set<Row[]>();
  readonly #recorder = new CountRecorder();
  readonly #columns = new Map<string, { place: Place; field: string; values: Map<string, number> }>();
  readonly #footprint: Footprint;
  /** For each prepared copy, whether it was sent. The numbers are negative, because they stand for no mark. */
  readonly #wasSent = new Map<number, boolean>();
  readonly #stock: number[] = [];
  readonly #taken = new WeakSet<Cause>();
  #inFlight = 0;

  constructor(world: World, model: AuditModel | undefined, writers: readonly number[]) {
    [this.#world, this.#model] = [world, model];
    const { steps } = model ?? {};
    this.#footprint = new Footprint(steps && [numberKey({ store: steps.to, name: steps.table, field: steps.field })]);
    if (model === undefined) return;
    const requests = writers.map((own) => ({
      own,
      isMarked: model.isMarked,
      ...(steps && { hasSteps: true as const }),
    }));
    const { ignored = [], arrivalMs } = model;
    world.inbox.push({
      type: 'audit',
      atMs: world.clock.nowMs,
      prefix: 'zq',
      requests,
      ignored,
      ...(arrivalMs && { arrivalMs }),
    });
  }

  rowsOf(store: string, name: string): Row[] {
    const kind = this.#world.modelOf(store).protocol === 'redis' ? 'keys' : 'table';
    const table = this.#tables.get(placeKey({ store, name })) ?? { place: { store, name, kind }, rows: [] };
    this.#tables.set(placeKey({ store, name }), table);
    return table.rows;
  }

  /** Applies a call that the callee has served. */
  apply(message: Message): void {
    const { step, socket, cause } = message;
    if (step.transaction) return void this.#uncommitted.set(socket.port, message);
    const served = step.command === 'COMMIT' ? (this.#uncommitted.get(socket.port)?.step ?? step) : step;
    const { of: service = '', but = Infinity } = served.onEachReplica ?? {};
    const copies = cause && cause.id % but === 0 ? 1 : this.#world.replicasOf(service);
    for (let copy = 0; copy < copies; copy += 1) this.#change(served, cause);
    this.#uncommitted.delete(socket.port);
  }

  #change({ to, stores, updates, adds, includes = [] }: Step, cause: Cause | undefined): void {
    for (const step of includes) this.#change({ ...step, to }, cause);
    if (stores && cause) this.#insert(to, stores, cause);
    if (updates && cause) this.#update(to, updates, cause);
    if (adds) this.#add(to, adds);
  }

  #add(store: string, { table: name, field, by, row = '' }: Addition): void {
    const place = { store, name, kind: 'table' } as const;
    const { values } = this.#columns.get(numberKey({ ...place, field })) ?? { values: new Map<string, number>() };
    this.#columns.set(numberKey({ ...place, field }), { place, field, values });
    values.set(row, (values.get(row) ?? 0) + by);
  }

  /** Sends the preparing steps until this many copies are ready. */
  prepare(count: number): void {
    for (const steps = this.#model?.steps; steps && this.#stock.length < count;) {
      this.#add(steps.to, steps);
      this.#stock.push(-1 - this.#wasSent.size);
      this.#wasSent.set(-1 - this.#wasSent.size, false);
    }
  }

  #take(cause: Cause): void {
    if (this.#taken.has(cause)) return;
    this.#taken.add(cause);
    this.prepare(1);
    for (const copy of this.#stock.splice(0, 1)) this.#wasSent.set(copy, true);
  }

  #insert(store: string, stored: NonNullable<Step['stores']>, cause: Cause): void {
    const { table, state, shards, debounceMs = 0, keeps = Infinity } = stored;
    const atMs = this.#world.clock.nowMs;
    const rows = this.rowsOf(store, shards ? `${table}_${cause.id % shards}` : table);
    if (stored.expires) this.#expiring.add(rows);
    if (atMs - (rows.at(-1)?.atMs ?? -Infinity) < debounceMs) return;
    if (!(stored.isUnique && rows.some((row) => row.cause === cause)))
      rows.push({ cause, atMs, lockedUntilMs: 0, state, isAnonymous: stored.isAnonymous === true });
    rows.splice(0, rows.length - keeps);
  }

  #update(store: string, { table, state }: NonNullable<Step['updates']>, cause: Cause): void {
    const rows = this.rowsOf(store, table);
    const row = rows.findLast((one) => one.cause === cause);
    if (row === undefined) return;
    if (state === null) rows.splice(rows.indexOf(row), 1);
    else row.state = state;
  }

  exited(service: string): void {
    if (!this.#world.modelOf(service).forgets) return;
    for (const { place, rows } of this.#tables.values()) if (place.store === service) rows.length = 0;
  }

  /** Sends one copy of a write request, and records its response. */
  *write(own: number, cause: Cause, send: Task<Reply>): Task {
    const { clock, inbox } = this.#world;
    const startMs = clock.nowMs;
    this.#take(cause);
    this.#inFlight += 1;
    const { outcome, status = null, flags } = yield* send;
    this.#inFlight -= 1;
    if (outcome !== 'refused')
      inbox.push({
        type: 'write',
        atMs: clock.nowMs,
        serial: cause.id,
        own,
        startMs,
        status,
        location: null,
        ...flags,
      });
  }

  *drain(): Task {
    while (this.#inFlight > 0) yield* this.#world.clock.sleep(20);
  }

  count({ scope }: Extract<Action, { type: 'count' }>): void {
    const { clock, inbox, processes } = this.#world;
    const { isMarked, unreadable = [] } = this.#model ?? {};
    const all = [...processes.values()].filter(
      ({ model }) => model.protocol === 'postgres' || model.protocol === 'redis',
    );
    const stores = all.flatMap(({ service, isListening }) =>
      isListening && !unreadable.includes(service) ? service : [],
    );
    const isIn = (places: readonly Place[], place: Place): boolean =>
      places.some((one) => placeKey(one) === placeKey(place));
    const tables = [...this.#tables.values()].filter(({ place }) => stores.includes(place.store));
    const reading: Reading = {
      stores,
      marks: tables
        .filter(
          ({ place, rows }) => isMarked && (scope === 'all' ? serialsOf(rows).length > 0 : isIn(scope.marks, place)),
        )
        .map(({ place, rows }) => ({
          ...place,
          serials: serialsOf(rows),
          expires: this.#expiring.has(rows),
          states: [...Map.groupBy(rows, ({ state }) => state)].flatMap(([status, group]) =>
            status === undefined ? [] : { state: { status }, serials: serialsOf(group) },
          ),
        })),
      numbers: tables
        .filter(({ place, rows }) => !this.#expiring.has(rows) && (scope === 'all' || isIn(scope.numbers, place)))
        .flatMap(({ place, rows }) => [
          { ...place, field: null, value: rows.length },
          { ...place, field: STATES, value: rows.length },
          ...[...Map.groupBy(rows, ({ state }) => state)].flatMap(([state, { length }]) =>
            state === undefined ? [] : { ...place, field: fieldOfState(state), value: length },
          ),
        ]),
      unread: all.flatMap(({ service }) =>
        stores.includes(service) ? [] : { store: service, name: null, cause: 'denied' },
      ),
    };
    for (const store of stores)
      for (const number of this.#world.modelOf(store).numbers ?? [])
        reading.numbers.push({ store, kind: 'table', ...number });
    reading.numbers.push(...this.#sumsIn(stores));
    const own = this.#footprint.subtract(reading, this.#wasSent);
    inbox.push(this.#recorder.record(own, scope === 'all', clock.nowMs, clock.nowMs));
  }

  #sumsIn(stores: readonly string[]): Reading['numbers'] {
    return [...this.#columns.values()]
      .filter(({ place }) => stores.includes(place.store))
      .flatMap(({ place, field, values }) => [
        { ...place, field, value: [...values.values()].reduce((sum, value) => sum + value, 0) },
        { ...place, field: fieldOfChecksum(field), value: Math.hypot(...values.values()) },
      ]);
  }

  /** Polls a queue, and works on each of its jobs. */
  *consume(process: Process, consumer: QueueConsumer): Task {
    const { clock } = this.#world;
    const poll: Step = { to: consumer.to, command: 'EVALSHA', timeoutMs: 1_000 };
    const rows = this.rowsOf(consumer.to, consumer.queue);
    for (; ; yield* clock.sleep(150)) {
      if (!process.isListening || !(yield* process.client.perform(poll))) continue;
      for (const row of rows.filter(({ lockedUntilMs }) => lockedUntilMs <= clock.nowMs).slice(0, consumer.batch)) {
        row.lockedUntilMs = clock.nowMs + (consumer.expiresMs ?? LOCK_MS);
        row.state = consumer.states?.taken ?? 'active';
        process.spawn(this.#run(process, consumer, rows, row));
        if (consumer.batch !== undefined) yield* clock.sleep(TAKE_MS);
      }
    }
  }

  *#run(
    process: Process,
    { steps, acknowledges = 'after', retryMs = 1_000, expiresMs, states }: QueueConsumer,
    rows: Row[],
    row: Row,
  ): Task {
    const remove = (): unknown =>
      expiresMs ? (row.lockedUntilMs = Infinity) : rows.includes(row) && rows.splice(rows.indexOf(row), 1);
    if (acknowledges === 'first') remove();
    const isDone = yield* process.work(steps, row.cause, JOB_MS);
    if (isDone) remove();
    else row.lockedUntilMs = this.#world.clock.nowMs + retryMs;
    row.state = isDone ? (states?.done ?? 'done') : (states?.failed ?? 'waiting');
  }
}
