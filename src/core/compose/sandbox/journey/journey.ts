/**
 * Lets the user's writes into the application one at a time, and saves the stores' state before each. It holds their
 * headers and bodies, so it must stay in memory.
 */
import { isStateName } from '#protocol/row-state.ts';
import type { RowChange } from '#protocol/store-changes.ts';
import { isInProcess } from '../../resilience/experiments/model/calls.ts';
import { columnOf } from '../../resilience/experiments/model/differences.ts';
import { isEnum, WORD } from '../../resilience/experiments/model/encode.ts';
import { placeOf, placeUsedBy } from '../../resilience/experiments/model/places.ts';
import type { TimedCall } from '../../resilience/experiments/waiting/late-jobs.ts';
import { movesIn, type Moves } from '../../resilience/experiments/noise/rising-numbers.ts';
import { renewedIn } from '../../resilience/experiments/noise/stamps.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { HttpResponse } from '../../resilience/recording/response-classifier.ts';
import { kindOf, type Captured, type StoredRecords } from '../../workload/learned-requests.ts';
import type { Gates, SeenCall } from '../calls/gates.ts';
import type { Clock, Host, Stores } from '../host.ts';

/** One request that may write, with the state before it and what it changed. */
export type Step = Moves & {
  /** As the gate names it, such as `POST web:8000/orders/*`. */
  name: string;
  state: number;
  sentMs?: number;
  stateAfter?: number;
  /** Null until the response has been captured, and for good if the request could not be read. */
  captured: Captured | null;
  appended: string[];
  changed: string[];
  updated?: string[];
  removed?: string[];
  /** Its own write calls, and the tables to which jobs have written meanwhile. */
  ownCalls?: ExperimentCall[];
  jobTables?: string[];
  /** Set if only jobs have written meanwhile. */
  isIdle?: boolean;
  records?: StoredRecords;
  /** The states that it gave to existing rows, and the numbers that it lowered. */
  transitions?: string[];
  /** The columns that it left as they were, in the rows that it updated. */
  keptColumns?: string[];
  /** The columns in which one value has replaced another, since the previous step. */
  rewritten?: string[];
  /** The columns that have got a new secret or a future date: from it, and between the previous step and this one. */
  renewed?: string[];
  renewedBefore?: string[];
  /** The tables to which rows were added between the previous step and this one. */
  appendedBefore?: string[];
};

type NamedStep = Step & { response: HttpResponse | null };

const POLL_MS = 15;
/** A write has ended when no call has followed for this long. */
const QUIET_MS = 60;
/** After this many steps, a route that has been sent this often without a job is not given that time. */
const [PATIENT_STEPS, PATIENT_REPEATS] = [50, 3];
/** A slow write, or a busy application, holds back the next write for at most this long. */
const [RESPONSE_MS, SETTLE_MS] = [10_000, 1_000];
/** A request may also wait for its job. */
const HEAD_START_MS = 500;
/** A capture that has not arrived after this long is not expected. */
const CAPTURE_MS = 3_000;
/** Bounds the memory. */
const [READS_MAX, CALLS_MAX] = [500, 100_000];

const placesIn = (changes: RowChange[]): string[] => [...new Set(changes.map(placeOf))].toSorted();
const appendedIn = (changes: RowChange[]): string[] => placesIn(changes.filter(({ before }) => before === null));

/** A count in a key store records each event, as a row in a log does. Only its first one adds a key. */
const isCounted = ({ key, before, after }: RowChange): boolean =>
  key[0] === 'key' && after?.['expires'] === false && Number(after['value']) === Number(before?.['value']) + 1;

const rewrittenIn = (changes: RowChange[]): string[] =>
  changes.flatMap((change) =>
    Object.entries(change.before ?? {}).flatMap(([name, from]) =>
      from === null || [null, from].includes(change.after?.[name] ?? null) ? [] : columnOf(change, name),
    ),
  );

const STATE = /^(?:[a-z_]{1,20}|[A-Z_]{1,20})$/;

export const transitionsIn = (changes: RowChange[]): string[] =>
  changes.flatMap(({ table, before, after }) =>
    Object.entries((before && after) ?? {}).flatMap(([name, to]) => {
      const from = before?.[name];
      if (isEnum(name, to)) return to === from ? [] : `${table}.${name} ${to}`;
      if (typeof from === 'number' && typeof to === 'number') return to < from ? `${table}.${name} lowered` : [];
      return to !== from && to !== null && (isStateName(name) ? WORD : STATE).test(String(to))
        ? `${table}.${name} ${to}`
        : [];
    }),
  );

function keptColumnsIn(changes: RowChange[]): string[] {
  const cells = changes.flatMap(({ before, after }) =>
    Object.keys(after ?? {}).map((name) => ({ name, isKept: before?.[name] === after?.[name] })),
  );
  return [...Map.groupBy(cells, ({ name }) => name)].flatMap(([name, group]) =>
    group.every(({ isKept }) => isKept) ? name : [],
  );
}

