/**
 * The states in which a request's rows normally end in one place. The *reference* is its writes before the first fault.
 * They are followed through the run, because slow work on them may end after the learning. Pure.
 */
import { DATA, isMilestone, isStateName, NULL, type RowState } from '#protocol/row-state.ts';
import type { Holdings } from './holdings.ts';
import type { Write } from './ledger.ts';
import { MOST } from './places.ts';
import { soundsFailed, soundsOpen } from './state-words.ts';

/** A field with more final values than this holds data. */
const ENDS_MAX = 4;
/** A streak of writes in one of several final states is no coincidence if it is less probable than this. */
const CHANCE = 1e-5;

const isWord = (label: string): boolean => !/^(?:\(.*\)|true|false)$/.test(label);
const labelsOf = (rows: readonly RowState[], field: string): string[] => rows.map((row) => row[field] ?? NULL);

/** A row that is not in a final state. `isDecisive` is false for a flag beside a state field that says otherwise. */
export type Unfinished = { state: string; isDecisive: boolean };

export class FinalStates {
  readonly #holdings: Holdings;
  readonly #reference: readonly Write[];
  /** A reference row that changes after this time is ageing, as from `done` to `archived`. Both are final. */
  readonly #agedMs: number;
  readonly #isIgnored: (field: string) => boolean;
  /** By field. */
  #ends = new Map<string, Set<string>>();
  readonly #pinned = new Map<string, string>();
  readonly #finishedMs = new Map<number, number>();
  /** Writes with equal states share their rows. */
  #cache = new Map<readonly RowState[], Unfinished[]>();

