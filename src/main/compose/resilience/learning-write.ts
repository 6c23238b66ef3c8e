/** Finds how a learned write can be repeated: which steps it needs, and which fields take a mark that gets stored. */
import { setTimeout as delay } from 'node:timers/promises';
import { message } from '#core/compose/resilience/message.ts';
import { placeKey, type Reading } from '#core/compose/resilience/recording/reading.ts';
import { Footprint, movedBetween } from '#core/compose/workload/footprint.ts';
import { lookupsOf, markingsOf, type Noted } from '#core/compose/workload/learned-requests.ts';
import {
  chainsOf,
  markStep,
  plainStep,
  type ChainScope,
  type MarkedStep,
  type Step,
} from '#core/compose/workload/write-steps.ts';
import type { Visit } from '../outside/visit.ts';
import { ApplicationRead } from './audit-reads.ts';
import type { AuditStores } from './audit-stores.ts';
import type { Rejected } from './learned-steps.ts';
import type { Trial, Trials } from './learning-trials.ts';
import { ProjectRequest } from './project-request.ts';

/** A worker may store a write this much later. */
const STORED_WITHIN_MS = 1_500;
const NOTHING: Reading = { stores: [], marks: [], numbers: [], unread: [] };
/** How well a trial can be audited. A write that ignores duplicates stores only its first copy. */
const [REJECTED, ACCEPTED, SOME_STORED, STORED] = [0, 1, 2, 3];

type Graded = Trial & { grade: number };
/** `allowed` are the labels of the writes that may be steps. */
type Context = { trials: Trials; stores: AuditStores; visit: Pick<Visit, 'copy'>; allowed: readonly string[] };

/** Changes data, so it needs the user's consent. */
export class WriteTrial {
  readonly #write: Noted;
  readonly #context: Context;
  #best: Graded | null = null;