export class Journey {
  readonly steps: Step[] = [];
  /** The latest capture of each GET between two writes. It may supply the next write's token, or turn out to store something. */
  readonly reads = new Map<string, Step>();
  /** The requests that may write, from one of the project's containers to a published port. */
  readonly internal: Captured[] = [];
  /** The write calls inside the project, which show how late its jobs are. */
  readonly calls: TimedCall[] = [];
  readonly #stores: Stores;
  readonly #gates: Gates;
  readonly #clock: Clock;
  readonly #onChange: () => void;
  /** By connection, the steps whose capture is still to come. */
  readonly #awaited = new Map<string, Step[]>();
  readonly #named = new Map<string, NamedStep>();
  /** By name, how many steps have ended with their response; negative once one has not. */
  readonly #prompt = new Map<string, number>();
  #turn: Promise<unknown> = Promise.resolve();
  /** The latest write, and by each Redis that it has written to, when workers may go on. */
  #latest: { ended: Promise<void>; headStarts: Map<string, Promise<'pass'>> } | null = null;
  /** The GETs of the smoke test that are being served. */
  readonly #openReads = new Set<SeenCall>();
  /** Set from a write's response until its state is saved. */
  #settling: { saved: Promise<void>; isInterrupted: boolean } | null = null;
  #failure: unknown = null;
  /** When a request last wrote, other than over HTTP. */
  #writtenMs = 0;
  /** The state after the last write. */
  #state: number;
  /** The state of the project itself, before the first write. */
  readonly initial: number;

