/**
 * Chooses the parents of ambiguous calls so that the delays within each request are as typical as possible. Pure.
 *
 * `TimingModel` gives each possible link a cost, which is low for typical delays. Choosing the cheapest parent for each
 * call separately would give several calls of one kind to the same request, so the calls of a kind are assigned
 * together, at the lowest total cost. A link's cost depends on the parent's other calls, so the kinds are reassigned in
 * turn, for several rounds (coordinate descent).
 */
import { assign, type Choice } from './assignment.ts';
import { NOISE_MS, type Call } from './call.ts';
import type { AmbiguousCall, InferredLink } from './candidate-parents.ts';
import { insertionIndex, TimingModel } from './timing-model.ts';

const ROUNDS = 4;
/**
 * Maximum number of assignment passes per kind of call. Each pass recomputes the costs of all unlinked calls, and gives
 * each parent at most one call. Without a limit, a page with hundreds of identical queries would take quadratic time.
 */
const JOINT_ASSIGNMENTS_MAX = 3;
/**
 * An alternative parent counts as close if its cost exceeds the chosen parent's by less than this. Costs are negative
 * log-likelihoods, so 3 means about 20 times less likely.
 */
const CLOSE_COST_MARGIN = 3;
/**
 * Extra cost for giving a parent a second call of the same kind. It does not apply to calls that are known to repeat.
 */
const REPEAT_PENALTY = 5;

/** An inbound request, with its column in the cost matrix and the calls linked to it so far, sorted by start time. */
type Parent = { request: Call; column: number; children: Call[] };
/** An ambiguous call with its current best parent. */
type Guess = { call: Call; candidates: Parent[]; parent: Parent | null; hasCloseAlternative: boolean };

/**
 * Chooses a parent for each ambiguous call of one service.
 * @param knownLinks the service's calls whose parents need no inference, sorted by start time
 */
export function linkByTiming(
  ambiguous: readonly AmbiguousCall[],
  knownLinks: readonly { call: Call; parent: Call | null }[],
  inbound: readonly Call[],
  outbound: readonly Call[],
): InferredLink[] {
  const parents = inbound.map((request, column): Parent => ({ request, column, children: [] }));
  const parentOf = new Map<Call | null, Parent>(parents.map((parent) => [parent.request, parent]));
  // Skip calls that end after their parent has responded, because the timing model does not cover them.
  for (const { call, parent } of knownLinks)
    if (parent !== null && call.returnedMs <= parent.repliedMs + NOISE_MS) parentOf.get(parent)?.children.push(call);

  const model = new TimingModel(inbound, outbound);
  const repeatingKinds = new Set(parents.flatMap(({ children }) => repeatedKinds(children)));
  const costOf = ({ request, children }: Parent, call: Call): number => {
    const isUnexpectedRepeat = !repeatingKinds.has(call.kind) && children.some(({ kind }) => kind === call.kind);
    return model.costOfAdding(request, children, call) + (isUnexpectedRepeat ? REPEAT_PENALTY : 0);
  };

  const guesses = ambiguous.map(({ call, candidates }): Guess => ({
    call,
    candidates: candidates.flatMap((request) => parentOf.get(request) ?? []),
    parent: null,
    hasCloseAlternative: false,
  }));
  const guessesByKind = groupByKind(guesses);
  for (let round = 0; round < ROUNDS; round += 1) {
    const before = guesses.map(({ parent }) => parent);
    for (const sameKind of guessesByKind) reassign(sameKind, parents, costOf);
    // A kind's links depend only on those of the other kinds, so another round would repeat this one.
    if (guessesByKind.length === 1 || guesses.every(({ parent }, index) => parent === before[index])) break;
  }
  return guesses.map(({ call, parent, hasCloseAlternative }) => ({
    call,
    parent: parent?.request ?? null,
    hasCloseAlternative,
  }));
}

const repeatedKinds = (children: readonly Call[]): string[] =>
  [...Map.groupBy(children, ({ kind }) => kind)].flatMap(([kind, group]) => (group.length > 1 ? kind : []));

