/**
 * Linearizability checker: searches for a sequential order of the operations, each between its call and its return,
 * that explains all responses. Uses Wing and Gong's algorithm (1993) with Lowe's cache of visited configurations
 * (2017): scan the calls in time order, linearize one whose response fits, remove it from the list and restart;
 * backtrack on reaching the return of a call that is not linearized.
 */

/** One client operation of a history. All times are on the observer's clock. */
export type HistoryOperation<Input> = {
  input: Input;
  callMs: number;
  /** Infinity if there was no response: the operation may take effect at any later time, or never. */
  returnMs: number;
};

/** The sequential specification of the object under test. States are compared with ===. */
export type Model<State extends string | number | null, Input> = {
  initial: State;
  /** The state after `input`; undefined if its recorded response is impossible in `state`. */
  step(state: State, input: Input): State | undefined;
};

/**
 * The checker's verdict. `unknown` means that the search gave up after `stepsMax` steps; treat it as a test failure.
 */
export type LinearizabilityResult = { result: 'linearizable' | 'violation' | 'unknown'; steps: number };

/** A call or a return, as a node of a doubly linked list in time order. */
type Entry = {
  /** Index of the operation. */
  operation: number;
  isCall: boolean;
  before: Entry | null;
  after: Entry | null;
  /** For a call entry, the matching return entry. Null for a return entry. */
  match: Entry | null;
};

/**
 * Checks whether the history of one object is linearizable. The search is limited by a step count (`stepsMax`) instead
 * of a timeout, so that the result is the same on every machine.
 */
export function checkLinearizable<State extends string | number | null, Input>(
  model: Model<State, Input>,
  history: readonly HistoryOperation<Input>[],
  stepsMax = 5_000_000,
): LinearizabilityResult {
  const head = linkEntries(history);
  /** One bit per operation, set while the operation is linearized. */
  const linearized = new Uint16Array((history.length + 15) >> 4);
  /** Cache of the configurations already explored: a set of linearized operations plus the resulting state. */
  const visited = new Set<string>();
  const stack: { call: Entry; state: State }[] = [];
  let state = model.initial;
  let entry = head.after;
  let steps = 0;
  while (head.after !== null) {
    steps += 1;
    if (steps > stepsMax) return { result: 'unknown', steps };
    if (entry === null) throw new Error('a list of entries always ends with a return');
    if (entry.isCall) {
      const operation = history[entry.operation];
      const next = operation === undefined ? undefined : model.step(state, operation.input);
      if (next !== undefined) {
        flip(linearized, entry.operation);
        const configuration = String.fromCharCode(...linearized) + (next === null ? '' : `=${next}`);
        if (!visited.has(configuration)) {
          visited.add(configuration);
          stack.push({ call: entry, state });
          state = next;
          lift(entry);
          entry = head.after;
          continue;
        }
        flip(linearized, entry.operation);
      }
      entry = entry.after;
      continue;
    }
    if (isPending(history, entry)) return { result: 'linearizable', steps };
    // The scan reached the return of a call that is not linearized: undo the latest choice and try the next call.
    const last = stack.pop();
    if (last === undefined) return { result: 'violation', steps };
    state = last.state;
    flip(linearized, last.call.operation);
    unlift(last.call);
    entry = last.call.after;
  }
  return { result: 'linearizable', steps };
}

/**
 * Whether the entry's operation never got a response. The return entries of such operations sort last, so a search that
 * reaches one has linearized all completed operations.
 */
function isPending<Input>(history: readonly HistoryOperation<Input>[], entry: Entry): boolean {
  return history[entry.operation]?.returnMs === Infinity;
}

/** Links all calls and returns in time order, and returns the list's dummy head. */
function linkEntries<Input>(history: readonly HistoryOperation<Input>[]): Entry {
  const entries: { atMs: number; entry: Entry }[] = [];
  for (const [operation, { callMs, returnMs }] of history.entries()) {
    const returnEntry: Entry = { operation, isCall: false, before: null, after: null, match: null };
    const call: Entry = { operation, isCall: true, before: null, after: null, match: returnEntry };
    entries.push({ atMs: callMs, entry: call }, { atMs: returnMs, entry: returnEntry });
  }
  // Calls sort before returns with the same timestamp, so that such operations count as concurrent.
  entries.sort((a, b) => compare(a.atMs, b.atMs) || Number(b.entry.isCall) - Number(a.entry.isCall));
  const head: Entry = { operation: -1, isCall: true, before: null, after: null, match: null };
  let last = head;
  for (const { entry } of entries) {
    last.after = entry;
    entry.before = last;
    last = entry;
  }
  return head;
}

/** Numeric comparator that handles Infinity. Subtracting would not: Infinity - Infinity is NaN. */
function compare(a: number, b: number): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Unlinks a call and its return from the list. Both keep their pointers, so that `unlift` can reinsert them. */
function lift(call: Entry): void {
  unlink(call);
  if (call.match !== null) unlink(call.match);
}

function unlift(call: Entry): void {
  if (call.match !== null) relink(call.match);
  relink(call);
}

function unlink(entry: Entry): void {
  if (entry.before !== null) entry.before.after = entry.after;
  if (entry.after !== null) entry.after.before = entry.before;
}

function relink(entry: Entry): void {
  if (entry.before !== null) entry.before.after = entry;
  if (entry.after !== null) entry.after.before = entry;
}

function flip(bits: Uint16Array, index: number): void {
  bits[index >> 4] = (bits[index >> 4] ?? 0) ^ (1 << (index & 15));
}
