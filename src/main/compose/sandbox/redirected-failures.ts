/** Recognizes a failure whose redirect looks like that of a success, by the message on the next page. */
import { isDeepStrictEqual } from 'node:util';
import type { Experiment, ExperimentPlan } from '#core/compose/resilience/recording/experiment-events.ts';
import { saysTheSame } from '#core/compose/workload/flash-message.ts';
import type { Writes } from './writes.ts';

type Attempt = (plan: ExperimentPlan) => Promise<Experiment>;

export class RedirectedFailures {
  readonly #writes: Pick<Writes, 'messages'>;
  readonly #attempt: Attempt;
  /** By state and write, its message without a fault. */
  readonly #usual = new Map<string, string[]>();

  constructor(writes: Pick<Writes, 'messages'>, attempt: Attempt) {
    [this.#writes, this.#attempt] = [writes, attempt];
  }

  /** `suspect` must be the latest experiment. A response whose message no plain run has is not acknowledged. */
  async correct(plan: ExperimentPlan, suspect: Experiment): Promise<Experiment> {
    const messages = await this.#writes.messages();
    if (messages.length !== plan.sent.length || messages.flat().length === 0) return suspect;
    const usual: string[] = [];
    for (const write of plan.sent) {
      const own = await this.#usualOf({ write: plan.write, sent: [write] });
      if (own === null) return suspect;
      usual.push(...own);
    }
    const unusual = messages.map((pieces) => pieces.filter((piece) => !usual.some((one) => saysTheSame(piece, one))));
    if (unusual.flat().length === 0) return suspect;
    // A session in memory also had the messages of earlier experiments.
    await this.#attempt(plan);
    const again = await this.#writes.messages();
    const responses = suspect.responses.map((response, index) =>
      unusual[index]?.some((piece) => again[index]?.includes(piece))
        ? { ...response, isAcknowledged: false }
        : response,
    );
    return { ...suspect, responses };
  }

  /** Null unless two plain runs succeed with the same message. */
  async #usualOf(plain: ExperimentPlan): Promise<string[] | null> {
    const key = String([plain.write, plain.sent]);
    const read = async (): Promise<string[] | null> =>
      (await this.#attempt(plain)).responses[0]?.isAcknowledged ? (await this.#writes.messages()).flat() : null;
    if (!this.#usual.has(key)) {
      const [first, second] = [await read(), await read()];
      if (first !== null && isDeepStrictEqual(first, second)) this.#usual.set(key, first);
    }
    return this.#usual.get(key) ?? null;
  }
}