/**
 * Groups the calls by kind. Kinds that come early in a request go first, because the cost of a later call depends on
 * the calls before it.
 */
function groupByKind(guesses: readonly Guess[]): Guess[][] {
  const sinceLastArrivalMs = ({ call, candidates }: Guess): number =>
    call.sentMs - (candidates.at(-1)?.request.receivedMs ?? call.sentMs);
  return [...Map.groupBy(guesses, ({ call }) => call.kind).values()]
    .map((group) => ({
      group,
      meanMs: group.reduce((sum, guess) => sum + sinceLastArrivalMs(guess), 0) / group.length,
    }))
    .toSorted((a, b) => a.meanMs - b.meanMs)
    .map(({ group }) => group);
}

/** Chooses new parents for all calls of one kind. In the cost matrix, each call is a row and each parent a column. */
function reassign(
  guesses: readonly Guess[],
  parents: readonly Parent[],
  costOf: (parent: Parent, call: Call) => number,
): void {
  for (const guess of guesses) unlink(guess);
  // If this kind of call repeats many times per request, skip the assignment passes below. Such calls follow one
  // another, so it works better to link them one at a time, in time order.
  const parentCount = new Set(guesses.flatMap(({ candidates }) => candidates)).size;
  const jointAssignments = guesses.length > JOINT_ASSIGNMENTS_MAX * parentCount ? 0 : JOINT_ASSIGNMENTS_MAX;
  // Each pass gives a parent at most one call, so repeat it for the calls that are still unlinked.
  let unlinked = guesses;
  for (let count = 0; count < jointAssignments && unlinked.length > 0; count += 1) {
    const costs = unlinked.map(({ call, candidates }) =>
      candidates.map((parent) => ({ column: parent.column, cost: costOf(parent, call) })),
    );
    const columns = assign(costs, parents.length);
    const hasCloseAlternative = closeAlternativesIn(costs, columns);
    for (const [row, guess] of unlinked.entries()) {
      const parent = parents[columns[row] ?? -1];
      if (parent !== undefined) link(guess, parent);
      guess.hasCloseAlternative = hasCloseAlternative[row] ?? false;
    }
    unlinked = unlinked.filter(({ parent }) => parent === null);
  }
  for (const guess of unlinked) linkToCheapest(guess, costOf);
}

function linkToCheapest(guess: Guess, costOf: (parent: Parent, call: Call) => number): void {
  const [best, second] = guess.candidates
    .map((parent) => ({ parent, cost: costOf(parent, guess.call) }))
    .toSorted((a, b) => a.cost - b.cost);
  if (best === undefined) return;
  link(guess, best.parent);
  guess.hasCloseAlternative = second !== undefined && second.cost - best.cost < CLOSE_COST_MARGIN;
}

function unlink(guess: Guess): void {
  const { parent, call } = guess;
  if (parent !== null) parent.children = parent.children.filter((child) => child !== call);
  guess.parent = null;
}

function link(guess: Guess, parent: Parent): void {
  parent.children.splice(insertionIndex(parent.children, guess.call), 0, guess.call);
  guess.parent = parent;
}

/**
 * For each row (call), whether another column (parent) would give nearly the same total cost. If another row already
 * has that column, the cost of swapping the two rows is used.
 * @param columns the column assigned to each row
 */
function closeAlternativesIn(costs: readonly Choice[][], columns: Int32Array): boolean[] {
  const rowOf = new Map([...columns].map((column, row) => [column, row]));
  const costAt = (row: number, column: number): number =>
    costs[row]?.find((choice) => choice.column === column)?.cost ?? Infinity;
  return costs.map((choices, row) => {
    const assigned = columns[row] ?? -1;
    const assignedCost = costAt(row, assigned);
    return choices.some(({ column, cost }) => {
      if (column === assigned) return false;
      const otherRow = rowOf.get(column);
      const otherRowChange = otherRow === undefined ? 0 : costAt(otherRow, assigned) - costAt(otherRow, column);
      return cost - assignedCost + otherRowChange < CLOSE_COST_MARGIN;
    });
  });
}