  constructor({ stores, clock }: Pick<Host, 'stores' | 'clock'>, gates: Gates, state: number, onChange: () => void) {
    [this.#stores, this.#gates, this.#state, this.#onChange] = [stores, gates, state, onChange];
    [this.initial, this.#clock] = [state, clock];
    gates.decide = (seen) => (seen.isEntry && seen.call.role === 'write' ? this.#admit(seen) : this.#log(seen));
  }

  add(captured: Captured): void {
    const { method, node, callerPort, target } = captured;
    if (captured.isInternal) {
      if (this.internal.length < READS_MAX) this.internal.push(captured);
    } else if (method === 'GET') {
      // Captures arrive in order, but may do so after the next write has been let in.
      const known =
        this.steps.findLastIndex(
          (earlier) => earlier.captured || this.#clock.now() - (earlier.sentMs ?? 0) > CAPTURE_MS,
        ) + 1;
      const [previous, initial] = [this.steps[known - 1], this.initial];
      const step = {
        name: '',
        // The previous write's state is saved only once that has settled.
        get state() {
          return previous?.stateAfter ?? previous?.state ?? initial;
        },
        captured,
        appended: [],
        changed: [],
      };
      if (this.reads.size < READS_MAX && kindOf(captured) !== 'static')
        this.reads.set(`${known} ${node} ${target}`, step);
    } else if (method !== 'HEAD' && method !== 'OPTIONS') {
      const step = this.#awaited.get(`${node} ${callerPort}`)?.shift();
      if (step !== undefined) step.captured = captured;
      this.#onChange();
    }
  }

  /** Sends a request that the user has named, after all others. A retest gets the same step, and sends nothing. */
  async run(name: string, send: () => Promise<HttpResponse | null>): Promise<NamedStep> {
    const known = this.#named.get(name);
    if (known !== undefined) return known;
    await this.end();
    const step = { ...(await this.#stateNow(name)), response: await send() };
    await this.#finish(step, Promise.resolve());
    if (step.response !== null && step.response.status < 400) this.#named.set(name, step);
    return step;
  }

  /** Resolves with the state after the last write. Rejects if a state could not be saved. */
  async end(): Promise<number> {
    // The job of the last write may come before the watch of the idle project has begun.
    this.#gates.decide = (seen) => this.#log(seen);
    await this.#turn;
    if (this.#failure !== null) throw this.#failure;
    return this.#state;
  }

  #log(seen: SeenCall): 'pass' | Promise<'pass'> {
    const { call, isEntry } = seen;
    if (isEntry && call.role === 'read') {
      this.#openReads.add(seen);
      seen.ended.then(() => this.#openReads.delete(seen)).catch(() => undefined);
    }
    // What a GET stores is no part of the write before it. A call to SQLite has been served, and that write waits to see it.
    const isOfRead = !isInProcess(call) && [...this.#openReads].some(({ callee }) => callee === seen.caller);
    if (this.#settling && call.role === 'write' && isOfRead) {
      this.#settling.isInterrupted = true;
      return this.#settling.saved.then(() => this.#log(seen));
    }
    if (call.role === 'write' && !call.isJob && !call.isHttp) this.#writtenMs = this.#clock.now();
    if (!isEntry && call.role === 'write' && this.calls.length < CALLS_MAX)
      this.calls.push({ call, atMs: this.#clock.now() });
    return this.#keepBehind(seen);
  }

  /**
   * The gate slows a request, so a job that it queues before its commit would overtake it, and fail the smoke test. A worker's
   * writes to that Redis therefore wait for the response.
   */
  #keepBehind({ call }: SeenCall): 'pass' | Promise<'pass'> {
    const request = this.#latest;
    if (request === null || call.role !== 'write') return 'pass';
    if (!this.#stores.stores.some(({ name, system }) => name === call.to && system === 'redis')) return 'pass';
    if (call.isJob) return request.headStarts.get(call.to) ?? 'pass';
    if (request.headStarts.has(call.to)) return 'pass';
    const headStart = Promise.race([request.ended, this.#clock.sleep(HEAD_START_MS)]);
    request.headStarts.set(
      call.to,
      headStart.then(() => 'pass'),
    );
    return 'pass';
  }

  #admit({ call, callee, callerPort, ended }: SeenCall): Promise<'pass'> {
    const [method, path] = (call.command ?? '').split(' ');
    const begun = this.#turn.then(() => this.#stateNow(`${method} ${call.to}:${call.port}${path ?? ''}`));
    this.#turn = begun
      .then((step) => {
        this.steps.push(step);
        this.#latest = { ended, headStarts: new Map() };
        const key = `${callee} ${callerPort}`;
        this.#awaited.set(key, [...(this.#awaited.get(key) ?? []), step]);
        return this.#finish(step, ended);
      })
      .catch((error: unknown) => (this.#failure ??= error));
    return begun.then(() => 'pass');
  }

  #isRoutine(name: string): boolean {
    return this.steps.length > PATIENT_STEPS && (this.#prompt.get(name) ?? 0) >= PATIENT_REPEATS;
  }

  async #untilQuiet(): Promise<void> {
    const deadlineMs = this.#clock.now() + SETTLE_MS;
    do await this.#clock.sleep(POLL_MS);
    while (this.#gates.quietMs < QUIET_MS && this.#clock.now() < deadlineMs && !this.#settling?.isInterrupted);
  }

  async #stateNow(name: string): Promise<Step> {
    if (!this.#isRoutine(name) && this.#isRoutine(this.steps.at(-1)?.name ?? '')) await this.#clock.sleep(QUIET_MS);
    const [changes] = await Promise.all([this.#stores.changes(), this.#gates.catchUp()]);
    this.#gates.catalog.addChanges(changes);
    const before = {
      appendedBefore: appendedIn(changes),
      rewritten: rewrittenIn(changes),
      renewedBefore: renewedIn(changes, this.#clock.now()),
      raisedBefore: movesIn(changes).raised,
    };
    return {
      name,
      state: changes.length === 0 && this.#isRoutine(name) ? this.#state : await this.#stores.save(),
      sentMs: this.#clock.now(),
      captured: null,
      appended: [],
      changed: [],
      ...before,
    };
  }

  async #finish(step: Step, response: Promise<unknown>): Promise<void> {
    const earlierCalls = this.calls.length;
    await Promise.race([response, this.#clock.sleep(RESPONSE_MS)]);
    const { promise: saved, resolve } = Promise.withResolvers<void>();
    this.#settling = { saved, isInterrupted: false };
    try {
      await this.#settle(step, earlierCalls);
    } finally {
      this.#settling = null;
      resolve();
    }
  }

  async #settle(step: Step, earlierCalls: number): Promise<void> {
    if (!this.#isRoutine(step.name)) await this.#untilQuiet();
    const [all] = await Promise.all([this.#stores.changes(), this.#gates.catchUp()]);
    const changes = all.filter(({ before, after }) => (after ?? before)?.['expires'] !== true);
    this.#gates.catalog.addChanges(changes);
    step.records = this.#gates.catalog.recordsIn(changes);
    step.changed = placesIn(changes);
    step.appended = placesIn(changes.filter((row) => row.before === null || isCounted(row)));
    [step.keptColumns, step.transitions] = [keptColumnsIn(changes), transitionsIn(changes)];
    step.rewritten = [...new Set([...(step.rewritten ?? []), ...rewrittenIn(changes)])];
    step.updated = placesIn(changes.filter((row) => row.before !== null && row.after !== null && !isCounted(row)));
    step.removed = placesIn(changes.filter(({ after }) => after === null));
    Object.assign(step, { renewed: renewedIn(changes, this.#clock.now()), ...movesIn(changes) });
    const calls = this.calls.slice(earlierCalls).map(({ call }) => call);
    step.ownCalls = calls.filter(({ isJob }) => !isJob);
    step.jobTables = [...new Set(calls.filter(({ isJob }) => isJob).map(placeUsedBy))];
    this.#prompt.set(step.name, step.jobTables.length > 0 ? -Infinity : (this.#prompt.get(step.name) ?? 0) + 1);
    step.isIdle = this.#writtenMs < (step.sentMs ?? 0);
    this.#state = await this.#stores.save();
    step.stateAfter = this.#state;
    this.#onChange();
  }
}
