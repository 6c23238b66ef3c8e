/** Recognizes a form's failure that has the status of a success, by its message. */
import type { Experiment, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import { saysTheSame } from '../../workload/flash-message.ts';
import type { Writes } from './writes.ts';

type Attempt = (plan: ExperimentPlan) => Promise<Experiment>;

export class FormFailures {
  /** The writes that have failed with a status of 2xx. */
  readonly disguised = new Set<number>();
  readonly #writes: Pick<Writes, 'messages'>;
  readonly #attempt: Attempt;
  /** By state and write, its message without a fault. */
  readonly #usual = new Map<string, string[]>();

  constructor(writes: Pick<Writes, 'messages'>, attempt: Attempt) {
    [this.#writes, this.#attempt] = [writes, attempt];
  }

  /** `suspect` must be the latest experiment. A response is not acknowledged if another message has taken the usual one's place. */
  async correct(plan: ExperimentPlan, suspect: Experiment): Promise<Experiment> {
    const messages = await this.#writes.messages();
    if (messages.length !== plan.sent.length || messages.flat().length === 0) return suspect;
    const usual: string[][] = [];
    for (const write of plan.sent) {
      const usualPieces = await this.#usualOf({ write: plan.write, sent: [write] });
      if (usualPieces === null) return suspect;
      usual.push(usualPieces);
    }
    const unusual = messages.map((pieces) =>
      pieces.filter((piece) => !usual.flat().some((usualPiece) => saysTheSame(piece, usualPiece))),
    );
    if (unusual.flat().length === 0) return suspect;
    // A session in memory also had the messages of earlier experiments.
    await this.#attempt(plan);
    const again = await this.#writes.messages();
    const responses = suspect.responses.map((response, index) => {
      const [shown = [], usualPieces = []] = [again[index], usual[index]];
      const kept = usualPieces.filter((usualPiece) => shown.some((piece) => saysTheSame(piece, usualPiece)));
      // A message after a redirect includes its markup, and may be that of the other request.
      const claimsSuccess =
        kept.length > 0 &&
        (Number(response.status) < 300 || (plan.sent.length === 1 && kept.length === usualPieces.length));
      const hasFailed = !claimsSuccess && unusual[index]?.some((piece) => shown.includes(piece));
      if (hasFailed && Number(response.status) < 300) this.disguised.add(plan.sent[index] ?? plan.write);
      return hasFailed ? { ...response, isAcknowledged: false } : response;
    });
    return { ...suspect, responses };
  }

  /** Null unless two plain runs succeed with the same message. */
  async #usualOf(plain: ExperimentPlan): Promise<string[] | null> {
    const key = String([plain.write, plain.sent]);
    const read = async (): Promise<string[] | null> =>
      (await this.#attempt(plain)).responses[0]?.isAcknowledged ? (await this.#writes.messages()).flat() : null;
    if (!this.#usual.has(key)) {
      const [first, second] = [await read(), await read()];
      if (first !== null && JSON.stringify(first) === JSON.stringify(second)) this.#usual.set(key, first);
    }
    return this.#usual.get(key) ?? null;
  }
}
