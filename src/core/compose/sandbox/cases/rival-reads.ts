/**
 * A payment is completed by its webhook or by the page to which the customer returns, whichever comes first. In the smoke
 * test that page only reads. From the state before the webhook, it is a write.
 */
import { restore, untilQuiet, type Bench } from '../lab/bench.ts';
import { transitionsIn, type Journey, type Step } from '../journey/journey.ts';
import { isQuickRead, type LearnedWrite } from '../journey/learned-writes.ts';
import { loneWriteOf } from '../journey/lone-writes.ts';
import type { Choice } from '../journey/write-choice.ts';

/** How many of the reads that follow a write are tried. */
const READS_MAX = 3;

/** `transitions` are those of the write that it follows. */
export type Rival = LearnedWrite & { transitions: string[] };

const startUsOf = (step: Step | undefined): number => step?.captured?.startUs ?? Infinity;

/** The reads that follow a write which has set a state, each from the state before that write. */
export const possibleRivalsIn = ({ steps, reads }: Pick<Journey, 'steps' | 'reads'>, choice: Choice): Rival[] =>
  steps.flatMap(({ state, transitions = [] }, index) =>
    [...reads.values()]
      .flatMap(({ captured }) => (transitions.length > 0 && captured && isQuickRead(captured) ? captured : []))
      .filter(({ startUs }) => startUs > startUsOf(steps[index]) && startUs < startUsOf(steps[index + 1]))
      .slice(0, READS_MAX)
      .flatMap((captured): Rival | [] => {
        const write = loneWriteOf(captured, 'read', state, choice);
        return write ? { ...write, transitions } : [];
      }),
  );

/** `bench` must have the `possible` ones as its writes. If a pattern names nothing else, its read stays, so that a row says why it is not tested. */
export async function confirmRivals(
  bench: Bench,
  possible: readonly Rival[],
  writes: readonly LearnedWrite[],
): Promise<Rival[]> {
  const rivals = new Map<string, Rival>();
  for (const [write, rival] of possible.entries()) {
    const setsState = async (sends: boolean): Promise<boolean> => {
      await restore(bench, rival.state);
      if (sends) await bench.writes.send(write);
      await untilQuiet(bench, 0);
      return transitionsIn(await bench.stores.changes()).some((transition) => rival.transitions.includes(transition));
    };
    if (rivals.has(rival.label)) continue;
    // A job that is pending in that state sets it without any read.
    const isRival = async (): Promise<boolean> =>
      (await setsState(true)) && !(await setsState(false)) && setsState(true);
    // A state that cannot be restored is reported in the row of its own write.
    if (await isRival().catch(() => false)) rivals.set(rival.label, rival);
  }
  const matched = new Set([...writes, ...rivals.values()].flatMap(({ patterns }) => patterns));
  const named = possible.filter(({ patterns }) => patterns.some((pattern) => !matched.has(pattern)));
  return [...rivals.values(), ...new Map(named.map((rival) => [rival.label, rival])).values()];
}
