/** Finds how a learned write can be repeated under traffic: which steps it needs, and which fields take a mark. */
import { markingsOf, type Noted } from '#core/compose/workload/learned-requests.ts';
import {
  chainsOf,
  markStep,
  plainStep,
  type ChainScope,
  type MarkedStep,
  type Step,
} from '#core/compose/workload/write-steps.ts';
import type { Visit } from '../outside/visit.ts';
import type { Rejected } from './learned-steps.ts';
import type { Trial, Trials } from './learning-trials.ts';

/** `allowed` are the labels of the writes that may be steps. */
type Context = { trials: Trials; visit: Pick<Visit, 'copy'>; allowed: readonly string[] };

const isSettled = ({ rejected }: Trial): boolean => rejected === null || rejected.rejection === 'throttled';

/** Changes data, so it runs only on a copy. */
export class WriteTrial {
  readonly #write: Noted;
  readonly #context: Context;

  constructor(write: Noted, context: Context) {
    [this.#write, this.#context] = [write, context];
  }

  /** The first trial whose copies are accepted; a plain copy comes first. Otherwise the last, which has the most steps. */
  async run(): Promise<Trial> {
    const { trials, allowed } = this.#context;
    let trial = await this.#tryMarkings([plainStep(this.#write)], 'tokens');
    for (const { scope, steps } of chainsOf(trials.context.notebook.history, this.#write, allowed))
      if (!isSettled(trial)) trial = await this.#tryMarkings(steps, scope);
    return trial;
  }

  /** A rejected step gets its next marking. */
  async #tryMarkings(chain: readonly Step[], scope: ChainScope): Promise<Trial> {
    const last = chain.length - 1;
    const markings = chain.map(({ captured, noted }, index) =>
      noted.kind === 'write' ? markingsOf(captured, index < last) : [[]],
    );
    for (;;) {
      const steps = chain.map((step, index) => markStep(step, markings[index]?.[0] ?? [], last - index));
      const trial = await this.#try(steps, scope);
      markings[trial.rejected?.index ?? last]?.shift();
      if (isSettled(trial) || markings.some(({ length }) => length === 0)) return trial;
    }
  }

  async #try(steps: readonly MarkedStep[], scope: ChainScope): Promise<Trial> {
    const trial = await this.#context.trials.repeat(steps, (send) => this.#guarded(send));
    if (trial.rejected !== null || steps.length === 1) return trial;
    const ahead = await this.#prepareAhead(trial, scope, 2);
    return ahead.rejected === null ? ahead : this.#prepareAhead(trial, scope, 1);
  }

  /** Prepares copies before it finishes any, as a run does. */
  async #prepareAhead(trial: Trial, scope: ChainScope, count: number): Promise<Trial> {
    const [copies, startMs] = [
      Array.from({ length: count }, () => this.#context.trials.copyOf(trial.steps)),
      Date.now(),
    ];
    let rejected: Rejected | null = null;
    for (const { sender } of copies) rejected ??= await this.#guarded(() => sender.prepare());
    const prepareMs = (Date.now() - startMs) / count;
    for (const { sender } of copies) rejected ??= await this.#guarded(() => sender.finish());
    if (rejected !== null) return { ...trial, rejected, said: rejected.said };
    return { ...trial, chain: { steps: trial.steps, isExclusive: count === 1, prepareMs, scope } };
  }

  #guarded(send: () => Promise<Rejected | null>): Promise<Rejected | null> {
    return this.#context.visit.copy(this.#write.label, send, (rejected) => rejected === null);
  }
}