  constructor(
    holdings: Holdings,
    reference: readonly Write[],
    arrivalMs: number,
    isIgnored: (field: string) => boolean,
  ) {
    this.#isIgnored = isIgnored;
    [this.#holdings, this.#reference, this.#agedMs] = [holdings, reference, (reference[0]?.atMs ?? 0) + arrivalMs];
    this.update();
  }

  /** The fields with one final label, such as `status=done`. */
  get labels(): string[] {
    return [...this.#pinned].map(([field, label]) => `${field}=${label}`).toSorted();
  }

  /** The final states that few rows have, and that sound unfinished. Only the user knows whether they are. */
  get doubtful(): string[] {
    const rows = this.#rowsOf(this.#reference);
    return [...this.#ends].flatMap(([field, ends]) =>
      [...ends].filter((label) => ends.size > 1 && soundsOpen(label) && this.#isRare(label, labelsOf(rows, field))),
    );
  }

  /** Follows each reading. */
  update(): void {
    const { states, transitions, readMs } = this.#holdings;
    const rows = this.#rowsOf(this.#reference);
    const fields = [
      ...new Set([...rows.flatMap((row) => Object.keys(row)), ...transitions.map(({ field }) => field)]),
    ].filter((field) => !this.#isIgnored(field));
    const before = this.#ends;
    [this.#ends, this.#cache] = [new Map(), new Map()];
    // State fields come first, because they make the best description.
    for (const field of fields.toSorted((a, b) => Number(isStateName(b)) - Number(isStateName(a)))) {
      const labels = labelsOf(rows, field);
      // Such as `approved_at`, where the state is `approved` or `rejected`.
      const isDetail = !isStateName(field) && fields.some(isStateName) && new Set(labels).size > 1;
      const aged = readMs < this.#agedMs ? [] : [...(before.get(field) ?? [])].filter((label) => !soundsOpen(label));
      const ends = new Set([...aged, ...(isDetail ? labels : this.#endsAmong(labels, field))]);
      // Slow work has ended, so the rows were not finished when they seemed to be.
      if ([...(before.get(field) ?? [])].some((label) => !ends.has(label))) this.#finishedMs.clear();
      const [only = NULL] = ends;
      if (ends.size > 0 && ends.size <= ENDS_MAX) this.#ends.set(field, ends);
      if (ends.size === 1 && only !== NULL && only !== DATA && only !== 'false') this.#pinned.set(field, only);
    }
    for (const [serial, { atMs }] of states)
      if (this.unfinished(serial).length >= (states.get(serial)?.rows.length ?? 0)) this.#finishedMs.delete(serial);
      else if (!this.#finishedMs.has(serial)) this.#finishedMs.set(serial, atMs);
  }

  unfinished(serial: number): Unfinished[] {
    const rows = this.#holdings.states.get(serial)?.rows;
    if (rows === undefined) return [];
    const found = this.#cache.get(rows) ?? rows.flatMap((row) => this.#judge(row) ?? []);
    this.#cache.set(rows, found);
    return found;
  }

  /** The write's results that differ from the normal ones, such as `carrier=fallback`. */
  unusualResults(serial: number): string[] {
    return (this.#holdings.states.get(serial)?.rows ?? []).flatMap((row) =>
      [...this.#ends].flatMap(([field, ends]) =>
        !ends.has(row[field] ?? NULL) && this.#isResult(row, field) ? `${field}=${row[field]}` : [],
      ),
    );
  }

  /** When a row of the write was first read in a final state; Infinity if none is in one, and 0 without states. */
  finishedMs(serial: number): number {
    return this.#finishedMs.get(serial) ?? (this.#holdings.states.has(serial) ? Infinity : 0);
  }

  /**
   * Where writes normally end in several states, no single one is wrong. This has, by serial number, the state of those
   * in an improbable streak. One that lasts is left out: the application may have run out of stock.
   */
  streaksAmong(writes: readonly Write[]): Map<number, string> {
    const found = new Map<number, string>();
    for (const [field, ends] of this.#ends) {
      if (ends.size === 1 || !isStateName(field) || this.#pinned.has(field)) continue;
      const labelOf = (write: Write): string => labelsOf(this.#rowsOf([write]), field).join(', ');
      const normal = Map.groupBy(this.#reference, labelOf);
      let streak = { label: '', serials: [] as number[], chance: 1 };
      for (const write of writes) {
        const label = labelOf(write);
        if (label !== streak.label) {
          if (streak.chance < CHANCE && ends.has(streak.label))
            for (const serial of streak.serials) found.set(serial, streak.label);
          streak = { label, serials: [], chance: 1 };
        }
        // Laplace's rule of succession allows for a small reference.
        const length = streak.serials.push(write.serial);
        streak.chance *= ((normal.get(label)?.length ?? 0) + length) / (this.#reference.length + length + 1);
      }
    }
    return found;
  }

  #rowsOf(writes: readonly Write[]): RowState[] {
    return writes.flatMap(({ serial }) => this.#holdings.states.get(serial)?.rows ?? []);
  }

  #isRare(label: string, labels: readonly string[]): boolean {
    return labels.filter((one) => one === label).length <= (1 - MOST) * this.#reference.length;
  }

  /** A state that other reference rows have passed through is not final, unless only a scattered few have left it. */
  #endsAmong(labels: readonly string[], field: string): string[] {
    const last = this.#reference.at(-1)?.serial ?? 0;
    const isPassed = (label: string): boolean =>
      this.#holdings.transitions.some((one) => one.field === field && one.from === label && one.serial <= last);
    // Slow work ends in the order of the writes.
    const isLeftInOrder = (label: string): boolean =>
      labels.indexOf(label) > labels.filter((one) => one !== label).length / 2;
    const all = [...new Set(labels)];
    const ends = all.filter((label) => !(isPassed(label) && (this.#isRare(label, labels) || isLeftInOrder(label))));
    return ends.length > 0 ? ends : all;
  }

  /** Whether a state field of the row has a final label that work was seen to set. */
  #hasCompleted(row: RowState): boolean {
    return this.#holdings.transitions.some(
      ({ field, to }) => isStateName(field) && row[field] === to && this.#ends.get(field)?.has(to),
    );
  }

  /**
   * Whether the job that sets the final state also sets this field, as one of its results. Those may vary. A field that
   * was seen to change after the final state belongs to a further step.
   */
  #isResult(row: RowState, field: string): boolean {
    const label = row[field] ?? NULL;
    const isFurtherStep = this.#holdings.transitions.some(
      ({ field: changed, to, beside = {} }) =>
        changed === field && this.#ends.get(field)?.has(to) && this.#hasCompleted(beside),
    );
    const mayBeResult = !isStateName(field) && isWord(label) && !soundsOpen(label) && !soundsFailed(label);
    return mayBeResult && !isFurtherStep && this.#hasCompleted(row);
  }

  #judge(row: RowState): Unfinished | null {
    for (const [field, ends] of this.#ends) {
      const label = row[field] ?? NULL;
      if (ends.has(label)) continue;
      // Other fields may differ for no bad reason: another worker's name, or the error of a first attempt.
      const isProgress = this.#holdings.transitions.some(
        ({ field: changed, from, to }) =>
          changed === field && ends.has(to) && (from === label || [from, to, label].every(isWord)),
      );
      if (!(isStateName(field) || isProgress || [...ends].every(isMilestone))) continue;
      if (this.#isResult(row, field)) continue;
      const state = isWord(label) && !/^-?\d/.test(label) ? label : `${field}=${label}`;
      return { state, isDecisive: isStateName(field) || isWord(label) || ![...this.#ends.keys()].some(isStateName) };
    }
    return null;
  }
}