  constructor(write: Noted, context: Context) {
    [this.#write, this.#context] = [write, context];
  }

  /** A plain copy comes first. It may also be accepted and do nothing, as a second checkout of one cart may. */
  async run(): Promise<Trial> {
    const { trials, allowed } = this.#context;
    await this.#tryMarkings([plainStep(this.#write)], 'tokens', true);
    for (const { scope, steps } of chainsOf(trials.context.notebook.history, this.#write, allowed)) {
      const { grade, rejected } = this.#best as Graded;
      if (grade >= SOME_STORED || rejected?.rejection === 'throttled') break;
      if (grade === ACCEPTED && scope !== 'values') continue;
      await this.#tryMarkings(steps, scope, true);
      const best = this.#best as Graded;
      if (best.chain && best.steps.every(({ fields }) => fields.length === 0))
        await this.#tryMarkings(steps, scope, false);
    }
    return this.#best as Graded;
  }

  /** A rejected step gets its next marking. So does the last, until a store has the mark. */
  async #tryMarkings(chain: readonly Step[], scope: ChainScope, isCautious: boolean): Promise<void> {
    const last = chain.length - 1;
    const markings = chain.map(({ captured, noted }, index) =>
      noted.kind === 'write' ? markingsOf(captured, isCautious && index < last) : [[]],
    );
    while (markings.every(({ length }) => length > 0) && this.#best?.grade !== STORED) {
      const steps = chain.map((step, index) => markStep(step, markings[index]?.[0] ?? [], last - index));
      if (steps.every(({ fields }) => fields.length === 0) && (this.#best?.grade ?? REJECTED) > REJECTED) return;
      const trial = await this.#try(steps, scope);
      // Keep the last rejection: it includes all steps, and no mark can have caused it.
      if (this.#best === null || trial.grade > this.#best.grade || this.#best.grade === REJECTED) this.#best = trial;
      if (trial.rejected?.rejection === 'throttled') return;
      markings[trial.rejected?.index ?? last]?.shift();
    }
  }

  async #try(steps: readonly MarkedStep[], scope: ChainScope): Promise<Graded> {
    const { serials, ...trial } = await this.#context.trials.repeat(steps, (send) => this.#guarded(send));
    if (trial.rejected !== null) return { ...trial, grade: REJECTED };
    if (steps.length > 1) {
      const ahead = await this.#prepareAhead(trial, scope, 2);
      return ahead.grade === REJECTED ? this.#prepareAhead(trial, scope, 1) : ahead;
    }
    const result = graded(trial, steps[0]?.fields.length ? await this.#read() : NOTHING, serials);
    return result.grade === ACCEPTED ? ((await this.#lookUp(trial, serials)) ?? result) : result;
  }

  /** Prepares copies before it finishes any, as a run does. The readings in between show what the steps store. */
  async #prepareAhead(trial: Trial, scope: ChainScope, count: number): Promise<Graded> {
    const copies = Array.from({ length: count }, () => this.#context.trials.copyOf(trial.steps));
    const serials = copies.map(({ serial }) => serial);
    const [before, startMs] = [await this.#read(), Date.now()];
    let rejected: Rejected | null = null;
    for (const { sender } of copies) rejected ??= await this.#guarded(() => sender.prepare());
    const [prepareMs, prepared] = [(Date.now() - startMs) / count, await this.#read()];
    for (const { sender } of copies) rejected ??= await this.#guarded(() => sender.finish());
    if (rejected !== null) return { ...trial, rejected, said: rejected.said, grade: REJECTED };
    const footprint = new Footprint(movedBetween(before, prepared));
    footprint.learn(prepared, new Set(serials));
    const stored = footprint.subtract(await this.#read(), new Map(serials.map((serial) => [serial, true])));
    const chain = { steps: trial.steps, footprint, isExclusive: count === 1, prepareMs, scope };
    return graded({ ...trial, chain }, stored, serials);
  }

  /** Tries the learned reads that had the marked field's value in their address. */
  async #lookUp(trial: Trial, serials: readonly number[]): Promise<Graded | null> {
    const { prefix, context } = this.#context.trials;
    const { nodes, signal, notebook } = context;
    const writes = serials.map((serial) => ({ serial, atMs: 0 }));
    for (const { spec, node, port } of lookupsOf(notebook.history, this.#write, trial.steps[0]?.fields ?? [])) {
      const read = new ApplicationRead(new ProjectRequest(spec, { service: node, port }, nodes), prefix);
      const result = graded(trial, { ...NOTHING, ...(await read.read(writes, 0, nodes, signal)) }, serials);
      if (result.grade === STORED) return { ...result, lookup: spec };
    }
    return null;
  }

  #guarded(send: () => Promise<Rejected | null>): Promise<Rejected | null> {
    return this.#context.visit.copy(this.#write.label, send, (rejected) => rejected === null);
  }

  async #read(): Promise<Reading> {
    const { trials, stores } = this.#context;
    await delay(STORED_WITHIN_MS, undefined, { signal: trials.context.signal });
    // The run's audit reports a store client that fails.
    return stores.read('all').catch(() => NOTHING);
  }
}

function graded(trial: Trial, { marks, unread: [unread] }: Reading, serials: readonly number[]): Graded {
  const fields = [...new Set(trial.steps.flatMap((step) => step.fields))].join(', ');
  if (fields === '') return { ...trial, grade: ACCEPTED, said: [message('resilience.learn.unmarked')] };
  const places = marks.filter((place) => serials.some((serial) => place.serials.includes(serial)));
  if (places.length > 0) {
    // An edit is not tried in further fields, each of which it would overwrite.
    const hasLast = places.some((place) => place.serials.includes(serials.at(-1) ?? 0));
    const said = [message('resilience.learn.found', { fields, places: places.map(placeKey).join(', ') })];
    return { ...trial, grade: hasLast ? STORED : SOME_STORED, said };
  }
  const said =
    unread === undefined
      ? message(trial.chain ? 'resilience.learn.not-passed-on' : 'resilience.learn.not-found', { fields })
      : message('resilience.learn.not-read', { fields, store: unread.store, cause: unread.cause });
  return { ...trial, grade: ACCEPTED, said: [said] };
}
